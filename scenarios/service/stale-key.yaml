# A host loses power, and the load balancer sends requests to it until the TTL expires.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: stale-key
about: >-
  The sidekick cannot delete its key when its host loses power. Half of all requests go to the dead
  host until the TTL expires, which takes 15 to 60 s. With the counterfactual's TTL of 10 s it takes
  less, at the cost of nine times as many writes to etcd.
source:
  - url: https://coreos.com/fleet/docs/latest/launching-containers-fleet.html
    facts:
      - >-
        The key has a TTL so that a host that fails is taken out of service though its sidekick cannot do it.
assumptions: The load balancer sends each request to one backend and waits for one second.
duration: 2m30s
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 2
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 2s..3s
    cloud_config_file: worker.cloud-config
  - { name: lb, address: 10.0.0.30, member: false, os: { version: 1000.0.0 }, boot: 1s, cloud_config_file: balancer.cloud-config }
containers:
  images:
    "example/website:1": { layers: [180MB, 20MB], present: true, ready_after: 500ms..1500ms, stop_takes: 100ms..400ms }
users: { through: lb, every: 250ms, from: 20s }
units:
  app@.service: { file: app@.service }
  announce@.service: { file: announce@.service }
timeline:
  - { at: 5s, do: fleet-start, units: ["app@{1..2}.service", "announce@{1..2}.service"] }
  - { at: 1m, do: power-off, hosts: n-1 }
expect:
  - { keys: "/services/website/*", count: 2, at: 1m10s }
  - { facts: balancer.fails, count: 1.., during: 1m.. }
  - { errors: 0, during: 20s..1m }
  - { errors: 20..125, during: 1m..2m5s }
  - { errors: 0, during: 2m5s.. }
  - { keys: "/services/website/*", count: 1, at: 2m5s }
counterfactual:
  about: Announced every 5 s with a TTL of 10 s.
  units:
    announce@.service: |
      [Unit]
      BindsTo=app@%i.service
      After=app@%i.service
      [Service]
      ExecStart=/bin/sh -c "while true; do etcdctl set /services/website/app%i '%H:80' --ttl 10; sleep 5; done"
      ExecStop=/usr/bin/etcdctl rm /services/website/app%i
      [X-Fleet]
      MachineOf=app@%i.service
  expect:
    - { errors: 0, during: 20s..1m }
    - { errors: 5..25, during: 1m..2m5s }
    - { keys: "/services/website/*", count: 1, at: 1m12s }
