import { type Observable, Subscription } from "rxjs";
import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type ObserveEffect,
  type ObserveFact,
  type ObserverConfig,
  type ObserverState,
  type ObserveStimulus,
  observer,
} from "../../../core/operate/observe/index.js";
import { type EtcdV2Client, type EtcdV3Client, isUnreachable } from "../../clients/etcd/index.js";
import {
  type LiveClock,
  LiveWorld,
  Recorder,
  type RecordSink,
  type Rederiver,
  type RunningMachine,
} from "../../live/index.js";
import { ObservePerformer, type ObserveWorld } from "./perform.js";
import type { Secrets } from "./secrets.js";
import { ObserveV2Performer } from "./v2.js";

export type Api = "v2" | "v3";

/** Keys that one observer follows. */
export interface Source {
  readonly api: Api;
  /** Host in the log's records. */
  readonly host: string;
  readonly prefix: string;
}

/** A recursive request of the v2 API leaves out keys that begin with `_`, such as those of fleet. */
const HIDDEN = "/_coreos.com/";

export function sourcesOf(api: Api, prefix: string): Source[] {
  if (api === "v3") return [{ api, host: "", prefix }];
  if (prefix !== "" && !prefix.startsWith("/")) return [];
  const plain = { api, host: "v2", prefix: prefix || "/" };
  return plain.prefix === "/" ? [plain, { api, host: "v2/_coreos.com", prefix: HIDDEN }] : [plain];
}

export interface Clients {
  readonly v2: EtcdV2Client;
  readonly v3: EtcdV3Client;
}

/** `program` in the logs of observers. */
export const OBSERVE_PROGRAM = "orrery observe";

/** The checks that a quiet etcd is still there, which would be most of a recording of idle hosts. */
export const isIdle = ({ kind }: LogRecord): boolean => /^observe\..*(?:timer|progress)/.test(kind);

/** The APIs that have keys. Without a reply it is v3, whose observer waits for etcd. */
export async function apisOf({ v2, v3 }: Clients): Promise<Api[]> {
  const reply = await v2.ask({ op: "get", key: "/" }, 2 * SECOND);
  if (!reply.ok && ("unreachable" in reply || reply.errorCode === 0)) return ["v3"];
  const hasV3 = await v3.status().then(
    () => true,
    (error: unknown) => !isUnreachable(error),
  );
  return hasV3 ? ["v3", "v2"] : ["v2"];
}

/** The observer that an earlier start of a recording left; null if there is none, or it never reached etcd. */
export function stateOf(past: Rederiver, host: string): ObserverState | null {
  const state = past.state(host, observer.name);
  return isObserverState(state) && state.cluster !== "" ? state : null;
}

function isObserverState(state: unknown): state is ObserverState {
  return typeof state === "object" && state !== null && "cluster" in state;
}

interface Setting {
  readonly recording: { readonly sink: RecordSink; readonly seq: number; readonly at: Micros };
  readonly clock: LiveClock;
  readonly past: Rederiver;
  readonly clients: Clients | null;
  /** Records hosts in the same world. `past` is the recording that is continued. */
  readonly hosts: { start(world: LiveWorld, past: Rederiver | undefined): void } | null;
  readonly sources: readonly Source[];
  readonly config: ObserverConfig;
  readonly valueLimit: number;
  readonly secrets: Secrets;
  readonly stops: Observable<unknown>;
  heard(host: string, fact: ObserveFact): void;
  /** The log cannot be written, or a machine has thrown. All observers are stopped. */
  failed(error: unknown): void;
}

/** Runs the observers until they are stopped or all gave up. Resolves to the exit code. */
export function follow(setting: Setting): Promise<number> {
  const { recording, past, hosts, sources, clock } = setting;
  return new Promise((resolve) => {
    const recorder = new Recorder(recording.sink, recording.seq, recording.at);
    const performers: ObserveWorld[] = [];
    const stops = new Subscription();
    let open = sources.length + (hosts === null ? 0 : 1);
    let stopped = false;
    let gaveUp = false;
    const done = (code: number): void => {
      world.stop();
      for (const performer of performers) performer.close();
      stops.unsubscribe();
      resolve(code);
    };
    const world = new LiveWorld(recorder, clock, (error) => {
      setting.failed(error);
      done(2);
    });
    const exited = (code: 0 | 2): void => {
      stopped ||= code === 0;
      gaveUp ||= code === 2;
      if (--open > 0) return;
      // After giving up the log has no end record: a service manager starts the command again soon.
      if (stopped) recorder.end();
      else recording.sink.close();
      done(gaveUp ? 2 : 0);
    };
    const resumed = sources.some(({ host }) => stateOf(past, host) !== null);
    if (!resumed) world.started(OBSERVE_PROGRAM, new Date());
    else {
      const { untold } = past;
      for (const outcome of untold?.outcomes ?? []) {
        recorder.write(outcome, untold?.cause.host ?? "", untold?.cause.seq ?? null);
      }
    }
    hosts?.start(world, recording.seq === 0 ? undefined : past);
    const seats = sources.map((source) => {
      const performer = performerOf(source, setting);
      performers.push(performer);
      return startObserver(source, setting, world, performer, exited);
    });
    let isWatching = hosts !== null;
    const stop = (): void => {
      if (isWatching) exited(0);
      isWatching = false;
      for (const seat of seats) seat.deliver({ kind: "stop" }, null);
    };
    stops.add(setting.stops.subscribe(stop));
  });
}

function performerOf(
  { api, host }: Source,
  { clients, past, valueLimit, secrets }: Setting,
): ObserveWorld {
  if (clients === null) throw new Error("keys are followed without a client");
  if (api === "v3") return new ObservePerformer(clients.v3, valueLimit, secrets);
  return new ObserveV2Performer(clients.v2, valueLimit, stateOf(past, host)?.keys.keys(), secrets);
}

/** Starts a new observer, or the one that an earlier start of the recording left. */
function startObserver(
  { host, prefix }: Source,
  { past, config, heard }: Setting,
  world: LiveWorld,
  performer: ObserveWorld,
  exited: (code: 0 | 2) => void,
): RunningMachine<ObserveStimulus> {
  const perform = (effect: ObserveEffect, cause: number): void => {
    if (effect.kind === "exit") exited(effect.code);
    else if (effect.kind !== "arm-timer" && effect.kind !== "cancel-timer") {
      performer.perform(effect, (stimulus) => seat.deliver(stimulus, cause));
    }
  };
  const hear = (fact: ObserveFact): void => heard(host, fact);
  const known = stateOf(past, host);
  const seat =
    known === null
      ? world.run(host, observer, { ...config, prefix }, perform, hear)
      : world.resume(host, observer, known, perform, hear);
  if (known === null || known.phase === "stopped") seat.deliver({ kind: "start" }, null);
  else {
    // After a kill the observer still waits for a reply.
    const message = "the observer was started again";
    seat.deliver({ kind: "failed", id: known.id, failure: "unreachable", message }, null);
  }
  return seat;
}
