/** Makes writes and reads from the templates of a workload, with the names that replies have given. */
import { SECOND } from "../../core/kernel/index.js";
import type { Access, ChangeKind, Entry, Exchange, Sender, Server } from "./exchange.js";
import { Forms, refusesInJson, reportsAbsence, reportsFailure } from "./forms.js";
import { fillPath, fillRequest, namesIn, valueIn } from "./names.js";
import {
  hasStatusBetween,
  isDenial,
  nextPageOf,
  type Reply,
  shows,
  splitRequest,
  withPath,
} from "./protocols.js";
import { Session } from "./session.js";

/** One run of the setup at one server. */
interface Round {
  readonly session: Session;
  /** Resolves at its end, with the step that the server could not serve. */
  readonly failure: Promise<Exchange | null>;
}

const REDIRECTS_MAX = 5;
const NO_ENTRY: Entry = { key: "", value: "" };

const withEntry = (template: string, { key, value }: Entry): string =>
  template.replaceAll("{key}", key).replaceAll("{value}", value);

/** Whether the server has neither served nor refused the request. */
function isUnanswered(reply: Reply): boolean {
  if (reply.outcome === "busy") return !hasStatusBetween(reply, 301, 303);
  return reply.outcome === "silent" || reply.outcome === "closed";
}

export class Requests implements Access {
  readonly hasReplies = true;
  /** The latest replies to the setup. */
  readonly setups = new Map<Server, Exchange[]>();
  /** The steps that each connection to Redis begins with. */
  readonly redisSetup: readonly string[];
  /** The names in the read's path that the reply to a write may give. Those that the write has too are the setup's. */
  readonly #ids: readonly string[];
  readonly #readPath: string;
  readonly #setup: readonly string[];
  readonly #rounds = new Map<Server, Round>();
  /** The targets of redirects whose writes were read back, without their ids. */
  readonly #nextPages = new Set<string>();
  readonly #forms = new Forms();
  #hasReadBack = false;

  constructor(private readonly client: Sender) {
    const { write, read, setup = [] } = client.workload;
    const others = ["key", "value", ...namesIn(write)];
    this.#setup = setup.filter((step) => splitRequest(step) !== null);
    this.redisSetup = setup.filter((step) => splitRequest(step) === null);
    this.#readPath = this.#pathOf(read);
    this.#ids = namesIn(this.#readPath).filter((name) => !others.includes(name));
  }

  /** Empty for Redis, whose commands have braces of their own. */
  #pathOf(template: string): string {
    return (
      (splitRequest(this.client.workload.write) && /^\w+ +([/{]\S*)/.exec(template)?.[1]) ?? ""
    );
  }

  /** Whether requests depend on earlier replies. */
  get usesReplies(): boolean {
    return this.#setup.length > 0 || this.#ids.length > 0;
  }

  async write(server: Server, entry: Entry): Promise<Exchange> {
    const reply = await this.#ask(server, withEntry(this.client.workload.write, entry), entry);
    if (!this.usesReplies || isUnanswered(reply)) return reply;
    let write: Exchange = { ...reply, receipt: reply };
    const page = nextPageOf(reply);
    let isAccepted = false;
    if (page !== undefined) {
      write = { ...write, body: page };
      isAccepted = await this.#confirmsByRedirect(write, page);
      if (isAccepted) write = { ...write, outcome: "ok" };
    } else if (reply.outcome === "ok" && reply.session) isAccepted = await this.#isInSession(write);
    // A stale session shows in many ways: 401, 419, a form's 400, the 404 or 500 of a lost account, or a page with a login.
    if (!isAccepted && reply.session) reply.session.hasEnded = true;
    return write;
  }

  has(kind: ChangeKind): boolean {
    return this.client.workload[kind] !== undefined;
  }

  /** @param session - one that sees the write; that of another guest might confirm the delete of nothing */
  async change(kind: ChangeKind, write: Exchange, session?: Session): Promise<Exchange> {
    const { workload } = this.client;
    const { receipt } = write;
    const template = withEntry(workload[kind] ?? "", write);
    const idOf = (name: string) =>
      namesIn(workload.write).includes(name) ? undefined : valueIn(receipt ?? write, name);
    const path = this.#pathOf(template);
    const base = splitRequest(write.request)?.path;
    const filled = fillPath(path, (name) => idOf(name) ?? write.session?.names(name), base);
    const request = fillRequest(
      template.replace(path, () => filled),
      idOf,
    ).trim();
    const reply = await this.#ask(write.server, request, write, session);
    const change = { ...reply, kind, ...(receipt && { receipt }) };
    if (nextPageOf(reply) === undefined) return change;
    // The redirect may lead to the login.
    const isDone = this.client.reflects(await this.read(reply.server, change), change);
    return isDone ? { ...change, outcome: "ok" } : change;
  }

