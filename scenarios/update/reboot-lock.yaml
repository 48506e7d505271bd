# Hosts reboot for an update one by one, although holders of the lock lose power.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-reboot-lock
about: >-
  Five hosts share a reboot lock. The first release panics on boot, so a host that holds the lock rolls back. It
  releases the lock all the same, and the next host has its turn. The second release works.
duration: 1h30m
etcd: { heartbeat: 1s, election: 10s }
hosts:
  - name: etcd
    address: 10.0.0.10
    os: { version: 1000.0.0 }
    boot: 5s..10s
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
    count: 5
    member: false
    address: 10.0.0.11
    os: { version: 1000.0.0 }
    boot: 5s..20s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2: { proxy: on, initial-cluster: "etcd=http://10.0.0.10:2380" }
        update: { reboot-strategy: etcd-lock }
        units: [{ name: etcd2.service, command: start }]
releases:
  - { version: 1000.0.0, size: 100MB }
  - { version: 1010.0.0, size: 100MB, defects: [{ kind: panic-on-boot, after: 1s..30s }] }
  - { version: 1010.1.0, size: 100MB }
update: { version: 1000.0.0, first_check: 1m..5m, check_every: 8m..12m }
timeline:
  - { at: 5m, do: publish, version: 1010.0.0 }
  - { at: 14m, do: publish, version: 1010.1.0 }
faults:
  budget:
    from: 5m
    until: 1h
    keep: nothing
    crash: { count: 0..6, for: 5s..1m, hosts: web }
    kill-process: { count: 0..4, for: 1s..2m, units: [etcd2.service, locksmithd.service] }
    # Without loss, because a host whose reply got lost would wait for its own lock (stories/waits-for-own-lock.yaml).
    link: { count: 0..3, for: 1m..5m, delay: 10ms..1s }
expect:
  - { lock_holders: ..1, during: 0s.. }
  - { hosts_on: 1010.1.0, count: 5, by: 1h20m }
  - { lock_holders: 0, at: 1h30m }
