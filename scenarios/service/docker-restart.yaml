# The docker daemon is restarted on every host, and the containers do not come back.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: docker-restart
about: >-
  The daemon is restarted on every host, as for an update of docker. It stops its containers in
  order, so `docker run` exits with 0, and units with Restart=on-failure stay down together with
  their sidekicks. The variants try Restart=always, --live-restore, which keeps the containers but
  not the clients that the units run, and rkt, which has no daemon.
source:
  - url: https://github.com/docker/docker/blob/v1.12.6/CHANGELOG.md
    facts: --live-restore of 1.12 keeps containers running when the daemon shuts down.
  - url: https://github.com/docker/docker/tree/v1.9.1/daemon
    facts: The daemon stops every container when it shuts down, each with ten seconds of grace.
duration: 125s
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
    "example/website:1":
      layers: [200MB]
      present: true
      listens: [80]
      ready_after: 500ms..1500ms
      stop_takes: 100ms..400ms
users: { through: lb, every: 250ms, from: 20s }
units:
  app@.service: |
    [Unit]
    After=docker.service
    [Service]
    Restart=on-failure
    ExecStartPre=-/usr/bin/docker kill app%i
    ExecStartPre=-/usr/bin/docker rm app%i
    ExecStart=/usr/bin/docker run --name app%i -p 80:80 example/website:1
    ExecStop=/usr/bin/docker stop app%i
    [X-Fleet]
    Conflicts=app@*.service
  announce@.service: { file: announce-later@.service }
timeline:
  - { at: 5s, do: fleet-start, units: ["app@{1..2}.service", "announce@{1..2}.service"] }
  - { at: 1m, do: systemctl, verb: restart, unit: docker.service, hosts: n }
expect:
  - { unit: "app@*", active: 2, during: 20s..1m }
  - { unit: "app@*", active: 0, at: 1m20s }
  - { containers: "*", count: 0, at: 2m }
  - { keys: "/services/website/*", count: 0, at: 125s }
  - { errors: 200.., during: 1m.. }
variants:
  restart-always:
    about: The unit requires docker, so that it is restarted with it, and its sidekick with the unit.
    units:
      app@.service: { file: app@.service }
      announce@.service: { file: announce-restarts@.service }
    expect:
      - { unit: "app@*", active: 2, at: 1m30s }
      - { unit: "announce@*", active: 2, at: 1m30s }
      - { errors: 1..80, during: 1m..1m30s }
      - { errors: 0, during: 1m30s.. }
  live-restore:
    about: >-
      Containers outlive their daemon, but not the clients that the units consist of: these fail, so the units are restarted and
      replace their containers; the sidekicks are stopped with the units and nobody starts them again.
    containers: { live_restore: true }
    expect:
      - { facts: container.exited, count: 2.., during: 1m..1m30s }
      - { unit: "app@*", active: 2, at: 1m30s }
      - { unit: "announce@*", active: 0, at: 1m30s }
      - { errors: 80.., during: 1m30s.. }
  rkt:
    about: The pod is the unit's own process.
    units:
      app@.service: |
        [Service]
        Restart=on-failure
        KillMode=mixed
        ExecStart=/usr/bin/rkt run --net=host docker://example/website:1
        [X-Fleet]
        Conflicts=app@*.service
    expect:
      - { unit: "app@*", active: 2, during: 20s.. }
      - { facts: container.exited, count: 0, during: 20s.. }
      - { errors: 0, during: 20s.. }
