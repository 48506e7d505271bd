import { MEANINGS } from "../../core/checks/cluster/index.js";
import type { Micros } from "../../core/kernel/index.js";
import {
  type Claims,
  type ClusterView,
  factSentence,
  formatDuration,
  formatTime,
  nowOf,
  numberOf,
  printable,
  textOf,
} from "../../core/view/index.js";
import { writeFault } from "../../sim/faults/index.js";
import {
  type Broken,
  type Evidence,
  evidenceFromThread,
  isProperty,
  type OutageCause,
  type RunOrigin,
  runHeader,
  runToEnd,
  SERVES_AGAIN,
} from "../../sim/runs/index.js";
import {
  type FaultPlan,
  type FileSystem,
  isSwept,
  runsGoTests,
  type Scenario,
} from "../../sim/scenario/index.js";
import { isFaultOfTest, pluginsOf, REFUSED } from "../../sim/simulation/index.js";
import { lostValueOf, versionLines } from "../../viz/analysis/incident/index.js";
import { facts, Timeline } from "../../viz/analysis/timeline/index.js";
import { daemonMoments, daemonStateLines } from "../../viz/analysis/violation/index.js";
import { allAtOnceIn } from "./all-at-once.js";
import { impurityIn } from "./impure-daemon.js";
import { type Explanation, explanationOf, sentenceOf } from "./moments.js";
import { headerOf, type Recording, Replay } from "./replay.js";
import { type RunSettings, settingsOf } from "./settings.js";
import { type Summary, summaryOf } from "./summary.js";
import { unwantedFact } from "./unwanted-fact.js";

/** A run that failed, with the fewest faults that were found. */
export interface FailedRun extends RunOrigin {
  readonly plan: FaultPlan;
  /** The violation to explain. */
  readonly first: Broken;
  /** All that it violated, as in `RunVerdict.broken`. */
  readonly broken: readonly string[];
  /** Number of faults of the seed. */
  readonly faultsDrawn: number;
  /** Whether the run was tried without each of the faults, and did not fail. */
  readonly minimal: boolean;
  /** True if one simple fault stands in for those of the seed; otherwise absent. */
  readonly replaced?: true | undefined;
  /** The file systems on which its run fails, its own first. Absent if they cannot matter. */
  readonly fileSystems?: readonly FileSystem[] | undefined;
  /** Units that the properties ask for. */
  readonly units: readonly string[];
  /** Given if another thread has executed the run again. */
  readonly evidence?: Evidence | undefined;
  /** A drill's cause of the outage. It can have lines of a real Node, which the run that is told here lacks. */
  readonly outage?: OutageCause | undefined;
  /** Given if the run cannot be executed again. */
  readonly recording?: Recording | undefined;
  /** Whether there is no time to execute it again. Its finding then has only the violation and the faults. */
  readonly isUntold?: boolean;
}

/** A failed run, as every report tells it. All times are in µs of the run. */
export interface Finding
  extends Explanation,
    Pick<FailedRun, "first" | "faultsDrawn" | "minimal" | "replaced" | "fileSystems"> {
  /** `crash` if the simulator itself has crashed. */
  readonly kind: "damage" | "crash";
  /** Violated invariants with their meaning, failed expectations, and a violated property. */
  readonly violated: readonly {
    /** The name of what was violated. */
    readonly name: string;
    /** What it demands, in words. */
    readonly meaning: string;
  }[];
  /** The seed of the run. */
  readonly seed: number;
  /** When it broke. */
  readonly at: Micros;
  /** The settings of the run, as in the printed report. */
  readonly settings: RunSettings;
  /** The faults that are left, as scenarios write them. */
  readonly faults: readonly string[];
  /** The faults that had begun when it broke, in words. Null if the run was not repeated, as after a crash. */
  readonly begun:
    | readonly {
        /** When the fault began. */
        readonly at: Micros;
        /** The fault in words. */
        readonly text: string;
      }[]
    | null;
  /** With `during()`: the actions of the test, and the replies to its calls. */
  readonly acted?: readonly { readonly at: Micros; readonly text: string }[];
  /** With `--go-test`: what the failed test printed. */
  readonly output?: readonly string[];
  /** Present if its fault is one of the sweep. */
  readonly swept?: true;
  /** Present if Go programs may hang. */
  readonly waits?: Evidence["waits"];
  /** The unsupported calls of Go programs before the failure, with their places. Absent if there is none. */
  readonly refused?: readonly string[];
  /** Present if a moving outage has stopped most of the servers together: what happened, and how to leave such faults out. */
  readonly allAtOnce?: string;
  /** Present if servers have failed the built-in client. */
  readonly summary?: Summary;
  /** The state of the cluster at that time, in lines. */
  readonly state: readonly string[];
}

