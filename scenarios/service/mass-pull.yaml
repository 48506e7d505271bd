# Six hosts pull a large image at once, time out, and start again for ever.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: mass-pull
about: >-
  Six hosts pull 600 MB at once from a registry that sends 30 MB/s, which takes two minutes for all.
  systemd stops each unit after 90 s and docker discards the partial image, so every host starts
  again. With TimeoutStartSec=0 all are ready after two minutes. Before docker 1.10 the daemon
  completes a pull whose client has exited, so the second attempt succeeds.
source:
  - url: https://github.com/docker/docker/blob/v1.12.6/CHANGELOG.md
    facts: 1.10 cancels a pull when its client disconnects.
  - url: https://coreos.com/os/docs/latest/getting-started-with-docker.html
    facts: Units that pull an image set TimeoutStartSec=0.
assumptions: Nothing else is sent; what is fetched is stored as fast.
duration: 7m
fleet: { agent_ttl: 1m, engine_reconcile_interval: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 6
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 2s..3s
    cloud_config_file: worker.cloud-config
containers:
  registry: { bandwidth: 30MB/s }
  images:
    "example/website:1": { layers: [200MB, 200MB, 200MB] }
units:
  app@.service: |
    [Unit]
    After=docker.service
    Requires=docker.service
    [Service]
    Restart=always
    RestartSec=1
    ExecStartPre=-/usr/bin/docker kill app%i
    ExecStartPre=-/usr/bin/docker rm app%i
    ExecStartPre=/usr/bin/docker pull example/website:1
    ExecStart=/usr/bin/docker run --name app%i -p 80:80 example/website:1
    [X-Fleet]
    Conflicts=app@*.service
timeline:
  - { at: 5s, do: fleet-start, units: "app@{1..6}.service" }
expect:
  - { unit: "app@*", active: 0, during: 0..7m }
  - { facts: image.pull-cancelled, count: 18.., during: 0..7m }
  - { facts: image.pulled, count: 0, during: 0..7m }
variants:
  no-timeout:
    about: TimeoutStartSec=0.
    units:
      app@.service: { file: app@.service }
    expect:
      - { unit: "app@*", active: 6, by: 2m40s }
  docker-1-9:
    about: A docker whose pulls go on without their client.
    containers: { docker: "1.9" }
    expect:
      - { unit: "app@*", active: 0, at: 1m30s }
      - { unit: "app@*", active: 6, by: 3m }
