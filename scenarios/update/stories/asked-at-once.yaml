# Four hosts ask for an update at the same moment, and all of them get it although only one may.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: asked-at-once
about: The service looks at its limits first, and writes the grant a moment later.
duration: 20m
hosts: [{ group: web, count: 4, os: { version: 1000.0.0 }, boot: 20s }]
releases: [{ version: 1000.0.0 }, { version: 1010.0.0 }]
update: { version: 1010.0.0, max_updates_per_period: 1, period: 1h, first_check: 1h, grant_delay: 200ms }
timeline: [{ at: 5m, do: attempt-update, hosts: web }]
expect:
  - { facts: service.granted, count: 2.., during: 0s.. }
counterfactual:
  about: The service decides and grants in one step.
  safeguards: { update_profile: fixed }
  expect:
    - { facts: service.granted, count: 1, during: 0s.. }
