# A release is only for a few hosts, until somebody decides on the rest.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-canaries
about: The only wave names two canaries. The other hosts keep asking, and never get the release.
duration: 6h
hosts:
  - { group: canary, count: 2, os: { version: 1000.0.0 }, cloud_config: &reboots "#cloud-config\ncoreos: { update: { reboot-strategy: reboot } }\n" }
  - { group: web, count: 4, os: { version: 1000.0.0 }, cloud_config: *reboots }
releases:
  - { version: 1000.0.0, size: 50MB }
  - { version: 1010.0.0, size: 50MB }
update:
  version: 1010.0.0
  max_updates_per_period: 100
  waves: [{ at: 1h, share: 100%, hosts: canary }]
expect:
  - { hosts_on: 1010.0.0, count: 0, during: 0h..1h }
  - { hosts_on: 1010.0.0, count: 2, during: 3h..6h }
