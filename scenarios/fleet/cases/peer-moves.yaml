# A unit follows the unit of its MachineOf= to another machine.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: peer-moves
about: >-
  The machine of a pair loses the metadata that one of them requires. That unit moves, and the other
  one follows it.
duration: 34s
fleet: { agent_ttl: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { role: web } }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { role: db } }
  - { name: n-3, address: 10.0.0.13, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  web.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineMetadata=role=web
  web-logs.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineOf=web.service
timeline:
  - { at: 6s, do: fleet-start, units: [web.service, web-logs.service] }
  - { at: 16s, do: fleet-metadata, host: n-2, set: { role: web } }
  - { at: 17s, do: fleet-metadata, host: n-1, set: { role: db } }
expect: &expect
  - { unit: "web*", active: 2, on: n-1, at: 15s }
  - { unit: "web*", active: 2, on: n-2, at: 33s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
