/** A client without a simulation, for tests of the rules that judge its replies. */
import { setImmediate } from "node:timers/promises";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { Excuses } from "../../../sim/runs/index.js";
import { Client } from "../client.js";
import type { Entry, Exchange, Server } from "../exchange.js";
import { type Reply, replyFromText, SILENCE } from "../protocols.js";

export const A: Server = { host: "a", port: 80 };
export const B: Server = { host: "b", port: 80 };

/** The outcomes of the statuses that scripts use. All others are errors. */
const OUTCOMES: Readonly<Record<string, Reply["outcome"]>> = {
  200: "ok",
  302: "busy",
  404: "missing",
  429: "busy",
  503: "busy",
};

/** @param text - `silent`, `closed`, or a status with a body */
export function replyOf(text: string): Reply {
  if (text === "silent") return SILENCE;
  if (text === "closed") return { outcome: "closed", body: "ECONNREFUSED" };
  return replyFromText(OUTCOMES[text.slice(0, 3)] ?? "error", text);
}

/** The write of the key `kN`, with its reply. */
export function writeOf(number: number, server = A, reply = "200 stored"): Exchange {
  const key = `k${number}`;
  const value = `vq${String(number).padStart(6, "0")}`;
  return { ...replyOf(reply), key, value, request: `PUT /${key}`, server, at: 0 };
}

/** The replies of the servers, in the form of `replyOf`, and the fields that differ from a plain run. */
export interface ClientScript {
  readonly servers?: readonly Server[];
  /** By default, each write is stored. */
  write?(server: Server, seconds: number): string | undefined;
  /** By default, each read shows its value. */
  read?(server: Server, entry: Entry, seconds: number): string | undefined;
  readonly workload?: object;
  readonly scenario?: object;
  readonly simulation?: object;
  readonly run?: object;
}

/** The client's own writes are numbered from 101. Its time passes only within `finish`. */
export function scriptedClient(script: ClientScript = {}) {
  const { servers = [A] } = script;
  const workload = { host: "client", ports: [80], read: "GET /{key}", ...script.workload };
  const hosts = [...servers.map(({ host }) => ({ name: host })), { name: "client" }];
  const scenario = { duration: 0, hosts, workload, ...script.scenario };
  const facts: object[] = [];
  const run = {
    at: 0,
    seed: 2,
    processes: servers.map(({ host }) => ({ host, uptime: 10 * SECOND })),
    simulation: {
      scenario,
      plan: { faults: [] },
      activeFaults: new Map(),
      faultsUntil: 0,
      ...script.simulation,
    },
    record: (_host: string, kind: string, fields: object) => facts.push({ kind, ...fields }),
    ...script.run,
  };
  const sleepers: { readonly at: Micros; readonly resume: () => void }[] = [];
  let writes = 100;
  const replaced = {
    servers,
    workload,
    process: { run, enter: (resume: () => void, at: Micros) => sleepers.push({ at, resume }) },
    network: { openedPorts: [], vainPortsOf: () => [] },
    requests: { usesReplies: false, setups: new Map() },
    access: { hasReplies: true, has: (kind: string) => kind in workload },
    excuses: new Excuses(),
    latestWrites: new Map(),
    firstUnchangedWrite: null,
    hide: (text: string) => text,
    async write(server: Server): Promise<Exchange> {
      return { ...writeOf(++writes, server, script.write?.(server, run.at / SECOND)), at: run.at };
    },
    async read(server: Server, entry: Entry): Promise<Exchange> {
      const { key, value } = entry;
      const reply = replyOf(script.read?.(server, entry, run.at / SECOND) ?? `200 ${value}`);
      return { ...reply, key, value, request: `GET /${key}`, server, at: run.at };
    },
  };
  // The constructor needs a simulated process, but the methods that judge replies do not.
  const client: Client = Object.setPrototypeOf(replaced, Client.prototype);

  async function finish<Result>(work: Promise<Result>): Promise<Result> {
    const done = work.then(() => true);
    while (!(await Promise.race([done, setImmediate(false)]))) {
      const next = sleepers.sort((one, other) => one.at - other.at).shift();
      if (next === undefined) throw new Error("the work waits for something other than time");
      run.at = next.at;
      next.resume();
    }
    return work;
  }

  return { client, run, facts, finish };
}
