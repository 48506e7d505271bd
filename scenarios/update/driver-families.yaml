# Rollouts drive hosts with RAUC, Flatcar, Fedora CoreOS and bootc, and reboot those without slots.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-driver-families
duration: 30m
hosts:
  - { name: rauc, os: { family: rauc, version: "1" }, boot: 2s..8s }
  - { name: flatcar, os: { family: flatcar, version: "1" }, boot: 2s..8s, reboot: { strategy: "off" } }
  - { name: fedora, os: { family: fedora-coreos, version: "1" }, boot: 2s..8s }
  - { name: bootc, os: { family: bootc, version: "1" }, boot: 2s..8s }
  - { group: debian, count: 2, os: { family: packages, version: "12" }, boot: 2s..8s }
cloud_config:
  "*": |
    #cloud-config
    coreos:
      units:
        - { name: web.service, command: start, content: "[Service]\nExecStart=/bin/web" }
releases:
  - version: "2"
start:
  hosts:
    rauc:
      slots: [{ version: "0", state: bad }, { booted: true }]
    debian-1: { needs_reboot: true }
timeline:
  - at: 0s
    do: rollout
    to: "2"
    hosts: [rauc, flatcar, fedora, bootc]
    healthy: { unit: web.service, for: 10s, within: 1m }
    lose: 2%
    killed_after: 1..50
    again_after: 1s..20s
  - { at: 0s, do: rollout, hosts: debian, lose: 2%, killed_after: 1..20, again_after: 1s..20s }
expect:
  - { hosts_on: "2", count: 4, at: 30m }
  - { facts: host.rebooting, count: 5, during: 0s.. }
  - { facts: rollout.failed, count: 0, during: 0s.. }
variants:
  unhealthy:
    about: The web server fails in the release. All four hosts try it at once, and are rolled back.
    releases:
      - { version: "2", defects: [{ kind: exit, unit: web.service, after: 1s }] }
    timeline:
      - at: 0s
        do: rollout
        to: "2"
        hosts: [rauc, flatcar, fedora, bootc]
        max_reboots: 4
        healthy: { unit: web.service, for: 10s, within: 1m }
        lose: 2%
        killed_after: 1..80
        again_after: 1s..20s
    expect:
      - { hosts_on: "1", count: 4, at: 30m }
      - { facts: rollout.ended, count: 1.., during: 0s.. }
