# A unit that cannot be loaded keeps a global unit from running on its machine.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: h24-global-not-everywhere
about: >-
  On one machine a unit cannot be loaded, and the global unit does not run there.
source:
  - url: https://github.com/coreos/fleet/issues/1310
    facts:
      - >-
        Issues 1310, 835, 1621: global units are not on every machine.
duration: 22s
fleet: { agent_ttl: 3s }
hosts:
  - name: n-1
    address: 10.0.0.10
    os: { version: 1000.0.0 }
    boot: 100ms
    cloud_config_file: both.cloud-config
    machine_id: "11111111111111111111111111111111"
  - name: n-2
    address: 10.0.0.12
    member: false
    os: { version: 1000.0.0 }
    boot: 100ms
    cloud_config_file: worker.cloud-config
    machine_id: "22222222222222222222222222222222"
units:
  app.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [Install]
    Also=helper.service
    [X-Fleet]
    MachineID=11111111111111111111111111111111
  everywhere.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    Global=true
timeline:
  - { at: 8s, do: fleet-start, units: app.service }
  - { at: 13s, do: fleet-start, units: everywhere.service }
expect:
  - { unit: everywhere.service, active: 2, by: 22s }
  - { unit: app.service, active: 0 }
