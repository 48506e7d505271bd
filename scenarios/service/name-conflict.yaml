# After a power loss an old container keeps its name, and `docker run` fails until systemd gives up.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: name-conflict
about: >-
  A host loses power and boots. The container from before has ended but keeps its name, so every
  `docker run` fails, and systemd gives up after five attempts. The counterfactual's unit removes
  the old container first, as in fleet's guide.
source:
  - url: https://coreos.com/fleet/docs/latest/launching-containers-fleet.html
    facts:
      - The app unit begins with docker kill and docker rm, whose failure is ignored.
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
    "example/website:1": { layers: [180MB, 20MB], present: true, ready_after: 500ms..1500ms, stop_takes: 100ms..400ms }
units:
  app@.service: |
    [Unit]
    After=docker.service
    Requires=docker.service
    [Service]
    Restart=always
    RestartSec=1
    ExecStart=/usr/bin/docker run --name app%i -p 80:80 example/website:1
    ExecStop=/usr/bin/docker stop app%i
timeline:
  - { at: 5s, do: fleet-start, units: app@1.service }
faults:
  plan:
    - { at: 30s, for: 5s, kind: crash, host: n-1 }
expect:
  - { unit: app@1.service, active: 1, during: 20s..29s }
  - { facts: container.refused, count: 5.., during: 30s.. }
  - { containers: "*", count: 0, at: 1m30s }
  - { unit: app@1.service, active: 0, at: 1m30s }
counterfactual:
  about: ExecStartPre=-/usr/bin/docker rm.
  units:
    app@.service: { file: app@.service }
  expect:
    - { unit: app@1.service, active: 1, at: 1m30s }
    - { containers: app1, count: 1, at: 1m30s }
