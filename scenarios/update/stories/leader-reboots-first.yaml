# Each reboot hits the leader of an etcd before 3.1, which does not hand over when it is stopped.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: leader-reboots-first
duration: 30m
discovery: { url: "https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579", size: 3 }
etcd: { version: "3.0", heartbeat: 2s, election: 20s }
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
update: { version: 1010.0.0, first_check: 1h }
timeline:
  - { at: 4m, do: move-leader, to: core-1 }
  - { at: 5m, do: attempt-update, hosts: core-1 }
  - { at: 11m, do: move-leader, to: core-2 }
  - { at: 12m, do: attempt-update, hosts: core-2 }
  - { at: 18m, do: move-leader, to: core-3 }
  - { at: 19m, do: attempt-update, hosts: core-3 }
expect:
  - { hosts_on: 1010.0.0, count: 3, at: 30m }
  - { led: ..97%, during: 4m..25m }
counterfactual:
  about: A newer etcd hands over when it is stopped.
  etcd: { version: "3.4", heartbeat: 2s, election: 20s }
  expect:
    - { hosts_on: 1010.0.0, count: 3, at: 30m }
    - { led: 99.9%.., during: 4m..25m }
