import { rebootCauseOf } from "../../../../core/host/index.js";
import { MINUTE, SECOND } from "../../../../core/kernel/index.js";
import {
  groupBy,
  printable,
  type StandInWords,
  says,
  textOf,
  WAS,
} from "../../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Span, type Timeline } from "../../timeline/index.js";
import { isImported } from "../real/imported.js";
import type { Rule } from "../rules/question.js";
import { did } from "../rules/reason.js";
import { lastOn } from "../rules/why-down.js";
import { unitsNamed, unitTexts } from "../settings.js";
import type { Problem } from "./problem.js";
import { unknownGuardOf } from "./reboot-guards.js";
import { spannedByHost } from "./spanned.js";

/** Setting a host up may take a reboot or two. */
const REBOOTS_MIN = 3;

/** A unit that waits longer before it reboots does the job of a timer. */
const UPTIME_MAX = 30 * MINUTE;

/** A loop is over if the host stays up twice as long as it did in the loop, and this much more. */
const SETTLE_MIN = 30 * SECOND;

interface Boot {
  readonly up: LoggedFact;
  /** The units that an operator acted on. */
  readonly operated: Set<unknown>;
  end?: LoggedFact<"host.rebooting" | "host.down">;
}

/** Reboots that one unit asked for, boot after boot. */
interface Loop extends Span {
  readonly host: string;
  readonly unit: string;
  readonly reboots: readonly LoggedFact[];
  /** What may end the loop on a real host, but is not modelled. */
  readonly guard: string | null;
}

function bootsByHost(timeline: Timeline): Map<string, Boot[]> {
  const all = new Map<string, Boot[]>();
  const kinds = ["host.up", "host.rebooting", "host.down", "operator.action"] as const;
  for (const fact of facts(timeline, kinds)) {
    if (fact.kind === "operator.action") {
      for (const host of fact.fields.hosts) all.get(host)?.at(-1)?.operated.add(fact.data.unit);
      continue;
    }
    const boots = all.getOrInsert(fact.host, []);
    const last = boots.at(-1);
    if (fact.kind === "host.up") boots.push({ up: fact, operated: new Set() });
    else if (last !== undefined) last.end ??= fact;
  }
  return all;
}

/** The unit that ended a boot, unless an operator made it do so. */
function rebooterOf({ end, operated }: Boot): string | undefined {
  const unit = end?.kind === "host.rebooting" ? rebootCauseOf(end.fields.reason).unit : undefined;
  return operated.has(unit) ? undefined : unit;
}

function hasTimer(timeline: Timeline, host: string, unit: string): boolean {
  return unitTexts(timeline, host).some(({ unit: timer }) => {
    if (!timer.endsWith(".timer")) return false;
    const [started = timer.replace(/timer$/, "service")] = unitsNamed(
      timeline,
      host,
      timer,
      "Unit",
    );
    const pulled = unitsNamed(timeline, host, started, "Wants", "Requires", "OnSuccess");
    return started === unit || pulled.includes(unit);
  });
}

function loopsOf(timeline: Timeline, host: string, unit: string, boots: readonly Boot[]): Loop[] {
  const loops: Loop[] = [];
  let reboots: LoggedFact[] = [];
  let longest = 0;
  const close = (to: Span["to"]) => {
    const [first] = reboots;
    if (first !== undefined && reboots.length >= REBOOTS_MIN && !hasTimer(timeline, host, unit)) {
      const guard = unknownGuardOf(timeline, host, unit);
      loops.push({ host, unit, reboots, guard, from: first.at, to });
    }
    reboots = [];
    longest = 0;
  };
  for (const boot of boots) {
    const uptime = (boot.end?.at ?? timeline.duration) - boot.up.at;
    if (boot.end !== undefined && rebooterOf(boot) === unit && uptime <= UPTIME_MAX) {
      reboots.push(boot.end);
      longest = Math.max(longest, uptime);
    } else if (uptime > 2 * longest + SETTLE_MIN) close(boot.up.at);
  }
  const last = timeline.chronicle.hosts.find(({ name }) => name === host)?.powers.at(-1);
  close(last?.power === "down" && last.to === null ? last.from : null);
  return loops;
}

const loopsIn = cached((timeline: Timeline): readonly Loop[] => {
  if (isImported(timeline)) return [];
  return [...bootsByHost(timeline)].flatMap(([host, boots]) => {
    const units = new Set(boots.flatMap((boot) => rebooterOf(boot) ?? []));
    return [...units].flatMap((unit) => loopsOf(timeline, host, unit, boots));
  });
});

/** Hosts that one of their units rebooted in boot after boot. */
export function rebootLoopProblems(timeline: Timeline): Problem[] {
  const certain = loopsIn(timeline).filter(({ guard }) => guard === null);
  return [...groupBy(certain, ({ unit }) => unit)].flatMap(([unit, loops]) => {
    const times = [...groupBy(loops, ({ host }) => host)].map(
      ([host, own]) => [host, own.map(({ from, to }) => ({ from, to }))] as const,
    );
    const what = says`${WAS} kept in a reboot loop by ${printable(unit)}`;
    return spannedByHost(timeline, "host", what, times, "down");
  });
}

/** The loops that a real host may not have. */
export function doubtedLoops(timeline: Timeline): StandInWords[] {
  return loopsIn(timeline).flatMap(({ unit, guard }) => {
    if (guard === null) return [];
    const what = printable(
      `${unit} reboots its host in a loop, but ${guard} is not modelled and may prevent that`,
    );
    const advice =
      "guard the unit with ConditionPathExists=!FILE, and let it `touch` that file before it reboots";
    return { what, advice, text: `${what}; ${advice}` };
  });
}

/** Whether a problem may be only the result of such a loop: it is about the loop's host, and began during the loop. */
export function followsDoubtedLoop(
  timeline: Timeline,
  { kind, from, asks = [] }: Problem,
): boolean {
  if (["property", "invariant", "expectation", "setup"].includes(kind)) return false;
  const looping = loopsIn(timeline)
    .filter((loop) => loop.guard !== null && covers(loop, from))
    .map(({ host }) => host);
  return (
    looping.length > 0 && asks.every(({ hosts }) => hosts.every((host) => looping.includes(host)))
  );
}

const covers = ({ from, to }: Span, at: number): boolean => from <= at && (to === null || at < to);

/** Says that a host was down for one of the reboots of a loop. */
export const byRebootLoop: Rule = (timeline, { host, from, index }) => {
  const loop = loopsIn(timeline).find(
    (one) => one.host === host && one.guard === null && covers(one, from),
  );
  if (loop === undefined) return null;
  const { reboots } = loop;
  const down = lastOn(timeline, host, index, "host.down");
  // A host can lose its power during a loop too.
  if (down !== null && down.at > loop.from && down.fields.reason !== "reboot") return null;
  const why = textOf(reboots[0]?.data ?? {}, "reason");
  // After FailureAction=, the usual rules go on to say why the unit failed.
  if (rebootCauseOf(why).by !== "systemctl") return null;
  const text = `rebooted after each boot (${printable(why)})`;
  return did(host, text, "reboot-loop", ...reboots.slice(0, REBOOTS_MIN));
};
