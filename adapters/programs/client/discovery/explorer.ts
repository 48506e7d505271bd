/** Looks for a pair of requests at one server: first as a guest, and then after a sign-up and a login. */
import type { Discovery, Hints } from "../../../../sim/scenario/index.js";
import type { Entry, Exchange } from "../exchange.js";
import { reportsFailure } from "../forms.js";
import { valueIn } from "../names.js";
import { isDenial, shows, splitRequest } from "../protocols.js";
import type { Requests } from "../requests.js";
import { mended, PASSWORD, type Proposal, requestOf, VALUE } from "./proposal.js";
import { ACCOUNT, exactProposals, HARMFUL, looseProposals } from "./sources.js";
import { type Login, type Pair, statusOf, type Trials } from "./trials.js";

const MENDINGS_MAX = 10;
/** The other requests are kept for a user who has logged in. */
const GUEST_REQUESTS_MAX = 600;
const READS_MAX = 24;
const USER: Entry = { key: "", value: "tester01" };
const SIGN_UP = /regist|sign-?_?up|\bjoin|\/(?:users?|accounts?)\/?$/i;
const TOKENS: readonly string[] = [
  "access_token",
  "accessToken",
  "token",
  "access",
  "jwt",
  "auth_token",
  "key",
];
const TOKEN_HEADERS: readonly string[] = [
  "Authorization: Bearer ",
  "Authorization: Token ",
  "Authorization: ",
  "X-Access-Token: ",
  "X-Auth-Token: ",
];

const filled = (template: string, { key, value }: Entry): string =>
  template.replaceAll("{key}", key).replaceAll(VALUE, value);

