/** Looks for a pair of requests at one server: first as a guest, and then after a sign-up and a login. */
import type { Lack } from "../../../../sim/runs/index.js";
import type { Discovery } from "../../../../sim/scenario/index.js";
import type { Entry, Exchange, Requests } from "../../../client/index.js";
import {
  hasJsonObject,
  refusesInJson,
  replyText,
  shows,
  splitRequest,
  valueIn,
} from "../../../client/index.js";
import { Accounts, withoutQuery } from "./accounts.js";
import { type Attempts, type Login, type Pair, statusOf } from "./attempts.js";
import { takesBasic } from "./openapi.js";
import { mended, PASSWORD, type Proposal, requestOf, VALUE } from "./proposal.js";
import { ACCOUNT, exactProposals, HARMFUL, looseProposals } from "./sources.js";

const MENDINGS_MAX = 10;
/** The other requests are kept for a user who has logged in. */
const GUEST_REQUESTS_MAX = 600;
const READS_MAX = 24;
/** The statuses with which Django, Rails and others refuse the header Host. */
const WRONG_HOST: readonly number[] = [400, 403, 421];
const USER: Entry = { key: "", value: "tester01" };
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

const isHarmless = (path: string): boolean => !HARMFUL.test(path);

const isAccepted = (reply: Exchange): boolean => statusOf(reply) < 400 && !refusesInJson(reply);

/** The name under which a reply has a token. */
const tokenIn = (reply: Exchange): string | undefined =>
  TOKENS.find((name) => hasJsonObject(reply) && valueIn(reply, name) !== undefined);

/** What the server has accepted from a guest. */
interface Entered {
  readonly steps: readonly string[];
  /** The name under which the last reply has a token. */
  readonly token: string | undefined;
}

export class Explorer {
  #login: Login;
  #visitor: Requests;
  /** Another session of the same user. */
  #other: Requests;
  readonly #accounts = new Accounts();
  /** A write that asked for a login. It shows which header the token needs. */
  #denied: string | undefined;
  /** The user's own setup may only open a page. */
  #hasLogin: boolean;
  /** What preceded each request before a sign-up. Undefined without one. */
  #beforeSignUp: Login | undefined;

  constructor(
    private readonly attempts: Attempts,
    private readonly given: Discovery,
  ) {
    const { setup = [], headers } = attempts.client.workload;
    this.#login = { setup, headers };
    this.#hasLogin = setup.some((step) => !step.startsWith("GET "));
    this.#visitor = attempts.visitor(this.#login);
    this.#other = attempts.visitor(this.#login);
  }

