# A nightly script stops the database, and ends before it starts it again.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: backup-script
duration: 5m
hosts:
  - name: box
    os: { version: 1.0.0 }
    cloud_config: |
      #cloud-config
      write_files:
        - path: /opt/bin/nightly
          permissions: "0755"
          content: |
            #!/bin/sh -e
            systemctl stop db
            /opt/bin/upload /var/lib/db
            systemctl start db
      coreos:
        units:
          - { name: db.service, command: start, content: "[Service]\nExecStart=/opt/bin/db\nRestart=always" }
          - { name: nightly.service, content: "[Service]\nType=oneshot\nExecStart=/opt/bin/nightly" }
          - { name: nightly.timer, command: start, content: "[Timer]\nOnActiveSec=60" }
processes:
  upload: { exits: { after: 10s, code: 1 } }
expect:
  - { unit: db.service, active: 0, during: 2m.. }
counterfactual:
  about: The unit starts the database again, however the script ends.
  cloud_config:
    box: |
      #cloud-config
      coreos:
        units:
          - name: nightly.service
            drop-ins: [{ name: 10-after.conf, content: "[Service]\nExecStopPost=/usr/bin/systemctl start db" }]
  expect:
    - { unit: db.service, active: 1, during: 2m.. }
    - { unit: nightly.service, active: 0, during: 2m.. }
