# Leases end in time although the lead goes back and forth between the members.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: etcd-leases
about: >-
  Only the leader knows when a lease expires. Each new leader gives all leases their whole time to live again, also
  one that has led before.
duration: 14s

etcd: { version: "3.6", heartbeat: 20ms, election: 200ms }

hosts:
  - group: etcd
    count: 3
    address: 10.3.0.1
    os: { version: 1000.0.0 }
    boot: 20ms..100ms
    disk: { fsync: 500us..5ms }
    cloud_config_file: three.cloud-config

network:
  default: { latency: 200us..4ms }

clients:
  - { group: app, count: 3, mix: { session: 2, lease-put: 2, get: 1 }, from: 900ms, until: 6s, pause: 20ms..80ms, timeout: 500ms }

timeline:
  - { at: 2500ms, do: move-leader, to: etcd-1 }
  - { at: 3500ms, do: move-leader, to: etcd-2 }
  - { at: 4500ms, do: move-leader, to: etcd-1 }
  - { at: 5500ms, do: move-leader, to: etcd-2 }

sometimes: [raft-transfer]

expect:
  - { leader: exactly-one, at: 14s }
