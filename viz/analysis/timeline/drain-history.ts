import type { LogHeader } from "../../../core/kernel/index.js";
import { fieldsOf, listOf, lookUp, numberOf, printable, textOf } from "../../../core/view/index.js";
import type { LoggedFact } from "./facts.js";
import { foldOf, type Severity, type State, States } from "./states.js";

interface Node {
  readonly isReady: boolean;
  readonly isCordoned: boolean;
  readonly stage: "" | "needs a reboot" | "drains" | "blocked" | "drain failed" | "drained";
}

const UNTOUCHED: Node = { isReady: true, isCordoned: false, stage: "" };
const CORDONED = { isCordoned: true, stage: "drains" } as const;
const UNCORDONED = { isCordoned: false, stage: "" } as const;

/** What a fact says of its node. Controllers, the driver and real logs each have their own kinds; see `eventOf`. */
const OF_NODE: Readonly<Record<string, Partial<Node>>> = {
  "kubernetes.node-ready": { isReady: true },
  "kubernetes.node-not-ready": { isReady: false },
  "kubernetes.needs-reboot": { stage: "needs a reboot" },
  "kubernetes.needs-no-reboot": { stage: "" },
  "kubernetes.cordoned": CORDONED,
  "kubernetes.uncordoned": UNCORDONED,
  "kubernetes.left-cordoned": { stage: "" },
  "kubernetes.drain-blocked": { stage: "blocked" },
  "kubernetes.drain-failed": { stage: "drain failed" },
  "kubernetes.drain-finished": { stage: "drained" },
  "rollout.node cordoned": CORDONED,
  "rollout.node uncordoned": UNCORDONED,
  "rollout.node timed-out": { stage: "drain failed" },
  "rollout.node drained": { stage: "drained" },
  "drain.started": CORDONED,
  "drain.undone": UNCORDONED,
  "drain.blocked": { stage: "blocked" },
  "drain.finished": { stage: "drained" },
  "node.condition NotReady": { isReady: false },
  "node.condition not NotReady": { isReady: true },
  "node.condition Cordoned": { isCordoned: true },
  "node.condition not Cordoned": UNCORDONED,
};

function eventOf({ kind, data }: LoggedFact): string {
  if (kind === "rollout.node") return `${kind} ${textOf(data, "step")}`;
  if (kind !== "node.condition") return kind;
  return `${kind} ${data.holds === false ? "not " : ""}${textOf(data, "condition")}`;
}

const OF_POD: Readonly<Record<string, readonly [text: string, Severity]>> = {
  bound: ["starts on", "warn"],
  ready: ["got ready on", "good"],
  evicted: ["was evicted from", "warn"],
  preempted: ["was preempted on", "warn"],
  deleted: ["was deleted from", "warn"],
  gone: ["is gone from", "plain"],
};

type Fold = (history: DrainHistory, fact: LoggedFact, text: (field: string) => string) => void;

const blocked: Fold = (history, fact, text) => {
  const why =
    fact.data.budget === true ? "a disruption budget keeps it" : text("why") || text("reason");
  history.block(fact, text("pod") || "a pod", [why, text("help")].filter(Boolean).join("; "));
};
const unlocked: Fold = ({ locks }, fact) => locks.set(fact.host, fact, "");

const FOLDS: Readonly<Record<string, Fold>> = {
  "kubernetes.lock-taken": ({ locks }, fact) => locks.set(fact.host, fact, fact.host),
  "kubernetes.lock-released": unlocked,
  "kubernetes.lock-expired": unlocked,
  "kubernetes.drain-blocked": blocked,
  "drain.blocked": blocked,
  "kubernetes.reboot-ordered": (history, fact) => history.unblock(fact),
  "kubernetes.pod": (history, fact, text) => history.move(fact, text("pod"), text("event")),
  "rollout.node evicted": (history, fact, text) => history.move(fact, text("pod"), "evicted"),
  "kubernetes.pod-pending": ({ pods }, fact, text) =>
    pods.set(text("pod"), fact, `is pending: ${text("why")}`, "bad"),
  "pod.not-ready": ({ pods }, fact, text) =>
    pods.set(text("pod"), fact, ["is not ready", text("reason")].filter(Boolean).join(": "), "bad"),
  "kubernetes.workload-down": ({ workloads }, fact, text) =>
    workloads.set(text("workload"), fact, "has no ready pod", "bad"),
  "kubernetes.workload-up": ({ workloads }, fact, text) =>
    workloads.set(text("workload"), fact, "has a ready pod again", "good"),
  "kubernetes.api-down": ({ workloads }, fact) => workloads.set("the API", fact, "is down", "bad"),
  "kubernetes.api-up": ({ workloads }, fact) => workloads.set("the API", fact, ""),
};

const OF_STATUS: Readonly<Record<string, readonly [text: string, Severity]>> = {
  ready: ["is ready on", "good"],
  unready: ["is not ready on", "bad"],
  ended: ["has ended on", "plain"],
};

