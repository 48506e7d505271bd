# A host can not report its update for a day, and the success is recorded as a failure.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: silent-for-a-day
about: >-
  The service drops the reports of hosts that were silent for a day. It then refuses the host, which reports an error.
duration: 30h
hosts: [{ name: web, os: { version: 1000.0.0 }, boot: 20s }]
releases: [{ version: 1000.0.0 }, { version: 1010.0.0, size: 300MB }]
network: { services: { latency: 20ms, bandwidth: 20Mbps } }
update: { version: 1010.0.0, first_check: 1h }
timeline: [{ at: 5m, do: attempt-update, hosts: web }]
faults:
  plan:
    # After the download, which takes two minutes. The host reboots into the new release.
    - { at: 7m10s, for: 26h, kind: update-down }
expect:
  - { hosts_on: 1010.0.0, count: 1, at: 25h }
  - { facts: update.failed, count: 1.., during: 26h7m10s.. }
counterfactual:
  about: The service believes the version that a host reports, however long it was silent.
  safeguards: { update_profile: fixed }
  expect:
    - { hosts_on: 1010.0.0, count: 1, at: 25h }
    - { facts: update.failed, count: 0, during: 26h10m.. }
