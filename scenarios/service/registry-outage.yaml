# An app moves to another host while the image registry is down, and never starts.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: registry-outage
about: >-
  The host of an app loses power while the image registry is down. fleet moves the app to a host
  without the image. Its pull fails five times within ten seconds, and systemd gives up. The
  registry recovers; the app does not. In the counterfactual the unit retries every 15 s, which
  stays within systemd's start limit.
source:
  - url: https://coreos.com/fleet/docs/latest/launching-containers-fleet.html
    facts:
      - The app unit pulls its image before each start.
assumptions: systemd's default of at most five starts in ten seconds holds.
duration: 3m
fleet: { agent_ttl: 10s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 1
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 2s..3s
    cloud_config_file: worker.cloud-config
  - { name: spare, address: 10.0.0.21, member: false, present: false, os: { version: 1000.0.0 }, boot: 1s, cloud_config_file: worker.cloud-config }
containers:
  images:
    "example/website:1": { layers: [180MB, 20MB] }
units:
  app@.service: { file: app@.service }
timeline:
  - { at: 5s, do: fleet-start, units: app@1.service }
  - { at: 30s, do: add-host, hosts: spare }
  - { at: 50s, do: power-off, hosts: n-1 }
faults:
  plan:
    - { at: 45s, for: 1m, kind: registry-down }
expect:
  - { unit: app@1.service, active: 1, on: n-1, at: 45s }
  - { facts: image.pull-failed, count: 3..6, during: 50s.. }
  - { unit: app@1.service, active: 0, during: 1m.. }
counterfactual:
  about: RestartSec=15.
  units:
    app@.service: |
      [Unit]
      After=docker.service
      Requires=docker.service
      [Service]
      TimeoutStartSec=0
      Restart=always
      RestartSec=15
      ExecStartPre=-/usr/bin/docker kill app%i
      ExecStartPre=-/usr/bin/docker rm app%i
      ExecStartPre=/usr/bin/docker pull example/website:1
      ExecStart=/usr/bin/docker run --name app%i -p 80:80 example/website:1
      [X-Fleet]
      Conflicts=app@*.service
  expect:
    - { unit: app@1.service, active: 0, at: 1m40s }
    - { unit: app@1.service, active: 1, on: spare, at: 2m20s }
