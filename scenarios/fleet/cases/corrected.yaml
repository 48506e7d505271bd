# A unit that no machine could run is scheduled once that is corrected.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: corrected
about: >-
  Three units require metadata that no machine has. An operator replaces the file of one, gives a machine the metadata
  of the second, and destroys the unit that keeps the third one away. Nothing else changes.
duration: 50s
fleet: { agent_ttl: 5s, engine_reconcile_interval: 1s..3s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 2, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  file.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineMetadata=disk=ssd
  # The new file of the unit above.
  new.service: |
    [Service]
    ExecStart=/bin/sleep 100
  metadata.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineMetadata=disk=hdd
  alone@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    Conflicts=alone@*.service
timeline:
  - { at: 5s, do: fleet-submit, units: new.service }
  - { at: 6s, do: fleet-start, units: ["alone@{1..2}.service"] }
  - { at: 11s, do: fleet-start, units: [file.service, metadata.service, "alone@3.service"] }
  - at: 18s
    do: etcd-set
    key: /_coreos.com/fleet/job/file.service/object
    value: '{"Name":"file.service","UnitHash":[28,111,182,243,104,75,175,176,193,115,216,184,185,87,206,255,3,17,128,193]}'
  - { at: 28s, do: fleet-metadata, host: n-2, set: { disk: hdd } }
  - { at: 38s, do: fleet-destroy, units: "alone@1.service" }
expect: &expect
  - { unit: file.service, active: 0, during: 0s..18s }
  - { unit: metadata.service, active: 0, during: 0s..28s }
  - { unit: "alone@3.service", active: 0, during: 0s..38s }
  - { unit: file.service, active: 1, at: 28s }
  - { unit: metadata.service, active: 1, on: n-2, at: 38s }
  - { unit: "alone@3.service", active: 1, at: 50s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
