# A single machine that loses etcd for a while keeps its units running.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: connectivity-loss
about: >-
  A single machine loses etcd for longer than its presence lasts. It stops nothing meanwhile, and
  restarts nothing afterwards.
source:
  - url: https://github.com/coreos/fleet/tree/master/functional
    facts:
      - >-
        connectivity-loss: a lone node; units and globals in all three states; traffic to etcd rejected for
        the TTL and seven seconds more; no state changes, nothing is stopped.
      - >-
        fleet_profile=fixed stops the units, which is the price of never running one twice.
duration: 32s
fleet: { agent_ttl: 3s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - group: n
    count: 1
    address: 10.0.0.11
    member: false
    os: { version: 1000.0.0 }
    boot: 100ms
    cloud_config_file: worker.cloud-config

units:
  single@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
  everywhere@.service: |
    [Service]
    ExecStart=/bin/sleep infinity
    [X-Fleet]
    Global=true
timeline:
  - { at: 4s, do: fleet-start, units: [single@launched.service, everywhere@launched.service] }
  - { at: 4s, do: fleet-load, units: [single@loaded.service, everywhere@loaded.service] }
  - { at: 4s, do: fleet-submit, units: [single@inactive.service, everywhere@inactive.service] }
faults:
  plan:
    - { at: 12s, for: 10s, kind: partition, between: [[n-1], [etcd]] }
expect:
  - { unit: "*@launched.service", active: 2, during: 12s.. }
  - { unit: "*@loaded.service", active: 0, during: 0s.. }
  - { unit: "*@inactive.service", active: 0, during: 0s.. }
  - { facts: fleet.task, count: 0, during: 12s.. }
variants:
  fixed:
    about: A fenced machine stops its units before they may run elsewhere, and starts them again.
    safeguards: { fleet_profile: fixed }
    expect:
      # Its presence expires at most 3 s after the partition has begun.
      - { unit: "*@launched.service", active: 0, during: 15s..20s }
      - { unit: "*@launched.service", active: 2, at: 32s }
      - { unit: "*@loaded.service", active: 0, during: 0s.. }
      - { unit: "*@inactive.service", active: 0, during: 0s.. }
