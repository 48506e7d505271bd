# A container ignores SIGTERM and continues to run after its unit has stopped.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: orphan
about: >-
  The app runs as PID 1 of its container and ignores SIGTERM, as PID 1 does by default. Its unit has
  no ExecStop=, so systemd stops and then kills the docker client. The container belongs to the
  daemon and continues without a unit, and its port stays in use. The counterfactual stops the
  container itself, and docker kills it after ten seconds.
source:
  - url: https://docs.docker.com/v1.12/engine/reference/commandline/stop/
    facts: SIGTERM to the main process, and SIGKILL after a grace of ten seconds.
duration: 1m30s
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 1
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 2s..3s
    cloud_config_file: worker.cloud-config
containers:
  images:
    "example/website:1": { layers: [200MB], present: true, stop_takes: never }
units:
  app@.service: |
    [Unit]
    After=docker.service
    [Service]
    TimeoutStopSec=15
    ExecStart=/usr/bin/docker run --name app%i -p 80:80 example/website:1
timeline:
  - { at: 5s, do: fleet-start, units: app@1.service }
  - { at: 30s, do: fleet-stop, units: app@1.service }
expect:
  - { unit: app@1.service, active: 1, at: 30s }
  - { unit: app@1.service, active: 0, at: 1m }
  - { facts: container.orphaned, count: 1, during: 30s.. }
  - { containers: app1, count: 1, at: 1m30s }
counterfactual:
  about: ExecStop=/usr/bin/docker stop.
  units:
    app@.service: |
      [Unit]
      After=docker.service
      [Service]
      TimeoutStopSec=15
      ExecStart=/usr/bin/docker run --name app%i -p 80:80 example/website:1
      ExecStop=/usr/bin/docker stop app%i
  expect:
    - { unit: app@1.service, active: 0, at: 1m }
    - { containers: app1, count: 0, at: 1m }
