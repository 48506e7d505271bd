import { connect } from "node:net";
import { type Generator, type Micros, nextBelow } from "../../core/kernel/index.js";
import type { FactData, LoggedKind } from "../../core/view/index.js";
import { ProgramNetwork } from "../../sim/programs/net/index.js";
import { type Pods, podsOf } from "../../sim/programs/pods/index.js";
import type { Process } from "../../sim/programs/runtime/index.js";
import { Excuses } from "../../sim/runs/index.js";
import {
  mapRequests,
  parseTrial,
  purposeOf,
  secretsOf,
  startTimeOf,
  type Workload,
} from "../../sim/scenario/index.js";
import { withoutSecrets } from "../../sim/secrets/index.js";
import {
  type Access,
  CHANGE_KINDS,
  type ChangeKind,
  type Entry,
  type Exchange,
  type Sender,
  type Server,
} from "./exchange.js";
import { reportsAbsence } from "./forms.js";
import { ClientModule } from "./module.js";
import {
  headersFor,
  isEvasive,
  type Reply,
  replyText,
  SILENCE,
  send,
  shows,
  TIMEOUT_MS,
} from "./protocols.js";
import { Requests } from "./requests.js";

const QUOTED_MAX = 160;

export const hostOf = ({ server, servedBy }: Exchange): string => servedBy ?? server.host;

/** Sends the requests of a workload, each on a new connection. No write is repeated. */
export class Client implements Sender {
  /** With the values of `.env` in place of references. */
  readonly workload: Workload;
  /** Masks secrets. Requests and replies are judged as they are, and each text that is recorded goes through this. */
  readonly hide: (text: string) => string;
  readonly network: ProgramNetwork;
  /** Present if the write and the read are those of `--tests`. `obstacle` says why they fail through no fault of the servers. */
  replay: { readonly requests: Requests; readonly obstacle: string | undefined } | undefined;
  readonly #requests: Requests;
  readonly #module: ClientModule | undefined;
  readonly excuses: Excuses = new Excuses();
  /** The latest write that each host has confirmed. */
  readonly latestWrites = new Map<string, Exchange>();
  /** The first one that any host has confirmed. */
  firstWrite: Exchange | null = null;
  /** The first confirmed write that gets no update or delete, so that every later read must show its value. */
  firstUnchangedWrite: Exchange | null = null;
  /** Undefined without manifests. */
  readonly pods: Pods | undefined;
  /** When the servers should have started. Pods say so themselves. */
  startTime: Micros;
  readonly #random: Generator;
  readonly #known = new Map<string, Server>();
  #entries = 0;

  constructor(
    readonly process: Process,
    workload: Workload,
  ) {
    const secrets = secretsOf(process.run.simulation.scenario);
    this.workload = mapRequests(workload, (text) => secrets.reveal(text));
    // These trials quote the requests of a script, whose passwords are known only by the names of their fields.
    const kind = parseTrial(workload.trial)?.kind;
    const quotesScript =
      kind === "routes" ||
      kind === "upgrade" ||
      workload.replay ||
      purposeOf(workload, "first-run")?.discovery?.source === "tests";
    this.hide = quotesScript ? (text) => withoutSecrets(secrets.mask(text)) : secrets.mask;
    this.network = ProgramNetwork.of(process);
    this.pods = podsOf(process.run);
    this.startTime = startTimeOf(process.run.simulation.scenario);
    this.#requests = new Requests(this);
    if (workload.client !== undefined && !workload.onlyOperates)
      this.#module = new ClientModule(this);
    this.#random = process.run.generator("workload");
  }

  get requests(): Requests {
    return this.replay?.requests ?? this.#requests;
  }

  get access(): Access {
    return this.#module ?? this.requests;
  }

  get now(): Micros {
    return this.process.run.at;
  }

