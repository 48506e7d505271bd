# Units that have completed run again when their machine fails.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: h20-ended-runs-again
about: >-
  Two units have ended, one successfully and one not, when their machine fails. fleet moves them
  like any other unit and starts them again.
source:
  - url: https://github.com/coreos/fleet/issues/1135
    facts:
      - >-
        Issues 1135 and 562: units that failed or had finished are started again when they are
        rescheduled.
duration: 20s
fleet: { agent_ttl: 3s }
hosts:
  - name: n-2
    address: 10.0.0.10
    os: { version: 1000.0.0 }
    boot: 100ms
    cloud_config_file: both.cloud-config
    machine_id: "22222222222222222222222222222222"
  - name: n-1
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 100ms
    cloud_config_file: worker-without-engine.cloud-config
    machine_id: "11111111111111111111111111111111"
units:
  migrate.service: |
    [Service]
    Type=oneshot
    ExecStart=/opt/migrate
  import.service: |
    [Service]
    ExecStart=/opt/import
    [X-Fleet]
    MachineOf=migrate.service
  web.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    MachineOf=migrate.service
processes:
  migrate: { exits: { after: 500ms, code: 0 } }
  import: { exits: { after: 500ms, code: 1 } }
timeline:
  - { at: 4s, do: fleet-start, units: [migrate.service, import.service, web.service] }
  - { at: 10s, do: power-off, hosts: n-1 }
expect:
  - { unit: web.service, active: 1, on: n-1, at: 9s }
  - { unit: web.service, active: 1, on: n-2, at: 20s }
  - { facts: systemd.unit, of: migrate.service, count: 2, during: 4s..9500ms }
  - { facts: systemd.unit, of: import.service, count: 2, during: 4s..9500ms }
  - { facts: systemd.unit, of: migrate.service, count: 0, during: 10s.. }
  - { facts: systemd.unit, of: import.service, count: 0, during: 10s.. }
  - { unit: import.service, active: 0 }
