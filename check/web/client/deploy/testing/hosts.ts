/** The hosts of a Procfile without a simulation. They obey `systemctl`, and a script says how each version behaves. */
import { onTestFinished, vi } from "vitest";
import { SECOND } from "../../../../../core/kernel/index.js";
import { Disks } from "../../../../../sim/programs/files/index.js";
import type { Entry, Server } from "../../../../client/exchange.js";
import type { Lives } from "../../../../client/lives.js";
import {
  A,
  type ClientScript,
  replyOf,
  scriptedClient,
} from "../../../../client/testing/scripted.js";
import type { Target } from "../platform.js";

/** `first` is the old version before any deploy. */
export type Stage = "first" | Target;

interface Read extends Entry {
  readonly server: Server;
  readonly writtenIn: Stage | undefined;
}

export interface ServiceScript extends Pick<ClientScript, "servers" | "workload" | "run"> {
  /** By default, each write is stored. */
  write?(stage: Stage, server: Server): string | undefined;
  /** By default, each read shows its value. */
  read?(stage: Stage, read: Read): string | undefined;
  /** The reply to any other request. By default, it is served. */
  ask?(stage: Stage, line: string): string | undefined;
  /** The reply to a read with the session of an earlier write. Without this, writes have no session. */
  visit?(stage: Stage): string;
  /** `slow` takes ten seconds, `stuck` fails again and again, and `late` neither starts nor fails. */
  start?(stage: Stage, host: string): "slow" | "stuck" | "late" | undefined;
  readonly procfile?: object;
  readonly next?: object;
  readonly scenario?: object;
  readonly lives?: object;
}

export function scriptedService(script: ServiceScript = {}) {
  // A deploy tells the disk of a host to forget its release, and disks exist only in a simulation.
  const disks = vi.spyOn(Disks, "of").mockReturnValue(Object({}));
  onTestFinished(() => disks.mockRestore());
  const next = { hosts: ["a"], units: { a: "unit of a" }, rollback: true, ...script.next };
  const procfile = { hosts: ["a"], next, ...script.procfile };
  const state = { stage: "first" as Stage };
  /** Such as `stop a`, `install a: unit of a`, `daemon-reload a` and `start a`. */
  const events: string[] = [];
  const writes: { readonly key: string; readonly stage: Stage }[] = [];
  /** By host, when its server is up, and when it is down. */
  const upAt = new Map(procfile.hosts.map((host) => [host, 0]));
  const downAt = new Map<string, number>();
  const stuck = new Set<string>();

  function operate({ node: host, stimulus }: { node: string; stimulus: Record<string, string> }) {
    const { verb, text } = stimulus;
    events.push(verb ? `${verb} ${host}` : `install ${host}: ${text}`);
    if (text !== undefined && host === A.host)
      state.stage = text === "" ? "old" : state.stage === "first" ? "new" : "again";
    if (verb === "stop" && !downAt.has(host)) downAt.set(host, run.at + SECOND);
    if (verb !== "start") return;
    if (lives.isRunning(host)) throw new Error(`${host} is started before it has stopped`);
    const how = script.start?.(state.stage, host);
    if (how === "stuck") stuck.add(host);
    downAt.delete(host);
    upAt.set(host, run.at + (how === undefined ? SECOND : how === "slow" ? 10 * SECOND : Infinity));
  }

  const { client, run, facts, finish } = scriptedClient({
    servers: script.servers ?? [A],
    workload: { write: "PUT /{key} {value}", headers: [], ...script.workload },
    scenario: { procfile, ...script.scenario },
    simulation: { nodeNamed: (host: string) => host, name: (node: string) => node },
    run: { operate, daemon: () => ({}), schedule: () => {}, ...script.run },
    write: (server) => script.write?.(state.stage, server),
    read(server, entry) {
      const writtenIn = writes.find(({ key }) => key === entry.key)?.stage;
      return script.read?.(state.stage, { ...entry, server, writtenIn });
    },
  });
  const { write } = client;
  const session = script.visit && { names: () => undefined, headers: () => ["cookie: old"] };
  Object.assign(client, {
    async write(server: Server) {
      const exchange = await write(server);
      if (exchange.outcome === "ok") writes.push({ key: exchange.key, stage: state.stage });
      return { ...exchange, session };
    },
    send: async () => replyOf(script.visit?.(state.stage) ?? "closed"),
  });
  Object.assign(client.network, { openedPorts: client.servers });
  Object.assign(client.requests, {
    readOf: ({ key }: Entry) => `GET /${key}`,
    async ask(server: Server, request: string) {
      return { ...replyOf(script.ask?.(state.stage, request) ?? "200 up"), request, server };
    },
  });
  const isStopped = (host: string): boolean => run.at >= (downAt.get(host) ?? Infinity);
  const lives: Lives = Object({
    problem: null,
    aftermath: {},
    refusal: "",
    vainPorts: [],
    evidence: [],
    evidenceOfCause: [],
    isRunning: (host: string) => upAt.has(host) && !isStopped(host),
    hasStarted: (host: string) => !isStopped(host) && run.at >= (upAt.get(host) ?? Infinity),
    stuckAmong: (hosts: readonly string[]) => hosts.find((host) => stuck.has(host)),
    whyNotStarted: (host: string) => ({ obstacle: `${host} does not stay up`, isOfStep: true }),
    lastWordsOf: (host: string) => `the last words of ${host}`,
    ...script.lives,
  });
  return { client, lives, run, facts, finish, next, state, events, writes };
}

/** A script of replies in which only one stage differs from the default. */
export const only =
  <Value>(wanted: Stage, value: Value) =>
  (stage: Stage) =>
    stage === wanted ? value : undefined;

/** A script of reads in which one stage lacks the writes of another. */
export const loses =
  (when: Stage, whose: Stage = "first"): NonNullable<ServiceScript["read"]> =>
  (stage, { writtenIn }) =>
    stage === when && writtenIn === whose ? "404 not found" : undefined;
