# A unit that cannot be enabled blocks all units after it.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: h12-unit-wedges-agent
about: >-
  A unit cannot be loaded, in this case because its [Install] section contains nothing that systemd
  could link, which fleet treats as a failure. The agent stops each pass there and never reaches the
  units after it.
source:
  - url: https://github.com/coreos/fleet/issues/793
    facts:
      - >-
        Issues 793, 969, 1236, 1326: one unit that cannot be loaded, a template started as if it were a unit
        among them, keeps all others of its machine from starting.
duration: 26s
fleet: { agent_ttl: 3s }
hosts:
  - { name: n-1, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: both.cloud-config }
units:
  app.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [Install]
    Also=helper.service
  web.service: |
    [Service]
    ExecStart=/bin/sleep infinity
timeline:
  - { at: 8s, do: fleet-start, units: app.service }
  - { at: 11s, do: fleet-start, units: web.service }
expect:
  - { unit: web.service, active: 1, by: 26s }
  - { unit: app.service, active: 0 }
