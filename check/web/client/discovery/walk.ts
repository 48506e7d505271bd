/** Sends each operation of an OpenAPI document once, so that a recorder sees all routes. A name in a path gets a value from an earlier reply. */

import { readFileSync, statSync } from "node:fs";
import { posix, resolve } from "node:path";
import { textOfBytes } from "../../../../core/text/words/index.js";
import { counted } from "../../../../core/view/index.js";
import { outside } from "../../../../sim/programs/runtime/index.js";
import type { Exchange, Sender, Server } from "../../../client/index.js";
import { hasStatus, inUrl, Requests, replyText } from "../../../client/index.js";
import { bundle, parseApi } from "./api-document.js";
import { statusOf } from "./attempts.js";
import { emptyPathsOf, type Operation, operationsOf } from "./openapi.js";
import { mended, type Proposal, requestOf, VALUE } from "./proposal.js";

/** A plain value that a reply has had. */
interface Seen {
  readonly key: string;
  readonly value: string | number;
  /** What it belongs to, such as `item`. */
  readonly owner: string;
}

const METHODS = ["POST", "GET", "PUT", "PATCH", "DELETE"];
const LOGS_OUT = /\/(?:log|sign)[-_]?out(?:[-_]?all)?(?:\/|$)/i;
const MAY_END_LOGIN = /\/(?:shutdown|revoke(?:[-_]?(?:all|tokens?))?)(?:\/|$)/i;
const OWN_ACCOUNT = /\/(?:me|user|account|self)(?:\/[\w-]*password[\w-]*)?\/?$|password/i;
/** OpenAPI 3 ignores parameters with these names. */
const OWN_HEADER = /^(?:accept|content-type|authorization)$/i;
const CANDIDATES_MAX = 3;
const MENDINGS_MAX = 4;
const OPERATIONS_MAX = 400;
const ITEMS_MAX = 3;
const DEPTH_MAX = 3;

const stemOf = (word: string): string =>
  word
    .toLowerCase()
    .replace(/[^a-z]/g, "")
    .replace(/ies$/, "y")
    .replace(/s$/, "");
/** It has no digit, because the comparison of reads takes such a word for an id. */
const wordOf = (number: number): string =>
  `walked${`${100 + number}`.replace(/\d/g, (digit) => "abcdefghij".charAt(Number(digit)))}`;
