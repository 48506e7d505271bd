/** Runs the real control plane on its host, and starts it again after each of its boots. */
import fs from "node:fs";
import { HOUR, type NodeIndex } from "../../../../core/kernel/index.js";
import { LastWords } from "../../../runs/index.js";
import {
  API_ADDRESS,
  API_HOST,
  type ApiSpec,
  findApiPrograms,
  keepSpinOfApi,
} from "../../../scenario/index.js";
import { Disks, FileData } from "../../files/index.js";
import { outside, type ProgramRun } from "../../runtime/index.js";
import { AUTHORITY, CERTIFICATE, serverKey } from "../keys.js";
import { create, provide } from "../node-files.js";

/** Of `kubectl proxy`. */
export const PROXY_PORT = 8001;

const FOLDER = "/var/lib/kube-api";

/** Each request of a pod becomes a line of standard output, before the pod has its reply. */
const AUDIT_POLICY = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived", "ResponseStarted"],
  rules: [{ level: "Metadata", userGroups: ["system:serviceaccounts"] }],
};

const KUBECONFIG = {
  clusters: [
    { name: "own", cluster: { server: "https://127.0.0.1", "certificate-authority": "ca.crt" } },
  ],
  users: [{ name: "own", user: { token: "admin" } }],
  contexts: [{ name: "own", context: { cluster: "own", user: "own" } }],
  "current-context": "own",
};

/** etcd has one member, so rare ticks only save time. The watch cache needs etcd 3.5. Each program ends the shell if it exits. */
const SERVERS = `
{ etcd --data-dir etcd --heartbeat-interval 250 --election-timeout 1250; kill $$; } &
{ kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --advertise-address ${API_ADDRESS} --secure-port 443 \\
  --tls-cert-file server.crt --tls-private-key-file server.key --token-auth-file tokens --authorization-mode RBAC \\
  --service-cluster-ip-range 10.96.0.0/16 --service-account-issuer https://kubernetes.default.svc \\
  --service-account-key-file server.key --service-account-signing-key-file server.key --allow-privileged \\
  --enable-priority-and-fairness=false --profiling=false --audit-policy-file audit.json --audit-log-path -; kill $$; } &
kubectl proxy --address 0.0.0.0 --accept-hosts . --reject-paths ^$ --port ${PROXY_PORT}
`;

/** The volumes of a run need no attaching, and nothing has metrics for an autoscaler. */
const CONTROLLERS = `
{ kube-scheduler --kubeconfig config --leader-elect=false --secure-port 0; kill $$; } &
kube-controller-manager --kubeconfig config --leader-elect=false --secure-port 0 --root-ca-file ca.crt \\
  --service-account-private-key-file server.key --controllers '*,-attachdetach,-horizontalpodautoscaling'
`;

export class ApiServer {
  readonly node: NodeIndex;
  #words = new LastWords();
  #hasControllers = false;

  /** @param onAudit - gets each line of the audit log */
  constructor(
    private readonly run: ProgramRun,
    private readonly spec: ApiSpec,
    private readonly onAudit: (line: string) => void,
  ) {
    this.node = run.simulation.nodeNamed(API_HOST);
  }

  /** Leaves the run without a verdict, because the pods are not to blame. */
  giveUp(detail: string): void {
    this.run.violate("program-limit", detail, this.node);
  }

  /** Says that the API has failed in this way, with its last words. */
  fail(how: string): void {
    const { fatal } = this.#words;
    this.giveUp(`the real API of Kubernetes ${how}${fatal && `; its last line is "${fatal}"`}`);
  }

  start(): void {
    const { found, paths } = outside(findApiPrograms);
    const other = Object.entries(this.spec.programs).find(([name, hash]) => found[name] !== hash);
    if (this.spec.specs !== undefined)
      this.giveUp(
        "this run had Orrery's model in place of the controllers of Kubernetes; run its command again",
      );
    else if (other !== undefined)
      this.giveUp(
        `this run needs the ${other[0]} with the SHA-256 ${other[1]}, on the PATH or in ORRERY_KUBERNETES`,
      );
    else {
      [this.#words, this.#hasControllers] = [new LastWords(), false];
      this.run.daemon(this.node).enter(() => this.#install(paths));
      this.#shell(SERVERS);
    }
  }

  /** Call it when the API is ready. Before that, they would soon give up. */
  startControllers(): void {
    if (this.#hasControllers) return;
    this.#hasControllers = true;
    this.run.record(API_HOST, "api.ready", {});
    this.run.schedule(this.run.at, () => this.#shell(CONTROLLERS));
  }

  /** The programs get fixed paths, because the length of any name in their environment would change the run. */
  #install(paths: Readonly<Record<string, string>>): void {
    const { overlay } = Disks.of(this.run.daemon(this.node));
    const { S_IFLNK, S_IFREG } = fs.constants;
    for (const [name, target] of Object.entries(paths))
      provide(overlay, `${FOLDER}/bin/${name}`, () =>
        Object.assign(create(overlay, S_IFLNK | 0o777), { target }),
      );
    const files = {
      "ca.crt": AUTHORITY,
      "server.crt": CERTIFICATE,
      "server.key": outside(serverKey),
      tokens: "admin,admin,admin,system:masters\n",
      "audit.json": JSON.stringify(AUDIT_POLICY),
      config: JSON.stringify(KUBECONFIG),
    };
    for (const [name, text] of Object.entries(files))
      provide(overlay, `${FOLDER}/${name}`, () =>
        Object.assign(create(overlay, S_IFREG | 0o644), { data: new FileData(Buffer.from(text)) }),
      );
  }

  #shell(script: string): void {
    const obstacle = this.run.shell(this.node, {
      command: `cd ${FOLDER} || exit\n${script}`,
      // Collecting garbage less often saves a fifth of the time.
      environment: { PATH: `${FOLDER}/bin`, HOME: FOLDER, KUBECONFIG: "config", GOGC: "400" },
      limit: 24 * HOUR,
      isUnlimited: true,
      onFact: (kind, data) => this.#follow(kind, data),
    });
    if (obstacle !== null) this.giveUp(obstacle);
  }

  #follow(kind: string, data: Readonly<Record<string, unknown>>): void {
    const text = String(data.text);
    if (kind === "program.spun") {
      const place = String(data.place);
      this.run.record(API_HOST, kind, { unit: "", ...data, place });
      outside(() => keepSpinOfApi(this.spec, place));
    } else if (kind === "program.ended" && data.reason !== "host-down" && data.reason !== "killed")
      this.fail("has ended");
    else if (kind === "program.printed" && data.stream === "out") this.onAudit(text);
    else if (kind === "program.printed") this.#words.add(text);
  }
}
