/** A process of a daemon as a machine of a live world. It has the same guard as in the simulator, and so the same facts. */
import { guarded, ownStateOf } from "../../core/checks/guard/index.js";
import type {
  AnyDaemon,
  AnyEffect,
  AnyStimulus,
  DaemonCopy,
  DaemonFact,
} from "../../core/host/index.js";
import type { Machine, Micros } from "../../core/kernel/index.js";
import { snapshotOf } from "../../core/view/index.js";
import { type Graph, graphOf, valueOfGraph } from "./graph.js";
import type { DaemonEnding, DropReason } from "./handle.js";

/** Datagrams that were dropped for one reason. `from` is the address of the last. */
export interface Drops {
  readonly reason: DropReason;
  readonly count: number;
  readonly from: string;
}

/** `now` is the wall clock, in µs since 1970. The time of a record is monotonic, so the stimulus must carry it. */
export type ProcessStimulus = (
  | AnyStimulus
  | ({ readonly kind: "dropped" } & Drops)
  | { readonly kind: "stop"; readonly ending: DaemonEnding }
) & { readonly now?: Micros };

/** `end` replaces `exit` and `reboot`, and is the last effect of a process. */
export type ProcessEffect =
  | Exclude<AnyEffect, { readonly kind: "exit" | "reboot" }>
  | { readonly kind: "end"; readonly ending: DaemonEnding };

/** What `create` gets, and the hosts of other daemons if there are any. */
export type ProcessConfig = DaemonCopy & { readonly others?: readonly string[] };

interface DaemonProcessState {
  readonly unit: string;
  /** All hosts to which it may send. */
  readonly peers: readonly string[];
  /** The state of the guarded daemon. */
  readonly guarded: unknown;
  hasEnded: boolean;
}

/** A rotation writes the state with `toJSON`, so a rederiver that begins there has only the graph. */
export type ProcessState =
  | { readonly graph?: undefined; readonly process: DaemonProcessState; toJSON(): unknown }
  | { readonly graph: Graph; process?: DaemonProcessState };

function processOf(state: ProcessState): DaemonProcessState {
  if (state.graph === undefined) return state.process;
  state.process ??= valueOfGraph(state.graph) as DaemonProcessState;
  return state.process;
}

/** The state that the user's `create` has returned. */
export const userStateOf = (state: ProcessState): unknown => ownStateOf(processOf(state).guarded);

/** The facts that begin a new file of the log, so that its readers know the whole state. */
export function recapOf(program: string, state: ProcessState): DaemonFact[] {
  const { unit } = processOf(state);
  const changes = [{ path: [], value: snapshotOf(userStateOf(state)) }];
  return [
    { kind: "host.daemon-started", program, unit },
    { kind: "host.daemon-stepped", program, stimulus: { kind: "continued" }, changes, effects: [] },
  ];
}

/** Returns the machine of one process at a time. */
export function daemonMachine(
  definition: AnyDaemon,
): Machine<ProcessConfig, ProcessState, ProcessStimulus, DaemonFact, ProcessEffect> {
  const { program } = definition;
  const guards = new WeakMap<readonly string[], AnyDaemon>();
  const guardFor = (peers: readonly string[]): AnyDaemon =>
    guards.getOrInsertComputed(peers, () => guarded(definition, { peers, steps: "whole" }));
  return {
    name: "daemon",
    create({ others = [], ...copy }) {
      const peers = [...copy.peers, ...others];
      const created = guardFor(peers).create({ ...copy, stored: copy.stored });
      const process = { unit: copy.unit, peers, guarded: created, hasEnded: false };
      return { process, toJSON: () => ({ graph: graphOf(process) }) };
    },
    step(state, { now = 0, ...stimulus }, _at, out) {
      const process = processOf(state);
      const { unit, peers } = process;
      const end = (ending: DaemonEnding): void => {
        process.hasEnded = true;
        out.facts.push({ kind: "host.daemon-ended", program, unit });
        out.effects.push({ kind: "end", ending });
      };
      if (stimulus.kind === "stop") return end(stimulus.ending);
      if (stimulus.kind === "dropped") {
        const { reason, count, from } = stimulus;
        out.facts.push({ kind: "host.daemon-dropped", program, reason, count, from });
        return;
      }
      if (stimulus.kind === "start") out.facts.push({ kind: "host.daemon-started", program, unit });
      const effects: AnyEffect[] = [];
      // A rederiver puts `kind` last, and the fact of the step shows the order of the keys.
      const ordered = Object.assign({ kind: stimulus.kind }, stimulus);
      guardFor(peers).step(process.guarded, ordered, now, { facts: out.facts, effects });
      let ending: DaemonEnding | undefined;
      for (const effect of effects) {
        if (effect.kind === "exit" || effect.kind === "reboot") ending ??= effect;
        else out.effects.push(effect);
      }
      if (ending !== undefined) end(ending);
    },
  };
}
