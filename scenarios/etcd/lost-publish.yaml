# A member's first proposal, which publishes its name, is lost.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: etcd-lost-publish
about: >-
  A member starts again while its messages are lost, but hears its leader. It serves no clients until its name is
  published, so it must propose that again after the timeout.
duration: 16s

etcd: { version: "3.6", heartbeat: 50ms, election: 300ms }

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

timeline:
  - { at: 2s, do: partition, between: [[etcd-3], [etcd-1, etcd-2]], one_way: true }
  - { at: 3s, do: systemctl, verb: restart, unit: etcd2.service, hosts: etcd-3 }
  - { at: 4s, do: heal }

expect:
  - { leader: exactly-one, by: 2s }
  - { facts: etcd.ready, count: 1, during: 3s..16s }
  - { leader: exactly-one, at: 16s }
