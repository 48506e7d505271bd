import { chownSync, copyFileSync, cpSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildEtcd, type EtcdLine } from "./etcd-programs.js";
import { LAB_HOSTS_MAX, type LabHost, type LabSettings, labHost, labPaths } from "./settings.js";
import { link, place, run } from "./shell.js";

/** The etcd cluster of a lab. It has no members if the lab has no etcd. */
export interface LabCluster {
  readonly members: readonly LabHost[];
  readonly line: EtcdLine;
  /** Whether the members look like those of k3s: in a process `k3s-server`, with its files and TLS, and without etcdctl. */
  readonly isK3s: boolean;
}

/** Twice the defaults, because the hosts share the processors of one machine. */
const TIMEOUTS = { "heartbeat-interval": 200, "election-timeout": 2000 };

const K3S = "/var/lib/rancher/k3s/server";

/** Writes a host's member onto its disk, so that every release runs it. A release installs the units in `units` at its boot. */
export function writeMember(
  settings: LabSettings,
  disk: string,
  host: LabHost,
  { members, line, isK3s }: LabCluster,
): void {
  if (members.length === 0 || isK3s) link(disk, "units/etcd.service", "/dev/null");
  if (members.length === 0) return;
  const { root } = labPaths(settings);
  const program = line === "3.4" ? join(root, "usr/bin/etcd") : buildEtcd(line, "etcd");
  const [peer, scheme] = [`http://${host.address}:2380`, isK3s ? "https" : "http"];
  const flags = {
    name: host.name,
    "initial-cluster": members.map(({ name, address }) => `${name}=http://${address}:2380`).join(),
    "listen-peer-urls": peer,
    "initial-advertise-peer-urls": peer,
    "listen-client-urls": `${scheme}://${host.address}:2379,${scheme}://127.0.0.1:2379`,
    "advertise-client-urls": `${scheme}://${host.address}:2379`,
    ...TIMEOUTS,
  };
  mkdirSync(join(disk, "bin"));
  if (isK3s) {
    copyFileSync(program, join(disk, "bin/k3s-server"));
    writeK3s(settings, disk, flags);
    return;
  }
  const [, user, group] =
    /^etcd:[^:]*:(\d+):(\d+)/m.exec(readFileSync(join(root, "etc/passwd"), "utf8")) ?? [];
  mkdirSync(join(disk, "var/lib/etcd"), { recursive: true });
  chownSync(join(disk, "var/lib/etcd"), Number(user), Number(group));
  const variables = Object.entries({ ...flags, ...(line !== "3.6" && { "enable-v2": true }) }).map(
    ([name, value]) => `ETCD_${name.toUpperCase().replaceAll("-", "_")}=${value}\n`,
  );
  place(disk, "etcd.env", variables.join(""));
  if (line === "3.4") return;
  copyFileSync(program, join(disk, "bin/etcd"));
  copyFileSync(buildEtcd(line, "etcdctl"), join(disk, "bin/etcdctl"));
  const start =
    "ExecStartPre=ln -sf /disk/bin/etcdctl /usr/bin\nExecStart=\nExecStart=/disk/bin/etcd";
  place(disk, "units/etcd.service.d/line.conf", `[Service]\n${start}\n`);
}

function writeK3s(settings: LabSettings, disk: string, flags: Record<string, unknown>): void {
  cpSync(ensureEtcdCertificates(settings), join(disk, K3S, "tls/etcd"), { recursive: true });
  const lines = Object.entries(flags).map(([name, value]) => `${name}: ${value}\n`);
  const config = `${lines.join("")}data-dir: ${K3S}/db/etcd
enable-grpc-gateway: false
client-transport-security:
  cert-file: ${K3S}/tls/etcd/server-client.crt
  client-cert-auth: true
  key-file: ${K3S}/tls/etcd/server-client.key
  trusted-ca-file: ${K3S}/tls/etcd/server-ca.crt
`;
  place(disk, `${K3S}/db/etcd/config`, config, 0o600);
  const unit = `[Service]
Type=notify
ExecStartPre=rm -f /usr/bin/etcdctl
ExecStart=/disk/bin/k3s-server --config-file ${K3S}/db/etcd/config
Restart=on-abnormal
`;
  place(disk, "units/k3s.service", unit);
  link(disk, "units/multi-user.target.wants/k3s.service", "../k3s.service");
}

/** Returns a folder with a CA and certificates for the lab's addresses, under the names that k3s gives them. */
export function ensureEtcdCertificates(settings: LabSettings): string {
  const folder = labPaths(settings).etcdCertificates;
  const file = (name: string) => join(folder, name);
  if (existsSync(file("client.crt"))) return folder;
  mkdirSync(folder, { recursive: true });
  const issue = (name: string, ...more: readonly string[]) => {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=${name}`;
    const files = ["-keyout", file(`${name}.key`), "-out", file(`${name}.crt`)];
    run("openssl", ...request.split(" "), ...files, ...more);
  };
  const signed = ["-CA", file("server-ca.crt"), "-CAkey", file("server-ca.key"), "-addext"];
  const hosts = Array.from({ length: LAB_HOSTS_MAX }, (_, i) => labHost(settings, i + 1));
  const names = ["127.0.0.1", ...hosts.map(({ address }) => address)].map((ip) => `IP:${ip}`);
  issue("server-ca");
  issue("server-client", ...signed, `subjectAltName=${names.join()}`);
  issue("client", ...signed, "extendedKeyUsage=clientAuth");
  return folder;
}
