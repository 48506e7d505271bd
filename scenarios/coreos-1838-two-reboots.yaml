# Two of five etcd members reboot at once: the quorum holds, but fleet stops all services.
# yaml-language-server: $schema=schema.json
#
#   orrery run scenarios/coreos-1838-two-reboots.yaml
#   orrery run scenarios/coreos-1838-two-reboots.yaml --safeguard agent_ttl=10m
#   orrery run scenarios/coreos-1838-two-reboots.yaml --safeguard max_reboots=1
orrery: 1
name: coreos-1838-two-reboots
about: >-
  Three of five members are up at every moment, which is a majority. But every client of etcd has
  its own timeout. The workers cannot reach etcd for longer than fleet's agent_ttl, so fleet
  considers them lost and reschedules their units. The units continue to run until the network
  recovers; then each worker finds that nothing is assigned to it and stops everything. An available
  store does not mean that the services on top of it are available.
source:
  - url: https://github.com/coreos/bugs/issues/1838
    facts:
      - Reported on 2017-03-01 as "etcd v2 failing after update to 1298.5.0 stable".
      - A five-node etcd2 cluster that had been stable until then; its configuration had not changed.
      - locksmith allowed two nodes of a group to reboot at the same time.
      - locksmith said that the etcd cluster was unavailable or misconfigured.
      - fleet shut down all managed units when it timed out talking to an etcd proxy.
      - The reporters suspected a kernel bug that affects networking.
assumptions:
  - Two slots of the reboot lock stand in for the unknown cause of the simultaneous reboots.
  - For three minutes from the first two reboots on, hardly anything passes between members and workers, and that late; the members hear each other.
  - Units run on three workers whose etcd is a proxy; the members run none.
  - A service takes 75 s to start. One that starts at once can, in rare seeds, run on the first worker that is back before the others stop it.
  - The release before was 1235.12.0.
duration: 20m

etcd: { version: "2.3" }

hosts:
  - group: member
    count: 5
    zones: [a, b, c]
    address: 10.20.0.11
    os: { version: 1235.12.0 }
    metadata: { role: member }
    boot: 30s..60s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/5f0c1a7d9be84c2d8a36e1f47b90c2d3
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        fleet:
          metadata: role=member
        update:
          reboot-strategy: etcd-lock
        units:
          - name: etcd2.service
            command: start
          - name: fleet.service
            command: start
  - group: worker
    count: 3
    zones: [a, b, c]
    address: 10.20.0.31
    member: false
    os: { version: 1235.12.0 }
    metadata: { role: worker }
    # After etcd's first election. A fleetd whose first registration times out may wait a whole agent_ttl.
    boot: 70s..100s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/5f0c1a7d9be84c2d8a36e1f47b90c2d3
          proxy: on
          listen-client-urls: http://0.0.0.0:2379
        fleet:
          metadata: role=worker
          agent_ttl: 30s
          etcd_request_timeout: 1
        update:
          reboot-strategy: off
        units:
          - name: etcd2.service
            command: start
          - name: fleet.service
            command: start

discovery: { url: "https://discovery.etcd.io/5f0c1a7d9be84c2d8a36e1f47b90c2d3", size: 5 }

releases:
  - { version: 1235.12.0, size: 280MB }
  - { version: 1298.5.0, size: 280MB }

update: { group: stable, channel: stable, version: 1235.12.0 }

network:
  default: { latency: 300us..900us }
  between_zones: { latency: 1ms..3ms }
  services: { latency: 10ms..40ms, bandwidth: 400Mbps }

processes:
  app: { ready_after: 75s, exits: never, stop_takes: 1s }

units:
  app@.service: |
    [Unit]
    Description=Something people use, %i

    [Service]
    Type=notify
    ExecStart=/opt/bin/app %i
    Restart=always

    [X-Fleet]
    MachineMetadata=role=worker

safeguards: { max_reboots: 2 }

faults:
  plan:
    - { at: 8m45s, for: 3m, kind: link, between: [[member], [worker]], loss: 97%, delay: 100ms..1500ms }

timeline:
  - { at: 3m, do: fleet-start, units: ["app@{1..6}.service"] }
  - { at: 8m, do: publish, version: 1298.5.0 }
  - { at: 8m10s, do: attempt-update, hosts: member }

expect:
  - { leader: exactly-one, by: 2m }
  - { unit: "app@*.service", active: 6, by: 5m }
  - { lock_holders: 2, within: 8m..20m }
  - { hosts_down: 2, within: 8m..20m }
  - { hosts_down: ..2, during: 5m.. }
  - { quorum: held, during: 2m.. }
  - { leader: exactly-one, at: 11m }
  - { unit: "app@*.service", active: 6, during: 5m..11m45s } # nothing stops while nothing gets through
  - { unit: "app@*.service", active: ..4, within: 11m45s..14m }
  - { facts: fleet.task, count: 6.., during: 11m45s..14m }

counterfactual:
  about: >-
    With an agent_ttl longer than the outage, no machine is considered lost, and all six keep running
    through the same two reboots. The price: the units of a host that is really dead stay down for
    as long. (A fleet that stops its units before its presence expires, fleet_profile=fixed, trades
    the other way: no unit ever runs twice, and all of them stop in the first minute.)
  safeguards: { agent_ttl: 10m }
  expect:
    - { lock_holders: 2, within: 8m..20m }
    - { hosts_down: 2, within: 8m..20m }
    - { quorum: held, during: 2m.. }
    - { unit: "app@*.service", active: 6, during: 5m.. }
