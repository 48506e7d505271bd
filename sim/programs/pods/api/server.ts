/** Runs the real etcd and kube-apiserver on their host, and starts them again after each of its boots. */
import { HOUR, type NodeIndex } from "../../../../core/kernel/index.js";
import { LastWords } from "../../../runs/index.js";
import {
  API_ADDRESS,
  API_HOST,
  type ApiSpec,
  apiPath,
  findApiPrograms,
  keepSpinOfApi,
  type PodsSpec,
} from "../../../scenario/index.js";
import { outside, type ProgramRun } from "../../runtime/index.js";
import { AUTHORITY, CERTIFICATE, serverKey, tokenOf, userOf } from "./keys.js";

/** Of `kubectl proxy`, on the loopback of that host. */
export const PROXY_PORT = 8001;

/** Each request of a pod becomes a line of standard output, once it is answered. */
const AUDIT_POLICY = JSON.stringify({
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived", "ResponseStarted"],
  rules: [{ level: "Metadata", userGroups: ["system:serviceaccounts"] }],
});

/**
 * etcd has one member, so rare ticks only save time. The watch cache needs etcd 3.5. The plugins that are off would want objects that
 * controllers make. Each of the three ends the shell if it exits.
 */
const SCRIPT = `
mkdir -p /var/lib/kube-api && cd /var/lib/kube-api || exit
export HOME=$PWD KUBECONFIG=/dev/null
printf %s "$AUTHORITY" >ca.crt; printf %s "$CERTIFICATE" >server.crt; printf %s "$KEY" >server.key
printf %s "$TOKENS" >tokens; printf %s "$AUDIT" >audit.json
{ etcd --data-dir etcd --heartbeat-interval 250 --election-timeout 1250; kill $$; } &
{ kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --advertise-address ${API_ADDRESS} --secure-port 443 \\
  --tls-cert-file server.crt --tls-private-key-file server.key --token-auth-file tokens --authorization-mode RBAC \\
  --service-cluster-ip-range 10.96.0.0/16 --service-account-issuer https://kubernetes.default.svc \\
  --service-account-key-file server.key --service-account-signing-key-file server.key \\
  --disable-admission-plugins ServiceAccount,Priority,TaintNodesByCondition --enable-priority-and-fairness=false --profiling=false \\
  --audit-policy-file audit.json --audit-log-path -; kill $$; } &
kubectl proxy --port ${PROXY_PORT} -s https://127.0.0.1 --certificate-authority ca.crt --token bridge
`;

/** The file of `--token-auth-file`. */
function tokensOf({ workloads }: PodsSpec): string {
  const lines = workloads.map((workload) => {
    const groups = `"system:serviceaccounts,system:serviceaccounts:${workload.namespace}"`;
    return `${tokenOf(workload)},${userOf(workload)},${userOf(workload)},${groups}\n`;
  });
  return ["bridge,bridge,bridge,system:masters\n", ...new Set(lines)].join("");
}

export class ApiServer {
  readonly node: NodeIndex;
  #words = new LastWords();

  /** @param onAudit - gets each line of the audit log */
  constructor(
    private readonly run: ProgramRun,
    private readonly pods: PodsSpec,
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
    const { found } = outside(findApiPrograms);
    const other = Object.entries(this.spec.programs).find(([name, hash]) => found[name] !== hash);
    if (other !== undefined) {
      this.giveUp(
        `this run needs the ${other[0]} with the SHA-256 ${other[1]}, on the PATH or in ORRERY_KUBERNETES`,
      );
      return;
    }
    this.#words = new LastWords();
    const obstacle = this.run.shell(this.node, {
      command: SCRIPT,
      environment: {
        PATH: outside(apiPath),
        // Collecting garbage less often saves a fifth of the time.
        GOGC: "400",
        AUTHORITY,
        CERTIFICATE,
        KEY: outside(serverKey),
        TOKENS: tokensOf(this.pods),
        AUDIT: AUDIT_POLICY,
      },
      limit: 24 * HOUR,
      isUnlimited: true,
      onFact: (kind, data) => this.#follow(kind, data),
    });
    if (obstacle !== null) this.giveUp(obstacle);
  }

  #follow(kind: string, data: Readonly<Record<string, unknown>>): void {
    const text = String(data.text);
    if (kind === "program.spun") {
      this.run.record(API_HOST, kind, { unit: "", ...data });
      outside(() => keepSpinOfApi(this.spec, String(data.place)));
    } else if (kind === "program.ended" && data.reason !== "host-down" && data.reason !== "killed")
      this.fail("has ended");
    else if (kind === "program.printed" && data.stream === "out") this.onAudit(text);
    else if (kind === "program.printed") this.#words.add(text);
  }
}
