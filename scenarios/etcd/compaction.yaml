# The leader compacts the key space by itself, and keeps the last seconds of its history.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: etcd-compaction
about: >-
  Members run with --auto-compaction-retention=2s. Revisions of the last two seconds can still be read and watched, also
  after the lead has moved, and older ones disappear.
duration: 11s

etcd: { version: "3.6", heartbeat: 20ms, election: 200ms }

hosts:
  - group: etcd
    count: 3
    address: 10.3.0.1
    os: { version: 1000.0.0 }
    boot: 20ms..100ms
    disk: { fsync: 500us..5ms }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: etcd-1=http://10.3.0.1:2380,etcd-2=http://10.3.0.2:2380,etcd-3=http://10.3.0.3:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
          advertise-client-urls: http://$private_ipv4:2379
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        update:
          reboot-strategy: off
        units:
          - name: etcd2.service
            command: start
            drop-ins:
              - name: 20-compaction.conf
                content: |
                  [Service]
                  Environment=ETCD_AUTO_COMPACTION_MODE=periodic
                  Environment=ETCD_AUTO_COMPACTION_RETENTION=2s

network:
  default: { latency: 200us..4ms }

clients:
  - { group: app, count: 2, from: 900ms, until: 9500ms, keys: 4, pause: 50ms..150ms, timeout: 500ms, mix: { put: 5, delete: 1, get: 3 } }
  - { group: watcher, from: 1s, until: 9s, watch: { from: revision, before: 15, after: 3, lasts: 300ms..1s, progress: 200ms }, timeout: 1s }
  - { group: recorder, from: 500ms, watch: { from: record, progress: 500ms }, timeout: 1s }

timeline:
  - { at: 4s, do: move-leader, to: etcd-1 }
  - { at: 5s, do: move-leader, to: etcd-2 }

expect:
  - { leader: exactly-one, by: 1s }
  - { leader: exactly-one, at: 11s }
