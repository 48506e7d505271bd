# In safe mode one host tries a release. It fails, and then all others may install it.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: failed-canary
about: >-
  Safe mode counts the first result, whatever it is. A host that panics and returns to its old slot reports the same as one
  that has updated.
duration: 2h
hosts: [{ group: web, count: 4, os: { version: 1000.0.0 } }]
releases:
  - { version: 1000.0.0 }
  - { version: 1010.0.0, defects: [{ kind: panic-on-boot }] }
update: { version: 1010.0.0, safe_mode: true, max_updates_per_period: 10 }
expect:
  - { facts: service.granted, count: 4.., during: 0s.. }
  - { hosts_on: 1000.0.0, count: 3.., at: 2h }
counterfactual:
  about: One failure stops the rollout.
  update: { halt: { failures: 1 } }
  expect:
    - { facts: service.granted, count: 1, during: 0s.. }