/** The last part of a path that is no parameter. */
const ownerOf = (path: string): string =>
  stemOf(path.split("/").findLast((part) => /^[^{]/.test(part)) ?? "");

/** Parents are made first and deleted last. A change of the own account may end the login, so it comes after all others. */
export function inWalkingOrder(operations: readonly Operation[]): Operation[] {
  const rankOf = ({ method, path }: Operation): number[] => [
    Number(method !== "GET" && OWN_ACCOUNT.test(path)),
    METHODS.indexOf(method),
    path.split("/").filter(Boolean).length * (method === "DELETE" ? -1 : 1),
  ];
  return operations
    .filter(
      ({ method, path }) =>
        METHODS.includes(method) && !LOGS_OUT.test(path) && !MAY_END_LOGIN.test(path),
    )
    .map((operation) => ({ operation, rank: rankOf(operation) }))
    .sort((a, b) => a.rank.map((each, i) => each - (b.rank[i] ?? 0)).find(Boolean) ?? 0)
    .map(({ operation }) => operation);
}

function valuesIn(node: unknown, owner: string, depth = 0): Seen[] {
  if (typeof node !== "object" || node === null || depth > DEPTH_MAX) return [];
  if (Array.isArray(node))
    return node.slice(0, ITEMS_MAX).flatMap((each) => valuesIn(each, owner, depth + 1));
  return Object.entries(node).flatMap(([key, value]) => {
    if (typeof value === "number" || (typeof value === "string" && /^.{1,100}$/.test(value)))
      return { key, value, owner };
    return valuesIn(
      value,
      /^(?:data|items|results?|content)$/.test(key) ? owner : stemOf(key),
      depth + 1,
    );
  });
}

class Walker {
  /** Those of the things that the walk has made come first, the newest ahead. */
  readonly #seen: Seen[] = [];
  /** The operations that the server has accepted at least once. */
  readonly accepted = new Set<Operation>();
  #words = 0;

  constructor(private readonly ask: (request: string) => Promise<Exchange>) {}

  /** The likeliest values for a name such as `item_id`, or for `id` after `/items`. */
  #candidates(name: string, owner: string): Seen["value"][] {
    const stem = stemOf(name);
    const scoreOf = (seen: Seen): number => {
      const key = stemOf(seen.key);
      if (stem === seen.owner + key || (seen.owner === owner && key === stem)) return 3;
      if (seen.owner === owner && (key === "id" || stem.endsWith(key))) return 2;
      return key === stem || (key === "id" && stem.endsWith("id")) ? 1 : 0;
    };
    const fitting = this.#seen.filter(scoreOf).sort((a, b) => scoreOf(b) - scoreOf(a));
    return [...new Set(fitting.map(({ value }) => value))];
  }

  #withIds(node: unknown, name = ""): unknown {
    if (Array.isArray(node)) return node.map((each) => this.#withIds(each, name.replace(/s$/, "")));
    if (typeof node === "object" && node !== null)
      return Object.fromEntries(
        Object.entries(node).map(([key, each]) => [key, this.#withIds(each, key)]),
      );
    const owner =
      /^(.+?)(?:_id|Id|ID)$/.exec(name)?.[1] ?? (typeof node === "number" ? name : undefined);
    const known = this.#seen.find(
      (seen) => seen.owner === stemOf(owner ?? " ") && stemOf(seen.key) === "id",
    );
    return owner === undefined ? node : (known?.value ?? node);
  }

  #pathsOf({ path, query }: Operation): string[] {
    const paths = Array.from({ length: CANDIDATES_MAX }, (_, turn) =>
      path.replace(/\{([^}]*)\}/g, (_, name: string, at: number) => {
        const values = this.#candidates(name, ownerOf(path.slice(0, at)));
        return inUrl(String(values[turn % values.length] ?? 1));
      }),
    );
    return [...new Set(paths)].map((each) => each + query);
  }

  #learn({ method, path }: Operation, { body, headers }: Exchange): void {
    const owner = ownerOf(path);
    const id = /([^/]+)\/?$/.exec(headers?.location ?? "")?.[1];
    const values: Seen[] = id === undefined ? [] : [{ key: "id", value: id, owner }];
    try {
      values.unshift(...valuesIn(JSON.parse(body), owner));
    } catch {
      // Only JSON has names.
    }
    this.#seen.splice(method === "GET" ? Infinity : 0, 0, ...values);
  }

  /** Returns whether the server has accepted it. */
  async send(operation: Operation): Promise<boolean> {
    const { method, encoding, bodies } = operation;
    for (const path of this.#pathsOf(operation)) {
      const waiting = bodies.map((body) => this.#withIds(body));
      for (let round = 0; round === 0 || (waiting.length > 0 && round <= MENDINGS_MAX); round++) {
        const [body] = waiting.splice(0, 1);
        const proposal: Proposal = {
          origin: "",
          method: "POST",
          path,
          encoding,
          fields: Object(body),
        };
        const line = body === undefined ? `POST ${path}` : requestOf(proposal);
        const reply = await this.ask(
          line.replace("POST", method).replaceAll(VALUE, wordOf(this.#words++)),
        );
        if (statusOf(reply) < 400) {
          this.#learn(operation, reply);
          this.accepted.add(operation);
          return true;
        }
        if (!hasStatus(reply, 400, 422, 500)) break;
        const fields =
          body === undefined || waiting.length > 0 ? null : mended(proposal, replyText(reply));
        if (fields !== null) waiting.push(fields);
      }
    }
    return false;
  }
}

/** A script in a page repeats these cookies in a header, as Django, Laravel and Spring demand. A session leaves out those that it lacks. */
function withTokenHeaders(sender: Sender): Sender {
  const { setup, headers } = sender.workload;
  if (!setup?.length || headers.some((each) => /^x-[cx]srf/i.test(each))) return sender;
  const tokens = ["X-CSRFToken: {csrftoken}", "X-XSRF-TOKEN: {XSRF-TOKEN}"];
  return {
    ...sender,
    workload: { ...sender.workload, headers: [...headers, ...tokens] },
    get now() {
      return sender.now;
    },
  };
}

function fileAt(path: string): string | undefined {
  return outside(() =>
    statSync(path, { throwIfNoEntry: false })?.isFile()
      ? textOfBytes(readFileSync(path))
      : undefined,
  );
}

export interface Walk {
  readonly paths: readonly string[];
  /** What was not sent, in sentences. A logout is not among that, because it stores nothing that a user could miss. */
  readonly gaps: readonly string[];
}

const SHOWN_MAX = 3;

/** Empty if there are none. */
function gapAbout(names: readonly string[], what: string): string[] {
  const more = names.length > SHOWN_MAX ? ` and ${names.length - SHOWN_MAX} more` : "";
  return names.length === 0 ? [] : [`${what}: ${names.slice(0, SHOWN_MAX).join(", ")}${more}`];
}

const namesOf = (operations: readonly Operation[]): string[] =>
  operations.map(({ method, path }) => `${method} ${path}`);

/** Names the operations that the client could not send as the document asks. @param given - the headers of each request */
function gapsOfSent(
  sent: readonly Operation[],
  accepted: ReadonlySet<Operation>,
  given: readonly string[],
): string[] {
  const isLacking = (name: string): boolean =>
    !OWN_HEADER.test(name) &&
    !given.some((each) => each.toLowerCase().startsWith(`${name.toLowerCase()}:`));
  const refused = sent.filter((each) => !accepted.has(each) && each.headers.some(isLacking));
  const lacking = new Set(refused.flatMap(({ headers }) => headers.filter(isLacking)));
  return [
    // A server may accept the plain form, and ignore its fields.
    ...gapAbout(
      namesOf(sent.filter(({ needsMultipart }) => needsMultipart)),
      "sent without multipart and without files, which only a script of --tests can send",
    ),
    ...gapAbout(
      namesOf(refused),
      `refused, and sent without the required ${[...lacking].join(" or ")}, which --header adds`,
    ),
  ];
}

/**
 * Gives what is wrong with the document, if it cannot be walked.
 *
 * @param place - a file in the project's folder, or a path at which the server has the document
 * @param skipped - the methods that are not sent
 */
export async function walkApi(
  sender: Sender,
  server: Server,
  place: string,
  skipped: readonly string[] = [],
): Promise<Walk | string> {
  const withTokens = withTokenHeaders(sender);
  const requests = new Requests(withTokens);
  const ask = (request: string): Promise<Exchange> => requests.ask(server, request);
  const [folder = "."] = sender.process.run.simulation.scenario.procfile?.folders ?? [];
  const fromFolder = (path: string): string | undefined =>
    fileAt(outside(() => resolve(folder, path)));
  let text = fromFolder(place);
  const isServed = text === undefined;
  if (text === undefined) {
    const reply = place.startsWith("/") ? await ask(`GET ${place}`) : undefined;
    if (reply?.outcome !== "ok")
      return `--openapi ${place} is no file of the project${reply ? `, and the server replies to it with ${replyText(reply).slice(0, 3)}` : ""}`;
    text = reply.body;
  }
  let [operations, unread, empty]: [Operation[], string[], string[]] = [[], [], []];
  const ofFiles: string[] = [];
  const load = async (other: string): Promise<string | undefined> => {
    const path = posix.join(posix.dirname(place), other);
    // A document that a server has sent must not choose files of this machine.
    const reply = isServed ? await ask(`GET ${encodeURI(path)}`) : undefined;
    return reply === undefined ? fromFolder(path) : reply.outcome === "ok" ? reply.body : undefined;
  };
  try {
    const { document, mistake } = parseApi(text);
    if (mistake !== undefined) ofFiles.push(`${place} may have been read only in part: ${mistake}`);
    unread = await bundle(document, posix.basename(place), load);
    [operations, empty] = [operationsOf(document), emptyPathsOf(document)];
  } catch (error) {
    return `--openapi ${place} is neither JSON nor YAML: ${`${error}`.split("\n", 1)}`;
  }
  ofFiles.push(...gapAbout(unread, `${place} refers to files that could not be read`));
  if (operations.length === 0) return [`--openapi ${place} has no paths`, ...ofFiles].join("; ");
  const walker = new Walker(ask);
  const wanted = operations.filter(({ method }) => !skipped.includes(method));
  const ordered = inWalkingOrder(wanted);
  const surplus = ordered.splice(OPERATIONS_MAX);
  const risky = wanted.filter(
    ({ method, path }) => METHODS.includes(method) && MAY_END_LOGIN.test(path),
  );
  const gaps = [
    ...ofFiles,
    ...gapAbout(empty, `not sent, because ${place} gives them no operation`),
    ...gapAbout(namesOf(risky), "not sent, because they may end the login or the server"),
    ...gapAbout(
      namesOf(surplus),
      `not sent, because the walk ends after ${counted(OPERATIONS_MAX, "operation")}`,
    ),
  ];
  const firstRead = ordered.findIndex(({ method }) => method !== "POST");
  const creations = ordered.splice(0, firstRead < 0 ? Infinity : firstRead);
  const refused: Operation[] = [];
  for (const each of creations) if (!(await walker.send(each))) refused.push(each);
  // A list or a later creation may give the id that a refused one has lacked.
  const lists = ordered.filter(({ method, path }) => method === "GET" && !path.includes("{"));
  for (const each of [...(refused.length > 0 ? lists : []), ...refused, ...ordered])
    await walker.send(each);
  gaps.push(
    ...gapsOfSent([...creations, ...ordered], walker.accepted, withTokens.workload.headers),
  );
  return { paths: operations.map(({ path }) => path), gaps };
}
