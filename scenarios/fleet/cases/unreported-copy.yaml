# A limit of profile `fixed`: a unit runs twice if the engine moves it while its report is missing.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: unreported-copy
about: >-
  An engine of profile `fixed` places a unit only when no other machine reports it. A machine that is cut off cannot
  renew its reports, and they can expire before it stops its units. If the unit has to move just then, it runs twice
  until the machine stops it.
duration: 100s
fleet: { agent_ttl: 30s, engine_reconcile_interval: 1s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: n-1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 5s, cloud_config_file: worker.cloud-config, metadata: { role: web } }
  - { name: n-2, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 3s, cloud_config_file: worker.cloud-config, metadata: { role: db } }
units:
  web.service: |
    [Service]
    ExecStart=/opt/web
    [X-Fleet]
    MachineMetadata=role=web
safeguards: { fleet_profile: fixed }
# n-1 has renewed its presence at 50 s, and its reports at 29 s.
faults:
  plan: [{ at: 52s, for: 40s, kind: partition, isolate: n-1 }]
timeline:
  - { at: 10s, do: fleet-start, units: web.service }
  - { at: 54s, do: fleet-metadata, host: n-2, set: { role: web } }
  - { at: 54s, do: fleet-metadata, host: n-1, set: { role: db } }
expect:
  - { unit: web.service, copies: 1, during: 15s..59s }
  - { unit: web.service, copies: 2, during: 65s..74s }
  - { unit: web.service, copies: 1, during: 78s.. }
variants:
  just-started:
    about: >-
      An agent reports a unit up to a second after its start. A unit that moves in that second runs twice until its
      old copy has stopped.
    duration: 25s
    faults: { plan: [] }
    units: { other.service: "[Service]\nExecStart=/opt/other" }
    processes: { web: { stop_takes: 3s } }
    timeline:
      - { at: 10s, do: fleet-start, units: web.service }
      - { at: 10400ms, do: fleet-metadata, host: n-2, set: { role: web } }
      - { at: 10400ms, do: fleet-metadata, host: n-1, set: { role: db } }
      - { at: 10500ms, do: fleet-start, units: other.service } # wakes the engine
    expect:
      - { unit: web.service, on: n-1, states: [running, stop-sigterm], during: 10s..13s }
      - { unit: web.service, on: n-2, active: 1, by: 12s }
      - { unit: web.service, copies: 1, during: 20s.. }
