# A loaded unit starts soon after it was told to.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: starts-at-once
about: >-
  Three loaded units are started one after the other. Each time an event wakes the agent, so that
  nobody waits for its next periodic check.
duration: 34s
fleet: { agent_ttl: 60s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 2, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  web@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
timeline:
  - { at: 6s, do: fleet-load, units: ["web@{1..3}.service"] }
  - { at: 14s, do: fleet-start, units: "web@1.service" }
  - { at: 20700ms, do: fleet-start, units: "web@2.service" }
  - { at: 27300ms, do: fleet-start, units: "web@3.service" }
expect: &expect
  - { unit: "web@*", active: 0, during: 0s..13900ms }
  - { unit: "web@1.service", active: 1, by: 16200ms }
  - { unit: "web@2.service", active: 1, by: 22900ms }
  - { unit: "web@3.service", active: 1, by: 29500ms }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
