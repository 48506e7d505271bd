/** The sources of proposals, the most exact first. Each asks the server only when its turn has come. */
import type { Hints } from "../../../../sim/scenario/index.js";
import type { Exchange } from "../../../client/index.js";
import { hasStatus, isDenial, replyText } from "../../../client/index.js";
import { keyOf, readPage, withTokens } from "./html.js";
import { API_PATHS, proposalsOfApi } from "./openapi.js";
import { fieldsOf, type Proposal } from "./proposal.js";

type Ask = (request: string) => Promise<Exchange>;

/** A request there could end the session, or undo what the other guesses need. */
export const HARMFUL =
  /log-?_?out|sign-?_?out|delete|destroy|remove|reset|forgot|password|profile|setting|preference|shutdown|clear/i;
/** Pages that probably have a form. */
const PROMISING = /new|create|add|write|submit|post|regist|sign|log-?in|join/i;
/** These pages are mostly the framework's own code, as in Django, so all others come first. */
const ADMIN = /^\/admin\b(?!.*log-?_?in)/i;
const PAGES_MAX = 40;
/** What small services call their one text, if no source names it. */
const USUAL_FIELDS: readonly string[] = [
  "title",
  "name",
  "text",
  "body",
  "content",
  "description",
  "message",
];

/** The OpenAPI document that the server has, and its path. */
export async function servedApi(
  ask: Ask,
  { paths }: Hints,
): Promise<{ path: string; document: unknown } | null> {
  const hinted = paths
    .filter((path) => /(?:openapi|swagger|api-docs)[\w.]*$/.test(path))
    .slice(0, 4);
  for (const path of new Set([...hinted, ...API_PATHS])) {
    const { status, body } = await ask(`GET ${path}`);
    if (status !== 200 || !/^\s*\{.*"paths"/s.test(body)) continue;
    try {
      return { path, document: JSON.parse(body) };
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    }
  }
  return null;
}

async function* ofApis(ask: Ask, hints: Hints): AsyncGenerator<Proposal> {
  for (const api of hints.apis) yield* proposalsOfApi(api, "the project's OpenAPI document");
  const served = await servedApi(ask, hints);
  if (served !== null) yield* proposalsOfApi(served.document, served.path);
}

async function pageAt(ask: Ask, path: string): Promise<ReturnType<typeof readPage>> {
  const reply = await ask(`GET ${path}`);
  return reply.outcome === "ok"
    ? readPage(reply.body, reply.path ?? path)
    : { links: [], forms: [] };
}

const rankOf = (path: string): number =>
  2 * Number(ADMIN.test(path)) - Number(PROMISING.test(path));

/** No page may link to these, and seldom to that of the administrator. */
const unlinkedPages = ({ paths }: Hints): string[] => [
  ...paths.filter((each) => PROMISING.test(each)).slice(0, PAGES_MAX / 4),
  ...paths.filter((each) => /^\/admin\/?$/.test(each)),
];

async function* ofForms(ask: Ask, hints: Hints, askAsOther: Ask): AsyncGenerator<Proposal> {
  const isPage = (path: string): boolean =>
    !HARMFUL.test(path) && !/\{|\.(?!html?|php)\w{2,4}(?:\?|$)/.test(path);
  const waiting = ["/"];
  const seen = new Set<string>();
  const known = new Set<string>();
  for (
    let path = waiting.shift();
    path !== undefined && seen.size < PAGES_MAX;
    path = waiting.shift()
  ) {
    if (seen.has(path)) continue;
    seen.add(path);
    const page = await pageAt(ask, path);
    const hinted = seen.size === 1 ? unlinkedPages(hints) : [];
    waiting.push(...[...page.links, ...hinted].filter(isPage));
    waiting.sort((a, b) => rankOf(a) - rankOf(b));
    const mayHaveToken = page.forms.some((form) => form.hidden?.length && !known.has(keyOf(form)));
    const again = mayHaveToken ? (await pageAt(askAsOther, path)).forms : [];
    for (const form of page.forms) {
      if (!known.has(keyOf(form))) yield withTokens(form, again);
      known.add(keyOf(form));
    }
  }
}

/** The bodies for a route of which only the path is known. */
function bodiesFor(path: string, names: readonly string[]): Proposal[] {
  const base = {
    origin: "the source code",
    method: "POST",
    path,
    encoding: "json",
    isLoose: true,
  } as const;
  const fields = fieldsOf(names);
  const texts = Object.fromEntries(
    Object.entries(fields).filter(([, value]) => `${value}`.includes("{value}")),
  );
  const noun = /(\w+?)s?\/?$/.exec(
    path.replace(/\/(?:log|sign)-?(?:in|up)\/?$|\/register\/?$/, ""),
  )?.[1];
  return [
    { ...base, fields },
    ...(Object.keys(texts).length < names.length ? [{ ...base, fields: texts }] : []),
    ...(noun === undefined ? [] : [{ ...base, fields, wrapper: noun }]),
    { ...base, fields, encoding: "form" },
  ];
}

export const ACCOUNT =
  /regist|sign-?_?(?:up|in)|log-?_?in|\bjoin|\/(?:tokens?|sessions?|auth(?:enticat\w+|ori[sz]\w+)?)\/?$/i;
const LOGIN = /(?:sign|log)-?_?in\/?$/i;
const ACCOUNT_FIELDS: readonly string[] = ["name", "username", "email", "password"];

/** The id of another entry mostly leads nowhere in an empty database. */
const isOwn = (name: string): boolean => !/_id$|[a-z]Id$/.test(name);

export async function* looseProposals(
  ask: Ask,
  { paths, fields, fieldsNear }: Hints,
): AsyncGenerator<Proposal> {
  const probe = async (path: string): Promise<string> => {
    const reply = await ask(`POST ${path} {}`);
    return hasStatus(reply, 404, 405, 501)
      ? ""
      : replyText(reply).replaceAll(path, "").replace(/\d+/g, "");
  };
  // Some servers give one reply to all paths that they do not know.
  const unknown = ["", await probe("/no-such-route")];
  const isGuarded = isDenial(await ask("POST /no-such-route {}"));
  for (const path of paths.filter((each) => !each.includes("{") && !HARMFUL.test(each))) {
    const reply = await probe(path);
    // A guard that denies each unknown path replies just as a login does to an empty request.
    const mayBeLogin = isGuarded && reply !== "" && LOGIN.test(path);
    if (unknown.includes(reply) && !mayBeLogin) continue;
    const isOfUsers = ACCOUNT.test(path) || /\/(?:users?|accounts?)\/?$/.test(path);
    if (isOfUsers) yield* bodiesFor(path, ACCOUNT_FIELDS);
    if (ACCOUNT.test(path)) continue;
    const words = path.toLowerCase().match(/[a-z]{3,}/g) ?? [];
    const near =
      words
        .map(
          (word) => Object.entries(fieldsNear).find(([key]) => key === word.replace(/s$/, ""))?.[1],
        )
        .findLast((names) => names?.length) ?? [];
    // A server may fail at a field that it does not expect, without naming it.
    const usual = USUAL_FIELDS.filter(
      (name) => fields.length === 0 || [...near, ...fields].includes(name),
    );
    const lists = new Map(
      [near.filter(isOwn), near, fields.filter(isOwn), usual].map((names) => [`${names}`, names]),
    );
    for (const names of lists.values())
      if (names.length > 0)
        yield* bodiesFor(path, names).map((each) => ({ ...each, spare: [...near, ...fields] }));
    yield { origin: "the source code", method: "POST", path, encoding: "text", fields: {} };
  }
  const keyed = paths
    .filter((each) => /^[^{]*\{\}\/?$/.test(each) && !HARMFUL.test(each))
    .slice(0, 10);
  for (const path of new Set([...keyed, "/{}"].map((each) => each.replace("{}", "{key}"))))
    for (const method of ["PUT", "POST"] as const)
      yield {
        origin: "a guess for stores with keys",
        method,
        path,
        encoding: "text",
        fields: {},
        reads: [path],
      };
}

/** These cost few requests, and know their fields. @param askAsOther - asks in another session */
export async function* exactProposals(
  ask: Ask,
  hints: Hints,
  askAsOther: Ask,
): AsyncGenerator<Proposal> {
  yield* ofApis(ask, hints);
  yield* ofForms(ask, hints, askAsOther);
}
