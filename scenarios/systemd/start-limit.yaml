# A service that keeps failing is given up after StartLimitBurst= starts.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: systemd-start-limit
about: >-
  Services exit after one second. With the default limit of five starts in ten seconds, systemd gives up
  if RestartSec= is short. Then OnFailure= applies, and a start by hand fails until the interval is over.
duration: 1m
hosts:
  - name: one
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: default.service, content: "[Unit]\nOnFailure=alarm@%n.service\n[Service]\nRestart=always\nExecStart=/opt/exits" }
          - { name: three.service, content: "[Unit]\nStartLimitIntervalSec=20\nStartLimitBurst=3\n[Service]\nRestart=always\nRestartSec=2\nExecStart=/opt/exits" }
          # Never more than five starts in ten seconds.
          - { name: patient.service, content: "[Service]\nRestart=always\nRestartSec=3\nExecStart=/opt/exits" }
          - { name: unlimited.service, content: "[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=always\nRestartSec=1\nExecStart=/opt/exits" }
          - { name: alarm@.service, content: "[Service]\nType=oneshot\nExecStart=/opt/alarm %i" }
processes:
  exits: { exits: { after: 500ms..1s, code: 1 } }
timeline:
  - { at: 10s, do: systemctl, verb: start, unit: default.service, hosts: one }
  - { at: 10s, do: systemctl, verb: start, unit: three.service, hosts: one }
  - { at: 10s, do: systemctl, verb: start, unit: patient.service, hosts: one }
  - { at: 10s, do: systemctl, verb: start, unit: unlimited.service, hosts: one }
  # Within the interval, and after it.
  - { at: 19s, do: systemctl, verb: start, unit: default.service, hosts: one }
  - { at: 29s, do: systemctl, verb: start, unit: three.service, hosts: one }
  - { at: 31s, do: systemctl, verb: start, unit: three.service, hosts: one }
expect:
  # 10s: start default.service, start three.service, start patient.service, start unlimited.service
  - { unit: alarm@default.service.service, states: [start, dead], during: 10s..18.9s }
  - { unit: default.service, jobs: [start, start, start, start, start, start failed], during: 10s..18.9s }
  - { unit: default.service, states: [running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, failed exit-code], during: 10s..18.9s }
  - { unit: patient.service, states: [running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart], during: 10s..20.4s }
  - { unit: three.service, jobs: [start, start, start, start failed], during: 10s..28.9s }
  - { unit: three.service, states: [running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, failed exit-code], during: 10s..28.9s }
  # 19s: start default.service
  - { unit: default.service, jobs: [start failed], during: 19s..28.9s }
  # 29s: start three.service
  - { unit: three.service, jobs: [start failed], during: 29s..30.9s }
  # 31s: start three.service
  - { unit: three.service, jobs: [start, start, start, start failed], during: 31s.. }
  - { unit: three.service, states: [running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, running, failed exit-code, auto-restart, dead, failed exit-code], during: 31s.. }
  # Nothing else changes its state.
  - { facts: systemd.unit, count: 8, during: 0..9.9s }
  # These are never given up.
  - { unit: patient.service, active: 1, within: 55s.. }
  - { unit: unlimited.service, active: 1, within: 55s.. }
