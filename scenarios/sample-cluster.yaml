# Flatcar hosts with etcd in containers, and kured to drain and reboot them.
# yaml-language-server: $schema=schema.json
#
#   orrery run sample-cluster             run it
#   orrery run sample-cluster --seed 2    run it with other random choices, such as boot times
#   orrery check sample-cluster           run it with 100 seeds
#
# 'orrery list keys' explains every key.
orrery: 1 # version of the file format
name: sample-cluster
duration: 20m # simulated time
quiet_time: skip # fast-forward etcd and fleet between faults

# A lost packet stalls its connection, and connections need some time to recover after a partition.
network: { transport: tcp }

hosts:
  - group: node # the hosts are node-1 to node-3
    count: 3
    os: { version: 4230.2.0, family: flatcar }
    clock: { drift: -50ppm..50ppm, sync: 10m } # each clock drifts, and NTP corrects it
    # The config that sets up a host, once, at its first boot. butane_file: takes it from a file.
    butane: |
      variant: flatcar
      version: 1.1.0
      systemd:
        units:
          - name: locksmithd.service
            mask: true # it would reboot the host without a drain
          - name: etcd.service
            enabled: true
            contents: |
              [Unit]
              Requires=docker.socket
              After=docker.socket

              [Service]
              ExecStartPre=-/usr/bin/docker rm -f etcd
              ExecStart=/usr/bin/docker run --name etcd --network host -v /var/lib/etcd:/data \
                gcr.io/etcd-development/etcd:v3.6.4 etcd --name %H --data-dir /data \
                --initial-cluster node-1=http://node-1:2380,node-2=http://node-2:2380,node-3=http://node-3:2380 \
                --initial-advertise-peer-urls http://%H:2380 --listen-peer-urls http://0.0.0.0:2380 \
                --advertise-client-urls http://%H:2379 --listen-client-urls http://0.0.0.0:2379
              ExecStop=/usr/bin/docker stop etcd
              Restart=always
              RestartSec=5

              [Install]
              WantedBy=multi-user.target

# Versions of the OS. The update service begins with the first one.
releases:
  - { version: 4230.2.0 }
  - { version: 4230.2.1 }
update: { version: 4230.2.0 }

# Every host is a Kubernetes node. kured drains and reboots one at a time, when it has installed an update.
kubernetes:
  controller: kured
  period: 1m # how often each node asks for the lock; kured's default is 1h
  # Pods aren't executed. A drain evicts them as their disruption budget allows.
  workloads:
    web: { replicas: 2, one_per: host, budget: { max_unavailable: 1 } }
    web-db: { kind: statefulset, replicas: 3, one_per: host, budget: { max_unavailable: 1 } }

# What an operator does.
timeline:
  - { at: 6m, do: publish, version: 4230.2.1 }
  - { at: 6m, do: attempt-update, hosts: node }

# What goes wrong: node-1 loses power for a minute.
faults:
  plan:
    - { at: 4m, for: 1m, kind: crash, host: node-1 }

# What the run must show. If an expectation fails, the exit code is 1.
# To see one fail, change by: 2m to by: 10s. No host boots that fast.
expect:
  - { leader: exactly-one, by: 2m }
  - { quorum: held, during: 2m.. }
  - { facts: kubernetes.workload-down, count: 0, during: 0s.. }
  - { hosts_on: 4230.2.1, count: all, at: 20m }
