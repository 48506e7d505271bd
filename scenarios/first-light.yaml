# Five hosts boot, run a web service and update to a new OS release while power and network fail.
# yaml-language-server: $schema=schema.json
#
#   orrery run scenarios/first-light.yaml              one run
#   orrery check scenarios/first-light.yaml            many seeds, each with its own faults
orrery: 1
name: first-light
about: >-
  A token is made for five hosts in three zones. They find each other through the discovery
  service, elect a leader, start fleet and the unit their cloud-config asks for. An operator
  submits a web app of three, a sidekick for each and a monitor for every host. One host is cut
  off for 40 s, longer than fleet's agent_ttl. Then release 1010.0.0 is published and every host
  moves to it, the reboot lock letting one go at a time.
duration: 30m
quiet_time: skip # fast-forward etcd and fleet between faults

etcd: { version: "3.4", heartbeat: 100ms, election: 1s, snapshot_count: 10000 }
discovery: { url: "https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579", size: 5 }

hosts:
  - group: core
    count: 5
    zones: [a, b, c]
    os: { version: 1000.0.0 }
    metadata: { role: web, disk: ssd }
    boot: 15s..25s
    disk: { fsync: 2ms..6ms, bandwidth: 100MB/s }
    clock: { offset: -50ms..50ms, drift: -50ppm..50ppm, sync: 10m }
    cloud_config: |
      #cloud-config
      write_files:
        - path: /etc/motd.d/orrery.conf
          permissions: "0644"
          owner: root
          content: |
            Wound up by first-light.
        - path: /etc/web/limits.env
          permissions: "0600"
          content: |
            WEB_WORKERS=4
            WEB_PEER=$private_ipv4
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        fleet:
          public-ip: $private_ipv4
          metadata: role=web,disk=ssd
        update:
          reboot-strategy: etcd-lock
          group: stable
        units:
          - name: etcd2.service
            command: start
          - name: fleet.service
            command: start
          - name: node-exporter.service
            command: start
            content: |
              [Unit]
              Description=Metrics of this host
              After=network-online.target

              [Service]
              ExecStart=/opt/bin/node-exporter --listen=$private_ipv4:9100
              Restart=always
              RestartSec=5

              [Install]
              WantedBy=multi-user.target

releases:
  - { version: 1000.0.0, size: 290MB }
  - { version: 1010.0.0, size: 300MB }

update:
  group: stable
  channel: stable
  version: 1000.0.0
  max_updates_per_period: 5
  period: 1m
  update_timeout: 1h

network:
  default: { latency: 300us..900us }
  between_zones: { latency: 1ms..3ms }
  services: { latency: 10ms..40ms, bandwidth: 200Mbps }

processes:
  web: { ready_after: 200ms..400ms, exits: never, stop_takes: 100ms..2s }
  web-register: { exits: never, stop_takes: 50ms }
  host-monitor: { exits: { after: 10m..20m, code: 1 }, stop_takes: 20ms }
  node-exporter: { exits: never, stop_takes: 20ms }

units:
  web@.service: |
    [Unit]
    Description=Web app %i
    After=network-online.target

    [Service]
    EnvironmentFile=/etc/web/limits.env
    ExecStart=/opt/bin/web --instance=%i
    Restart=on-failure
    RestartSec=2
    TimeoutStopSec=10

    [X-Fleet]
    Conflicts=web@*.service
    MachineMetadata=role=web
  web-register@.service: |
    [Unit]
    Description=Announces web app %i
    BindsTo=web@%i.service
    After=web@%i.service

    [Service]
    ExecStart=/opt/bin/web-register --instance=%i

    [X-Fleet]
    MachineOf=web@%i.service
  host-monitor.service: |
    [Unit]
    Description=Watches this host

    [Service]
    ExecStart=/opt/bin/host-monitor
    Restart=always
    RestartSec=5

    [X-Fleet]
    Global=true

timeline:
  - { at: 2m, do: fleet-start, units: [host-monitor.service] }
  - { at: 2m, do: fleet-start, units: ["web@{1..3}.service"] }
  - { at: 2m10s, do: fleet-start, units: ["web-register@{1..3}.service"] }
  - { at: 4m, do: partition, isolate: core-2 }
  - { at: 4m40s, do: heal }
  - { at: 6m, do: publish, version: 1010.0.0 }
  - { at: 6m10s, do: attempt-update, hosts: core }
  # A host that was cut off at that time would check again only after 45 minutes. A rare seed cuts it off twice, and fails.
  - { at: 14m, do: attempt-update, hosts: core }

faults:
  budget:
    from: 5m
    until: 22m
    keep: quorum
    hosts_at_once: 1 # a second one may be rebooting for the update
    crash: { count: 0..2, for: 20s..90s, lose_unsynced: 50%..100% }
    partition: { count: 0..2, for: 5s..40s, one_way: 25% }
    link: { count: 0..2, for: 10s..60s, loss: 1%..20%, delay: 0..80ms }
    pause: { count: 0..1, for: 2s..20s }
    kill-process: { count: 0..2, for: 1s..20s, units: [etcd2.service, fleet.service] }
    slow-disk: { count: 0..1, for: 30s..2m, delay: 10ms..200ms }
    clock-step: { count: 0..1, for: 10s..5m, by: -2s..2s }

expect:
  - { leader: exactly-one, by: 1m30s }
  - { members: 5, at: 1m30s }
  - { unit: "web@*.service", active: 3, by: 3m }
  - { unit: "web-register@*.service", active: 3, by: 3m30s }
  - { unit: host-monitor.service, active: all, by: 3m }
  - { quorum: held, during: 2m..4m }
  - { hosts_on: 1010.0.0, count: all, by: 28m }
  - { leader: exactly-one, at: 30m }
  - { unit: "web@*.service", active: 3, at: 30m }
