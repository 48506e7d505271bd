# Hosts with Fedora CoreOS update one after the other although their downloads break off.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: fedora-coreos-outages
about: >-
  The update service fails again and again. Zincati tries a failed download again at its next turn.
duration: 90m
hosts:
  - { group: node, count: 4, os: { version: 40.1.0, family: fedora-coreos } }
releases: [{ version: 40.1.0, size: 700MB }, { version: 40.2.0, size: 700MB }]
update: { version: 40.1.0, fleet_lock: 1 }
network:
  services: { latency: 10ms..40ms, bandwidth: 80Mbps }
timeline: [{ at: 3m, do: publish, version: 40.2.0 }]
faults:
  budget:
    from: 4m
    until: 20m
    keep: nothing
    update-down: { count: 3..6, for: 30s..90s }
expect:
  - { hosts_down: ..1, during: 2m.. }
  - { hosts_on: 40.2.0, count: all, by: 90m }