/** JSON may refuse with the status 200, but any page may have a word such as "error". */
const isAccepted = (reply: Exchange): boolean =>
  statusOf(reply) < 400 && !(/^\d+ \s*\{/.test(reply.text) && reportsFailure(reply));

/** Some servers answer a token in the wrong header with 400 or 422. */
const asksForLogin = (reply: Exchange): boolean =>
  isDenial(reply) || /^4\d\d .{0,200}(?:\bauthori[sz]ation|\bjwt\b)/is.test(reply.text);

function asUser(login: Proposal, { user, password }: Hints["accounts"][number]): Proposal {
  const own = (value: unknown): unknown =>
    value === PASSWORD ? password : `${value}`.includes(VALUE) ? user : value;
  return {
    ...login,
    fields: Object.fromEntries(
      Object.entries(login.fields).map(([name, value]) => [name, own(value)]),
    ),
  };
}

export class Explorer {
  #login: Login;
  #visitor: Requests;
  /** The sign-ups and logins that the sources have proposed. */
  readonly #accounts: Proposal[] = [];
  /** A write that asked for a login. It shows which header the token needs. */
  #denied: string | undefined;

  constructor(
    private readonly trials: Trials,
    private readonly given: Discovery,
  ) {
    const { setup = [], headers } = trials.client.workload;
    this.#login = { setup, headers };
    this.#visitor = trials.visitor(this.#login);
  }

  async run(): Promise<Pair | null> {
    const { write } = this.given;
    if (write !== undefined) {
      const entry = this.trials.client.newEntry();
      const reply = await this.#ask(filled(write, entry));
      this.trials.consider(reply);
      return this.#withRead({ ...this.#login, write, origin: "--write" }, { ...reply, ...entry }, [
        splitRequest(write)?.path ?? "/",
      ]);
    }
    const mayLogIn = this.#login.setup.length === 0;
    const asGuest = await this.#search(exactProposals);
    if (asGuest !== null) return asGuest;
    // If a page or a document has a login, guesses without it would mostly be in vain.
    if (!(mayLogIn && (await this.#logIn()))) {
      const guessed = await this.#search(looseProposals, mayLogIn ? GUEST_REQUESTS_MAX : undefined);
      if (guessed !== null || !(mayLogIn && (await this.#logIn()))) return guessed;
    }
    return (await this.#search(exactProposals)) ?? this.#search(looseProposals);
  }

  readonly #ask = (request: string): Promise<Exchange> =>
    this.#visitor.ask(this.trials.server, request);

  async #search(
    source: typeof exactProposals,
    requestsMax = Number.POSITIVE_INFINITY,
  ): Promise<Pair | null> {
    const deniedPaths = new Set<string>();
    for await (const proposal of source(this.#ask, this.given.hints)) {
      if (this.trials.isOver || this.trials.requests >= requestsMax) break;
      const { path, fields, page } = proposal;
      const hasPassword = JSON.stringify(fields).includes(PASSWORD);
      if (hasPassword && (ACCOUNT.test(path) || SIGN_UP.test(path) || page))
        this.#accounts.push(proposal);
      if (
        ACCOUNT.test(path) ||
        HARMFUL.test(path) ||
        deniedPaths.has(path) ||
        !requestOf(proposal).includes(VALUE)
      )
        continue;
      if (hasPassword && page !== undefined && ACCOUNT.test(page)) continue;
      const login = this.#loginFor(proposal);
      const visitor = page === undefined ? this.#visitor : this.trials.visitor(login);
      const { accepted, reply } = await this.#send(visitor, proposal, () =>
        this.trials.client.newEntry(),
      );
      this.trials.consider(reply);
      if (asksForLogin(reply) && page === undefined) {
        deniedPaths.add(path);
        this.#denied ??= reply.request;
      }
      const pair = accepted && (await this.#pairOf(accepted, reply, login, visitor));
      if (pair) return pair;
    }
    return null;
  }

  #loginFor({ page }: Proposal): Login {
    return page === undefined
      ? this.#login
      : { ...this.#login, setup: [...this.#login.setup, `GET ${page}`] };
  }

  /** Sends a proposal, and mends the fields that each refusal names. A page names all its fields, so only other refusals count. */
  async #send(
    visitor: Requests,
    first: Proposal,
    entryOf: () => Entry,
  ): Promise<{ accepted: Proposal | null; reply: Exchange }> {
    let refusal = "";
    for (let proposal = first, round = 0; ; round++) {
      const entry = entryOf();
      const reply = {
        ...(await visitor.ask(this.trials.server, filled(requestOf(proposal), entry))),
        ...entry,
      };
      if (isAccepted(reply)) return { accepted: proposal, reply };
      const isMendable =
        round < MENDINGS_MAX &&
        proposal.page === undefined &&
        proposal.encoding !== "text" &&
        !asksForLogin(reply);
      const fields = isMendable
        ? mended(proposal, reply.text.replace(/<style.*?<\/style>|<[^>]*>/gs, " "))
        : null;
      // A failure that stays the same is not about the fields.
      if (fields === null || (round >= 2 && reply.text === refusal && statusOf(reply) >= 500))
        return { accepted: null, reply };
      refusal = reply.text;
      proposal = { ...proposal, fields };
    }
  }

  async #pairOf(
    proposal: Proposal,
    reply: Exchange,
    login: Login,
    visitor: Requests,
  ): Promise<Pair | null> {
    const { origin, path, page, reads = [] } = proposal;
    const paths = [
      path,
      ...reads,
      ...(page === undefined ? [] : [page, page.replace(/\/[^/]*\/?$/, "") || "/"]),
    ];
    const pair = await this.#withRead(
      { ...login, origin, write: requestOf(proposal) },
      reply,
      paths,
      visitor,
    );
    if (pair === null || !proposal.isLoose) return pair;
    // Most guessed fields belong to other routes. The user reads this request, so it should have only those that were stored.
    const { text } = await this.trials
      .visitor(pair, pair)
      .read(this.trials.server, { ...reply, receipt: reply });
    const fields = Object.fromEntries(
      Object.entries(proposal.fields).filter(([name]) => text.includes(`"${name}"`)),
    );
    const write = requestOf({ ...proposal, fields });
    return (
      (write !== pair.write &&
        write.includes(VALUE) &&
        (await this.trials.verified({ ...pair, write }))) ||
      pair
    );
  }

  /** Paths that may show a write. Those of a single entry come first, because a list may have pages. */
  #readsOf(reply: Exchange, [path = "/", ...near]: readonly string[]): string[] {
    const { paths } = this.given.hints;
    const named = [
      ...reply.text.slice(0, 2000).matchAll(/"(\w*(?:_id|Id)|_?id|ID|uuid|key|slug|code)" *:/g),
    ].map(([, name = ""]) => name);
    const ids = [...new Set(named)]
      .filter((name) => name !== "key" || !path.includes("{key}"))
      .slice(0, 3);
    const routes = [
      path.replace(/\?.*/, "").replace(/(\/?)$/, "/{}$1"),
      ...paths.filter((each) => /^[^{]*\{\}[^{]*$/.test(each)).slice(0, 4),
    ];
    // The client has a key of its own, but it finds a field by the name of its parent too.
    const single = routes.flatMap((route) =>
      ids.map((id) => route.replace("{}", `{${id === "key" ? "reply.key" : id}}`)),
    );
    const location = reply.headers?.location === undefined ? [] : ["{location}"];
    const keyed = path.includes("{key}") ? [path] : [];
    const lists = [
      ...near,
      path,
      "/",
      ...paths.filter((each) => !each.includes("{") && !ACCOUNT.test(each)),
    ];
    return [...new Set([...keyed, ...single, ...location, ...lists])]
      .filter((each) => !HARMFUL.test(each))
      .slice(0, READS_MAX);
  }

  async #withRead(
    write: Omit<Pair, "read">,
    reply: Exchange,
    paths: readonly string[],
    visitor = this.#visitor,
  ): Promise<Pair | null> {
    const { trials, given } = this;
    for (const read of given.read
      ? [given.read]
      : this.#readsOf(reply, paths).map((path) => `GET ${path}`)) {
      const pair = { ...write, read };
      const request = trials.visitor(pair, pair).readOf({ ...reply, receipt: reply });
      if (
        splitRequest(request) === null ||
        !shows(await visitor.ask(trials.server, request), reply.value)
      )
        continue;
      if (await trials.verified(pair)) return pair;
    }
    return null;
  }

  /** The first of these steps that the server accepts from a guest, because many send a user who is logged in away from these pages. */
  async #enter(
    proposals: readonly Proposal[],
  ): Promise<{ steps: string[]; token: string | undefined } | null> {
    for (const proposal of proposals) {
      const opening = proposal.page === undefined ? [] : [`GET ${proposal.page}`];
      const guest = this.trials.visitor({ ...this.#login, setup: opening });
      const { accepted, reply } = await this.#send(guest, proposal, () => USER);
      if (statusOf(reply) >= 500) this.trials.consider(reply);
      // A form that is refused comes back.
      if (accepted === null || (statusOf(reply) === 200 && /type=["']?password/i.test(reply.text)))
        continue;
      const token = TOKENS.find(
        (name) => /^\d+ \s*\{/.test(reply.text) && valueIn(reply, name) !== undefined,
      );
      return { steps: [...opening, filled(requestOf(accepted), USER)], token };
    }
    return null;
  }

  /** Signs up and logs in, or logs in as a user that the service has anyway. Returns whether it could. */
  async #logIn(): Promise<boolean> {
    const isSignUp = ({ path, page = "" }: Proposal): boolean =>
      SIGN_UP.test(path.replace(/\?.*/, "")) || /regist|sign-?_?up/i.test(page);
    const logins = this.#accounts.filter((each) => !isSignUp(each));
    const signedUp = await this.#enter(this.#accounts.filter(isSignUp));
    const known = this.given.hints.accounts.flatMap((account) =>
      logins.slice(0, 4).map((each) => asUser(each, account)),
    );
    const loggedIn = (signedUp && (await this.#enter(logins))) ?? (await this.#enter(known));
    const token = loggedIn?.token ?? signedUp?.token;
    this.#login = {
      ...this.#login,
      setup: [...(signedUp?.steps ?? []), ...(loggedIn?.steps ?? [])],
    };
    if (this.#login.setup.length === 0) return false;
    const { headers } = this.#login;
    for (const header of token === undefined ? [] : TOKEN_HEADERS) {
      this.#login = { ...this.#login, headers: [...headers, `${header}{${token}}`] };
      this.#visitor = this.trials.visitor(this.#login);
      if (this.#denied === undefined || !asksForLogin(await this.#ask(this.#denied))) return true;
    }
    this.#login = { ...this.#login, headers };
    this.#visitor = this.trials.visitor(this.#login);
    return true;
  }
}