  async #confirmsByRedirect(write: Exchange, page: string): Promise<boolean> {
    const pattern = page.replace(/[\w-]+/g, (word) => (/\d/.test(word) ? "#" : word));
    if (this.#nextPages.has(pattern)) return true;
    if (reportsFailure(write) || !(await this.#readsBack(write))) return false;
    this.#nextPages.add(pattern);
    return true;
  }

  /** Only decides whether to log in again. The audit judges whether the reply confirms. */
  async #isInSession(write: Exchange): Promise<boolean> {
    if (this.#hasReadBack && this.#forms.confirms(write)) return true;
    if (!(await this.#readsBack(write))) return false;
    this.#forms.learn(write, "calm");
    return true;
  }

  async #readsBack(write: Exchange): Promise<boolean> {
    const look = async (): Promise<boolean> =>
      shows(await this.read(write.server, write), write.value);
    // A server may apply its writes a moment after it replies.
    const isShown =
      (await look()) || (!this.#hasReadBack && (await this.client.sleep(SECOND).then(look)));
    this.#hasReadBack ||= isShown;
    return isShown;
  }

  /** The request that reads an entry. It still has the names of the setup. */
  readOf(entry: Entry): string {
    const { read, write } = this.client.workload;
    const { receipt } = entry;
    const idOf = (name: string) =>
      receipt && this.#ids.includes(name) ? valueIn(receipt, name) : undefined;
    const path = fillPath(this.#readPath, idOf, splitRequest(withEntry(write, entry))?.path);
    return withEntry(
      read.replace(this.#readPath, () => path),
      entry,
    );
  }

  async read(server: Server, entry: Entry): Promise<Exchange> {
    const { key, value, receipt } = entry;
    const request = this.readOf(entry);
    const lacking =
      receipt &&
      this.#ids.find(
        (name) => (valueIn(receipt, name) ?? receipt.session?.names(name)) === undefined,
      );
    if (lacking !== undefined) {
      const body = `nothing, because the reply to the write has no {${lacking}}`;
      return { outcome: "busy", body, key, value, request, server, at: this.client.now };
    }
    let reply = await this.#ask(server, request, entry);
    if (reply.session === undefined || isUnanswered(reply) || shows(reply, value)) return reply;
    if (isDenial(reply) || reply.isDiverted || nextPageOf(reply) || !reportsAbsence(reply)) {
      reply.session.hasEnded = true;
      reply = await this.#ask(server, request, entry);
    }
    // A later setup may have made another list or guest account than the one that has the write.
    if (!shows(reply, value) && receipt?.session && receipt.session !== reply.session) {
      const original = fillRequest(request, receipt.session.names);
      if (reply.session && original !== fillRequest(request, reply.session.names)) {
        const atOrigin = await this.#ask(server, original, entry);
        if (shows(atOrigin, value) || isUnanswered(atOrigin)) return atOrigin;
      }
      const asWriter = await this.#ask(server, request, entry, receipt.session);
      if (shows(asWriter, value) || isUnanswered(asWriter)) return asWriter;
    }
    return isDenial(reply) ? { ...reply, outcome: "busy" } : reply;
  }

  /** Sends any request, after the setup and with its cookies and names. */
  ask(server: Server, request: string): Promise<Exchange> {
    return this.#ask(server, request, NO_ENTRY);
  }

  /** Requests that are sent together share one round. */
  #roundAt(server: Server): Round {
    const last = this.#rounds.get(server);
    if (last !== undefined && !last.session.hasEnded) return last;
    const session = new Session(last?.session);
    const round = { session, failure: this.#setUp(server, session) };
    this.#rounds.set(server, round);
    return round;
  }

  async #setUp(server: Server, session: Session): Promise<Exchange | null> {
    const replies: Exchange[] = [];
    this.setups.set(server, replies);
    for (const step of this.#setup) {
      const reply = await this.#ask(server, step, NO_ENTRY, session);
      replies.push(reply);
      if (isUnanswered(reply)) {
        session.hasEnded = true;
        return reply;
      }
      const isRefused = hasStatusBetween(reply, 400, 599) || refusesInJson(reply);
      if (isRefused) session.skipStep(reply);
      else session.acceptStep(reply);
    }
    return null;
  }

  /** Follows redirects. Each server is asked in its own session, unless one is given. */
  async #ask(
    first: Server,
    request: string,
    { key, value }: Entry,
    given?: Session,
  ): Promise<Exchange> {
    const { client } = this;
    const { headers } = client.workload;
    let [server, line] = [first, request];
    let isDiverted = false;
    for (let redirects = 0; ; redirects++) {
      const round = given === undefined && this.#setup.length > 0 ? this.#roundAt(server) : null;
      const failure = round && (await round.failure);
      if (failure !== null) return { ...failure, key, value };
      const session = given ?? round?.session;
      const filled = session ? fillRequest(line, session.names) : line;
      const reply = await client.send(server, filled, session?.headers(headers) ?? headers);
      session?.keepCookies(reply);
      const next = redirects < REDIRECTS_MAX ? client.target(server, reply) : null;
      if (next === null)
        return {
          ...reply,
          key,
          value,
          request,
          server,
          at: client.now,
          path: splitRequest(line)?.path,
          ...(session && { session, isDiverted }),
        };
      isDiverted ||= !next.path.startsWith(splitRequest(filled)?.path ?? "");
      [server, line] = [next.server, withPath(line, next.path)];
    }
  }
}
