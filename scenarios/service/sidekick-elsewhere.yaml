# A sidekick without MachineOf= runs on another host than its app and registers the wrong address.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: sidekick-elsewhere
about: >-
  fleet schedules the sidekick to the machine with the fewest units, which is not the machine of its
  app. It registers its own host, so every request goes to a host without the app. With MachineOf=
  it runs beside its app.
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
    ExecStart=/bin/sh -c "while true; do etcdctl set /services/website/app%i '%H:80' --ttl 60; sleep 45; done"
    ExecStop=/usr/bin/etcdctl rm /services/website/app%i
timeline:
  - { at: 5s, do: fleet-start, units: [app@1.service, announce@1.service] }
expect:
  - { unit: "*@1.service", active: 2, during: 20s.. }
  - { unit: "*@1.service", spread: 2, during: 20s.. }
  - { keys: "/services/website/*", count: 1, during: 20s.. }
  - { errors: 390.., during: 20s.. }
counterfactual:
  about: The sidekick of fleet's guide.
  units:
    announce@.service: { file: announce-later@.service }
  expect:
    - { unit: "*@1.service", spread: 1, during: 20s.. }
    - { errors: 0, during: 20s.. }
