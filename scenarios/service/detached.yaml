# A unit runs `docker run -d`, so systemd considers the service ended while its container runs.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: detached
about: >-
  The docker client exits as soon as the container runs, and for systemd the service has ended. The
  sidekick that is bound to it stops too, so the container runs without being registered. The
  counterfactual runs the container in the foreground.
source:
  - url: https://coreos.com/fleet/docs/latest/launching-containers-fleet.html
    facts:
      - Docker must run in the foreground, or systemd cannot follow what becomes of the container.
duration: 1m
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
  app@.service: |
    [Unit]
    After=docker.service
    [Service]
    ExecStart=/usr/bin/docker run -d --name app%i -p 80:80 example/website:1
    ExecStop=/usr/bin/docker stop app%i
  announce@.service: { file: announce-later@.service }
timeline:
  - { at: 5s, do: fleet-start, units: [app@1.service, announce@1.service] }
expect:
  - { unit: "*@1.service", active: 0, at: 1m }
  - { keys: "/services/website/*", count: 0, at: 1m }
  - { errors: 100.., during: 20s.. }
counterfactual:
  about: docker run without -d.
  units:
    app@.service: { file: app@.service }
  expect:
    - { unit: "*@1.service", active: 2, at: 1m }
    - { errors: 0, during: 20s.. }
