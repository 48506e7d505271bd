# With gRPC, another engine serves the registry after the leading fleetd has stopped in order.
# yaml-language-server: $schema=../../schema.json
orrery: 1
name: grpc-engine-moves
about: >-
  The second engine loads the units and their schedule from etcd. A machine without an engine finds it, keeps its
  units, and gets new ones.
duration: 80s
fleet: { agent_ttl: 10s, enable_grpc: true }
hosts:
  - { name: etcd, address: 10.0.0.10, os: { version: 1000.0.0 }, boot: 100ms, cloud_config_file: etcd.cloud-config }
  - { name: first, address: 10.0.0.11, member: false, os: { version: 1000.0.0 }, boot: 2s, cloud_config_file: worker.cloud-config }
  - { name: second, address: 10.0.0.12, member: false, os: { version: 1000.0.0 }, boot: 5s..7s, cloud_config_file: worker.cloud-config }
  - name: worker
    address: 10.0.0.13
    member: false
    metadata: { role: worker }
    os: { version: 1000.0.0 }
    boot: 5s..7s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          proxy: on
          initial-cluster: etcd=http://10.0.0.10:2380
          listen-client-urls: http://0.0.0.0:2379
        update: { reboot-strategy: off }
        units:
          - { name: etcd2.service, command: start }
          - name: fleet.service
            command: start
            drop-ins: [{ name: no-engine.conf, content: "[Service]\nEnvironment=FLEET_DISABLE_ENGINE=true\n" }]
units:
  web@.service: "[Service]\nExecStart=/opt/web\n[X-Fleet]\nMachineMetadata=role=worker\n"
timeline:
  - { at: 14s, do: fleet-start, units: ["web@{1..2}.service"] }
  - { at: 24s, do: systemctl, verb: stop, unit: fleet.service, hosts: first }
  - { at: 60s, do: fleet-start, units: [web@3.service] }
  - { at: 60s, do: fleet-destroy, units: [web@1.service] }
expect:
  - { unit: "web@*", active: 2, on: worker, during: 23s..60s }
  - { facts: fleet.grpc-serving, count: 2, during: 0s.. }
  - { unit: web@1.service, active: 0, at: 80s }
  - { unit: "web@*", active: 2, on: worker, at: 80s }
