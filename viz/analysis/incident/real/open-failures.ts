/** A line that Orrery understands is not harmless just because no problem uses it. A failure needs a later line that ends it. */
import { facts, type LoggedFact, phraseOf, type Timeline } from "../../timeline/index.js";
import { isOneOf, isRecent, said } from "./host-facts.js";
import { isPaste } from "./imported.js";

/** Facts with a bad result. Those of one host and unit are one failure. */
interface BadResult {
  readonly kinds: readonly string[];
  /** Default: all facts of these kinds. */
  readonly isBad?: (fact: LoggedFact, timeline: Timeline) => boolean;
  /** Whether a later fact of the same host and unit shows that it has passed. */
  readonly isOver: (fact: LoggedFact) => boolean;
  /** Default: the sentence of the fact. */
  readonly text?: (fact: LoggedFact) => string;
}

const hasRun = ({ kind, data }: LoggedFact): boolean =>
  kind === "systemd.unit" && data.active === "active";

/** Whether a job of a real log, which has only those that failed, matters. Distributions ship optional sockets whose dependency never starts. */
export const isFailedStart = (job: LoggedFact): boolean =>
  job.data.result !== "dependency" || !/\bsocket$/i.test(said(job, "unit"));

const BAD_RESULTS: readonly BadResult[] = [
  {
    kinds: ["systemd.job"],
    isBad: isFailedStart,
    isOver: (fact) => hasRun(fact) || (fact.data.sub === "dead" && fact.data.result === "success"),
    text: (fact) =>
      fact.data.result === "timeout"
        ? `the start of ${said(fact, "unit")} on ${fact.host} timed out`
        : `${said(fact, "unit")} did not start on ${fact.host}`,
  },
  {
    kinds: ["systemd.unit"],
    // A stop that needs a kill does no lasting harm, but it may be what the reader asks about.
    isBad: (fact, timeline) =>
      fact.data.active === "inactive" &&
      (fact.data.signal === "KILL" || fact.data.result === "timeout") &&
      isRecent(timeline, fact),
    isOver: hasRun,
    text: (fact) => `${said(fact, "unit")} on ${fact.host} did not stop until it was killed`,
  },
  {
    kinds: ["systemd.unit"],
    isBad: ({ data }) => data.isSignalled === true,
    isOver: hasRun,
    text: (fact) =>
      `${said(fact, "unit")} on ${fact.host} ended after a signal that systemd had not sent`,
  },
  {
    kinds: ["etcd.failed", "etcd.cluster-mismatch"],
    // A member that an operator has replaced ends with an error, and is not meant to come back.
    isBad: ({ data }) => data.failure !== "removed",
    isOver: isOneOf("etcd.ready"),
  },
  {
    kinds: ["update.failed"],
    isOver: ({ kind, data }) =>
      (kind === "update.status" && data.status === "UPDATED_NEED_REBOOT") ||
      (kind === "update.checked" && data.result === "noupdate"),
  },
  { kinds: ["update.engine-missing"], isOver: isOneOf("update.status", "locksmith.state") },
  { kinds: ["drain.blocked"], isOver: isOneOf("drain.finished", "drain.undone") },
];

const KINDS = [
  ...new Set(BAD_RESULTS.flatMap(({ kinds }) => kinds)),
  "host.up",
  "etcd.ready",
  "update.status",
  "update.checked",
  "locksmith.state",
  "drain.finished",
  "drain.undone",
];

/** A fact with a bad result, and a clause that tells it. */
export interface OpenFailure {
  readonly fact: LoggedFact;
  readonly text: string;
}

/** The failures of real logs that no later line has ended, the latest first. */
export function openFailures(timeline: Timeline): OpenFailure[] {
  const byHost = new Map<string, Map<string, OpenFailure>>();
  for (const fact of facts(timeline, KINDS)) {
    const open = byHost.getOrInsert(fact.host, new Map<string, OpenFailure>());
    // A boot tries again, and would report it again, unless the log ends too soon.
    if (fact.kind === "host.up")
      for (const [key, one] of open) if (!isRecent(timeline, one.fact)) open.delete(key);
    const unit = fact.kind.startsWith("systemd.") ? said(fact, "unit") : "";
    for (const [row, { kinds, isBad, isOver, text }] of BAD_RESULTS.entries()) {
      if (kinds.includes(fact.kind) && (isBad?.(fact, timeline) ?? true))
        open.set(`${row} ${unit}`, { fact, text: text?.(fact) ?? phraseOf(timeline, fact) });
      else if (isOver(fact)) open.delete(`${row} ${unit}`);
    }
  }
  return [...byHost.values()]
    .flatMap((open) => [...open.values()])
    .sort((a, b) => b.fact.index - a.fact.index);
}

/** The hosts whose console or pasted log ends within a boot. One that hangs writes no failure. */
export function unfinishedBoots(timeline: Timeline): string[] {
  const lastBoots = new Map([...facts(timeline, ["host.up"])].map((up) => [up.host, up]));
  const isUnfinished = (up: LoggedFact): boolean => {
    if ("startedIn" in up.data) return false;
    if (up.data.running !== true && isPaste(timeline) && isRecent(timeline, up)) return true;
    // systemd writes to the console only while the host boots or shuts down.
    const states = [...facts(timeline, ["systemd.unit"], up.index, { host: up.host })];
    return states.some(({ data }) => data.isOnConsole === true && data.active === "active");
  };
  return [...lastBoots.values()].filter(isUnfinished).map(({ host }) => host);
}
