# Nothing happens in a cluster that nobody changes.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: quiet
about: >-
  Units run on three machines. From then on no unit is scheduled, stopped or started, and the registry
  always shows all machines, heartbeats and states.
duration: 60s
fleet: { agent_ttl: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 3, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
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
expect: &expect
  - { unit: "web@*", active: 4, during: 16s.. }
  - { unit: monitor.service, active: 3, during: 16s.. }
  - { facts: fleet.scheduled, count: 4, during: 0s.. }
  - { facts: fleet.task, count: 0, during: 16s.. }
  - { keys: "*/machines/*/object", count: 3, during: 16s.. }
  - { keys: "*/job/*/job-state", count: 5, during: 16s.. }
  - { keys: "*/states/*/*", count: 7, during: 16s.. }
  - { facts: fleet.engine-leader, count: 1, during: 0s.. }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
