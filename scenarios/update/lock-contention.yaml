# Six hosts want the reboot lock at the same moment, and an operator keeps it for half an hour.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-lock-contention
about: >-
  All hosts install the update at once. An operator holds one of two permits while he repairs a host, so the others
  share one. They ask at least every five minutes, and notice soon that the second permit is free.
duration: 1h40m
etcd: { heartbeat: 1s, election: 10s }
hosts:
  - name: etcd
    address: 10.0.0.10
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: etcd=http://10.0.0.10:2380
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        update: { reboot-strategy: off }
        units: [{ name: etcd2.service, command: start }]
  - group: web
    count: 6
    member: false
    address: 10.0.0.11
    os: { version: 1000.0.0 }
    boot: 10s..20s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2: { proxy: on, initial-cluster: "etcd=http://10.0.0.10:2380" }
        update: { reboot-strategy: etcd-lock }
        units: [{ name: etcd2.service, command: start }]
releases:
  - { version: 1000.0.0, size: 10MB }
  - { version: 1010.0.0, size: 10MB }
update: { version: 1000.0.0, first_check: 2m..3m }
network:
  default: { latency: 20ms..60ms }
timeline:
  - { at: 1m, do: lock, host: etcd }
  - { at: 4m, do: publish, version: 1010.0.0 }
  - { at: 5m, do: attempt-update, hosts: web }
  - { at: 50m, do: set-max, max: 2 }
  - { at: 70m, do: unlock, host: etcd }
faults:
  budget:
    from: 50m10s # after etcd has stored the new maximum
    until: 65m
    keep: nothing
    kill-process: { count: 4..8, for: 20s..90s, units: [etcd2.service], hosts: etcd }
    crash: { count: 0..2, for: 5s..1m, hosts: web }
expect:
  - { hosts_on: 1010.0.0, count: 0, during: 0s..50m }
  - { lock_holders: ..2, during: 0s.. }
  - { lock_holders: 2, within: 50m..69m }
  - { hosts_on: 1010.0.0, count: 6, by: 95m }
  - { lock_holders: 0, at: 1h40m }
