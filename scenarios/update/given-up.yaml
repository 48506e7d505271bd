# update_engine gives up a download during a long outage, and updates afterwards.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-given-up
about: >-
  The update service is down for half an hour in the middle of a download, which is longer than update_engine's retries.
duration: 2h
sometimes: [update-failed]
hosts:
  - group: web
    count: 2
    os: { version: 1000.0.0 }
    boot: 5s..20s
    cloud_config: |
      #cloud-config
      coreos: { update: { reboot-strategy: reboot } }
releases: [{ version: 1000.0.0, size: 200MB }, { version: 1010.0.0, size: 200MB }]
update: { version: 1000.0.0, first_check: 1m..3m, check_every: 2m..4m }
network:
  services: { latency: 10ms..40ms, bandwidth: 4Mbps }
timeline: [{ at: 5m, do: publish, version: 1010.0.0 }]
faults:
  plan:
    - { at: 10m, for: 30m, kind: update-down }
expect:
  - { facts: update.failed, count: 2.., during: 10m..40m }
  - { hosts_on: 1010.0.0, count: all, by: 2h }
