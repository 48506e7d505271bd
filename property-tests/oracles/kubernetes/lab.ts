import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { json } from "node:stream/consumers";
import { EtcdServer, freePorts } from "../../live/etcd-server.js";
import { Api, type Item, isReady, nameOf, until } from "./api.js";
import { StandInWebhook } from "./webhook.js";

/** A pod with this annotation is never bound. The lab notes the nodes on which it fits. */
export const PROBE = "lab.example/probe";

/** A pod with this annotation never gets ready. */
export const CRASHES = "lab.example/crashes";

/** The folder in ORRERY_KUBERNETES comes before the PATH, but only for the lab's programs. */
const folders = (): string[] =>
  [process.env.ORRERY_KUBERNETES ?? "", ...(process.env.PATH ?? "").split(delimiter)].filter(
    Boolean,
  );

const find = (program: string): string | undefined =>
  folders()
    .map((folder) => join(folder, program))
    .find(existsSync);

/** Why the lab can't run here, in one line; null if it can. */
export function whyNoKubernetes(): string | null {
  const programs = "kube-apiserver kube-scheduler kube-controller-manager kubectl etcd openssl";
  const missing = programs.split(" ").filter((program) => find(program) === undefined);
  if (missing.length === 0) return null;
  return `neither the PATH nor the folder in ORRERY_KUBERNETES has ${missing.join(", ")}`;
}

/** The status that a kubelet reports for a pod that it has started. */
export function runningStatus(ready: boolean): object {
  const conditions = [{ type: "Ready", status: ready ? "True" : "False" }];
  const state = ready ? { running: {} } : { waiting: { reason: "CrashLoopBackOff" } };
  const container = { name: "main", image: "none", imageID: "", restartCount: ready ? 0 : 9 };
  const containerStatuses = [{ ...container, ready, state }];
  return { phase: "Running", conditions, containerStatuses };
}

/** A real control plane on loopback. Its nodes are only objects, and no container runs. */
export class KubernetesLab {
  readonly api: Api;
  readonly webhook: StandInWebhook;
  /** For kubectl: nothing of the user's own configuration is read or written. */
  readonly env: Readonly<Record<"PATH" | "KUBECONFIG" | "KUBECACHEDIR" | "KUBERC", string>>;
  /** All pods by `namespace/name`, as of the last event. */
  readonly pods = new Map<string, Item>();
  /** By the uid of a probe, the nodes that last passed all filters. */
  readonly fitting = new Map<string, readonly string[]>();
  /** Whether bound pods get ready, and deleted ones go, as with kubelets. */
  hasKubelets = false;
  /** The nodes whose kubelets do nothing any more. */
  readonly deadNodes = new Set<string>();
  /** Called for each change of a pod. */
  listener: ((pod: Item, isGone: boolean) => void) | null = null;
  readonly #folder = mkdtempSync(join(tmpdir(), "orrery-kubernetes-"));
  readonly #children: ChildProcess[] = [];
  readonly #etcd: EtcdServer;
  readonly #extender: Server;
  #failure: string | null = null;

