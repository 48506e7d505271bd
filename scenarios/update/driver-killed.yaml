# The driver of a rollout is killed again and again, at any step, and the next one goes on.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: update-driver-killed
duration: 15m
etcd: { heartbeat: 500ms, election: 2500ms }
hosts:
  - group: h
    count: 3
    address: 10.0.0.1
    os: { family: rauc, version: "1", attempts: 2 }
    boot: 2s..8s
    install: 1s..40s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: h-1=http://10.0.0.1:2380,h-2=http://10.0.0.2:2380,h-3=http://10.0.0.3:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - { name: etcd2.service, command: start }
releases:
  - version: "2"
start: { leader: h-1 }
timeline:
  - { at: 0s, do: rollout, to: "2", lose: 2%, killed_after: 1..50, again_after: 1s..20s }
  # This driver must find nothing left to do.
  - { at: 14m, do: rollout, to: "2" }
expect:
  - { hosts_on: "2", count: all, at: 15m }
  - { facts: host.rebooting, count: 3, during: 0s.. }
  - { facts: rollout.failed, count: 0, during: 0s.. }
  - { facts: rollout.step, count: 0, during: 14m.. }
  - { facts: rollout.ended, count: 1, during: 14m.. }
  - { quorum: held, during: 0s.. }
variants:
  two-drivers:
    about: Two drivers begin at once, and both are killed and run again.
    timeline:
      - { at: 0s, do: rollout, to: "2", lose: 2%, killed_after: 1..80, again_after: 1s..20s }
      - { at: 0s, do: rollout, to: "2", lose: 2%, killed_after: 1..80, again_after: 1s..20s }
      - { at: 14m, do: rollout, to: "2" }
    expect:
      - { hosts_on: "2", count: all, at: 15m }
      - { facts: host.rebooting, count: 3, during: 0s.. }
      - { facts: rollout.failed, count: 0, during: 0s.. }
      - { facts: rollout.step, count: 0, during: 14m.. }
      - { facts: rollout.ended, count: 1, during: 14m.. }
      - { quorum: held, during: 0s.. }
  no-boot:
    about: The release panics. One host tries it and falls back, whichever driver sees that.
    releases:
      - { version: "2", defects: [{ kind: panic-on-boot, after: 1s }] }
    expect:
      - { hosts_on: "1", count: all, at: 15m }
      - { facts: host.rebooting, count: 1, during: 0s.. }
      - { facts: rollout.step, count: 0, during: 14m.. }
      - { facts: rollout.ended, count: 1, during: 14m.. }
      - { quorum: held, during: 0s.. }
  no-etcd:
    about: etcd doesn't start in the release. One host tries it and is rolled back.
    releases:
      - { version: "2", defects: [{ kind: crash, process: etcd2, after: 0s }] }
    timeline:
      - at: 0s
        do: rollout
        to: "2"
        healthy: { within: 20s }
        lose: 2%
        killed_after: 1..30
        again_after: 1s..20s
      - { at: 14m, do: rollout, to: "2" }
    expect:
      - { hosts_on: "1", count: all, at: 15m }
      - { facts: host.rebooting, count: 2, during: 0s.. }
      - { facts: rollout.step, count: 0, during: 14m.. }
      - { facts: rollout.ended, count: 1, during: 14m.. }
      - { quorum: held, during: 0s.. }
  power-cut:
    about: A host loses power at any moment. The rollout ends or halts, and every host runs a good slot.
    faults:
      budget: { from: 0s, until: 3m, crash: { count: 1, for: 1s..20s } }
    expect:
      - { hosts_down: 0, at: 15m }
      - { facts: host.rebooting, count: ..3, during: 0s.. }
      - { facts: rollout.step, count: 0, during: 14m.. }
      - { facts: rollout.ended, count: 1, during: 14m.. }
