# A unit that is still starting gets another machine only after its own one has stopped it.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: slow-start-moves
about: >-
  Units take long to start, and have to leave their machine before they are active, because its metadata changes. An
  engine of profile `fixed` waits until that machine no longer reports them.
duration: 50s
fleet: { agent_ttl: 5s..15s, engine_reconcile_interval: 1s..2s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { role: web } }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { role: db } }
units:
  web@.service: |
    [Service]
    Type=notify
    ExecStart=/opt/web
    [X-Fleet]
    MachineMetadata=role=web
processes:
  web: { ready_after: 12s }
safeguards: { fleet_profile: fixed }
timeline:
  - { at: 21s, do: fleet-start, units: ["web@{1..3}.service"] }
  - { at: 26s, do: fleet-metadata, host: n-2, set: { role: web } }
  - { at: 26s, do: fleet-metadata, host: n-1, set: { role: db } }
expect:
  - { unit: "web@*", active: 0, during: 0s..33s }
  - { unit: "web@*", active: 3, on: n-2, at: 50s }
