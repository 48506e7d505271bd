# fleet catches up after a time in which etcd was slow to reply.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: slow-etcd
about: >-
  The disk of etcd is slow for a while, so that some requests of agents and engines get no reply. Operators start and
  stop units meanwhile. Then all units are as they wanted, and the engine that leads goes on.
duration: 75s
fleet: { agent_ttl: 8s..10s, engine_reconcile_interval: 1s..2s, etcd_request_timeout: 600ms..900ms }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 4, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  web@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
  monitor.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    Global=true
timeline:
  - { at: 6s, do: fleet-start, units: ["web@{1..4}.service", monitor.service] }
operators:
  - from: 12s
    until: 30s
    count: 2..5
    do: [fleet-start, fleet-stop]
    units: [monitor.service, monitor.service, "web@{1..4}.service"]
faults:
  budget:
    from: 11s
    until: 33s
    keep: nothing
    slow-disk: { count: 1, for: 20s..22s, delay: 300ms..900ms, hosts: etcd }
expect:
  - { keys: "*/machines/*/object", count: 4, at: 75s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect:
      - { keys: "*/machines/*/object", count: 4, at: 75s }