  /** All that have listened so far. Each is the same object at each call. */
  get servers(): Server[] {
    return this.network.outerPorts
      .filter(({ port }) => this.workload.ports.includes(port))
      .map(({ host, port }) => this.#server(host, port));
  }

  /** The servers that the operator has not removed. */
  get members(): Server[] {
    return this.servers.filter(({ host }) => !this.excuses.removed.has(host));
  }

  /** Whether one read is sure to return all values. */
  get readsList(): boolean {
    return !this.requests.usesReplies && !/\{(?:key|value)\}/.test(this.workload.read);
  }

  below(limit: number): number {
    return nextBelow(this.#random, limit);
  }

  sleep(time: Micros): Promise<void> {
    return new Promise((resume) => this.process.enter(resume, this.now + Math.max(0, time)));
  }

  record<Kind extends LoggedKind>(kind: Kind, data: FactData<Kind, "unit">): void {
    this.process.run.record<LoggedKind>(this.process.host, kind, { unit: "", ...data });
  }

  /** Makes a claim for a ready-made property. */
  say(what: string, value: object): void {
    this.record("program.said", { what, value: JSON.stringify(value) });
  }

  /** Ends the run without a verdict, because a mistake of the module says nothing about the servers. */
  blameModule(problem: string): void {
    const { run, node } = this.process;
    const text = `the client ${this.workload.client?.module} ${this.hide(problem)}`;
    run.violate("program-limit", text, node);
  }

  /** Eight letters and digits are valid in URLs, in JSON and as base64. */
  newEntry(): Entry {
    const number = String(++this.#entries).padStart(6, "0");
    return { key: `kq${number}`, value: `vq${number}` };
  }

  write(server: Server, entry: Entry = this.newEntry()): Promise<Exchange> {
    return this.access.write(server, entry);
  }

  read(server: Server, entry: Entry): Promise<Exchange> {
    return this.access.read(server, entry);
  }

  get changeKinds(): ChangeKind[] {
    return CHANGE_KINDS.filter((kind) => this.access.has(kind));
  }

  /** @param read - one that has just shown the write */
  async change(kind: ChangeKind, write: Exchange, read: Exchange): Promise<Exchange> {
    const entry = kind === "update" ? { ...write, value: this.newEntry().value } : write;
    const session = read.server === write.server ? read.session : undefined;
    const reply = await this.access.change(kind, entry, session);
    return { ...reply, kind };
  }

  /** Whether a read shows the effect of a write, an update or a delete. */
  reflects(read: Exchange, { kind, value }: Exchange): boolean {
    if (kind !== "delete") return shows(read, value);
    if (shows(read, value) || isEvasive(read)) return false;
    if (read.outcome !== "ok") return read.outcome === "missing";
    return !this.access.hasReplies || this.readsList || reportsAbsence(read);
  }

  /** @param turn - the number of a request that a rehearsal counts */
  recordConfirmed(write: Exchange, sent: Micros, turn?: number): void {
    this.firstWrite ??= write;
    this.latestWrites.set(hostOf(write), write);
    this.record("program.confirmed", {
      server: hostOf(write),
      request: this.hide(write.request),
      sent,
      ...(turn !== undefined && { turn }),
      ...(this.workload.onlyReads && { isRead: true }),
    });
  }

  /** `"GET /a" at node1:8001 got "404 not found"` */
  describe(exchange: Exchange): string {
    const { request, server } = exchange;
    return `"${this.hide(request)}" at ${server.host}:${server.port} got ${this.quote(exchange)}`;
  }

  /** The beginning of a reply, on one line and in quotes. It is masked first, because a part of a secret would not be recognised. */
  quote(reply: Reply, length: number = QUOTED_MAX): string {
    const line = this.hide(replyText(reply))
      .slice(0, 100 * QUOTED_MAX)
      .replace(/\s+/g, " ")
      .trim();
    return `"${line.length > length ? `${line.slice(0, length)}…` : line}"`;
  }

  #server(host: string, port: number): Server {
    return this.#known.getOrInsert(`${host}:${port}`, { host, port });
  }

  /** Where a reply redirects to; null unless that is an open port of the simulation. */
  target(
    from: Server,
    { location }: Pick<Reply, "location">,
  ): { readonly server: Server; readonly path: string } | null {
    const base = `http://localhost:${from.port}`;
    // Go servers often know their peers only as `:8001`.
    const url = location?.replace("//:", "//localhost:");
    if (url === undefined || !URL.canParse(url, base)) return null;
    const { hostname, port, pathname, search } = new URL(url, base);
    const node = this.network.find(this.process, hostname)?.node;
    if (node === undefined) return null;
    const isNamed = ({ host }: Server): boolean =>
      node === this.process.node || host === this.process.run.simulation.name(node);
    const to = [from, ...this.network.outerPorts].find(
      (each) => each.port === Number(port || 80) && isNamed(each),
    );
    return to === undefined
      ? null
      : { server: this.#server(to.host, to.port), path: pathname + search };
  }

  async send({ host, port }: Server, line: string, headerLines: readonly string[]): Promise<Reply> {
    const socket = connect(port, host);
    const given = headersFor(line, headerLines);
    const headers = { host: `localhost:${port}`, ...given };
    let timer: NodeJS.Timeout | undefined;
    let isUnconnected = true;
    socket.once("connect", () => {
      isUnconnected = false;
    });
    const reply = await new Promise<Reply>((done) => {
      timer = setTimeout(() => done(SILENCE), TIMEOUT_MS);
      socket.on("error", ({ code, message }: NodeJS.ErrnoException) =>
        done({ outcome: code === "ECONNREFUSED" ? "closed" : "silent", body: code ?? message }),
      );
      send(socket, line, headers, this.requests.redisSetup, done);
    });
    clearTimeout(timer);
    socket.destroy();
    return isUnconnected ? { ...reply, isUnconnected } : reply;
  }
}
