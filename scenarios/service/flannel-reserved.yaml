# Reserved flannel subnets do not expire during a partition, and no addresses are used twice.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: flannel-reserved
about: >-
  As flannel-lease-lost, but the two existing hosts have reservations. Their leases do not expire.
  The new host finds no free subnet and starts no overlay network.
source:
  - url: https://github.com/coreos/flannel/blob/v0.7.1/Documentation/reservations.md
    facts: A lease lasts 24 hours and is renewed within an hour of its end; a lease without a TTL is a reservation.
  - url: https://github.com/coreos/flannel/tree/v0.7.1/subnet
    facts: A renewal sets the key without looking at what it holds.
assumptions: The network has room for two subnets, so that the new host gets the one that expired.
duration: 26h
etcd: { heartbeat: 1s, election: 10s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 2
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 2s..3s
    cloud_config_file: flannel-host.cloud-config
  - { name: late, address: 10.0.0.21, member: false, present: false, os: { version: 1000.0.0 }, boot: 1s, cloud_config_file: flannel-host.cloud-config }
containers: {}
timeline:
  - { at: 15s, do: etcd-set, key: /coreos.com/network/config, value: '{"Network":"10.1.0.0/16","SubnetMin":"10.1.1.0","SubnetMax":"10.1.2.0"}' }
  - { at: 13s, do: etcd-set, key: /coreos.com/network/subnets/10.1.1.0-24, value: '{"PublicIP":"10.0.0.11"}' }
  - { at: 14s, do: etcd-set, key: /coreos.com/network/subnets/10.1.2.0-24, value: '{"PublicIP":"10.0.0.12"}' }
  - { at: 24h30m, do: add-host, hosts: late }
faults:
  plan:
    - { at: 22h30m, for: 2h30m, kind: partition, isolate: n-1 }
expect:
  - { facts: flannel.leased, count: 2, during: 0..1h }
  - { facts: flannel.renew-failed, count: 0, during: 22h..24h }
  - { keys: "/coreos.com/network/subnets/*", count: 2, during: 1h..2h }
  - { keys: "/coreos.com/network/subnets/*", count: 2, at: 26h }
  - { facts: flannel.no-subnet, count: 20..70, during: 24h30m.. }
  - { unit: flanneld.service, active: 0, on: late, at: 26h }
  - { invariant: flannel-unique-subnet, is: held }
