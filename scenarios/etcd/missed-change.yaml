# A member learns of a membership change only from a snapshot.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: etcd-missed-change
about: >-
  A member is cut off while another one is removed, and the leader compacts its log. The snapshot that the member
  gets afterwards is its only news of the change.
duration: 6s

sometimes: [raft-snapshot-sent]

etcd: { version: "3.6", heartbeat: 20ms, election: 200ms, snapshot_count: 5..15, catch_up_entries: 1..3 }

hosts:
  - group: etcd
    count: 5
    address: 10.3.0.1
    os: { version: 1000.0.0 }
    boot: 20ms..100ms
    disk: { fsync: 500us..5ms }
    cloud_config_file: five.cloud-config

network:
  default: { latency: 200us..4ms }

clients:
  - { group: app, count: 2, members: [etcd-1, etcd-2], from: 900ms, until: 4s, keys: 3, pause: 10ms..40ms, timeout: 500ms, mix: { put: 1 } }

timeline:
  - { at: 1200ms, do: partition, isolate: etcd-5 }
  - { at: 2s, do: member-remove, host: etcd-4, via: etcd-1 }
  - { at: 3500ms, do: heal }

expect:
  - { leader: exactly-one, by: 1s }
  - { members: 4, at: 6s }
  - { leader: exactly-one, at: 6s }
