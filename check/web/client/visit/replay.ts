/** Repeats one write and one read of `--tests` for the client, with new texts and fresh tokens. */
import { parseTrial } from "../../../../sim/scenario/index.js";
import type { Client, Sender, Server } from "../../../client/index.js";
import {
  hasStatus,
  hasStatusBetween,
  isFromApplication,
  type Reply,
  Requests,
  splitRequest,
  TIMEOUT_MS,
} from "../../../client/index.js";
import { type Call, Recorder, sendCall } from "../recording/index.js";
import { type Change, isInUrl, isPassword } from "./fields.js";
import { type Ending, runTests } from "./file.js";
import { type Place, placeAt, positionsOf, textOf } from "./places.js";
import { fieldsOfLine, labelAt, matches, mayShow, type Templates, withWord } from "./templates.js";
import { Browser, isAsRecorded, isRead, type Step, Visit } from "./visit.js";

/** What `--tests` has sent in this run. */
export interface Recording {
  readonly visit: Visit;
  /** In the order of the visit's steps. */
  readonly calls: readonly (Call & { readonly reply: Reply })[];
  readonly ending: Ending | null;
  readonly gaps: ReadonlySet<string>;
}

/** The steps that the templates name. */
interface Chosen {
  readonly visit: Visit;
  readonly write: Step;
  readonly read: Step;
  /** By a recorded value of the write, the placeholder whose word it gets. */
  readonly names: ReadonlyMap<string, string>;
  /** By name, where the reply to a write has the ids for its read. */
  readonly ids: ReadonlyMap<string, Place>;
}

/** The only step of the client's setup. The client sends it first, and again whenever its session may have ended. */
const SETUP = "REPLAY / --tests";
const DONE: Reply = { outcome: "ok", status: 200, body: "" };
/** More attempts with a wrong password could lock the account. */
const LOGINS_MAX = 3;

const transport = (call: Call): Promise<Reply> => sendCall(call, undefined, TIMEOUT_MS);

/** @param isEnough - whether the rest of the requests can be left out */
export async function recordTests(
  client: Client,
  servers: readonly Server[],
  tests: string,
  isEnough = (_: Visit): boolean => false,
): Promise<Recording> {
  const [visit, calls] = [new Visit(), [] as Recording["calls"][number][]];
  const recorder = new Recorder(client, async (call, send) => {
    const reply = await send();
    if (reply === null) return;
    calls.push({ ...call, reply });
    visit.add({ ...call, reply });
    if (isEnough(visit)) recorder.isClosed = true;
  });
  await recorder.listen(servers);
  const ending = await runTests(recorder, tests);
  return { visit, calls, ending, gaps: recorder.gaps };
}

/** The same id may be in a reply several times, as that of a task and of its project. The words before it tell which is meant. */
function placeOfId({ text }: Step, value: string, label: string): Place {
  const letters = (words: string): string => words.toLowerCase().replace(/[^a-z]/g, "");
  const rank = (at: number): number => {
    const before = text.slice(Math.max(0, at - 40), at);
    return letters(before).endsWith(letters(label)) ? 0 : /\bid\W+$/i.test(before) ? 1 : 2;
  };
  const [at = 0] = positionsOf(text, value).sort((a, b) => rank(a) - rank(b));
  return placeAt(text, at, value);
}

function chosenIn(visit: Visit, templates: Templates): Chosen | undefined {
  const served = visit.steps.filter(({ reply }) => hasStatusBetween(reply, 200, 399));
  const [ofWrite, ofRead] = [fieldsOfLine(templates.write), fieldsOfLine(templates.read)];
  for (const write of served.filter((step) => matches(templates.write, step))) {
    const typed = visit.typedIn(write);
    const names = new Map<string, string>();
    for (const [i, field] of ofWrite.entries()) {
      if (!/^\{(?:key|value)\}$/.test(field.value)) continue;
      const own = isInUrl(field)
        ? write.fields.slice(i, i + 1)
        : (field.value === "{key}" ? write.fields : typed).filter(
            ({ name }) => name === field.name,
          );
      for (const { value } of own) names.set(value, field.value);
    }
    const texts = [...names].flatMap(([text, name]) => (name === "{value}" ? text : []));
    const read = served.find(
      (step) =>
        step.index > write.index &&
        matches(templates.read, step) &&
        texts.some((text) => mayShow(step, text)),
    );
    if (read === undefined) continue;
    const ids = ofRead.flatMap(({ value: name }, i) =>
      name.startsWith("{new_id")
        ? [
            [
              name.slice(1, -1),
              placeOfId(write, read.fields[i]?.value ?? "", labelAt(read.fields, i)),
            ] as const,
          ]
        : [],
    );
    return { visit, write, read, names, ids: new Map(ids) };
  }
  return undefined;
}

