# A sidekick without BindsTo= still registers an app that was stopped.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: sidekick-left-behind
about: >-
  An operator stops one of two apps, but its sidekick continues to register it. Half of all requests
  fail until somebody intervenes. With BindsTo= and MachineOf= the sidekick stops before its app,
  and users notice nothing.
source:
  - url: https://coreos.com/fleet/docs/latest/launching-containers-fleet.html
    facts:
      - BindsTo stops the sidekick with its app, MachineOf keeps it on the app's machine.
duration: 2m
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
  announce@.service: |
    [Service]
    ExecStart=/bin/sh -c "while true; do etcdctl set /services/website/app%i '10.0.0.1%i:80' --ttl 60; sleep 45; done"
    ExecStop=/usr/bin/etcdctl rm /services/website/app%i
timeline:
  - { at: 5s, do: fleet-start, units: ["app@{1..2}.service", "announce@{1..2}.service"] }
  - { at: 1m, do: fleet-stop, units: app@1.service }
expect:
  - { unit: "app@*", active: 1, at: 2m }
  - { unit: "announce@*", active: 2, at: 2m }
  - { keys: "/services/website/*", count: 2, at: 2m }
  - { errors: 0, during: 20s..1m }
  - { errors: 100.., during: 1m.. }
counterfactual:
  about: The sidekick of fleet's guide.
  units:
    announce@.service: { file: announce@.service }
  expect:
    - { unit: "announce@*", active: 1, at: 2m }
    - { keys: "/services/website/*", count: 1, at: 2m }
    - { errors: 0, during: 20s.. }
