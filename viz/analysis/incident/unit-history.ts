import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { textOf } from "../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Span, type Timeline } from "../timeline/index.js";

/** A time in which a unit did not run on a host that was up. */
export interface Lapse extends Span {
  /**
   * `failed`: by itself. `job`: its start was refused or dropped. `stopped`: it ran, and was stopped or ended without an
   * error. `starting`: it never finished its start. `forgotten`: it ran before the boot, and nothing started it. `skipped`: a
   * condition was not met.
   */
  how: "failed" | "job" | "skipped" | "stopped" | "starting" | "forgotten";
  readonly host: string;
  readonly unit: string;
  /** The fact with which it began. */
  readonly fact: LoggedFact;
  /** Whether a job stopped it. Otherwise its process ended by itself. */
  isByJob: boolean;
  /** The facts with which it failed within this time. */
  readonly failures: LoggedFact[];
}

interface State {
  /** The last state in this boot; null if it has none yet. */
  last: LoggedFact | null;
  open: Lapse | null;
  /** Whether its process ran when the host went down. */
  ranBefore: boolean;
}

const KINDS = [
  "systemd.unit",
  "systemd.job",
  "systemd.cycle-broken",
  "host.up",
  "host.down",
  "host.rebooting",
  "host.powering-off",
] as const;

/** The lapses of all units, in order of their beginning. Whether a unit should have run is for the caller to decide. */
export const lapses = cached((timeline): readonly Lapse[] => {
  const all: Lapse[] = [];
  const hosts = new Map<string, { isUp: boolean; readonly units: Map<string, State> }>();
  for (const fact of facts(timeline, KINDS)) {
    const { kind, host, data, at } = fact;
    const machine = hosts.getOrInsert(host, { isUp: true, units: new Map<string, State>() });
    const begin = (unit: string, state: State, how: Lapse["how"]): Lapse => {
      if (state.open === null) {
        state.open = { how, host, unit, fact, isByJob: false, failures: [], from: at, to: null };
        all.push(state.open);
      }
      return state.open;
    };
    if (kind.startsWith("host.")) {
      for (const [unit, state] of machine.units) {
        if (machine.isUp)
          state.ranBefore = state.last?.data.sub === "running" || state.open?.how === "forgotten";
        close(state, at);
        state.last = null;
        if (kind === "host.up" && state.ranBefore) begin(unit, state, "forgotten");
      }
      machine.isUp = kind === "host.up";
      continue;
    }
    const unit = textOf(data, "unit");
    if (!machine.isUp || !/\.(?:service|mount|socket)$/.test(unit)) continue;
    const state = machine.units.getOrInsert(unit, { last: null, open: null, ranBefore: false });
    const isRefusal =
      state.last?.data.active === "inactive" &&
      state.last.data.result !== "success" &&
      state.last.at === at;
    const how = follow(state, fact);
    if (how === null) continue;
    // These two only wait for something to happen.
    if (state.open?.how === "forgotten" || (state.open?.how === "starting" && how !== "starting")) {
      const isTimeout = data.result === "timeout" && state.open.how === "starting";
      if (isTimeout) state.open.how = how;
      else close(state, at);
    }
    const lapse = begin(unit, state, how);
    if (how === "failed") {
      lapse.how = how;
      // The start limit fails a unit once more, without a start.
      if (!isRefusal) lapse.failures.push(fact);
    }
  }
  return all.filter(({ how, to }) => to === null || (how !== "starting" && how !== "forgotten"));
});

function close(state: State, at: Micros): void {
  if (state.open !== null) state.open.to = at;
  state.open = null;
}

/** Applies a fact of systemd to the state of its unit, and says how the unit is down now; null if nothing is new. */
function follow(state: State, fact: LoggedFact): Lapse["how"] | null {
  const { kind, data, fields, at } = fact;
  const was = state.last?.data ?? {};
  if (kind !== "systemd.unit") {
    if (
      state.open !== null &&
      /stop|restart/.test(textOf(data, "job")) &&
      state.open.failures.length === 0
    )
      state.open.isByJob = true;
    if (data.job === "start" && data.result === "done" && state.last === null) return "skipped";
    const isRefused =
      kind === "systemd.cycle-broken" ||
      (data.job === "start" && /^(?:dependency|timeout|assert)$/.test(textOf(data, "result")));
    return isRefused && was.active !== "active" ? "job" : null;
  }
  state.last = fact;
  // Masking a unit switches it off, although a restart that is under way then fails.
  const isDone =
    fields.active === "inactive" &&
    fields.result === "success" &&
    was.active === "activating" &&
    was.sub !== "auto-restart";
  if (fields.active === "active" || fields.load === "masked" || isDone) {
    close(state, at);
    return null;
  }
  if (fields.active === "failed") return "failed";
  if (fields.active === "activating") return fields.sub === "auto-restart" ? null : "starting";
  return was.active === "active" && was.sub === "running" ? "stopped" : null;
}

/** A unit that fails again within this time has not recovered. */
export const LOOP_MAX: Micros = 60 * SECOND;

/** The lapse of a unit on a host at a record, or the last one before; null if there is none. */
export function lapseAt(
  timeline: Timeline,
  host: string,
  unit: string,
  index: number,
): Lapse | null {
  return (
    lapses(timeline).findLast(
      (one) => one.host === host && one.unit === unit && one.fact.index <= index,
    ) ?? null
  );
}
