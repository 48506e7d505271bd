# A running unit whose file is replaced stops, and starts again with the new file.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: file-changes
about: >-
  An operator replaces the file of a unit that runs, as `fleetctl start --replace` does. The machine keeps the unit,
  and its agent stops the old process and starts a new one.
duration: 30s
fleet: { agent_ttl: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  web.service: |
    [Service]
    ExecStart=/bin/sleep infinity
  # Its file is the new one of the other unit.
  new.service: |
    [Service]
    ExecStart=/bin/sleep 100
timeline:
  - { at: 5s, do: fleet-submit, units: new.service }
  - { at: 5s, do: fleet-start, units: web.service }
  - at: 14s
    do: etcd-set
    key: /_coreos.com/fleet/job/web.service/object
    value: '{"Name":"web.service","UnitHash":[28,111,182,243,104,75,175,176,193,115,216,184,185,87,206,255,3,17,128,193]}'
expect: &expect
  - { unit: web.service, active: 1, at: 13s }
  - { unit: web.service, states: [stop-sigterm, dead, running], on: n, during: 14s.. }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
