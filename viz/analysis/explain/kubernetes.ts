import type { Micros } from "../../../core/kernel/index.js";
import {
  agreeing,
  fieldsOf,
  IS,
  ITS,
  type LoggedKind,
  listNames,
  listOf,
  printable,
  says,
  textOf,
} from "../../../core/view/index.js";
import {
  cached,
  facts,
  factsAbout,
  factsBack,
  type LoggedFact,
  type Timeline,
} from "../timeline/index.js";
import type { Cause } from "./explanation.js";

/** What holds up the reboot of a Kubernetes node. */
export interface Holdup {
  readonly kind: "no-api" | "blocked" | "holder-away" | "unready" | "busy" | "turn";
  /** The node that has the problem, which may be another one. */
  readonly host: string;
  /** A clause in the present tense. */
  readonly text: Cause;
  /** What would help, without a capital and a full stop; "" if waiting does. */
  readonly help: string;
  readonly facts: readonly LoggedFact[];
}

type Word<Kind = LoggedKind> = Kind extends `kubernetes.${infer Rest}` ? Rest : never;

const kinds = (...words: readonly Word[]): LoggedKind[] =>
  words.map((word) => `kubernetes.${word}` as const);

const LOCK = kinds("lock-taken", "lock-released", "lock-expired");

/** Says why a node has not rebooted, or still has the lock, at a time. Null if it asks for no reboot. */
export function holdupOf(timeline: Timeline, host: string, at: Micros): Holdup | null {
  if (!nodesOf(timeline).has(host)) return null;
  const index = timeline.seekTime(at);
  /** The last of these facts on a node, if it is of the first kind. */
  const holds = (node: string, ...among: LoggedKind[]): LoggedFact | null => {
    const scope = { host: node, subject: "own", from: index, until: 0 } as const;
    const [last] = factsAbout(timeline, among, scope);
    return last?.kind === among[0] ? (last ?? null) : null;
  };
  const say = (
    kind: Holdup["kind"],
    node: string,
    text: Cause,
    help: string,
    ...shown: (LoggedFact | null)[]
  ): Holdup => ({ kind, host: node, text, help, facts: shown.filter((fact) => fact !== null) });
  const unready = (node: string) => holds(node, ...kinds("node-not-ready", "node-ready"));
  const ofNode = (node: string): Holdup | null => {
    const lock = holds(node, ...LOCK);
    const away = unready(node);
    if (lock !== null && away !== null) {
      const text = `${node} holds the reboot lock and is NotReady`;
      const help = `bring ${node} back, or release its lock; kured's --lock-ttl does that by itself`;
      return say("holder-away", node, text, help, lock, away);
    }
    const blocked = holds(node, ...kinds("drain-blocked", "drain-finished", "reboot-ordered"));
    const failed = holds(node, ...kinds("drain-failed", "drain-finished", "reboot-ordered"));
    if (blocked === null) {
      const help = "give the drain more time than its pods need to move";
      return failed && say("blocked", node, `the drain of ${node} has failed`, help, lock, failed);
    }
    const field = (name: string) => printable(textOf(blocked.data, name));
    const text = `${field("pod")} blocks the drain of ${node}: ${field("why")}`;
    return say("blocked", node, text, field("help"), lock, blocked, failed);
  };

  const asked = holds(host, ...kinds("needs-reboot", "needs-no-reboot"), "host.up");
  const [api = null] = factsBack(timeline, kinds("api-down", "api-up"), index);
  if (api?.kind !== "kubernetes.api-up") {
    // Without the API a node cannot even ask.
    const view = timeline.at(index).hosts.find(({ name }) => name === host);
    if (asked === null && view?.updateStatus !== "UPDATED_NEED_REBOOT") return null;
    const text = `the API of Kubernetes ${api === null ? "has never come up" : "is down"}`;
    return say("no-api", host, text, "give etcd a quorum", asked, api);
  }
  const own = asked !== null || holds(host, ...LOCK) !== null ? ofNode(host) : null;
  if (own !== null || asked === null) return own;
  if (unready(host) !== null) {
    return say(
      "unready",
      host,
      { it: says`${IS} NotReady` },
      "let it reach the API",
      asked,
      unready(host),
    );
  }
  const locks = locksAt(timeline, index);
  if (locks.some((lock) => lock.host === host)) {
    return say("busy", host, "the controller drains and reboots it", "", asked, ...locks);
  }
  const [stuck] = locks.flatMap((lock) => ofNode(lock.host) ?? []);
  if (stuck !== undefined) return { ...stuck, facts: [asked, ...stuck.facts] };
  if (locks.length > 0) {
    const text = `the controller is busy with ${listNames(locks.map((lock) => lock.host))}`;
    return say("busy", host, text, "", asked, ...locks);
  }
  const text = {
    it: says`${agreeing("waits", "wait")} for the controller's period, ${ITS} window, or a free place in ${ITS} pool`,
  };
  return say("turn", host, text, "", asked);
}

const nodesOf = cached(({ header }: Timeline): ReadonlySet<unknown> => {
  const { cluster } = fieldsOf(fieldsOf(header.origin.scenario).kubernetes);
  return new Set(listOf(fieldsOf(cluster), "nodes").map((node) => fieldsOf(node).name));
});

/** Each waiting node asks about the same moment, so the last answer is kept. */
const lastAsked = cached(() => ({ index: -1, locks: [] as readonly LoggedFact[] }));

/** The facts by which nodes took the locks that they hold at a record. */
function locksAt(timeline: Timeline, index: number): readonly LoggedFact[] {
  const last = lastAsked(timeline);
  if (last.index !== index) {
    const all = [...facts(timeline, LOCK, 0, { until: index })];
    const lastOfNode = new Map(all.map((fact) => [fact.host, fact]));
    last.locks = [...lastOfNode.values()].filter(({ kind }) => kind === "kubernetes.lock-taken");
    last.index = index;
  }
  return last.locks;
}
