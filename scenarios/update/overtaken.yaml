# Releases overtake each other, and the policy changes while hosts update.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-overtaken
about: >-
  A release is published while hosts still install the one before. Each seed has other limits, so that hosts wait for
  their turn, and the replies of the update service get lost in every phase of an update.
duration: 4h
sometimes: [rollout-next-release-early, rollout-refused-concurrent, update-rolled-back]
hosts:
  - group: web
    count: 3..6
    os: { version: 999.9.0 }
    boot: 5s..30s
    cloud_config: |
      #cloud-config
      coreos: { update: { reboot-strategy: reboot } }
releases:
  - { version: 999.9.0, size: 50MB }
  - { version: 999.10.0, size: 50MB }
  - { version: 1000.0.0, size: 50MB, defects: [{ kind: panic-on-boot, after: 1s..40s }] }
  - { version: 1000.0.1, size: 50MB }
update:
  version: 999.9.0
  max_updates_per_period: 1..4
  period: 1m..15m
  update_timeout: 2m..40m
  first_check: 1m..2m
  check_every: 2m..4m
network:
  services: { latency: 10ms..40ms, bandwidth: 4Mbps }
timeline:
  - { at: 5m, do: publish, version: 999.10.0 }
  - { at: 12m, do: publish, version: 1000.0.0 }
  - { at: 40m, do: set-policy, max_updates_per_period: 2, period: 5m }
  - { at: 50m, do: publish, version: 1000.0.1 }
  - { at: 1h, do: set-policy, safe_mode: true }
  - { at: 70m, do: set-policy, safe_mode: false, enabled: true }
faults:
  budget:
    from: 5m
    until: 70m
    keep: nothing
    update-down: { count: 2..6, for: 5s..90s }
    link: { count: 0..3, for: 1m..10m, loss: 10%..60%, duplicate: 0%..50% }
    kill-process: { count: 0..3, for: 1s..20s, units: [update-engine.service, locksmithd.service] }
expect:
  - { hosts_on: 1000.0.1, count: all, at: 4h }
