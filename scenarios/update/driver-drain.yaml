# A disruption budget holds the driver's drain, until a new node takes the database's third pod.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-driver-drain
duration: 15m
hosts:
  - { group: node, count: 2, os: { family: rauc, version: "1" } }
  - { name: spare, present: false, os: { family: rauc, version: "2" } }
releases:
  - version: "2"
kubernetes:
  workloads:
    db: { kind: statefulset, replicas: 3, one_per: host, budget: { min_available: 2 } }
timeline:
  - { at: 1m, do: rollout, to: "2", hosts: "node-*", drain: {}, forecast: true }
  - { at: 5m, do: add-host, hosts: spare }
expect:
  # Until then no node is cordoned.
  - { facts: rollout.node, count: 0, during: 0s..5m }
  - { facts: host.rebooting, count: 0, during: 0s..5m }
  - { facts: host.rebooting, count: 2, during: 5m.. }
  - { facts: kubernetes.workload-down, count: 0, during: 0s.. }
  - { facts: rollout.ended, count: 1, during: 5m.. }
  - { hosts_on: "2", count: all, at: 15m }
