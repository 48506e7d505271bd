# A host loses its flannel lease during a partition, and two hosts use the same subnet.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: flannel-lease-lost
about: >-
  A host is cut off from etcd for longer than its flannel lease lasts. The lease expires and a new
  host gets the subnet, while the first host continues to use it: their containers have the same
  addresses. When the network recovers, the first host takes the lease back, which the second does
  not notice.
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
  - { at: 24h30m, do: add-host, hosts: late }
faults:
  plan:
    - { at: 22h30m, for: 2h30m, kind: partition, isolate: n-1 }
expect:
  - { keys: "/coreos.com/network/subnets/*", count: 2, at: 1h }
  - { facts: flannel.renew-failed, count: 1, during: 22h..24h }
  - { keys: "/coreos.com/network/subnets/*", count: 1, at: 24h15m }
  - { keys: "/coreos.com/network/subnets/*", value: "*10.0.0.21*", count: 1, at: 24h50m }
  - { keys: "/coreos.com/network/subnets/*", value: "*10.0.0.21*", count: 0, at: 25h30m }
  - { keys: "/coreos.com/network/subnets/*", value: "*10.0.0.11*", count: 1, at: 25h30m }
  - { facts: docker.up, count: 1, during: 24h30m.. }
  - { invariant: flannel-unique-subnet, is: violated }
