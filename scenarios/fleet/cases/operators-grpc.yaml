# With gRPC, too, all units end up where they should after random commands of operators.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: fleet-operators-grpc
about: >-
  The units have requirements on their machines and on each other. Every seed runs other commands, and then
  leaves fleet alone. The engines keep the registry in memory.
duration: 55s
# batch.service fits only the host of db.service, with which it conflicts.
accept: [recovery]
fleet: { enable_grpc: true, agent_ttl: 4s..10s, engine_reconcile_interval: 1s..3s }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: a, address: 10.0.0.11, member: false, metadata: { size: small }, os: { version: 1000.0.0 }, boot: 100ms..2s, cloud_config_file: worker.cloud-config }
  - { name: b, address: 10.0.0.12, member: false, metadata: { size: large, disk: ssd }, os: { version: 1000.0.0 }, boot: 100ms..2s, cloud_config_file: worker.cloud-config }
  - { name: c, address: 10.0.0.13, member: false, metadata: { size: large }, os: { version: 1000.0.0 }, boot: 100ms..2s, cloud_config_file: worker.cloud-config }
units:
  web@.service: "[Service]\nExecStart=/opt/web\n[X-Fleet]\nConflicts=web@*.service\n"
  db.service: "[Service]\nExecStart=/opt/db\n[X-Fleet]\nMachineMetadata=size=large\nMachineMetadata=disk=ssd\n"
  backup.service: "[Service]\nExecStart=/opt/backup\n[X-Fleet]\nMachineOf=db.service\n"
  batch.service: "[Service]\nExecStart=/opt/batch\n[X-Fleet]\nConflicts=db.service\nMachineMetadata=disk=ssd\n"
  log.service: "[Service]\nExecStart=/opt/log\n[X-Fleet]\nGlobal=true\nMachineMetadata=size=small\n"
  plain@.service: "[Service]\nExecStart=/opt/plain\n"
timeline:
  - { at: 5s, do: fleet-start, units: ["plain@{1..5}.service", web@1.service, backup.service, log.service] }
operators:
  - from: 6s
    until: 30s
    count: 10..30
    do: [fleet-start, fleet-start, fleet-start, fleet-load, fleet-stop, fleet-unload, fleet-destroy]
    units: ["web@{1..3}.service", "{db,batch}.service", "{db,backup,batch,log}.service", "plain@{1..3}.service"]
variants:
  fixed:
    about: The same with profile `fixed`.
    safeguards: { fleet_profile: fixed }
    expect:
      # Nobody touches this one.
      - { unit: "plain@5.service", active: 1, at: 55s }
