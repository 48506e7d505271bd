# A machine survives outages that are shorter than its patience.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: short-outage
about: >-
  A machine cannot reach etcd for two seconds, several times. It stays in the registry, and keeps its
  units.
duration: 60s
fleet: { agent_ttl: 12s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  web@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
timeline:
  - { at: 6s, do: fleet-start, units: ["web@{1..2}.service"] }
faults:
  plan:
    - { at: 18s, for: 2s, kind: partition, between: [[n-1], [etcd]] }
    - { at: 21500ms, for: 2s, kind: partition, between: [[n-2], [etcd]] }
    - { at: 26s, for: 2s, kind: partition, between: [[n-1], [etcd]] }
    - { at: 29500ms, for: 2s, kind: partition, between: [[n-2], [etcd]] }
    - { at: 33500ms, for: 2s, kind: partition, between: [[n-1], [etcd]] }
    - { at: 37s, for: 2s, kind: partition, between: [[n-2], [etcd]] }
expect: &expect
  - { unit: "web@*", active: 2, during: 16s.. }
  - { facts: fleet.presence-lost, count: 0, during: 0s.. }
  - { facts: fleet.unscheduled, count: 0, during: 0s.. }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
