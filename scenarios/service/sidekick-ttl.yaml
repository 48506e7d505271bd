# A sidekick registers its app for 30 seconds, but only every 45 seconds.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: sidekick-ttl
about: >-
  The registration expires before the sidekick renews it, so for 15 s of every 45 s the load
  balancer has no backend although the app is healthy. The counterfactual registers the app for 60
  s, as in fleet's guide.
source:
  - url: https://coreos.com/fleet/docs/latest/launching-containers-fleet.html
    facts:
      - The guide announces every 45 s with a TTL of 60 s.
assumptions: The loop and the TTL were changed independently. There is one app, so that users notice at once.
duration: 3m
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 1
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
  announce@.service: |
    [Unit]
    BindsTo=app@%i.service
    After=app@%i.service
    [Service]
    ExecStart=/bin/sh -c "while true; do etcdctl set /services/website/app%i '%H:80' --ttl 30; sleep 45; done"
    ExecStop=/usr/bin/etcdctl rm /services/website/app%i
    [X-Fleet]
    MachineOf=app@%i.service
timeline:
  - { at: 5s, do: fleet-start, units: [app@1.service, announce@1.service] }
expect:
  - { unit: app@1.service, active: 1, during: 20s.. }
  - { facts: balancer.backends, count: 5..8, during: 20s.. }
  - { errors: 120..240, during: 20s.. }
counterfactual:
  about: The TTL is longer than the loop takes.
  units:
    announce@.service: { file: announce@.service }
  expect:
    - { unit: app@1.service, active: 1, during: 20s.. }
    - { facts: balancer.backends, count: 0, during: 20s.. }
    - { errors: 0, during: 20s.. }
