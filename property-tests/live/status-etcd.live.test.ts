import { spawnSync } from "node:child_process";
import { dirname } from "node:path";
import { describe, expect, test } from "vitest";
import { readStatus } from "../../adapters/twin/status/index.js";
import type { HostStatus } from "../../core/operate/status/index.js";
import {
  buildEtcd,
  ETCD_LINES,
  type EtcdLine,
  ensureEtcdCertificates,
  testLabSettings,
} from "../lab/index.js";
import { whyNot } from "./needs.js";

const reason = whyNot("namespaces");

/** CI has only the time for Debian's etcd. */
const lines = process.env.ORRERY_ROLLOUT_ALL === "1" ? ETCD_LINES : (["3.4"] as const);

/** `start NAME FLAGS…` runs etcd under a name. `$K` is the folder of k3s, and `$TLS` has certificates as k3s names them. */
const HOST = `set -e
for d in /run /var/lib; do mount -t tmpfs tmpfs $d; done
ip link set lo up; mkdir /run/bin; cd /run; PATH=/run/bin:$PATH K=/var/lib/rancher/k3s/server
program() { printf '#!/bin/sh\\n%s\\n' "$2" >/run/bin/$1; chmod +x /run/bin/$1; }
unit() { program systemctl "echo Id=$1; echo ActiveState=$2"; }
hide() { for f in $(which -a "$1"); do mount --bind /dev/null "$f"; done; }
await() { for _ in $(seq 300); do eval "$1" >/dev/null 2>&1 && return; sleep .1; done; echo "never: $1" >&2; cat /run/log >&2; exit 1; }
launch() { ln -sf "$(command -v etcd)" "/run/$1"; n=$1; shift; $wrap "/run/$n" "$@" >>/run/log 2>&1 & }
start() { launch "$@"; await "grep -q 'ready to serve' /run/log"; }
member() {
  launch etcd --name m$1 --listen-peer-urls http://127.0.0.1:$((2379 + $1)) --initial-advertise-peer-urls http://127.0.0.1:$((2379 + $1)) \\
    --listen-client-urls http://127.0.0.1:$((3000 + $1)) --advertise-client-urls http://127.0.0.1:$((3000 + $1)) \\
    --initial-cluster m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2381 --election-timeout 6000
}
URLS='--listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379'
`;

/** Looks at a host of namespaces that `setup` has prepared. All its processes end with the look. */
async function lookAt(line: EtcdLine, setup: string, as = ""): Promise<HostStatus> {
  const programs = line === "3.4" ? [] : [buildEtcd(line, "etcd"), buildEtcd(line, "etcdctl")];
  const env = {
    PATH: [...programs.map(dirname), "/usr/bin:/usr/sbin"].join(":"),
    TLS: ensureEtcdCertificates(testLabSettings(process.env)),
  };
  const run = async (script: string) => {
    const namespaces = "--mount --pid --net --fork --kill-child --mount-proc".split(" ");
    const words = ["sh", "-c", `${HOST}${setup}\n${as} sh -c "$0"`, script];
    const done = spawnSync("unshare", [...namespaces, ...words], { env, encoding: "utf8" });
    return { code: done.status ?? 1, stdout: done.stdout, stderr: done.stderr };
  };
  const reading = await readStatus({ run }, "h", { sudo: false });
  if (reading.status === null) throw new Error(reading.error);
  return reading.status;
}

function summary({ etcd, unread }: HostStatus): string {
  const why = unread?.etcd === undefined ? [] : [`etcd: ${unread.etcd}`];
  const voters = etcd?.voters == null ? [] : [`of ${etcd.voters}`];
  return [etcd?.role ?? "none", ...voters, etcd?.trouble ?? [], etcd?.alarms ?? [], ...why]
    .flat()
    .join(" ");
}

/** As k3s, it has no flag that names its settings. */
const K3S = `mkdir -p $K/db/etcd $K/tls; cp -r $TLS $K/tls/etcd
cat >$K/db/etcd/config <<END
advertise-client-urls: https://127.0.0.1:2479
client-transport-security:
  cert-file: $K/tls/etcd/server-client.crt
  client-cert-auth: true
  key-file: $K/tls/etcd/server-client.key
  trusted-ca-file: $K/tls/etcd/server-ca.crt
data-dir: $K/db/etcd
enable-grpc-gateway: false
listen-client-urls: https://127.0.0.1:2479
END
cp $K/db/etcd/config gone; start k3s-server --config-file /run/gone; rm gone`;

/** The server's certificate is of no use to a client. */
const KUBEADM = `mkdir pki; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=s -keyout pki/server.key -out pki/server.crt -CA $TLS/server-ca.crt \\
  -CAkey $TLS/server-ca.key -addext extendedKeyUsage=serverAuth -addext subjectAltName=IP:127.0.0.1 2>/dev/null
start etcd $URLS --client-cert-auth --cert-file=pki/server.crt --key-file=pki/server.key --trusted-ca-file=$TLS/server-ca.crt`;

