# Bottlerocket's operator tries again, after a pause, when a node's download fails.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: drained-nodes-fail
about: >-
  The update repository is down in the middle of the first download. The node counts as failed, and the operator
  goes on with the others. It tries each failed node again after a pause that doubles.
duration: 45m
hosts:
  - { group: node, count: 3, os: { version: 1.20.0, family: bottlerocket }, boot: 20s..40s }
releases: [{ version: 1.20.0, size: 400MB }, { version: 1.21.0, size: 400MB }]
update: { version: 1.20.0, operator: { max_concurrent: 1, drain: 30s..90s } }
network:
  services: { latency: 10ms..40ms, bandwidth: 16Mbps }
timeline: [{ at: 3m, do: publish, version: 1.21.0 }]
faults:
  plan:
    - { at: 6m, for: 5m, kind: update-down }
expect:
  - { facts: brupop.failed, count: 1..3, during: 6m..13m }
  - { hosts_on: 1.21.0, count: 0, during: 0s..11m }
  - { hosts_down: ..1, during: 2m.. }
  - { hosts_on: 1.21.0, count: all, by: 45m }
