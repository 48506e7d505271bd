# Another engine takes over when the machine of the leading one fails.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: engine-lost
about: >-
  The machine that boots first leads, and fails. Another engine leads once the lease has expired, and
  moves the units.
duration: 50s
fleet: { agent_ttl: 3s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: worker.cloud-config }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 3s..5s, cloud_config_file: worker.cloud-config }
  - { name: n-3, address: 10.0.0.13, member: false, os: { version: 1000.0.0 }, boot: 3s..5s, cloud_config_file: worker.cloud-config }
units:
  web@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    Conflicts=web@*.service
timeline:
  - { at: 6s, do: fleet-start, units: ["web@{1..2}.service"] }
  - { at: 7s, do: fleet-start, units: "web@3.service" }
  - { at: 16s, do: power-off, hosts: n-1 }
  - { at: 17s, do: fleet-destroy, units: "web@3.service", via: n-2 }
expect: &expect
  - { unit: "web@*", spread: 3, at: 15s }
  - { unit: "web@*", active: 2, by: 42s }
  - { unit: "web@*", active: 2, on: [n-2, n-3], at: 50s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
