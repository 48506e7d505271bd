# An agent that was killed starts units that stopped in the meantime.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: killed-while-unit-stops
about: >-
  fleetd is killed, and a unit stops before systemd has restarted fleetd. The new process starts the
  unit again.
duration: 40s
fleet: { agent_ttl: 3s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { group: n, count: 1, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s..3s, cloud_config_file: worker.cloud-config }
units:
  web.service: |
    [Service]
    ExecStart=/bin/sleep infinity
  other.service: |
    [Service]
    ExecStart=/bin/sleep infinity
timeline:
  - { at: 6s, do: fleet-start, units: [web.service, other.service] }
  - { at: 13s, do: systemctl, verb: stop, unit: web.service, hosts: n-1 }
faults:
  plan:
    - { at: 12500ms, for: 2s, kind: kill-process, host: n-1, unit: fleet.service }
expect: &expect
  - { unit: web.service, active: 0, on: etcd, at: 0s }
  - { unit: web.service, active: 1, at: 12s }
  - { unit: web.service, active: 1, at: 40s }
  - { unit: other.service, active: 1, at: 40s }
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect: *expect
