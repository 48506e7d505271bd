# A host takes the reboot lock, but the reply is lost. It then waits for the lock that it holds.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: waits-for-own-lock
about: >-
  locksmith looks at the number of free locks before it looks at the holders. A host whose write succeeded without a
  reply finds no lock free, and never reboots. Neither does any other host.
duration: 40m
etcd: { heartbeat: 2s, election: 20s }
hosts:
  - name: etcd
    address: 10.0.0.10
    os: { version: 1010.0.0 }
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
    count: 2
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
releases: [{ version: 1000.0.0 }, { version: 1010.0.0, size: 10MB }]
update: { version: 1010.0.0, first_check: 3h }
timeline:
  - { at: 5m, do: attempt-update, hosts: web-1 }
  - { at: 10m, do: attempt-update, hosts: web-2 }
faults:
  plan:
    # Each request takes two seconds. The fourth one takes the lock, and its reply is lost.
    - { at: 4m50s, for: 1m, kind: link, between: [[web-1], [etcd]], delay: 1s }
    - { at: 5m7300ms, for: 5s, kind: partition, between: [[etcd], [web-1]], one_way: true }
expect:
  - { lock_holders: 1, during: 5m10s.. }
  - { facts: lock.acquired, count: 0, during: 0s.. }
  - { hosts_on: 1000.0.0, count: 2, during: 1m.. }
counterfactual:
  about: A job of the operators releases a lock that has been held for ten minutes.
  reboot: { lock_expires: 10m }
  expect:
    - { hosts_on: 1000.0.0, count: 2, during: 1m..15m }
    - { hosts_on: 1010.0.0, count: all, at: 40m }
    - { lock_holders: 0, at: 40m }