const HEALTHCHECK = "for e in crt key; do cp $TLS/client.$e pki/healthcheck-client.$e; done";

const FULL = `start etcd --quota-backend-bytes=40000
for i in 1 2 3 4; do printf %30000s x | etcdctl put k$i >/dev/null 2>&1 || true; done`;

const AUTH =
  "start etcd; (etcdctl user add root:pw; etcdctl user grant-role root root; etcdctl auth enable) >/dev/null 2>&1";

const OWN_NETWORK = `program apart 'exec unshare --net sh -c '"'"'ip link set lo up; exec "$@"'"'"' sh "$@"'; wrap=apart
start etcd --advertise-client-urls http://10.0.0.1:12379 --listen-client-urls http://0.0.0.0:2379; wrap=`;

/** It holds ports open, as docker-proxy does. */
const listen = (...ports: readonly number[]) =>
  `${process.execPath} -e 'for (const port of [${ports}]) net.createServer().listen(port)' >/dev/null &
await "ss -ltn | grep :${ports.at(-1)}"`;

/** The member's only peer is frozen. It takes an election timeout to notice that. */
const CUT_OFF = `member 1; member 2; await "grep -q 'ready to serve' /run/log"
await "etcdctl --endpoints 127.0.0.1:3001 get x"; kill -STOP $!`;

const CASES: readonly (readonly [name: string, setup: string, expected: string])[] = [
  ["etcdctl's variables", "start etcd; export ETCDCTL_ENDPOINTS=x:1 ETCDCTL_API=2", "leader of 1"],
  ["only curl", "start etcd; hide etcdctl", "leader of 1"],
  ["k3s", K3S, "leader of 1"],
  ["k3s, with only curl", `${K3S}; hide etcdctl`, "leader of 1"],
  ["k3s that has stopped", "mkdir -p $K/db/etcd/member; unit k3s.service failed", "down"],
  ["k3s with SQLite", "mkdir -p $K/db/etcd; unit k3s.service active", "none"],
  [
    "a program that embeds etcd on any port",
    `printf 'listen-client-urls: http://127.0.0.2:4001\\nadvertise-client-urls: http://127.0.0.2:4001\\n' >c
start app --config-file c; rm c`,
    "leader of 1",
  ],
  ["kubeadm", `${KUBEADM}; ${HEALTHCHECK}`, "leader of 1"],
  ["kubeadm, with only curl", `${KUBEADM}; ${HEALTHCHECK}; hide etcdctl`, "leader of 1"],
  [
    "no certificate for clients",
    KUBEADM,
    "unknown etcd: no certificate was found that it accepts from a client",
  ],
  ["certificates that etcd has made", "start etcd $URLS --auto-tls", "leader of 1"],
  ["a login", `${AUTH}; export ETCDCTL_USER=root:pw`, "leader of 1"],
  ["an alarm", FULL, "leader of 1 NOSPACE"],
  ["an alarm, with only curl", `${FULL}; hide etcdctl`, "leader of 1 NOSPACE"],
  ["a frozen member", "start etcd; kill -STOP $!", "down"],
  ["a container with a published port", `${OWN_NETWORK}; ${listen(12379)}`, "leader of 1"],
  ["a container without one", OWN_NETWORK, "none"],
  [
    "a gateway",
    `launch etcd gateway start --endpoints 127.0.0.1:1 --listen-addr 127.0.0.1:2379; unit etcd.service active
await "ss -ltn | grep :2379"`,
    "none",
  ],
  ["another program on 2379", listen(2379), "none"],
];

describe.skipIf(reason !== null).each(lines)("a look at a host with etcd %s", (line) => {
  test.each(CASES)("%s", async (_, setup, expected) => {
    expect(summary(await lookAt(line, setup))).toBe(expected);
  });

  test("a member that has lost its quorum cannot read", async () => {
    expect((await lookAt(line, CUT_OFF)).etcd?.trouble).toBe("no-read");
  });

  test("a user without root is told of a member under another name", async () => {
    const status = await lookAt(line, K3S.replaceAll("2479", "2379"), "setpriv --reuid=65534");
    expect(summary(status)).toBe("unknown etcd: needs root");
  });

  test("a member that demands a login is read, or unknown", async () => {
    // Later releases of 3.5 and 3.6 give their status only to a user.
    const expected =
      line === "3.4"
        ? "leader of 1"
        : "unknown etcd: needs a login: set ETCDCTL_USER for root on the host";
    expect(summary(await lookAt(line, AUTH))).toBe(expected);
  });
});
