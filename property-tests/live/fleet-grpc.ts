import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { afterAll, beforeAll } from "vitest";
import { EtcdV2Client } from "../../adapters/clients/etcd/index.js";
import type { FleetTransport } from "../../adapters/protocols/fleet/index.js";
import type { EtcdReply, V2Node, V2Request } from "../../core/models/etcd/index.js";
import type {
  FleetHttpRequest,
  FleetHttpResponse,
  RpcRequest,
  UnitFile,
} from "../../core/models/fleet/index.js";
import { PREFIX } from "../../core/models/fleet/testing/registry.js";
import { fromBytes } from "../../core/text/go/index.js";
import { EtcdServer } from "./etcd-server.js";
import { exchange, transportTo } from "./fleet-api.js";
import { buildFleet } from "./fleetctl.js";
import { freeze } from "./freeze.js";

/** A call of the real registry, in the format of the Go program. */
export interface MuxCommand {
  readonly call: string;
  readonly unit?: string;
  readonly machine?: string;
  readonly address?: string;
  readonly grpc?: boolean;
  readonly state?: string;
  readonly options?: readonly unknown[];
  readonly report?: unknown;
  readonly ttl?: number;
}

/** Converts a call to the format of the Go program. */
export function commandOf(request: RpcRequest): MuxCommand {
  const { rpc: call } = request;
  switch (request.rpc) {
    case "CreateUnit": {
      const { name, file, state } = request.unit;
      return { call, unit: name, state, options: optionsOf(file) };
    }
    case "SaveUnitState":
      return { call, unit: request.state.name, report: request.state, ttl: request.ttl };
    default:
      return { call, ...request };
  }
}

/** A file's options in the format of the Go program. */
export function optionsOf({ options }: UnitFile): unknown[] {
  return options.map(({ section, name, value }) => ({ section, name, value: fromBytes(value) }));
}

/** The result of a call. */
export interface MuxAnswer {
  /** "" if the call succeeded. */
  readonly error: string;
  readonly value: unknown;
}

/** The registry part of a fleetd with `enable_grpc`, built from fleet's own packages. */
export class RealMux {
  readonly machine: string;
  /** The address on which its server listens while it leads. fleet's port is fixed. */
  readonly address: string;
  readonly #child: ChildProcess;
  readonly #transport: FleetTransport;
  readonly #waiting = new Map<number, (answer: MuxAnswer) => void>();
  readonly #exit: Promise<number | null>;
  #log = "";
  #nextId = 1;

  private constructor(child: ChildProcess, machine: string, address: string, api: string) {
    this.#child = child;
    this.machine = machine;
    this.address = address;
    this.#transport = transportTo(api);
    this.#exit = new Promise((resolve) => child.once("close", resolve));
    child.stderr?.on("data", (part: Buffer) => {
      this.#log += part.toString();
    });
  }

  /**
   * @param etcd - URL of its etcd
   * @param address - address of this host, which must be unique
   */
  static async start(etcd: string, machine: string, address = freeAddress()): Promise<RealMux> {
    const child = spawn(buildFleet("./mux"), [etcd, machine, address], { stdio: "pipe" });
    const lines = createInterface(child.stdout);
    const [api]: unknown[] = await once(lines, "line");
    const mux = new RealMux(child, machine, address, String(api));
    lines.on("line", (line) => mux.#receive(line));
    return mux;
  }

  /** Makes a call. Calls run in parallel. If the process exits first, the result is an error. */
  call(command: MuxCommand): Promise<MuxAnswer> {
    const id = this.#nextId++;
    return new Promise((done) => {
      this.#waiting.set(id, done);
      this.#child.stdin?.write(`${JSON.stringify({ id, ...command })}\n`);
      void this.#exit.then(() => this.#answered(id, "the process has ended", null));
    });
  }

  /** Sets the leader. */
  async engineChanged(machine: string, address: string, grpc: boolean): Promise<MuxAnswer> {
    return this.call({ call: "EngineChanged", machine, address, grpc });
  }

  /** Makes this one the leader. */
  lead(): Promise<MuxAnswer> {
    return this.engineChanged(this.machine, this.address, true);
  }

  ask(request: FleetHttpRequest): Promise<FleetHttpResponse> {
    return exchange(this.#transport, request);
  }

  /** fleet's log output. */
  get log(): string {
    return this.#log;
  }

  /** Resolves with its exit code when it has exited; null if a signal ended it. */
  exit(): Promise<number | null> {
    return this.#exit;
  }

  /** Sends SIGKILL, which breaks its connections at once. */
  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#exit;
  }

  /** Pauses (SIGSTOP) or resumes the process. While paused, its TCP connections stay open but it does not respond. */
  freeze(frozen: boolean): void {
    if (frozen) freeze(this.#child);
    else this.#child.kill("SIGCONT");
  }

  async stop(): Promise<void> {
    this.#child.stdin?.end();
    await this.#exit;
  }

  #receive(line: string): void {
    const { id, error, value }: { id: number; error: string; value: unknown } = JSON.parse(line);
    this.#answered(id, error, value);
  }

  #answered(id: number, error: string, value: unknown): void {
    this.#waiting.get(id)?.({ error, value });
    this.#waiting.delete(id);
  }
}

let given = 0;

/** An unused loopback address. Tests cannot share one, because the port is always the same. */
export function freeAddress(): string {
  const byte = (from: number): number => 1 + (from % 254);
  return `127.${byte(process.pid >> 8)}.${byte(process.pid)}.${byte(given++)}`;
}

/** Sorts the schedule by name, because fleet does not order it. */
export function inOrder(units: unknown): unknown {
  const text = (unit: unknown): string => JSON.stringify(unit);
  if (!Array.isArray(units)) return units;
  return [...units].sort((left, right) => (text(left) < text(right) ? -1 : 1));
}

/** The comparable part of the real registry's answer. */
export function answered({ rpc }: RpcRequest, { error, value }: MuxAnswer): unknown {
  if (error !== "") return "error";
  return rpc === "GetScheduledUnits" ? inOrder(value) : value;
}

/** Reads all of fleet's keys in etcd. */
export const READ_ALL: V2Request = { op: "get", key: PREFIX, recursive: true };

/** Keys and values, and whether they expire. */
export function contents(reply: EtcdReply): string[] {
  const lines: string[] = [];
  const visit = ({ key, value, nodes, dir, ttl }: V2Node): void => {
    if (dir !== true) lines.push(`${key} ${value} ${ttl === undefined ? "" : "ttl"}`);
    for (const node of nodes ?? []) visit(node);
  };
  if (reply.ok) visit(reply.node);
  return lines.sort();
}

/** A real mux with a real etcd, for the tests of one block. */
export interface MuxOverEtcd {
  readonly client: EtcdV2Client;
  readonly real: RealMux;
}

/** Starts a {@link MuxOverEtcd} for the tests of a block and stops it after them. Call the result only within tests. */
export function muxOverEtcd(machine: string): () => MuxOverEtcd {
  let store: EtcdServer | undefined;
  let made: MuxOverEtcd | undefined;
  beforeAll(async () => {
    store = await EtcdServer.create();
    const client = new EtcdV2Client({ endpoints: [store.url] });
    made = { client, real: await RealMux.start(store.url, machine) };
  });
  afterAll(async () => {
    await made?.real.stop();
    made?.client.close();
    await store?.remove();
  });
  return () => {
    if (made === undefined) throw new Error("the mux is only available within tests");
    return made;
  };
}