/**
 * Stands between the client's {@link Requests} and the network. So those decide, as for any other templates, whether a reply confirms a
 * write and when to log in again.
 */
export class Replay {
  readonly requests: Requests;
  /** Why the client cannot work, through no fault of the servers. */
  obstacle: string | undefined;
  #recording: Promise<Recording> | undefined;
  #chosen: Promise<Chosen | undefined> | undefined;
  /** The step that logs in again. It has been tried without faults, so a later refusal is the server's mistake. */
  #login: Step | undefined;
  readonly #browsers = new Map<Server, Browser>();
  /** The servers whose latest reply was no failure of their own. */
  readonly #working = new Set<Server>();

  /** @param recording - default: it runs `--tests` before its first request */
  constructor(
    private readonly client: Client,
    private readonly templates: Templates,
    recording?: Recording,
  ) {
    this.#recording = recording && Promise.resolve(recording);
    const sender: Sender = {
      process: client.process,
      workload: { ...client.workload, ...templates, setup: [SETUP], headers: [] },
      get now() {
        return client.now;
      },
      get servers() {
        return client.servers;
      },
      sleep: (time) => client.sleep(time),
      send: (server, line) => this.#send(server, line),
      target: (from, reply) => client.target(from, reply),
      reflects: (read, write) => client.reflects(read, write),
    };
    this.requests = new Requests(sender);
  }

