import type { ForecastAnswer, Outlook } from "../../core/dashboard/index.js";
import { type NebraskaPolicy, UTC_TABLE } from "../../core/models/update/index.js";
import { type Range, rangeOf } from "../../core/operate/plan/index.js";
import { DEFAULT_HALT, type ForecastBand } from "../../core/operate/update-server/index.js";
import type { HostWait } from "./course.js";
import { type Digest, digestOf } from "./digest.js";
import { curveOf, HORIZON, hostsNeeding, plansWithoutRules, withoutRule } from "./forecast.js";
import { PlanRunner } from "./plan-runner.js";
import type { PlannedHost, PlannedSpan, RolloutPlan } from "./rollout-plan.js";
import type { ServiceCase } from "./service-case.js";
import { reachedUntilMissed } from "./service-losses.js";
import { limitsOf, neverText, notesOf, sentenceOf } from "./service-words.js";

/** Futures are executed until there are `max`, or `min` and so many events. No clock decides, so an answer can be repeated. */
interface Effort {
  readonly min: number;
  readonly max: number;
  readonly events: number;
}

const FOR_BAND: Effort = { min: 5, max: 200, events: 4_000_000 };
const FOR_HALT: Effort = { min: 3, max: 60, events: 500_000 };
const FOR_RULE: Effort = { min: 1, max: 15, events: 200_000 };

interface Outcome extends Digest {
  /** Hosts that were granted the release. */
  readonly got: number;
  /** See `reachedUntilMissed`. */
  readonly untilMissed: number;
  /** What most of the hosts that never run the release wait for. */
  readonly obstacle: HostWait | null;
}

/** Answers a question. It takes seconds. */
export function answerOf(asked: ServiceCase): ForecastAnswer {
  const { foundAfter, initial } = asked;
  const [present, futures] = outlookOf(asked, asked.present);
  const [proposed, others] = asked.proposed ? outlookOf(asked, asked.proposed) : [null, futures];
  return {
    present,
    proposed,
    assumed: { install: initial.install.span, reboot: initial.reboot.span, foundAfter },
    notes: notesOf(asked, Math.min(futures, others)),
  };
}

/** Returns only the band of the present policy. */
export function bandOf(asked: ServiceCase): ForecastBand {
  return bandFrom(asked, execute(asked, planOf(asked, asked.present), FOR_BAND));
}

function bandFrom({ counts }: ServiceCase, digests: readonly Digest[]): ForecastBand {
  return { hosts: counts.needing, running: curveOf(digests, ({ running }) => running) };
}

function outlookOf(
  asked: ServiceCase,
  policy: NebraskaPolicy,
): readonly [Outlook, futures: number] {
  const plan = planOf(asked, policy);
  const good = execute(asked, plan, FOR_BAND);
  // For a release that has worked nowhere, the service adds a number of failures to rules without one.
  const halt = policy.halt && { ...DEFAULT_HALT, ...policy.halt };
  const failing = {
    ...planOf(asked, halt ? { ...policy, halt } : policy),
    fails: { rollbackPpm: 1_000_000, noBootPpm: 0 },
  };
  const bad = execute(asked, failing, FOR_HALT);
  const missing = rangeOf(good.map((each) => each.missing));
  const ends = good.map((each) => (each.missing > 0 ? HORIZON : each.all));
  const done = asked.counts.needing === 0 || missing.high > 0 ? null : rangeOf(ends);
  const without = (done === null ? [] : plansWithoutRules(plan)).map(([rule, other]) =>
    withoutRule(rule, execute(asked, other, FOR_RULE)),
  );
  const [obstacle] = done === null ? good.flatMap((each) => each.obstacle ?? []) : [];
  const heldBy = obstacle && neverText(asked, policy, obstacle);
  // A release that some hosts never get is stopped too, although no rule halts it.
  const reachedIfStopped = (outcomes: readonly Outcome[]): Range | null =>
    outcomes.some(({ got, isHalted }) => isHalted || got === 0 || got < asked.counts.needing)
      ? rangeOf(outcomes.map(({ got }) => got))
      : null;
  const outlook: Outlook = {
    sentence: sentenceOf(asked, policy, done, missing),
    done,
    exposed: rangeOf(good.map(({ badRunning }) => asked.counts.done + badRunning)),
    exposedUntilHalt: reachedIfStopped(bad),
    exposedUntilMissed:
      asked.profile === "fixed"
        ? rangeOf(good.map(({ untilMissed }) => untilMissed))
        : reachedIfStopped(good),
    ...(heldBy && { heldBy }),
    limits: done === null ? [heldBy ?? []].flat() : limitsOf(asked, policy, done, without),
    band: bandFrom(asked, good),
  };
  return [outlook, good.length];
}

function execute(
  { foundAfter, usual, present }: ServiceCase,
  plan: RolloutPlan,
  effort: Effort,
): Outcome[] {
  const futures = new PlanRunner(plan);
  const needing = hostsNeeding(plan);
  const outcomes: Outcome[] = [];
  for (let seed = 0; seed < effort.max; seed++) {
    if (seed >= effort.min && futures.events + seed * plan.hosts.length >= effort.events) break;
    const future = futures.run(seed);
    const waiting = new Map<HostWait | null, number>();
    let got = 0;
    for (const host of needing) {
      if (Number.isFinite(future.granted[host])) got++;
      const wait = future.waits[host] ?? null;
      if (!Number.isFinite(future.up[host])) waiting.set(wait, (waiting.get(wait) ?? 0) + 1);
    }
    const obstacle = [...waiting].sort((a, b) => b[1] - a[1])[0]?.[0] ?? null;
    const digest = digestOf(plan, needing, future, seed, { foundAfter, failures: null });
    const untilMissed = reachedUntilMissed(
      future,
      needing,
      plan.groups[0]?.policy ?? present,
      usual,
    );
    outcomes.push({ ...digest, got, obstacle, untilMissed });
  }
  return outcomes;
}

function planOf(asked: ServiceCase, policy: NebraskaPolicy): RolloutPlan {
  const { dialect, initial, profile, start, version, zones } = asked;
  // The outset has all that differs between hosts, and all durations.
  const done: PlannedHost = {
    name: "",
    group: 0,
    version,
    zone: null,
    isMember: false,
    budgets: [],
  };
  const needing: PlannedHost = { ...done, version: null };
  const no: PlannedSpan = [0, 0];
  return {
    hosts: Array.from(initial.hops, (hops) => (hops === 0 ? done : needing)),
    family: dialect === "zincati" ? "fedora-coreos" : "coreos",
    groups: [{ name: "", policy }],
    version,
    start,
    staged: false,
    profile,
    reboots: { strategy: "reboot", max: 0, windowStart: "", windowLength: "", zone: UTC_TABLE },
    times: { message: 0, etcd: no, download: no, install: no, drain: no, reboot: no, settle: 0 },
    zones,
    budgets: [],
    horizon: HORIZON,
    outset: initial,
  };
}