  private constructor(etcd: EtcdServer, port: number) {
    process.once("exit", this.#kill);
    const cwd = this.#folder;
    const token = randomBytes(16).toString("hex");
    const subject = "-subj /CN=lab -addext subjectAltName=IP:127.0.0.1";
    const words = `req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -days 2 ${subject}`;
    execFileSync("openssl", words.split(" "), { cwd, stdio: "pipe" });
    writeFileSync(join(cwd, "tokens"), `${token},admin,1,system:masters\n`);
    const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority": "crt" };
    this.#write("kubeconfig", {
      apiVersion: "v1",
      kind: "Config",
      "current-context": "lab",
      clusters: [{ name: "lab", cluster }],
      users: [{ name: "lab", user: { token } }],
      contexts: [{ name: "lab", context: { cluster: "lab", user: "lab" } }],
    });
    this.env = {
      PATH: folders().join(delimiter),
      KUBECONFIG: join(cwd, "kubeconfig"),
      KUBECACHEDIR: join(cwd, "cache"),
      KUBERC: "off",
    };
    const cert = readFileSync(join(cwd, "crt"));
    this.api = new Api(port, token, cert);
    // `pods` could lag behind an eviction.
    this.webhook = new StandInWebhook(readFileSync(join(cwd, "key")), cert, async (app) =>
      (await this.api.list("Pod")).some((pod) => pod.metadata.labels?.app === app && isReady(pod)),
    );
    this.#etcd = etcd;
    this.#extender = createServer((request, response) => {
      json(request).then(
        (body) => response.end(JSON.stringify(this.#filter(body))),
        () => response.destroy(),
      );
    });
  }

  /**
   * Starts etcd, the API server, the scheduler and the controller of budgets. With `hasPriorityClasses`, a pod gets its priority
   * from a class that must exist. Without, it states its own. With `hasRoles`, other users than the lab's own need permissions.
   */
  static async start({
    hasPriorityClasses = false,
    hasRoles = false,
  } = {}): Promise<KubernetesLab> {
    const [port = 0, extenderPort = 0] = await freePorts(2);
    const etcd = await EtcdServer.create({ program: find("etcd") ?? "etcd", v2: false });
    const lab = new KubernetesLab(etcd, port);
    try {
      await lab.webhook.listen();
      await lab.#startApi(port, hasPriorityClasses, hasRoles);
      await lab.#startScheduler(extenderPort);
      lab.#startControllers(hasRoles ? "disruption,clusterrole-aggregation" : "disruption");
      await lab.api.watch("Pod", (pod, isGone) => lab.#saw(pod, isGone));
    } catch (error) {
      await lab.stop();
      throw error;
    }
    return lab;
  }

  /**
   * Without this, owners are only objects, no quota is counted, and a cordon adds no taint. Nodes need no heartbeats for a day.
   *
   * With `evictsByTaints`, pods leave a node whose taints they don't tolerate. In a process of its own, that controller evicts nothing.
   */
  startOwners({ evictsByTaints = false } = {}): void {
    this.hasKubelets = true;
    const eviction = evictsByTaints ? ",taint-eviction-controller" : "";
    this.#startControllers(
      `replicaset,deployment,statefulset,daemonset,nodelifecycle,resourcequota${eviction}`,
    );
  }

  #startControllers(names: string): void {
    this.#spawn(
      "kube-controller-manager",
      `--kubeconfig kubeconfig --leader-elect=false --secure-port 0 --controllers ${names}
      --node-eviction-rate 100 --kube-api-qps 500 --kube-api-burst 500 --node-monitor-grace-period 24h --node-startup-grace-period 24h`,
    );
  }

  /** Starts kubectl for this cluster. */
  kubectl(...words: readonly string[]) {
    const child = spawn(find("kubectl") ?? "kubectl", words, { env: this.env });
    this.#children.push(child);
    return child;
  }

  /** As `until`, but fails at once if a program of the control plane has ended. */
  until: typeof until = (what, ask, pauseMs) =>
    until(
      what,
      () => {
        if (this.#failure !== null) throw new Error(this.#failure);
        return ask();
      },
      pauseMs,
    );

  async stop(): Promise<void> {
    this.hasKubelets = false;
    this.api.close();
    this.webhook.close();
    this.#extender.close().closeAllConnections();
    process.off("exit", this.#kill);
    this.#kill();
    await this.#etcd.remove();
  }

  readonly #kill = (): void => {
    for (const child of this.#children) child.kill("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  };

  /**
   * Without these admission plugins, pods need no account, new nodes get no taint, and claims no finalizer.
   *
   * The server would dial the cluster address of a webhook's Service, which isn't on loopback. With aggregator routing it looks for
   * the Service's endpoints instead, so nothing in the lab may create any.
   */
  async #startApi(port: number, hasPriorityClasses: boolean, hasRoles: boolean): Promise<void> {
    const priority = hasPriorityClasses ? "" : ",Priority";
    this.#spawn(
      "kube-apiserver",
      `--etcd-servers ${this.#etcd.url} --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port ${port}
      --endpoint-reconciler-type none --tls-cert-file crt --tls-private-key-file key --token-auth-file tokens
      --authorization-mode ${hasRoles ? "RBAC" : "AlwaysAllow"} --service-cluster-ip-range 10.96.0.0/24 --service-account-key-file key
      --service-account-signing-key-file key --service-account-issuer https://127.0.0.1:${port}
      --disable-admission-plugins ServiceAccount,TaintNodesByCondition,StorageObjectInUseProtection${priority}
      --enable-aggregator-routing --enable-priority-and-fairness=false --profiling=false`,
    );
    const hasDefault = () => this.api.send("GET", "/api/v1/namespaces/default").catch(() => null);
    await this.until("the API server", async () => (await hasDefault())?.code === 200, 200);
  }

  async #startScheduler(port: number): Promise<void> {
    await once(this.#extender.listen(port, "127.0.0.1"), "listening");
    const urlPrefix = `http://127.0.0.1:${port}`;
    this.#write("scheduler", {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      clientConnection: { kubeconfig: "kubeconfig", qps: 500, burst: 500 },
      leaderElection: { leaderElect: false },
      percentageOfNodesToScore: 100,
      podMaxBackoffSeconds: 1,
      extenders: [{ urlPrefix, filterVerb: "filter", nodeCacheCapable: true, httpTimeout: "60s" }],
    });
    this.#spawn("kube-scheduler", "--config scheduler --secure-port 0");
  }

  /** The scheduler sends its extender the nodes that have passed its own filters. */
  #filter(body: unknown): object {
    const { Pod: pod, NodeNames } = body as { Pod: Item; NodeNames: string[] };
    if (pod.metadata.annotations?.[PROBE] === undefined) return { NodeNames };
    this.fitting.set(pod.metadata.uid ?? "", NodeNames);
    const refused = Object.fromEntries(NodeNames.map((name) => [name, "fit"]));
    return { NodeNames: [], FailedAndUnresolvableNodes: refused };
  }

  #saw(pod: Item, isGone: boolean): void {
    if (isGone) this.pods.delete(nameOf(pod));
    else this.pods.set(nameOf(pod), pod);
    this.listener?.(pod, isGone);
    if (isGone || !this.hasKubelets || pod.spec?.nodeName === undefined) return;
    if (this.deadNodes.has(pod.spec.nodeName)) return;
    // A pod may be gone before the request arrives.
    const ignore = (): void => undefined;
    if (pod.metadata.deletionTimestamp !== undefined) this.#stopPod(pod).catch(ignore);
    else if (pod.status?.phase === "Pending") {
      const status = runningStatus(pod.metadata.annotations?.[CRASHES] === undefined);
      this.api.patch(pod, { metadata: { uid: pod.metadata.uid }, status }, "/status").catch(ignore);
    }
  }

  /** If a StatefulSet's pod were back before its budget has seen it stop, the budget would count it as evicted for two minutes. */
  async #stopPod(pod: Item): Promise<void> {
    const { name, namespace } = pod.metadata;
    const isPending = ({ status }: Item): boolean =>
      Object.hasOwn(status?.disruptedPods ?? {}, name);
    const hasSeen = async () =>
      !(await this.api.list("PodDisruptionBudget", namespace)).some(isPending);
    await until(`the budgets of ${name}`, hasSeen, 50);
    await this.api.remove(pod);
  }

  #write(name: string, content: object): void {
    writeFileSync(join(this.#folder, name), JSON.stringify(content));
  }

  #spawn(program: string, words: string): void {
    const child = spawn(find(program) ?? program, words.split(/\s+/), {
      cwd: this.#folder,
      env: { ...this.env, GOGC: "400" },
      stdio: ["ignore", "ignore", "pipe"],
    });
    let said = "";
    child.stderr.on("data", (text) => {
      said = (said + String(text)).slice(-1_000);
    });
    child.once("close", () => {
      this.#failure ??= `${program} has ended: ${said}`;
    });
    this.#children.push(child);
  }
}
