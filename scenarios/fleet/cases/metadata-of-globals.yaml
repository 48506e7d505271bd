# A global unit starts and stops as the metadata of machines changes.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: metadata-of-globals
about: >-
  A global unit requires metadata that operators give to a machine and take from it while it runs.
duration: 36s
fleet: { agent_ttl: 5s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config, metadata: { role: web } }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  proxy.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    Global=true
    MachineMetadata=role=web
timeline:
  - { at: 6s, do: fleet-start, units: proxy.service }
  - { at: 13s, do: fleet-metadata, host: n-2, set: { role: web } }
  - { at: 23s, do: fleet-metadata, host: n-1, set: { role: db } }
expect:
  - { unit: proxy.service, active: 1, on: n-1, at: 12s }
  - { unit: proxy.service, active: 0, on: n-2, during: 0s..13s }
  - { unit: proxy.service, active: 2, at: 22s }
  - { unit: proxy.service, active: 0, on: n-1, at: 36s }
  - { unit: proxy.service, active: 1, on: n-2, at: 36s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect:
      - { unit: proxy.service, active: 1, on: n-1, at: 12s }
      - { unit: proxy.service, active: 2, at: 22s }
      - { unit: proxy.service, active: 0, on: n-1, at: 36s }
      - { unit: proxy.service, active: 1, on: n-2, at: 36s }
