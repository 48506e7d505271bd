# A node never returns from its reboot, and keeps kured's lock.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: lock-outlives-node
about: Only the holder releases kured's lock, and by default it does not expire. The other nodes wait for ever.
duration: 3h
hosts:
  - { name: old, os: { version: 1000.0.0, family: flatcar }, update_group: early }
  - { group: node, count: 3, os: { version: 1000.0.0, family: flatcar }, update_group: stable }
releases:
  - { version: 1000.0.0 }
  - { version: 1010.0.0, defects: [{ kind: hang-on-boot, hosts: old }] }
update:
  first_check: 2m..5m
  groups:
    early: { channel: beta, version: 1010.0.0 }
    stable: { channel: stable, version: 1000.0.0 }
timeline: [{ at: 20m, do: publish, channel: stable, version: 1010.0.0 }]
kubernetes:
  controller: kured
  period: 5m
  workloads:
    web: { replicas: 4, budget: { max_unavailable: 1 } }
expect:
  - { invariant: drain-lock-released, is: violated }
  - { hosts_on: 1010.0.0, count: 0, during: 0s.. }
counterfactual:
  about: The lock expires, as with --lock-ttl=30m.
  kubernetes: { lock_expires: 30m }
  expect:
    - { hosts_on: 1010.0.0, count: 3, by: 3h }
    - { hosts_down: 1, at: 3h }
    - { facts: kubernetes.workload-down, count: 0, during: 0s.. }
