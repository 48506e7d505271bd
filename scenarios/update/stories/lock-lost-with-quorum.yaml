# The reboot lock is kept in the etcd cluster that reboots. Without a quorum, nobody can release it.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: lock-lost-with-quorum
duration: 40m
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
releases:
  - { version: 1000.0.0 }
  - { version: 1010.0.0, defects: [{ kind: hang-on-boot, hosts: core-1 }] }
update: { version: 1010.0.0, first_check: 1h }
timeline:
  - { at: 4m, do: attempt-update, hosts: core-1 }
  - { at: 12m, do: power-off, hosts: core-2 }
  - { at: 15m, do: unlock, host: core-1 }
expect:
  - { quorum: lost, during: 15m.. }
  - { lock_holders: 1, at: 40m }
counterfactual:
  about: Another member returns first. Then the lock can be released.
  timeline:
    - { at: 4m, do: attempt-update, hosts: core-1 }
    - { at: 12m, do: power-off, hosts: core-2 }
    - { at: 14m, do: power-on, hosts: core-2 }
    - { at: 18m, do: unlock, host: core-1 }
  expect:
    - { quorum: held, during: 18m.. }
    - { lock_holders: 0, at: 40m }
    - { hosts_down: 1, at: 40m }