  async run(): Promise<Pair | null> {
    const { write, login } = this.given;
    await this.#chooseHost();
    if (this.#hasLogin && !this.#login.headers.some((each) => /\{|^authorization:/i.test(each)))
      await this.#sendTokenOfSetup();
    // Otherwise a form for guests would take the place of what the user wants to test.
    if (login !== undefined && !this.#hasLogin && !(await this.#findLogin())) return null;
    if (write !== undefined) return this.#tryGiven(write);
    const exact = await this.#search(exactProposals);
    if (exact !== null) return exact;
    // If a page or a document has a login, guesses without it would mostly be in vain.
    if (!(await this.#logIn())) {
      // Guesses cannot get past a login on the first page, and would only use up time and rate limits.
      const isLocked = this.attempts.greeting >= 300 && this.attempts.greeting !== 404;
      if (!this.#hasLogin && isLocked && this.#accounts.surestLogin?.page !== undefined)
        return null;
      const requestsMax = this.#hasLogin ? undefined : GUEST_REQUESTS_MAX;
      const guessed = await this.#search(looseProposals, requestsMax);
      if (guessed !== null || !(await this.#logIn())) return guessed;
    }
    return (
      (await this.#search(exactProposals)) ??
      ((await this.#changeUser()) ? await this.#search(exactProposals) : null) ??
      this.#search(looseProposals)
    );
  }

  /** After a search in vain: the login that it has not passed, if there is one. */
  get obstacle(): { readonly lacks: Lack; readonly problem: string } | undefined {
    if (this.#hasLogin) return undefined;
    const form = this.#accounts.surestLogin;
    const { login, hints, write } = this.given;
    // A user who has given nothing can show the login and the write in one visit.
    const isOpen = (login ?? write) === undefined;
    const mayLackForm = form === undefined || form.isLoose || login !== undefined;
    if (mayLackForm && this.#denied !== undefined && hints.apis.some(takesBasic))
      return {
        lacks: "basic",
        problem: "The service takes HTTP Basic, and the check has no account for it.",
      };
    if (form === undefined) {
      const asker = login ? "--login is given" : this.#denied && "The service asks for a login";
      return asker
        ? {
            lacks: isOpen ? "requests" : "setup",
            problem: `${asker}, but no form or route for a login was found.`,
          }
        : undefined;
    }
    const place = withoutQuery(form.page ?? form.path);
    if (login === undefined)
      return {
        lacks: isOpen ? "requests-and-account" : "login",
        problem: `The service has a login at ${place}, and the check has no account for it.${isOpen ? " If it has a sign-up or a wizard, the next command needs no --prepare for the account." : ""}`,
      };
    const problem = `The login at ${place} has refused ${login.user}. Each run begins with empty databases, so the service or --prepare must create that account.`;
    return { lacks: "account", problem };
  }

  /** Frameworks refuse a name that is not in their list of hosts, and many projects list only the address. */
  async #chooseHost(): Promise<void> {
    const { client, server, greeting } = this.attempts;
    const { setup, headers } = this.#login;
    if (!WRONG_HOST.includes(greeting) || headers.some((each) => /^host:/i.test(each))) return;
    const byAddress = [...headers, `host: 127.0.0.1:${server.port}`];
    if (statusOf(await client.send(server, "GET /", byAddress)) !== greeting)
      this.#become({ setup, headers: byAddress });
  }

  /** Users often give the request of the login, but not the header for its token. */
  async #sendTokenOfSetup(): Promise<void> {
    const { setup, headers } = this.#login;
    const guest = this.attempts.visitor({ setup: setup.slice(0, -1), headers });
    const token = tokenIn(await guest.ask(this.attempts.server, setup.at(-1) ?? ""));
    if (token !== undefined) await this.#keep([{ steps: [], token }]);
  }

  async #tryGiven(write: string): Promise<Pair | null> {
    const entry = this.attempts.client.newEntry();
    const reply = await this.#ask(filled(write, entry));
    if (!this.#hasLogin && this.#accounts.asksForLogin(reply)) {
      this.#denied = reply.request;
      if (await this.#findLogin()) return this.#tryGiven(write);
    }
    this.attempts.consider(reply);
    return this.#withRead({ ...this.#login, write, origin: "--write" }, { ...reply, ...entry }, [
      splitRequest(write)?.path ?? "/",
    ]);
  }

  /** Looks only for a way to log in. */
  async #findLogin(): Promise<boolean> {
    for (const source of [exactProposals, looseProposals]) {
      for await (const proposal of source(this.#ask, this.given.hints, this.#askAsOther)) {
        if (this.attempts.isOver || this.attempts.requests >= GUEST_REQUESTS_MAX) break;
        this.#accounts.consider(proposal);
        await this.#seeIfDenied(proposal);
      }
      if (await this.#logIn()) return true;
    }
    return false;
  }

  /** One write that is denied to a guest shows later which header the token needs. */
  async #seeIfDenied(proposal: Proposal): Promise<void> {
    const { path, page } = proposal;
    if (this.#denied !== undefined || page !== undefined) return;
    if (ACCOUNT.test(path) || HARMFUL.test(path)) return;
    const reply = await this.#ask(filled(requestOf(proposal), this.attempts.client.newEntry()));
    if (this.#accounts.asksForLogin(reply)) this.#denied = reply.request;
  }

  readonly #ask = (request: string): Promise<Exchange> =>
    this.#visitor.ask(this.attempts.server, request);

  readonly #askAsOther = (request: string): Promise<Exchange> =>
    this.#other.ask(this.attempts.server, request);

  async #search(
    source: typeof exactProposals,
    requestsMax = Number.POSITIVE_INFINITY,
  ): Promise<Pair | null> {
    const deniedPaths = new Set<string>();
    for await (const proposal of source(this.#ask, this.given.hints, this.#askAsOther)) {
      if (this.attempts.isOver || this.attempts.requests >= requestsMax) break;
      const { path, fields, page } = proposal;
      this.#accounts.consider(proposal);
      if (
        ACCOUNT.test(path) ||
        HARMFUL.test(path) ||
        deniedPaths.has(path) ||
        !requestOf(proposal).includes(VALUE)
      )
        continue;
      const hasPassword = JSON.stringify(fields).includes(PASSWORD);
      if (hasPassword && page !== undefined && ACCOUNT.test(page)) continue;
      const login = this.#loginFor(proposal);
      const visitor = page === undefined ? this.#visitor : this.attempts.visitor(login);
      const { accepted, reply } = await this.#send(visitor, proposal, () =>
        this.attempts.client.newEntry(),
      );
      this.attempts.consider(reply);
      if (this.#accounts.asksForLogin(reply) && page === undefined) {
        deniedPaths.add(path);
        this.#denied ??= reply.request;
      }
      if (accepted === null || this.#accounts.leadsToLogin(reply)) continue;
      const pair = await this.#pairOf(accepted, reply, login, visitor);
      if (pair !== null) return pair;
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
        ...(await visitor.ask(this.attempts.server, filled(requestOf(proposal), entry))),
        ...entry,
      };
      if (isAccepted(reply)) return { accepted: proposal, reply };
      const isMendable =
        round < MENDINGS_MAX &&
        proposal.page === undefined &&
        proposal.encoding !== "text" &&
        !this.#accounts.asksForLogin(reply);
      const fields = isMendable
        ? mended(proposal, replyText(reply).replace(/<style.*?<\/style>|<[^>]*>/gs, " "))
        : null;
      // A failure that stays the same is not about the fields.
      if (fields === null || (round >= 2 && replyText(reply) === refusal && statusOf(reply) >= 500))
        return { accepted: null, reply };
      refusal = replyText(reply);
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
    const { body } = await this.attempts
      .visitor(pair, pair)
      .read(this.attempts.server, { ...reply, receipt: reply });
    const fields = Object.fromEntries(
      Object.entries(proposal.fields).filter(([name]) => body.includes(`"${name}"`)),
    );
    const write = requestOf({ ...proposal, fields });
    return (
      (write !== pair.write &&
        write.includes(VALUE) &&
        (await this.attempts.verified({ ...pair, write }))) ||
      pair
    );
  }

  /** Paths that may show a write. Those of a single entry come first, because a list may have pages. */
  #readsOf(reply: Exchange, [path = "/", ...near]: readonly string[]): string[] {
    const { paths } = this.given.hints;
    const named = [
      ...replyText(reply)
        .slice(0, 2000)
        .matchAll(/"(\w*(?:_id|Id)|_?id|ID|uuid|key|slug|code)" *:/g),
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
    // Some services find an entry by its name.
    const byValue = routes.slice(0, 1).map((route) => route.replace("{}", VALUE));
    const lists = [
      ...near,
      path,
      "/",
      ...paths.filter((each) => !each.includes("{") && !ACCOUNT.test(each)),
    ];
    return [...new Set([...keyed, ...single, ...location, ...lists])]
      .filter(isHarmless)
      .slice(0, READS_MAX)
      .concat(byValue.filter(isHarmless));
  }

  async #withRead(
    write: Omit<Pair, "read">,
    reply: Exchange,
    paths: readonly string[],
    visitor = this.#visitor,
  ): Promise<Pair | null> {
    const { attempts, given } = this;
    for (const read of given.read
      ? [given.read]
      : this.#readsOf(reply, paths).map((path) => `GET ${path}`)) {
      const pair = { ...write, read };
      const request = attempts.visitor(pair, pair).readOf({ ...reply, receipt: reply });
      if (
        splitRequest(request) === null ||
        !shows(await visitor.ask(attempts.server, request), reply.value)
      )
        continue;
      if (await attempts.verified(pair)) return pair;
    }
    return null;
  }

  /** The first of these steps that the server accepts from a guest, because many send a user who is logged in away from these pages. */
  async #enter(proposals: readonly Proposal[], kind: "sign-up" | "login"): Promise<Entered | null> {
    for (const proposal of proposals) {
      const opening = proposal.page === undefined ? [] : [`GET ${proposal.page}`];
      const guest = this.attempts.visitor({ ...this.#login, setup: opening });
      const { accepted, reply } = await this.#send(guest, proposal, () => USER);
      this.attempts.consider(reply);
      // A form that is refused comes back. Only a sign-up may lead on to the login.
      const isBack =
        (reply.status === 200 && /type=["']?password/i.test(reply.body)) ||
        (kind === "login" && this.#accounts.leadsToLogin(reply));
      if (accepted === null || isBack) continue;
      return { steps: [...opening, filled(requestOf(accepted), USER)], token: tokenIn(reply) };
    }
    return null;
  }

  /** As the account of `--login`, or else as a new user, or else as a user that the service has anyway. */
  async #enterAsAnyone(): Promise<Entered[]> {
    const accounts = this.#accounts;
    const signedUp = this.given.login ? null : await this.#enter(accounts.signUps, "sign-up");
    if (signedUp !== null) this.#beforeSignUp = this.#login;
    const loggedIn =
      (signedUp && (await this.#enter(accounts.loginsOfNewUser, "login"))) ??
      (await this.#enterAsKnownUser());
    return [signedUp ?? [], loggedIn ?? []].flat();
  }

  #enterAsKnownUser(): Promise<Entered | null> {
    const { login, hints } = this.given;
    const users = login ? [login] : hints.accounts;
    return this.#enter(
      users.flatMap((each) => this.#accounts.loginsOf(each)),
      "login",
    );
  }

  /** Returns false if it cannot log in, or has done so before. */
  async #logIn(): Promise<boolean> {
    const entered = this.#hasLogin ? [] : await this.#enterAsAnyone();
    if (entered.length === 0) return false;
    this.#hasLogin = true;
    await this.#keep(entered);
    return true;
  }

  /** A new user may have no right to store anything, while the administrator has. Returns false if the user stays the same. */
  async #changeUser(): Promise<boolean> {
    const [guest, member] = [this.#beforeSignUp, this.#login];
    if (guest === undefined) return false;
    this.#login = guest;
    const entered = await this.#enterAsKnownUser();
    if (entered === null) this.#login = member;
    else await this.#keep([entered]);
    return entered !== null;
  }

  /** Lets these steps precede each request, and finds the header for their token. */
  async #keep(entered: readonly Entered[]): Promise<void> {
    const setup = [...entered.flatMap(({ steps }) => steps), ...this.#login.setup];
    const token = entered.findLast((each) => each.token !== undefined)?.token;
    const { headers } = this.#login;
    for (const header of token === undefined ? [] : TOKEN_HEADERS) {
      this.#become({ setup, headers: [...headers, `${header}{${token}}`] });
      if (this.#denied === undefined) return;
      if (!this.#accounts.asksForLogin(await this.#ask(this.#denied))) return;
    }
    this.#become({ setup, headers });
  }

  #become(login: Login): void {
    this.#login = login;
    this.#visitor = this.attempts.visitor(login);
    this.#other = this.attempts.visitor(login);
  }
}
