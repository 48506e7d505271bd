# A machine that is absent for a moment keeps its units, also the second time.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: absent-twice
about: >-
  The presence of a machine is deleted twice. Each time the machine writes it again with its next heartbeat. An engine
  of profile `fixed` waits for half a TTL before it moves the units.
duration: 48s
fleet: { agent_ttl: 12s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, machine_id: "11111111111111111111111111111111" }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, machine_id: "22222222222222222222222222222222" }
units:
  web@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
safeguards: { fleet_profile: fixed }
timeline:
  - { at: 6s, do: fleet-start, units: ["web@{1..2}.service"] }
  - { at: 16s, do: etcd-delete, key: /_coreos.com/fleet/machines/11111111111111111111111111111111/object, via: etcd }
  - { at: 30s, do: etcd-delete, key: /_coreos.com/fleet/machines/11111111111111111111111111111111/object, via: etcd }
expect:
  - { unit: "web@*", active: 2, during: 12s.. }
  - { facts: fleet.unscheduled, count: 0, during: 0s.. }
