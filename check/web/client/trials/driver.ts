/** Sends the steps and reads the views, each time with a new key. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { TrialRequests } from "../../../../sim/scenario/index.js";
import type { Client, Exchange } from "../../../client/index.js";
import {
  fillPath,
  fillRequest,
  hasStatus,
  isDenial,
  isRateLimit,
  namesIn,
  nextPageOf,
  type Reply,
  refusesInJson,
  replyText,
  reportsFailure,
  valueIn,
} from "../../../client/index.js";
import { idInList, idsAfter } from "./ids.js";
import type { Story } from "./story.js";
import {
  EXECUTIONS_MAX,
  executionsIn,
  keyOf,
  type Look,
  lookOf,
  type State,
  type Twin,
  VIEW_LENGTH_MAX,
  valueFor,
} from "./views/index.js";
import type { Wire } from "./wire.js";

/** The trials cannot go on, for a reason that says nothing about the servers. */
export class NoVerdict extends Error {}

/** The steps with one key. */
export interface Execution {
  readonly number: number;
  /** The confirmed ones, in the order in which they give names. */
  readonly replies: Reply[];
  /** Those that no reply has given, but a view. */
  readonly foundIds: Map<string, string>;
  /** Whether a view would have shown the id of a failed request. */
  hasSoughtId?: boolean;
  readonly before: State["before"];
}

export interface Sent extends Reply {
  readonly isConfirmed: boolean;
  readonly session?: Exchange["session"];
}

const LOGIN_PAGE = /log.?in|sign.?in|auth|session/i;
const NO_SERVER: Reply = { outcome: "closed", body: "nothing, because no server listens" };
const REQUEST_LENGTH_MAX = 110;

/** What tells a success from a refusal that has no error status: a redirect and its target, or words such as "error". */
function formOf(reply: Reply): string {
  const page = nextPageOf(reply);
  if (page !== undefined) return page.replace(/\?.*/, "").replace(/[\w.%-]*\d[\w.%-]*/g, "#");
  if (reply.outcome !== "ok") return "refused";
  return reportsFailure(reply) ? "ok, with a failure" : "ok";
}

/** @param usual - a reply to the same request without faults, if there is one */
export function confirms(reply: Reply, usual: Reply | undefined): boolean {
  const [form, page] = [formOf(reply), nextPageOf(reply)];
  if (usual !== undefined)
    return form === formOf(usual) || (form === "ok" && nextPageOf(usual) === undefined);
  if (page === undefined) return reply.outcome === "ok" && !refusesInJson(reply);
  return !LOGIN_PAGE.test(page);
}

export class Driver {
  /** Null between the trials. */
  story: Story | null = null;
  /** By step, how long its effects take. */
  readonly delays: Micros[] = [];
  /** By step, a reply to it without faults. */
  readonly usualReplies: Reply[] = [];
  executionCount = 0;
  /** Called before each execution. It may throw, to end the trials. */
  onBegin: () => void = () => {};
  /** The names that replies to steps give, with their latest values. */
  readonly #ids = new Map<string, string>();

  constructor(
    readonly client: Client,
    readonly wire: Wire,
    readonly requests: TrialRequests,
  ) {}

  /** Such as `"POST /orders/{key}"`. */
  nameOf(step: number): string {
    return `"${this.client
      .hide(this.requests.steps[step] ?? "")
      .split(" ", 2)
      .join(" ")}"`;
  }

  describe({ request, reply }: Pick<Look, "request" | "reply">): string {
    return `${this.#short(request)} got ${this.client.quote(reply, REQUEST_LENGTH_MAX)}`;
  }

