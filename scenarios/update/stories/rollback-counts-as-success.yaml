# The only host returns to its old release, and the update service reports a finished rollout.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: rollback-counts-as-success
about: A host that has returned sends the same report as one that has updated.
duration: 50m
hosts: [{ name: web, os: { version: 1000.0.0 } }]
releases:
  - { version: 1000.0.0 }
  - { version: 1010.0.0, defects: [{ kind: panic-on-boot }] }
update: { version: 1010.0.0, remember_failures: true }
expect:
  # It starts and finishes.
  - { facts: service.rollout, count: 2, during: 0s.. }
  - { hosts_on: 1010.0.0, count: 0, during: 0s.. }
counterfactual:
  about: Flatcar's update_engine reports an error if it still runs the version that it updated from.
  hosts: [{ name: web, os: { family: flatcar } }]
  expect:
    # It starts, and never finishes.
    - { facts: service.rollout, count: 1, during: 0s.. }
    - { hosts_on: 1010.0.0, count: 0, during: 0s.. }
