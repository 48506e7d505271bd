# A host releases the reboot lock before its etcd works, and the next reboot costs the quorum.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: unlocked-too-early
about: locksmith releases its lock a few seconds after its start, whatever the state of etcd is.
duration: 25m
discovery: { url: "https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579", size: 3 }
etcd: { heartbeat: 2s, election: 20s }
hosts:
  - group: core
    count: 3
    os: { version: 1000.0.0 }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        update: { reboot-strategy: etcd-lock }
        units: [{ name: etcd2.service, command: start }]
releases:
  - { version: 1000.0.0 }
  # etcd breaks when the lock is free again.
  - { version: 1010.0.0, defects: [{ kind: crash, process: etcd2, after: 20s..30s }] }
update: { version: 1010.0.0, first_check: 1h }
timeline: [{ at: 4m, do: attempt-update, hosts: core }]
expect:
  - { quorum: lost, within: 4m..12m }
counterfactual:
  about: A host keeps the lock until its etcd has run for two minutes.
  reboot: { healthy: { port: 2379, for: 2m } }
  expect:
    - { quorum: held, during: 3m.. }
    - { hosts_on: 1010.0.0, count: 1, at: 25m }
    - { unit: etcd2.service, active: 2, at: 25m }