/** With kubelets, pods have their real names, and all are known from their start. These replace the rows of the same kinds. */
const WITH_KUBELETS: Readonly<Record<string, Fold>> = {
  "kubernetes.pod": (history, fact, text) => history.placed(fact, text("pod")),
  "rollout.node evicted": (history, fact, text) => history.placed(fact, text("pod")),
  "program.started": ({ pods }, fact, text) => {
    const pod = text("unit").replace(/\/.*/, "");
    if (pods.of(pod)?.severity !== "bad") pods.set(pod, fact, `starts on ${fact.host}`, "warn");
  },
  "kubelet.status": ({ pods }, fact, text) => {
    const [words = "", severity] = lookUp(OF_STATUS, text("status")) ?? [];
    if (words === "" || !pods.of(text("pod"))?.text.startsWith("stops"))
      pods.set(text("pod"), fact, words && `${words} ${fact.host}`, severity);
  },
  "kubelet.stopping": ({ pods }, fact, text) =>
    pods.set(text("pod"), fact, `stops on ${fact.host}`, "warn"),
  "kubelet.event": ({ pods }, fact, text) => {
    if (text("reason") !== "probe-failed")
      pods.set(text("pod"), fact, `on ${fact.host}: ${text("text")}`, "bad");
  },
};

/** Nodes, pods and the controller's lock over time. A log has a pod only once something has happened to it. */
class DrainHistory {
  readonly nodes = new States();
  readonly pods = new States();
  readonly workloads = new States();
  /** Apart from the lock of `ClusterView`, which users' properties read. */
  readonly locks = new States();
  /** The budgets of a scenario, with their limits in words. */
  readonly budgets: readonly (readonly [name: string, limit: string])[];
  readonly #folds: typeof FOLDS;
  readonly #nodes = new Map<string, Node>();
  /** The pod that blocks each node. A log doesn't repeat it for each attempt. */
  readonly #blockers = new Map<string, string>();

  /** The state in which each pod was last told to leave. */
  readonly #leaving = new Map<string, State | undefined>();

  constructor(header: LogHeader) {
    this.budgets = budgetsIn(header);
    this.#folds = fieldsOf(header.origin.scenario).pods ? { ...FOLDS, ...WITH_KUBELETS } : FOLDS;
  }

  add(logged: LoggedFact): void {
    const fact = { ...logged, host: logged.host || textOf(logged.data, "host") };
    const event = eventOf(fact);
    lookUp(this.#folds, event)?.(this, fact, (field) => textOf(fact.data, field));
    const change = lookUp(OF_NODE, event);
    if (change?.stage === "drained") this.unblock(fact);
    if (change !== null) this.#change(fact, change);
  }

  block(fact: LoggedFact, pod: string, why: string): void {
    if (this.#blockers.get(fact.host) !== pod) this.unblock(fact);
    this.#blockers.set(fact.host, pod);
    this.pods.set(pod, fact, `blocks the drain of ${fact.host}${why && `: ${why}`}`, "bad");
  }

  unblock(fact: LoggedFact): void {
    const pod = this.#blockers.get(fact.host);
    if (pod === undefined) return;
    this.#blockers.delete(fact.host);
    this.pods.set(pod, fact, "");
    if (this.#nodes.get(fact.host)?.stage === "blocked") this.#change(fact, { stage: "drains" });
  }

  /** Ends what the control plane has said of a pod, because its kubelet says the rest. */
  placed(fact: LoggedFact, pod: string): void {
    if (this.#blockers.get(fact.host) === pod) this.unblock(fact);
    this.pods.set(pod, fact, "");
  }

  move(fact: LoggedFact, pod: string, event: string): void {
    if (this.#blockers.get(fact.host) === pod) this.unblock(fact);
    const [words, severity] = lookUp(OF_POD, event) ?? ["changed on", "plain"];
    // A replacement that is replaced in turn has the same name as its successor.
    if (event === "gone" && this.pods.of(pod) !== this.#leaving.get(pod)) return;
    this.pods.set(pod, fact, `${words} ${fact.host || "no node"}`, severity);
    if (event !== "bound" && event !== "ready") this.#leaving.set(pod, this.pods.of(pod));
  }

  #change(fact: LoggedFact, change: Partial<Node>): void {
    const isStillBlocked = change.stage === "drains" && this.#blockers.has(fact.host);
    const node: Node = {
      ...(this.#nodes.get(fact.host) ?? UNTOUCHED),
      ...change,
      ...(isStillBlocked && { stage: "blocked" }),
    };
    this.#nodes.set(fact.host, node);
    const { isReady, isCordoned, stage } = node;
    const text = [!isReady && "NotReady", isCordoned && "cordoned", stage]
      .filter(Boolean)
      .join(", ");
    const isBad =
      stage === "blocked" || stage === "drain failed" || (!isReady && stage !== "drained");
    this.nodes.set(fact.host, fact, text, isBad ? "bad" : isCordoned ? "warn" : "plain");
  }
}

function budgetsIn({ origin }: LogHeader): DrainHistory["budgets"] {
  const cluster = fieldsOf(fieldsOf(fieldsOf(origin.scenario).kubernetes).cluster);
  return listOf(cluster, "budgets")
    .map(fieldsOf)
    .map((budget) => {
      const limit = fieldsOf(budget.limit);
      const amount = `${numberOf(limit, "value")}${limit.isPercent === true ? " %" : ""}`;
      const words = {
        minAvailable: `keeps ${amount} of its pods ready`,
        maxUnavailable: `lets ${amount} of its pods be away`,
      };
      return [
        printable(textOf(budget, "name")),
        lookUp(words, textOf(limit, "kind")) ?? "has no limit",
      ];
    });
}

const KINDS = Object.keys({ ...OF_NODE, ...FOLDS, ...WITH_KUBELETS }).map((event) =>
  event.replace(/ .*/, ""),
);

export const drainHistoryOf = foldOf(KINDS, ({ header }) => new DrainHistory(header));
