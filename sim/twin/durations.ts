import { type LogRecord, MILLISECOND, type Micros, SECOND } from "../../core/kernel/index.js";
import { fieldsOf, numberOf, textOf } from "../../core/view/index.js";
import type { Span } from "../scenario/index.js";

/**
 * What takes time in a rollout. `reboot` lasts from the command until the host answers, and `health` from then until
 * its gates pass. `command` is any other command over SSH.
 */
export type DurationKind = "install" | "reboot" | "health" | "command";

/** How long something takes, and who says so: a log, the user, or nobody. */
export interface Duration extends Span {
  readonly source: "observed" | "given" | "assumed";
}

export type Durations = Readonly<Record<DurationKind, Duration>>;

/** Those that are known. */
export type KnownDurations = { readonly [Kind in DurationKind]?: Duration | undefined };

const ASSUMED: Readonly<Record<DurationKind, Span>> = {
  install: { low: 20 * SECOND, high: 60 * SECOND },
  reboot: { low: 20 * SECOND, high: 60 * SECOND },
  health: { low: 0, high: 10 * SECOND },
  command: { low: 50 * MILLISECOND, high: 500 * MILLISECOND },
};

/** The next rollout may be so many times faster or slower than the one observed, whose samples are few. */
const MARGIN = 1.5;

/** Returns the known durations, and assumptions for the others. */
export function withAssumptions(known: KnownDurations = {}): Durations {
  const of = (kind: DurationKind): Duration =>
    known[kind] ?? { ...ASSUMED[kind], source: "assumed" };
  return {
    install: of("install"),
    reboot: of("reboot"),
    health: of("health"),
    command: of("command"),
  };
}

/** Returns the range of some samples; undefined without any. */
export function observed(samples: readonly Micros[]): Duration | undefined {
  if (samples.length === 0) return undefined;
  const low = samples.reduce((least, sample) => Math.min(least, sample));
  const high = samples.reduce((most, sample) => Math.max(most, sample));
  return { low, high, source: "observed" };
}

const TIMED: ReadonlyMap<string, DurationKind> = new Map([
  ["rollout.installed", "install"],
  ["rollout.booted", "reboot"],
  ["rollout.updated", "health"],
]);

/** Measures the durations in the log of a rollout. Reboots of hosts on which it failed don't count. */
export function durationsOfRollout(
  records: Iterable<Pick<LogRecord, "at" | "type" | "kind" | "data">>,
): KnownDurations {
  const samples: { kind: DurationKind; took: Micros }[] = [];
  /** A reboot counts once its host is healthy. */
  const rebooted = new Map<string, Micros>();
  const claimedAt = new Map<string, Micros>();
  const askedAt = new Map<string, Micros>();
  for (const { at, type, kind, data } of records) {
    const fields = fieldsOf(data);
    const host = textOf(fields, "host");
    const took = numberOf(fields, "took", -1);
    const timed = TIMED.get(kind);
    if (type === "effect" && kind === "rollout.look") askedAt.set(host, at);
    else if (type === "effect" && kind === "rollout.claim") claimedAt.set(host, at);
    else if (type === "stimulus" && kind === "rollout.changed") {
      samples.push({ kind: "command", took: at - (claimedAt.get(host) ?? Infinity) });
      claimedAt.delete(host);
    } else if (type === "stimulus" && kind === "rollout.looked") {
      const reading = fieldsOf(fields.reading);
      const since = askedAt.get(textOf(reading, "name"));
      // A look at a host that reboots waits for it.
      const isQuick = !/^rebooting/.test(textOf(fieldsOf(fields.note), "phase"));
      if (since !== undefined && reading.status !== null && isQuick) {
        samples.push({ kind: "command", took: at - since });
      }
    } else if (timed === "reboot") rebooted.set(host, took);
    else if (timed !== undefined) {
      samples.push({ kind: timed, took });
      if (timed === "health") samples.push({ kind: "reboot", took: rebooted.get(host) ?? -1 });
      rebooted.delete(host);
    }
  }
  const of = (wanted: DurationKind) =>
    samples.flatMap(({ kind, took }) => (kind === wanted && took >= 0 ? took : []));
  // A rollout has so many commands that a few slow ones don't make it slow.
  const commands = of("command").sort((left, right) => left - right);
  return {
    install: observed(of("install")),
    reboot: observed(of("reboot")),
    health: observed(of("health")),
    command: observed(commands.slice(0, Math.ceil(commands.length * 0.9))),
  };
}

/** The ranges that a scenario needs to show these durations. */
export interface ModelTimes {
  readonly install: Span;
  /** Without the second that a simulated reset takes. */
  readonly boot: Span;
  readonly health: Span;
  readonly command: Span;
}

/** Returns the ranges for a scenario. None is a single value, because members that boot together tick in step. */
export function modelTimes({ install, reboot, health, command }: Durations): ModelTimes {
  const range = ({ low, high, source }: Duration, least: Micros = 0): Span => {
    const margin = source === "observed" ? MARGIN : 1;
    const from = rounded(Math.max(0, low / margin - least), Math.floor);
    return { low: from, high: Math.max(rounded(high * margin - least, Math.ceil), from + TICK) };
  };
  // An observed installation includes the look that has found it complete.
  const look = install.source === "observed" ? command.low : 0;
  return {
    install: range(install, look),
    boot: range(reboot, SECOND),
    health: range(health),
    command: range(command),
  };
}

/** etcd's usual heartbeat. */
const TICK: Micros = 100 * MILLISECOND;

/** Rounds to two digits, and to milliseconds. */
function rounded(time: number, round: (value: number) => number): Micros {
  const unit = Math.max(MILLISECOND, 10 ** (Math.floor(Math.log10(Math.max(1, time))) - 1));
  return round(Math.max(0, time) / unit) * unit;
}
