# A release panics on boot. Every host goes back, and later installs the repaired release.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-panic
about: >-
  The boot loader tries a new slot once. If the kernel panics before update_engine has marked the slot good,
  the host boots its old slot. It then installs the same release again, until another one is published.
duration: 1h
hosts:
  - group: web
    count: 2
    os: { version: 1000.0.0 }
    boot: 5s..20s
    cloud_config: |
      #cloud-config
      coreos: { update: { reboot-strategy: reboot } }
releases:
  - { version: 1000.0.0, size: 100MB }
  - { version: 1010.0.0, size: 100MB, defects: [{ kind: panic-on-boot, after: 1s..45s }] }
  - { version: 1010.1.0, size: 100MB }
update: { version: 1000.0.0, first_check: 1m..3m, check_every: 4m..8m }
timeline:
  - { at: 5m, do: publish, version: 1010.0.0 }
  - { at: 30m, do: publish, version: 1010.1.0 }
expect:
  - { facts: host.down, count: 6.., during: 5m..30m }
  - { hosts_on: 1000.0.0, count: all, within: 20m..30m }
  - { hosts_on: 1010.1.0, count: all, by: 45m }
  - { hosts_on: 1010.1.0, count: all, at: 1h }
variants:
  fixed:
    about: With profile `fixed`, a host that has returned from a release doesn't get it again.
    safeguards: { update_profile: fixed }
    expect:
      - { facts: service.granted, count: 1..2, during: 5m..30m }
      - { hosts_on: 1000.0.0, count: all, during: 20m..30m }
