# All etcd members reboot at the moment when their window opens, and etcd loses its quorum.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: window-without-lock
duration: 25m
date: 2017-03-01 03:50
discovery: { url: "https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579", size: 3 }
etcd: { heartbeat: 2s, election: 20s }
hosts:
  - group: core
    count: 3
    os: { version: 1000.0.0 }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        update: { reboot-strategy: etcd-lock }
        units: [{ name: etcd2.service, command: start }]
releases: [{ version: 1000.0.0 }, { version: 1010.0.0 }]
update: { version: 1010.0.0, first_check: 3m..5m }
reboot: { strategy: reboot, window_start: "04:00", window_length: 1h }
expect:
  # The leader goes down last, because it waits in vain for a successor.
  - { facts: host.rebooting, count: 3, during: 599s..601s }
  - { quorum: lost, within: 10m..12m }
counterfactual:
  about: They take the reboot lock, and release it when their member is healthy.
  reboot: { strategy: etcd-lock }
  safeguards: { reboot_health_gate: true }
  expect:
    - { quorum: held, during: 3m.. }
    - { hosts_on: 1010.0.0, count: 3, at: 25m }
