# systemd's timers fire on a grid of 250 ms, so a crash loop is slower than RestartSec= suggests.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: restart-grid
about: >-
  Measured on a real host: a service that exits after 1 s reaches its start limit after 6.3 s, not after 5.5 s. One that
  exits after 1.85 s starts every 2 s, and so never reaches the limit of five starts in ten seconds.
duration: 61s
hosts:
  - name: one
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: fast.service, content: "[Service]\nRestart=always\nExecStart=/opt/fast" }
          - { name: slow.service, content: "[Service]\nRestart=always\nExecStart=/opt/slow" }
processes:
  fast: { exits: { after: 1s, code: 1 } }
  slow: { exits: { after: 1850ms, code: 1 } }
timeline:
  - { at: 10s, do: systemctl, verb: start, unit: fast.service, hosts: one }
  - { at: 10s, do: systemctl, verb: start, unit: slow.service, hosts: one }
expect:
  - { unit: fast.service, active: 1, during: 15050ms..15950ms }
  - { unit: fast.service, active: 0, during: 16100ms.. }
  - { unit: slow.service, active: 1, at: 61s }
