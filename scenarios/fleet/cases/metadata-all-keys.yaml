# A unit runs only where all keys of MachineMetadata= match.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: metadata-all-keys
about: >-
  Each machine has some of the metadata that the units require, and one has all of it. One unit
  accepts two values of a key.
duration: 24s
fleet: { agent_ttl: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { disk: ssd, region: us } }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { disk: hdd, region: eu } }
  - { name: n-3, address: 10.0.0.13, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { disk: ssd, region: eu } }
units:
  both@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineMetadata="disk=ssd" "region=eu"
  either@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineMetadata=region=eu
    MachineMetadata=region=asia
  none.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineMetadata=disk=ssd
    MachineMetadata=region=asia
timeline:
  - { at: 6s, do: fleet-start, units: ["both@{1..3}.service", "either@{1..2}.service", none.service] }
expect:
  - { unit: "both@*", active: 3, on: n-3, at: 16s }
  - { unit: "either@*", active: 2, on: [n-2, n-3], at: 16s }
  - { unit: none.service, active: 0, during: 0s.. }
  - { facts: fleet.unscheduled, count: 0, during: 0s.. }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect:
      - { unit: "both@*", active: 3, on: n-3, at: 24s }
      - { unit: "either@*", active: 2, on: [n-2, n-3], at: 24s }
      - { unit: none.service, active: 0, during: 0s.. }
