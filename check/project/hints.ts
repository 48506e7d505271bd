/** Collects words that may be paths and fields. Patterns are enough, because the client tries each guess before it keeps one. */

import { basename, join, relative } from "node:path";
import { parse } from "yaml";
import { type Hints, readDotenv } from "../../sim/scenario/index.js";
import { filesIn, orNothing } from "./files.js";

const SOURCE = /(?<![._](?:test|spec|min|d))\.(?:[cm]?[jt]s|py|java|kt|go|php|rb|cs|rs|exs?)$/;
const API = /(?:openapi|swagger|api-docs).*\.(?:json|ya?ml)$/i;
const LIMITS = { paths: 300, fields: 40, filesNear: 10, accounts: 3 } as const;

/** A quoted path, with the word before it, and the rest of its line or the call that is chained to it. Some frameworks write paths without the first slash. */
const QUOTED =
  /(\w{0,40})(?:\s{0,20}[(=:,[{]){0,3}\s{0,20}(?:(?:value|path)\s?=\s?)?r?["'`](?:([A-Z]{3,6}) )?\^?([\w/:{}<>[\].*?-]{0,80}?)\$?["'`](?=((?:\)\s{0,20}\.)?[^\n]{0,40}))/g;
const NAMES_ROUTE =
  /^(?:(?:re_)?path|url|route|register|(?:api)?resources?|controller|\w+mapping|(?:http|map)?(?:get|post)|(?:set)?globalprefix)$/i;
const NAMES_PREFIX =
  /use$|mount|group|prefix|nest|scope|^path$|^route$|controller|requestmapping|base|resource|register/i;
const ACCOUNT = /regist|sign|log-?in/i;
/** Rails names a resource with a symbol. */
const RESOURCE = /\bresources? +:(\w+)/g;

const joined = (...parts: readonly string[]): string => `/${parts.join("/")}`.replace(/\/+/g, "/");

function pathsIn(text: string): string[] {
  const quoted = [...text.matchAll(QUOTED)].flatMap(
    ([, call = "", method = "", given = "", rest = ""]) => {
      const isRoute = given.startsWith("/")
        ? !/^\/(?:usr|etc|var|tmp|dev|proc|bin|\/)\b|(?<!openapi|swagger)\.(?!php)\w+$/.test(given)
        : NAMES_ROUTE.test(call) && !/[.]/.test(given) && !/^get$/i.test(call);
      if (!isRoute) return [];
      const path = given.replace(/:\w+\??|\{[^}]*\}|<[^>]*>/g, (word) =>
        word.length > 1 ? "{}" : word,
      );
      if (/[*?[\]:<>]/.test(path)) return [];
      // A router of Django REST framework ends its paths with a slash.
      const slash = /^register$/.test(call) && !given.startsWith("/") ? "/" : "";
      return {
        path: joined(path, slash).replace(/(?<=.)\/$/, () =>
          given.endsWith("/") || slash ? "/" : "",
        ),
        takesWrites: /post/i.test(call + method + rest),
        isPrefix: NAMES_PREFIX.test(call) || /include/.test(rest),
      };
    },
  );
  const resources = [...text.matchAll(RESOURCE)].flatMap(([, name = ""]) => [
    joined(name),
    joined(name, "new"),
  ]);
  const of = (fits: (each: (typeof quoted)[number]) => boolean): string[] => [
    ...new Set(quoted.filter(fits).map(({ path }) => path)),
  ];
  const [writes, prefixes, all] = [
    of(({ takesWrites }) => takesWrites),
    of(({ isPrefix, path }) => isPrefix && !path.includes("{")),
    of(() => true),
  ];
  const tops = [
    "",
    ...prefixes.filter((each) => /^(?:\/(?:api|rest|v\d+))+\/?$/.test(each)).slice(0, 3),
  ];
  const under = (outer: readonly string[], inner: readonly string[]): string[] =>
    outer.flatMap((prefix) =>
      inner.map((path) => (path === "/" && prefix !== "" ? prefix : joined(prefix, path))),
    );
  const likely = [...under(tops, [...writes, ...resources]), ...under(tops, prefixes)];
  const below = under(tops, prefixes.slice(0, 12));
  const nested = under(below, writes.slice(0, 12));
  const ofAccounts = under(below, writes.filter((each) => ACCOUNT.test(each)).slice(0, 4));
  const paths = [
    ...new Set([
      ...likely,
      ...[...ofAccounts, ...nested].filter((each) => ACCOUNT.test(each)),
      ...under(tops, all),
      ...nested,
    ]),
  ];
  return [
    ...paths.filter((each) => !each.includes("{")).slice(0, LIMITS.paths),
    ...paths.filter((each) => each.includes("{")).slice(0, LIMITS.paths),
  ];
}

/** What handlers take from a body comes first, and then the fields of models. */
const FIELDS: readonly RegExp[] = [
  /\bbody\??\.(\w+)\b(?!\()/g,
  /\{([\w\s,]{1,300})\}\s*=\s*(?:await )?[\w.]*(?:body|json)\b/g,
  /\b(?:data|json|form|body|payload|params|POST)(?:\.get\(|\[)["':](\w+)/g,
  /\.permit\(([^)]{1,300})\)/g,
  /json:"(\w+)/g,
  /\bColumn\(["'](\w+)/g,
  /\b(\w+) *= *(?:\w+\.)?(?:(?:Char|Text|Email|Integer|Decimal|Boolean|URL)Field|Column|mapped_column|fields\.\w+)\(/g,
  /\b(\w+)[?!]? *: *(?:\{\s*type: *)?(?:\w+\.)?(?:String|STRING|TEXT|str\b|string\(\)|Number)/g,
  /\b(?:private|public) +(?:String|string\??|int|Integer|boolean|Boolean|bool|double|BigDecimal) +(\w+) *[;={]/g,
  /\b(\w+)[?!]?: *string\b/g,
];

function fieldsIn(text: string): string[] {
  const names = FIELDS.flatMap((pattern) =>
    [...text.matchAll(pattern)].flatMap(([, list = ""]) => list.match(/[A-Za-z]\w*/g) ?? []),
  );
  return [...new Set(names)]
    .filter((name) => !/^(?:id|type|length|created_?at|updated_?at)$/i.test(name))
    .slice(0, LIMITS.fields);
}

/** The fields of the route `/articles` are mostly in files such as `articles/models.py` or `ArticleController.java`. */
function fieldsByWord(
  folder: string,
  files: readonly { readonly path: string; readonly text: string }[],
  paths: readonly string[],
): Hints["fieldsNear"] {
  const words = new Set(
    paths
      .flatMap((path) => path.toLowerCase().match(/[a-z]{3,}/g) ?? [])
      .map((word) => word.replace(/s$/, "")),
  );
  const near = (word: string): string[] => {
    const own = files.filter(({ path }) => relative(folder, path).toLowerCase().includes(word));
    return fieldsIn(
      own
        .slice(0, LIMITS.filesNear)
        .map(({ text }) => text)
        .join("\n"),
    );
  };
  return Object.fromEntries([...words].map((word) => [word, near(word)]));
}

type Variables = Readonly<Record<string, string>>;

/** A service without a sign-up mostly makes its first user from variables. */
function accountsIn(variables: Variables): Hints["accounts"] {
  const named = (pattern: RegExp): string[] =>
    Object.entries(variables).flatMap(
      ([name, value]) => (/ADMIN|SUPERUSER/.test(name) && pattern.test(name) && value) || [],
    );
  const users = [...named(/USER(?:_?NAME)?$|NAME$|LOGIN$|MAIL$/), "admin"];
  const accounts = users.flatMap((user) => named(/PASS/).map((password) => ({ user, password })));
  return accounts.slice(0, LIMITS.accounts);
}

/**
 * @param variables - those that the user has given to the check
 * @param ofServices - those of each container that the client may log in to
 */
export function hintsIn(
  folder: string,
  variables: Variables = {},
  ofServices: readonly Variables[] = [],
): Hints {
  const dotenv = readDotenv(join(folder, ".env"));
  const accounts = [
    ...[...ofServices, { ...(dotenv.ok && dotenv.value), ...variables }].flatMap(accountsIn),
    { user: "admin", password: "admin" },
  ];
  const files = [...filesIn(folder, new RegExp(`${SOURCE.source}|${API.source}`, "i"))];
  const sources = files.filter(({ path }) => SOURCE.test(path));
  const text = sources.map((file) => file.text).join("\n");
  const paths = pathsIn(text);
  const documents = files
    .filter(({ path }) => API.test(basename(path)))
    .map(({ path, text }) => ({
      path,
      api: orNothing(() => JSON.parse(JSON.stringify(parse(text, { logLevel: "silent" })))),
    }))
    .filter(({ api }) => Object(api).paths !== undefined);
  return {
    paths,
    fieldsNear: fieldsByWord(folder, sources, paths),
    fields: fieldsIn(text),
    accounts: [...new Map(accounts.map((each) => [JSON.stringify(each), each])).values()],
    apis: documents.slice(0, 3).map(({ api }) => api),
    ...(documents[0] && { apiFile: relative(folder, documents[0].path) }),
  };
}
