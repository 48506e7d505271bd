/** The client's data in the drills of an upgrade: it writes and reads before each deploy, and looks for all of it afterwards. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { counted } from "../../../../core/view/index.js";
import { limitIn } from "../../../../sim/runs/index.js";
import { hasWrites } from "../../../../sim/scenario/index.js";
import type { Client, Exchange, Lives, Server } from "../../../client/index.js";
import {
  Audit,
  hasStatusBetween,
  isFromApplication,
  isServed,
  reportsFailure,
  shows,
} from "../../../client/index.js";
import { lastingProblem } from "./platform.js";
import { fieldsOf } from "./recorded-reads.js";
import { type Sight, type Visit, visitWithSessionOf } from "./visitors.js";

/** What no longer works. */
export interface Problem {
  readonly what: string;
  readonly evidence?: string | undefined;
  /** `refused`: the server has turned a request down with 4xx. `unknown`: the client could not tell. `down`: a server has not started. */
  readonly kind?: "refused" | "unknown" | "lost" | "down";
}

/** A worker may look for its jobs only twice a minute. */
const AUDIT_MAX: Micros = 45 * SECOND;
/** A pool may hand out a stale connection once, and a proxy may take a moment to find the new server. */
const VISIT_MAX: Micros = 10 * SECOND;
const FAILURES = ["broken", "silent"] as const;
const WRITES = 3;
/** Each audit reads all writes again. So of the requests during a deploy, few are writes. */
const WRITE_EVERY = 4;
const WRITES_MAX = 100;

