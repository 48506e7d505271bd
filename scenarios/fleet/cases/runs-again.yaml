# A unit that has ended runs again when it is started again.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: runs-again
about: >-
  A unit ends by itself. An operator stops and starts it, and it runs once more.
duration: 36s
fleet: { agent_ttl: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 2, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  import.service: |
    [Service]
    ExecStart=/opt/import
processes:
  import: { exits: { after: 2s, code: 0 } }
timeline:
  - { at: 6s, do: fleet-start, units: import.service }
  - { at: 16s, do: fleet-stop, units: import.service }
  - { at: 24s, do: fleet-start, units: import.service }
expect: &expect
  - { unit: import.service, active: 1, within: 6s..12s }
  - { unit: import.service, active: 0, during: 14s..24s }
  - { unit: import.service, active: 1, within: 24s..32s }
  - { unit: import.service, active: 0, at: 36s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