  #short(request: string): string {
    const text = this.client.hide(request);
    return text.length > REQUEST_LENGTH_MAX ? `${text.slice(0, REQUEST_LENGTH_MAX)}…` : text;
  }

  newExecution(): Execution {
    if (this.executionCount >= EXECUTIONS_MAX)
      throw new NoVerdict(`the steps need more than ${EXECUTIONS_MAX} keys; check fewer at a time`);
    const number = ++this.executionCount;
    this.wire.hasOwnWord = (text) => executionsIn(text).has(number);
    return { number, replies: [], foundIds: new Map(), before: [] };
  }

  /** An execution in which the steps before this one are done. @param fillsCaches - whether the views are read after them */
  async begin(step: number, fillsCaches = true): Promise<Execution> {
    this.onBegin();
    const { after: before } = await this.look(this.newExecution());
    const execution = { ...this.newExecution(), before };
    for (let earlier = 0; earlier < step; earlier++) await this.sendAndWait(execution, earlier);
    if (fillsCaches) await this.look(execution);
    this.wire.restartCount();
    return execution;
  }

  /** Null if it needs an id that is not known. The earliest reply wins, so `{id}` stays that of a post after a comment on it. */
  #fill(execution: Execution, template: string, value: string): string | null {
    const line = template.replaceAll("{key}", keyOf(execution.number)).replaceAll("{value}", value);
    const idOf = (name: string): string | undefined => {
      const id = execution.replies.map((reply) => valueIn(reply, name)).find(Boolean);
      if (id !== undefined) this.#ids.set(name, id);
      return id ?? execution.foundIds.get(name);
    };
    const withPath = line.replace(
      /^(\w+ +)(\{(?:location|reply)\}\S*)/i,
      (_, method, path) => method + fillPath(path, idOf),
    );
    const filled = fillRequest(withPath, idOf).trim();
    return namesIn(filled).some((name) => this.#ids.has(name)) ? null : filled;
  }

  async #ask(request: string, turn = 0): Promise<Reply & Partial<Exchange>> {
    const { servers, requests } = this.client;
    const server = servers[turn % servers.length];
    const reply = server ? await requests.ask(server, request) : NO_SERVER;
    if (isRateLimit(reply) && reply.outcome !== "ok")
      throw new NoVerdict(
        `${this.describe({ request, reply })}; raise the rate limit for the check`,
      );
    return reply;
  }

  /** The twin B goes to another replica, if there is one. Null if the step needs an id that is not known. */
  async send(
    execution: Execution,
    step: number,
    twin: Twin = "A",
    turn = Number(twin === "B"),
  ): Promise<Sent | null> {
    const template = this.requests.steps[step] ?? "";
    const request = this.#fill(execution, template, valueFor(execution.number, step, twin));
    if (request === null) return null;
    this.story?.say(`client sent ${this.#short(request)}`);
    const reply = await this.#ask(request, turn);
    this.story?.say(`client got ${this.client.quote(reply, REQUEST_LENGTH_MAX / 2)}`);
    const isConfirmed = confirms(reply, this.usualReplies[step]);
    if (isConfirmed) execution.replies.splice(twin === "A" ? step : Infinity, 0, reply);
    // The next ids of a sequence are guessed from the latest one.
    for (const name of isConfirmed ? this.#ids.keys() : []) {
      const id = execution.replies[0] === reply ? valueIn(reply, name) : undefined;
      if (id !== undefined) this.#ids.set(name, id);
    }
    return { ...reply, isConfirmed };
  }

  async sendAndWait(execution: Execution, step: number, twin: Twin = "A"): Promise<Sent | null> {
    const sent = await this.send(execution, step, twin);
    await this.client.sleep(this.delays[step] ?? 0);
    return sent;
  }

  /** A server that has restarted may have forgotten the login, or the token of a form. */
  logInAgainAfter(sent: Sent | null): void {
    if (sent?.session && !sent.isConfirmed && hasStatus(sent, 302, 303, 400, 401, 403, 419, 422))
      sent.session.hasEnded = true;
  }

  async #read(request: string): Promise<Reply> {
    const reply = await this.#ask(request);
    const isLoggedOut = isDenial(reply) || (reply.isDiverted && LOGIN_PAGE.test(reply.path ?? ""));
    if (reply.session === undefined || !isLoggedOut) return reply;
    reply.session.hasEnded = true;
    return this.#ask(request);
  }

  /** @param isTold - whether this read belongs to the story */
  async look(execution: Execution, isTold = false): Promise<State> {
    const { story } = this;
    if (story && !isTold) story.isMuted = true;
    const after: (Look | null)[] = [];
    for (const view of this.requests.views.keys()) after.push(await this.#lookAt(execution, view));
    if (story && !isTold) story.isMuted = false;
    return { before: execution.before, after };
  }

  async #lookAt(execution: Execution, view: number): Promise<Look | null> {
    const { steps, views, uncompared } = this.requests;
    const value = valueFor(
      execution.number,
      Math.max(
        0,
        steps.findIndex((each) => each.includes("{value}")),
      ),
      "A",
    );
    const request = this.#fill(execution, views[view] ?? "", value);
    if (request === null) return null;
    this.story?.say(`client sent ${this.#short(request)}`);
    const reply = await this.#read(request);
    const comparesBody = !uncompared.includes(view);
    if (comparesBody && replyText(reply).length > VIEW_LENGTH_MAX)
      throw new NoVerdict(
        `${this.#short(request)} has more than ${VIEW_LENGTH_MAX / 1e6} MB; choose a view with a {key} or an id`,
      );
    return lookOf(request, reply, execution.number, comparesBody);
  }

  /** As `look`, after a request that has failed. It may have made something all the same, whose id a view needs. */
  async lookWithoutReply(execution: Execution): Promise<State> {
    const state = await this.look(execution);
    const view = state.after.indexOf(null);
    const name = namesIn(this.requests.views[view] ?? "").find((each) => this.#ids.has(each));
    if (name === undefined) return state;
    const listed = state.after.map((look) => look && idInList(look, name)).find(Boolean);
    const guesses = [];
    for (const id of listed ? [listed] : idsAfter(this.#ids.get(name) ?? "")) {
      const guessed = await this.look({
        ...execution,
        foundIds: new Map([...execution.foundIds, [name, id]]),
      });
      guesses.push({ id, guessed, look: guessed.after[view] });
    }
    execution.hasSoughtId = guesses.length > 0;
    // Some servers answer 500 for any id that they lack.
    const isTelling = guesses.at(-1)?.look?.error === "";
    const own = guesses.find(
      ({ look }) =>
        listed ||
        executionsIn(look?.reply.body ?? "").has(execution.number) ||
        (isTelling && look?.error.startsWith("5")),
    );
    if (own !== undefined) execution.foundIds.set(name, own.id);
    return own?.guessed ?? state;
  }

  /** Tries at doubling intervals. Returns whether the test has held within that time. */
  async eventually(test: () => Promise<boolean>, time: Micros): Promise<boolean> {
    const { client } = this;
    const end = client.now + time;
    for (let pause = SECOND / 2; !(await test()); pause *= 2) {
      if (client.now >= end) return false;
      await client.sleep(Math.min(pause, end - client.now));
    }
    return true;
  }
}