export class Witness {
  /** The reads of a recording. */
  visits: readonly Visit[] = [];
  /** What the audits so far could not look at, in sentences. */
  readonly gaps = new Set<string>();
  /** How the latest audit has found the recorded reads changed, unless an earlier one has said so. */
  warning: string | undefined;
  #served = 0;
  readonly #changed = new Set<Visit>();
  readonly #writes: Exchange[] = [];
  /** Those that were read back once. They are confirmed, whatever the replies of another version look like. */
  #proven: readonly Exchange[] = [];
  #sessions: readonly Visit[] = [];
  #listening = 0;
  /** The one that has last confirmed a write. */
  #server: Server | undefined;

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
  ) {}

  /** What a pass has shown. */
  get summary(): string {
    const writes = this.#proven.length > 0 ? `${counted(this.#proven.length, "write")} kept` : [];
    const { length } = this.visits;
    const part = this.#served < length ? `${this.#served} of ` : "";
    const reads = length > 0 ? `${part}${counted(length, "recorded read")} served` : [];
    return [writes, reads].flat().join(", ") || "the read is served";
  }

  get server(): Server | undefined {
    const { servers } = this.client;
    return servers.find((each) => each === this.#server) ?? servers[0];
  }

  /** Gives the reply if it is no confirmation. */
  async #write(server: Server): Promise<Exchange | null> {
    const write = await this.client.write(server);
    if (write.outcome !== "ok" || reportsFailure(write)) return write;
    this.#writes.push(write);
    this.#server = server;
    return null;
  }

  /** Tries the servers in turn. Gives the last refusal if none has taken it, and undefined if none listens. */
  async ask(mayWrite = true): Promise<Exchange | null | undefined> {
    const { client } = this;
    const { workload, servers } = client;
    const [first] = this.#proven;
    let refusal: Exchange | null | undefined;
    for (const server of servers) {
      if (hasWrites(workload) && (mayWrite || first === undefined))
        refusal = await this.#write(server);
      else {
        const line = workload.onlyReads ? workload.read : "GET /";
        const read = await (first ? client.read(server, first) : client.requests.ask(server, line));
        const isUp = workload.onlyReads ? isServed(read) : isFromApplication(read);
        refusal = (first ? shows(read, first.value) : isUp) ? null : read;
      }
      if (refusal === null) break;
    }
    return refusal;
  }

  /** One of the requests during a deploy. */
  async askInTurn(turn: number): Promise<Exchange | null> {
    const hasRoom =
      this.client.workload.maxWrites === undefined && this.#writes.length < WRITES_MAX;
    return (await this.ask(hasRoom && turn % WRITE_EVERY === 0)) ?? null;
  }

  async writeSome(): Promise<void> {
    const { workload } = this.client;
    const count = !hasWrites(workload) ? 0 : workload.maxWrites === undefined ? WRITES : 1;
    for (let left = count; left > 0; left--) await this.ask();
  }

  /** Stops looking for the writes so far. */
  forget(): void {
    this.#writes.length = 0;
  }

  /** The fields of the first item. */
  async fields(): Promise<Map<string, string>> {
    const [[first], { server }] = [this.#proven, this];
    return first && server ? fieldsOf(await this.client.read(server, first)) : new Map();
  }

  /** Call it before each deploy. */
  keepSession(): void {
    this.#sessions = visitWithSessionOf(this.client, this.#writes.at(-1));
    this.#listening ||= this.client.servers.length;
  }

  /** Repeats a visit while it meets one of these failures. */
  async #see(visit: Visit, failures: readonly Sight["kind"][]): Promise<Sight> {
    let sight: Sight = { kind: "silent", what: "no server listens" };
    const look = async (): Promise<Sight | null> => {
      if (this.server) sight = await visit(this.server);
      return failures.includes(sight.kind) ? sight : null;
    };
    await lastingProblem(this.client, VISIT_MAX, look, VISIT_MAX / 4);
    return sight;
  }

  /** Undefined if all works. */
  async audit(): Promise<Problem | undefined> {
    const [session] = this.#sessions;
    this.warning = undefined;
    // The client's next login may mend a session that the server keeps, so that is asked first.
    let ofSession = session && (await this.#see(session, ["broken"]));
    const own = await (hasWrites(this.client.workload) ? this.#auditWrites() : this.#auditRead());
    if (own !== undefined) return own;
    // The server may only have been slow to start.
    if (session && ofSession?.kind === "silent") ofSession = await this.#see(session, FAILURES);
    if (ofSession && ofSession.kind !== "served") return { what: ofSession.what };
    return this.#auditVisits();
  }

  async #auditVisits(): Promise<Problem | undefined> {
    const [changes, unseen]: [string[], string[]] = [[], []];
    this.#served = 0;
    for (const visit of this.visits) {
      const sight = await this.#see(visit, FAILURES);
      if (sight.kind === "served") this.#served++;
      else if (sight.kind === "unseen") unseen.push(sight.what);
      else if (sight.kind !== "changed") return { what: sight.what };
      else if (!this.#changed.has(visit)) {
        this.#changed.add(visit);
        changes.push(sight.what);
      }
    }
    if (unseen.length > 0)
      this.gaps.add(
        `the data of ${counted(unseen.length, "recorded read")} was not compared after a deploy: ${unseen[0]}`,
      );
    const others = changes.length > 1 ? ` (and ${counted(changes.length - 1, "more read")})` : "";
    this.warning = changes[0] && changes[0] + others;
    return undefined;
  }

  async #auditRead(): Promise<Problem | undefined> {
    const refusal = await lastingProblem(this.client, AUDIT_MAX, () => this.ask());
    if (refusal === null) return undefined;
    if (refusal === undefined) return { what: "no server listens" };
    return {
      what: this.client.describe(refusal),
      ...(hasStatusBetween(refusal, 400, 499) && { kind: "refused" }),
    };
  }

  async #auditWrites(): Promise<Problem | undefined> {
    const { client, lives } = this;
    const audit = new Audit(
      client,
      [...this.#writes],
      Math.min(this.#listening, client.servers.length),
      lives,
    );
    const result = await audit.runBriefly(client.now + AUDIT_MAX, this.#proven);
    const { outcome, detail } = result;
    if (outcome === "kept") {
      if (result.unclear !== undefined)
        this.gaps.add("a write was not read back, and its reply was unlike those that confirm one");
      this.#proven = audit.keptWrites;
      this.#writes.splice(0, Infinity, ...this.#proven);
      return undefined;
    }
    if (outcome === "lost")
      return { kind: "lost", what: detail, evidence: result.cause ?? result.evidence };
    if (outcome !== "unavailable") return { kind: "unknown", what: limitIn(result) ?? detail };
    const what = detail.replace(" after the faults", "");
    const isRefused = audit.blamedReply && hasStatusBetween(audit.blamedReply, 400, 499);
    return { what, ...(isRefused && { kind: "refused" }) };
  }
}
