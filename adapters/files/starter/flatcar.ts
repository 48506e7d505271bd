/** The sample cluster: Flatcar from Butane, etcd in containers, and Kubernetes with kured. */
import { type Answers, CLOCK, copiesFor, hostRange, keyFor, type System } from "./system.js";

const VERSIONS = ["4230.2.0", "4230.2.1"] as const;

/** Returns the parts of a scenario for Flatcar. Only the group `node` runs etcd, however many hosts there are. */
export function flatcar(answers: Answers): System {
  const { hosts, members, unit } = answers;
  const workers = hosts - members;
  return {
    summary: "Flatcar hosts with etcd in containers, and kured to drain and reboot them.",
    versions: VERSIONS,
    discovery: "",
    groups:
      groupText("node", members, etcdUnit(members)) +
      (workers === 0 ? "" : groupText("worker", workers, "")),
    services: [kubernetesText(answers)],
    everyHost: workers === 0 ? "node" : "[node, worker]",
    actions: [],
    // The only pod of a single host is down whenever the host is.
    expectations:
      unit === null || hosts === 1
        ? []
        : ["{ facts: kubernetes.workload-down, count: 0, during: 0s.. }"],
  };
}

function groupText(group: string, count: number, units: string): string {
  return `  - group: ${group} # the hosts are ${hostRange(group, count)}
    count: ${count}
    os: { version: ${VERSIONS[0]}, family: flatcar }
    ${CLOCK}
    # The config that sets up a host, once, at its first boot. butane_file: takes it from a file.
    butane: |
      variant: flatcar
      version: 1.1.0
      systemd:
        units:
          - name: locksmithd.service
            mask: true # it would reboot the host without a drain
${units}`;
}

function etcdUnit(members: number): string {
  const peers = Array.from({ length: members }, (_, index) => `node-${index + 1}`);
  return `          - name: etcd.service
            enabled: true
            contents: |
              [Unit]
              Requires=docker.socket
              After=docker.socket

              [Service]
              ExecStartPre=-/usr/bin/docker rm -f etcd
              ExecStart=/usr/bin/docker run --name etcd --network host -v /var/lib/etcd:/data \\
                gcr.io/etcd-development/etcd:v3.6.4 etcd --name %H --data-dir /data \\
                --initial-cluster ${peers.map((peer) => `${peer}=http://${peer}:2380`).join(",")} \\
                --initial-advertise-peer-urls http://%H:2380 --listen-peer-urls http://0.0.0.0:2380 \\
                --advertise-client-urls http://%H:2379 --listen-client-urls http://0.0.0.0:2379
              ExecStop=/usr/bin/docker stop etcd
              Restart=always
              RestartSec=5

              [Install]
              WantedBy=multi-user.target
`;
}

function kubernetesText({ hosts, unit }: Answers): string {
  const cluster = `# Every host is a Kubernetes node. kured drains and reboots one at a time, when it has installed an update.
kubernetes:
  controller: kured
  period: 1m # how often each node asks for the lock; kured's default is 1h
`;
  if (unit === null) return cluster;
  // A workload's name cannot end with a dash, as that of a unit can.
  const name = unit.replace(/-+$/, "");
  const placement = "one_per: host, budget: { max_unavailable: 1 }";
  return `${cluster}  # Pods aren't executed. A drain evicts them as their disruption budget allows.
  workloads:
    ${keyFor(name)}: { replicas: ${copiesFor(hosts)}, ${placement} }
    ${name}-db: { kind: statefulset, replicas: ${Math.min(3, hosts)}, ${placement} }
`;
}
