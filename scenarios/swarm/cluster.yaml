# A small cluster runs a web app and updates its OS under faults that differ in every seed.
# yaml-language-server: $schema=../schema.json
#
#   orrery check scenarios/swarm/cluster.yaml --seeds 300
orrery: 1
name: swarm-cluster
about: >-
  A small cluster runs a web app and updates its OS, while each seed has half of the kinds of faults and its
  own timeouts and update policy. In the end all hosts run the new release and every unit is active.
duration: 6m

discovery: { url: "https://discovery.etcd.io/ca5caded5ca1ab1eca5caded5ca1ab1e", size: 3 }

etcd: { version: "3.4", heartbeat: 100ms..200ms, election: 1s..2s, snapshot_count: 50..5000, catch_up_entries: 10..500 }
fleet: { agent_ttl: 10s..30s, engine_reconcile_interval: 2s..5s }

hosts:
  - group: core
    count: 3
    os: { version: 1000.0.0 }
    boot: 1s..4s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/ca5caded5ca1ab1eca5caded5ca1ab1e
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        fleet:
          public-ip: $private_ipv4
        update:
          reboot-strategy: etcd-lock
          group: stable
        units:
          - { name: etcd2.service, command: start }
          - { name: fleet.service, command: start }

releases:
  - { version: 1000.0.0 }
  - { version: 1010.0.0, size: 100MB }

update:
  group: stable
  version: 1000.0.0
  max_updates_per_period: 1..3
  period: 5s..20s
  update_timeout: 1m..10m
  first_check: 5s..20s
  check_every: 10s..20s

# Without StartLimitInterval=0, systemd gives up on a unit that is killed five times within ten seconds.
units:
  web@.service: |
    [Service]
    ExecStart=/opt/bin/web %i
    Restart=always
    RestartSec=1
    StartLimitInterval=0

    [X-Fleet]
    Conflicts=web@*.service
  agent.service: |
    [Service]
    ExecStart=/opt/bin/agent
    Restart=always
    RestartSec=1
    StartLimitInterval=0

    [X-Fleet]
    Global=true

timeline:
  - { at: 30s, do: fleet-start, units: ["web@{1..2}.service", agent.service] }
  - { at: 1m, do: publish, version: 1010.0.0 }

faults:
  budget:
    from: 45s
    until: 3m
    swarm: true
    keep: quorum
    crash: { count: 1..2, for: 2s..10s, lose_unsynced: 50%..100%, aim: [leader, any] }
    kill-process: { count: 1..3, for: 500ms..5s, units: [etcd2.service, fleet.service, "web@*.service", agent.service] }
    partition: { count: 1..2, for: 2s..15s, one_way: 25%, aim: [leader, any] }
    pause: { count: 1..2, for: 1s..10s, aim: [leader, any] }
    link: { count: 1..2, for: 5s..20s, loss: 1%..20%, delay: 0..80ms }
    slow-disk: { count: 1..2, for: 5s..20s, delay: 10ms..200ms, aim: [leader, any] }
    update-down: { count: 1..2, for: 5s..30s }

expect:
  - { leader: exactly-one, by: 30s }
  - { unit: "web@*.service", active: 2, by: 45s }
  - { hosts_on: 1010.0.0, count: all, at: 6m }
  - { leader: exactly-one, at: 6m }
  - { unit: "web@*.service", active: 2, at: 6m }
  - { unit: agent.service, active: all, at: 6m }