  /** A run sends the requests of `--tests` once. Only an upgrade needs those after the read, to fill the tables. */
  get recording(): Promise<Recording> {
    const { client, templates } = this;
    const needsAll = parseTrial(client.workload.trial)?.kind === "upgrade";
    this.#recording ??= recordTests(
      client,
      client.servers,
      client.workload.tests ?? "",
      (visit) => {
        const last = visit.steps.at(-1);
        return (
          !needsAll &&
          last !== undefined &&
          matches(templates.read, last) &&
          !!chosenIn(visit, templates)
        );
      },
    );
    return this.#recording;
  }

  async #send(server: Server, line: string): Promise<Reply> {
    if (line.trim() === SETUP) return this.#setUp(server);
    const chosen = await this.#chosen;
    const { method = "", path: url = "" } = splitRequest(line) ?? {};
    const browser = this.#browsers.get(server);
    if (chosen === undefined || browser === undefined) return this.client.send(server, line, []);
    const isWrite = method === chosen.write.method;
    const template = isWrite ? this.templates.write : this.templates.read;
    const change = changeOf(chosen, template, line);
    // The trials also ask for the list that a write adds to.
    const step = isWrite
      ? chosen.write
      : matches(template, { method, url })
        ? chosen.read
        : undefined;
    const reply = await (step === undefined
      ? chosen.visit.send(chosen.read, server, browser, (call) => transport({ ...call, url }))
      : this.#repeat(chosen.visit, step, server, browser, change));
    if (hasStatusBetween(reply, 200, 499)) this.#working.add(server);
    else this.#working.delete(server);
    if (!isWrite) return reply;
    this.obstacle = this.#whyLockedOut(chosen, reply);
    const ids = [...chosen.ids].flatMap(([name, place]) => {
      const id = place(textOf(reply));
      return id === undefined ? [] : [[name, id]];
    });
    return { ...reply, headers: { ...reply.headers, ...Object.fromEntries(ids) } };
  }

  /** Sends a step, and a write after the pages that have its tokens. */
  async #repeat(
    visit: Visit,
    step: Step,
    server: Server,
    browser: Browser,
    change?: Changes,
  ): Promise<Reply> {
    // Writes that are sent together each have their own tokens.
    const own = { ...browser, texts: new Map(browser.texts) };
    for (const page of isRead(step) ? [] : visit.pagesOf(step)) {
      const reply = await visit.send(page, server, own, transport, change?.ofPage);
      if (!hasStatusBetween(reply, 200, 499)) return reply;
    }
    const reply = await visit.send(step, server, own, transport, change?.ofStep);
    if (change === undefined) for (const [each, text] of own.texts) browser.texts.set(each, text);
    return reply;
  }

  async #setUp(server: Server): Promise<Reply> {
    if (this.#recording === undefined) {
      const greeting = await this.client.send(server, "GET /", []);
      if (!isFromApplication(greeting)) return greeting;
    }
    this.#chosen ??= this.#choose(server);
    const chosen = await this.#chosen;
    if (chosen === undefined)
      return { outcome: "silent", body: `nothing, because ${this.obstacle}` };
    if (!this.#browsers.has(server)) {
      const browser = new Browser();
      browser.session.keepCookies({
        ...DONE,
        headers: { "set-cookie": [...chosen.write.cookies] },
      });
      this.#browsers.set(server, browser);
    } else if (this.#login !== undefined && this.#working.has(server)) {
      const browser = await this.#logIn(chosen.visit, this.#login, server);
      if (browser !== undefined) this.#browsers.set(server, browser);
    }
    return DONE;
  }

  async #logIn(visit: Visit, login: Step, server: Server): Promise<Browser | undefined> {
    const browser = new Browser();
    return isAsRecorded(login, await this.#repeat(visit, login, server, browser))
      ? browser
      : undefined;
  }

  async #choose(server: Server): Promise<Chosen | undefined> {
    const { visit, ending } = await this.recording;
    const chosen = chosenIn(visit, this.templates);
    if (chosen === undefined) {
      this.obstacle =
        ending?.problem ??
        `--tests has no "${this.templates.write}" whose text a later "${this.templates.read}" shows`;
      return undefined;
    }
    const logins = withPasswords(chosen).reverse().slice(0, LOGINS_MAX);
    for (const login of logins.filter(({ fields }) => fields.filter(isPassword).length === 1)) {
      if ((await this.#logIn(visit, login, server)) === undefined) continue;
      this.#login = login;
      break;
    }
    return chosen;
  }

  /** A fault may end a session, as when Redis has it. A refusal proves nothing then, unless the client can log in again. */
  #whyLockedOut(chosen: Chosen, reply: Reply): string | undefined {
    const isRefused = hasStatusBetween(reply, 200, 499) && !isAsRecorded(chosen.write, reply);
    const hasAccount = withPasswords(chosen).length > 0 || hasStatus(reply, 401, 403);
    return isRefused && hasAccount && this.#login === undefined
      ? `the session may have ended, because the write got ${reply.status}, and --tests has no login that can be repeated. Log out and in again before its first write`
      : undefined;
  }
}

const withPasswords = ({ visit, write }: Chosen): Step[] =>
  visit.steps.slice(0, write.index).filter(({ fields }) => fields.some(isPassword));

interface Changes {
  readonly ofPage: Change;
  readonly ofStep: Change;
}

/** @param line - the template with the client's words and ids in it */
function changeOf({ names }: Chosen, template: string, line: string): Changes {
  const [open, filled] = [fieldsOfLine(template), fieldsOfLine(line)];
  const wordFor = (name?: string): string | undefined =>
    filled[open.findIndex(({ value }) => value === name)]?.value;
  const ofPage: Change = ({ value, place }) => {
    const word = place === "header" ? undefined : wordFor(names.get(value));
    return word === undefined ? value : withWord(value, word);
  };
  const ofStep: Change = (field, index) =>
    isInUrl(field) && open[index]?.value.startsWith("{new_id")
      ? (filled[index]?.value ?? "")
      : ofPage(field, index);
  return { ofPage, ofStep };
}
