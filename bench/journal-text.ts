import { createGenerator, nextBelow } from "../core/kernel/index.js";

/** What a line needs: its time in the forms of its loggers, and a random number. */
interface Moment {
  readonly iso: string;
  readonly klog: string;
  readonly n: number;
}

const ID = "8e9e05c52164694d";
const PEER = "91bc3c398fb3c146";

const zap =
  (level: string, caller: string, message: string, fields: (n: number) => string) =>
  ({ iso, n }: Moment): string =>
    `etcd[812]: {"level":"${level}","ts":"${iso}","caller":"${caller}","msg":"${message}",${fields(n)}}`;

const raft =
  (message: string) =>
  ({ iso }: Moment): string =>
    `etcd[812]: {"level":"info","ts":"${iso}","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"${message}"}`;

/** The lines of a busy control plane node, with their shares in percent. */
const ROUTINE: readonly (readonly [share: number, line: (moment: Moment) => string])[] = [
  [
    14,
    zap(
      "warn",
      "etcdserver/util.go:170",
      "apply request took too long",
      (n) =>
        `"took":"${100 + (n % 400)}.${n % 997}ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\\"/registry/pods/shop/web-${n}\\" ","response":"range_response_count:1 size:${n % 9000}"`,
    ),
  ],
  [
    14,
    ({ iso, n }) =>
      `etcd[812]: {"level":"info","ts":"${iso}","caller":"traceutil/trace.go:171","msg":"trace[${n}] range","detail":"{range_begin:/registry/leases/${n}; response_count:1; }","duration":"${100 + (n % 400)}ms","step_count":1}`,
  ],
  [5, zap("info", "mvcc/index.go:214", "compact tree index", (n) => `"revision":${n}`)],
  [
    5,
    zap(
      "info",
      "mvcc/kvstore_compaction.go:66",
      "finished scheduled compaction",
      (n) => `"compact-revision":${n},"took":"${n % 90}ms"`,
    ),
  ],
  [
    3,
    zap(
      "warn",
      "rafthttp/probing_status.go:68",
      "prober detected unhealthy status",
      () =>
        `"round-tripper-name":"ROUND_TRIPPER_SNAPSHOT","remote-peer-id":"${PEER}","rtt":"0s","error":"dial tcp 192.0.2.12:2380: connect: connection refused"`,
    ),
  ],
  [
    16,
    ({ klog, n }) =>
      `kubelet[1204]: I${klog}    1204 reconciler_common.go:258] "operationExecutor.VerifyControllerAttachedVolume started for volume \\"kube-api-access-${n}\\"" pod="shop/web-${n}"`,
  ],
  [
    8,
    ({ klog, n }) =>
      `kubelet[1204]: E${klog}    1204 pod_workers.go:1298] "Error syncing pod, skipping" err="failed to \\"StartContainer\\" for \\"web\\" with CrashLoopBackOff" pod="shop/web-${n}"`,
  ],
  [
    14,
    ({ iso, n }) =>
      `containerd[977]: time="${iso}" level=info msg="StartContainer for \\"${n.toString(16).repeat(8)}\\" returns successfully"`,
  ],
  [
    4,
    ({ n }) =>
      `systemd[1]: Started cri-containerd-${n.toString(16)}.scope - libcontainer container ${n.toString(16)}.`,
  ],
  [
    4,
    ({ n }) =>
      `systemd[1]: run-containerd-runc-k8s.io-${n.toString(16)}.mount: Deactivated successfully.`,
  ],
  [1, () => "systemd[1]: Starting node-check.service - Check the node..."],
  [1, () => "systemd[1]: Finished node-check.service - Check the node."],
  [
    6,
    ({ n }) =>
      `sshd[${n % 32768}]: Accepted publickey for core from 192.0.2.${n % 250} port ${n % 60000} ssh2: ED25519 SHA256:${n.toString(36).repeat(6)}`,
  ],
  [5, ({ n }) => `kernel: cni0: port ${n % 40}(veth${n.toString(16)}) entered forwarding state`],
];

/** One incident, which must still be found. */
const INCIDENT: readonly ((moment: Moment) => string)[] = [
  zap(
    "fatal",
    "backend/batch_tx.go:270",
    "failed to commit tx",
    () => '"error":"write /var/lib/etcd/member/snap/db: no space left on device"',
  ),
  () => "systemd[1]: etcd.service: Main process exited, code=exited, status=1/FAILURE",
  () => "systemd[1]: etcd.service: Failed with result 'exit-code'.",
  () => "systemd[1]: Starting etcd.service - etcd...",
  raft(`raft.node: ${ID} elected leader ${PEER} at term 7`),
  () => "systemd[1]: Started etcd.service - etcd.",
];

/** Generates what `journalctl` prints for one host, in pieces, with a full disk in the middle. Returns about `bytes` bytes. */
export function* journalText(bytes: number): Generator<string> {
  const random = createGenerator(1, "journal");
  const lines = ROUTINE.flatMap(([share, line]) => Array.from({ length: share }, () => line));
  let written = 0;
  let isDue = true;
  for (let second = Date.UTC(2025, 2, 1); written < bytes; second += 1_000) {
    const date = new Date(second).toISOString();
    const [day, time] = [date.slice(8, 10), date.slice(11, 19)];
    const hasIncident: boolean = isDue && written > bytes / 2;
    isDue &&= !hasIncident;
    let text = "";
    for (let i = 0; i < 20; i++) {
      const micros = String(1_000_000 + i * 50_000 + nextBelow(random, 50_000)).slice(1);
      const line =
        (hasIncident ? INCIDENT[i] : undefined) ?? lines[nextBelow(random, lines.length)];
      const moment = {
        iso: `${date.slice(0, 20)}${micros}Z`,
        klog: `03${day} ${time}.${micros}`,
        n: nextBelow(random, 2 ** 30),
      };
      text += `Mar ${day} ${time} cp-1 ${line?.(moment)}\n`;
    }
    written += text.length;
    yield text;
  }
}