/** Repeats a run whose programs have violated a property. Null for any other failure. */
export function evidenceOf(origin: RunOrigin, first: Broken): Evidence | null {
  return isProperty(first)
    ? evidenceFromThread(origin, () => {}, first.at, { followed: lostValueOf(first) })
    : null;
}

/** Runs a failure again, up to the violation, and tells what happened. */
export function findingOf(run: FailedRun): Finding {
  const {
    first,
    broken,
    faultsDrawn,
    minimal,
    replaced,
    fileSystems,
    units,
    evidence,
    outage,
    recording,
    isUntold,
    ...origin
  } = run;
  const { scenario, seed, plan } = origin;
  const about = {
    first,
    violated: broken.map((name) => ({ name, meaning: meaningOf(name, scenario) })),
    seed,
    at: first.at,
    settings: settingsOf(scenario, seed),
    faults: plan.faults.map((fault) => writeFault(scenario, fault)),
    faultsDrawn,
    // A run in real time has more faults than those of its plan.
    minimal: minimal && recording === undefined,
    ...(replaced ? { replaced } : {}),
    ...(fileSystems && { fileSystems }),
    ...(plan.faults.length === 1 && plan.faults.every(isSwept) && { swept: true as const }),
  };
  if (first.kind === "crash") {
    const sentence = crashSentence(first.detail);
    return { kind: "crash", sentence, moments: [], ...about, begun: null, state: [] };
  }
  if (first.trial !== undefined) {
    const sentence = printable(`${first.trial.what}: ${first.trial.cause}`);
    return { kind: "damage", sentence, moments: [], ...about, begun: [], state: [] };
  }
  if (isUntold) {
    const sentence = printable(first.detail.split("\n", 1)[0] || sentenceOf(first));
    return { kind: "damage", sentence, moments: [], ...about, begun: null, state: [] };
  }
  const { records, waits = [], trace = [] } = evidence ?? evidenceOf(origin, first) ?? {};
  const log = recording ?? (records && { header: headerOf(origin, first), records });
  const replay = log ? Replay.ofRecording(log, first) : Replay.of(origin, first);
  const { timeline, claims } = replay;
  timeline.trace = trace;
  const impurity = log ? null : impurityIn(timeline, origin, first);
  if (impurity !== null) {
    const untold = { moments: [], begun: begunFaults(timeline), state: [] };
    return { kind: "damage", sentence: impurity, ...about, minimal: false, ...untold };
  }
  const explanation =
    unwantedFact(timeline, first, scenario) ??
    (scenario.programs ? null : explanationOfDaemons(timeline, first)) ??
    explanationOf(replay, first, units, recording ? null : () => wholeLog(origin, first));
  const states = daemonStateLines(timeline);
  const summary =
    scenario.workload !== undefined && isProperty(first)
      ? summaryOf(timeline, explanation, outage)
      : undefined;
  return {
    kind: "damage",
    ...explanation,
    ...(summary && { summary, sentence: `${summary.what}${summary.why && `: ${summary.why}`}` }),
    ...about,
    begun: begunFaults(timeline),
    ...(scenario.script && {
      acted: [...facts(timeline, ["test.acted", "test.answered"])].map((fact) => ({
        at: fact.at,
        text: factSentence(fact, timeline.names),
      })),
    }),
    ...refusedIn(timeline),
    ...allAtOnceIn(timeline, scenario),
    ...(runsGoTests(scenario) && isProperty(first) && { output: first.detail.split("\n") }),
    ...(mayHang(first) && waits.some(({ lines }) => lines.length > 0) && { waits }),
    state: [
      ...versionLines(timeline),
      // The states of daemons say more than their claims.
      ...(scenario.workload === undefined && (scenario.programs || states.length === 0)
        ? latestClaims(claims)
        : []),
      ...states,
      ...stateOf(timeline.latest, units, about.settings),
    ],
  };
}

/** A property of daemons is explained by their steps. Programs have an explainer of their own. */
function explanationOfDaemons(timeline: Timeline, first: Broken): Explanation | null {
  const moments = isProperty(first) ? daemonMoments(timeline, first) : null;
  // A ready-made property says what broke.
  return (
    moments && { sentence: first.claims ? printable(first.detail) : sentenceOf(first), moments }
  );
}

