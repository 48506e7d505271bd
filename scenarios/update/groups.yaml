# Canaries update first, and the other hosts when the release is published to their channel.
# yaml-language-server: $schema=../schema.json
#
#   orrery serve update/groups --web       watch it in a browser; then publish 1020.0.0, which is bad, and 1030.0.0
orrery: 1
name: groups
duration: 40m
etcd: { heartbeat: 1s, election: 10s }
safeguards: { update_profile: fixed }
hosts:
  - group: canary
    count: 2
    member: false
    os: { version: 1000.0.0 }
    update_group: canary
    cloud_config: &web |
      #cloud-config
      coreos:
        update: { reboot-strategy: reboot }
        units:
          - name: web.service
            command: start
            content: |
              [Service]
              ExecStart=/opt/bin/web
              Restart=always
              RestartSec=30
  - group: etcd
    count: 3
    address: 10.0.1.1
    os: { version: 1000.0.0 }
    update_group: stable
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: etcd-1=http://10.0.1.1:2380,etcd-2=http://10.0.1.2:2380,etcd-3=http://10.0.1.3:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        update: { reboot-strategy: etcd-lock }
        units: [{ name: etcd2.service, command: start }]
  - { group: web, count: 7, member: false, os: { version: 1000.0.0 }, update_group: stable, cloud_config: *web }
processes:
  web: { exits: never }
releases:
  - { version: 1000.0.0 }
  - { version: 1010.0.0 }
  - { version: 1020.0.0, defects: [{ kind: panic-on-boot }] }
  - { version: 1030.0.0 }
update:
  first_check: 10s..40s
  check_every: 1m..2m
  period: 2m
  update_timeout: 15m
  groups:
    canary: { channel: beta, version: 1010.0.0, max_updates_per_period: 1, halt: { failures: 1 } }
    stable:
      channel: stable
      version: 1000.0.0
      max_updates_per_period: 3
      waves: [{ at: 0m, share: 30% }, { at: 6m, share: 60% }, { at: 12m, share: 100% }]
      halt: { failures: 2 }
timeline:
  - { at: 8m, do: publish, channel: stable, version: 1010.0.0 }
expect:
  - { hosts_on: 1010.0.0, count: 2, at: 8m }
  - { hosts_on: 1010.0.0, count: 12, at: 40m }
counterfactual:
  about: Both groups follow the beta channel, so that nothing holds the release back.
  update: { groups: { stable: { channel: beta, version: 1010.0.0 } } }
  timeline: []
  expect:
    - { hosts_on: 1010.0.0, count: 3.., at: 8m }
