# A daemon-reload changes the dependencies of units that run.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: systemd-edit
about: >-
  An operator makes a running service part of another one, with a drop-in, and later takes that back. Each
  change applies at once, without a restart of either unit.
duration: 30s
hosts:
  - name: one
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - name: web.service
            command: start
            content: |
              [Service]
              ExecStart=/opt/web
          - name: db.service
            command: start
            content: |
              [Service]
              ExecStart=/opt/db
processes:
  "*": { stop_takes: 100ms..500ms }
timeline:
  - { at: 5s, do: systemctl-edit, unit: web.service, hosts: one, content: "[Unit]\nPartOf=db.service" }
  - { at: 10s, do: systemctl, verb: restart, unit: db.service, hosts: one }
  - { at: 15s, do: systemctl-edit, unit: web.service, hosts: one, content: "[Unit]\nDescription=Web" }
  - { at: 20s, do: systemctl, verb: stop, unit: db.service, hosts: one }
expect:
  - { unit: web.service, states: [stop-sigterm, dead, running], during: 5s..15s }
  - { unit: web.service, states: [], during: 15s..30s }
  - { unit: db.service, active: 0, at: 30s }
