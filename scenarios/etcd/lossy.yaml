# Members lose messages to each other, but keep their leader.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: etcd-lossy
about: >-
  Without an election nobody begins anew, so every message that matters has to be sent again: appends, snapshots,
  questions for the read index, and renewals of leases.
duration: 9s

etcd: { version: "3.6", heartbeat: 20ms, election: 800ms, snapshot_count: 10..40, catch_up_entries: 1..10 }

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
  - { group: app, count: 3, members: one, mix: { get: 3, put: 3, session: 1 }, from: 2s, until: 7s, pause: 20ms..80ms, timeout: 500ms }

faults:
  plan:
    - { at: 2500ms, for: 1s, kind: link, between: [[etcd-1], [etcd-2, etcd-3]], loss: 25% }
    - { at: 2500ms, for: 1s, kind: link, between: [[etcd-2], [etcd-3]], loss: 25% }

expect:
  - { leader: exactly-one, by: 2s }
  - { facts: raft.became-leader, count: ..1, during: 2500ms..9s }
  - { leader: exactly-one, at: 9s }