/** How the refusal of a machine outside of the simulation begins. */
const OUTSIDE = /^the (?:host name|address) /;

/** A lost write or a crash loop is explained without the goroutines. */
const mayHang = ({ kind, name, claims }: Broken): boolean =>
  kind === "eventually" && (claims === undefined || name === SERVES_AGAIN);

/** Leaves out a machine without which the service has confirmed writes, such as the one that npm asks for its updates. */
function refusedIn(timeline: Timeline): Pick<Finding, "refused"> {
  const servedUntil = [...facts(timeline, ["program.confirmed"])].at(-1)?.at ?? -Infinity;
  const refusals = [...facts(timeline, ["program.printed"])].flatMap(({ at, data }) => {
    const line = textOf(data, "text");
    return line.startsWith(REFUSED) ? { at, call: line.slice(REFUSED.length) } : [];
  });
  const needless = refusals
    .filter(({ at, call }) => at < servedUntil && OUTSIDE.test(call))
    .map(({ call }) => call);
  const calls = refusals.map(({ call }) => call).filter((call) => !needless.includes(call));
  return calls.length === 0 ? {} : { refused: [...new Set(calls)] };
}

/** @param stack - of the error, which begins with its name */
function crashSentence(stack: string): string {
  const [reason = ""] = stack.split("\n", 1);
  return reason.startsWith("PluginError: ")
    ? reason.replace("PluginError", "a plugin failed")
    : `the simulator crashed: ${reason}`;
}

function wholeLog(origin: RunOrigin, { at }: Broken): Timeline {
  const timeline = new Timeline(runHeader(origin));
  runToEnd({ ...origin, lastsUntil: at }, { record: (record) => timeline.append(record) }, false);
  return timeline;
}

/** What an invariant says; "" for a failed expectation, which says it itself. */
export function meaningOf(name: string, scenario: Scenario): string {
  const own = pluginsOf(scenario).find(({ invariants }) => invariants?.[name] !== undefined);
  return MEANINGS.get(name) ?? own?.invariants?.[name]?.about ?? "";
}

/** From the log, because an aimed fault finds its host only when it begins. */
function begunFaults(timeline: Timeline): Finding["begun"] {
  const ends = new Map([...facts(timeline, ["fault.end"])].map(({ data, at }) => [data.id, at]));
  const drawn = [...facts(timeline, ["fault.begin"])].filter(
    ({ data }) => !isFaultOfTest(numberOf(data, "id")),
  );
  return drawn.map((fact) => {
    const { fault } = fact.fields;
    const planned = numberOf(fault, "duration");
    // A moving outage ends its faults before their time.
    const ended = (ends.get(fact.data.id) ?? Infinity) - numberOf(fault, "at");
    const duration = formatDuration(Math.min(planned, ended));
    return { at: fact.at, text: `${factSentence(fact, timeline.names)}, for ${duration}` };
  });
}

/** Longest line with the claims of a copy. */
const CLAIMS_MAX = 160;

function latestClaims({ living }: Claims): string[] {
  return living.map(({ name, latest }) => {
    const claims = [...latest.values()].map(({ what, value, seconds }) => {
      const claim = value === undefined ? what : `${what} ${JSON.stringify(value)}`;
      return `${claim} (${formatTime(Math.round(seconds * 1e6))})`;
    });
    const text = claims.length === 0 ? "has said nothing" : `last said ${claims.join(", ")}`;
    const shown = text.length > CLAIMS_MAX ? `${text.slice(0, CLAIMS_MAX)}…` : text;
    return `${name} ${shown}`;
  });
}

/** More hosts are not listed. */
const HOSTS_MAX = 10;

function stateOf(view: ClusterView, units: readonly string[], settings: RunSettings): string[] {
  const now = nowOf(view);
  const hosts = now.hosts.map(({ name, up, etcd }) => {
    return `${name} ${up ? "up" : "down"}${up && etcd !== "none" ? `, etcd ${etcd}` : ""}`;
  });
  const leader = now.leader();
  const etcd = `${leader === null ? "no leader" : `${leader} leads`}, quorum ${now.quorum() ? "held" : "lost"}`;
  return [
    ...units.map((unit) => `${unit}: ${now.running(unit).join(", ") || "not running"}`),
    ...(settings.etcd === null && leader === null ? [] : [`etcd: ${etcd}`]),
    ...(hosts.length > HOSTS_MAX ? [] : [`hosts: ${hosts.join("; ")}`]),
  ];
}
