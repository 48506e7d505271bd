/** Compares the reply to a recorded read after a deploy with its replies before. A route may change on purpose, so a difference is only a warning. */
import { counted, shortened } from "../../../../core/view/index.js";
import { hasJsonObject, hasStatusBetween, type Reply } from "../../../client/index.js";
import type { Call } from "../recording/index.js";

const VALUE_LENGTH_MAX = 40;
/** A shorter text may be in a page by chance. */
const TEXT_LENGTH_MIN = 4;

const joined = (path: string, key: string): string => (path ? `${path}.${key}` : key);

/** The plain values and the lists of a JSON text, by their paths. Empty for another text. */
function leavesOf(text: string): [path: string, value: unknown][] {
  const below = (node: unknown, path: string): [string, unknown][] =>
    typeof node !== "object" || node === null || Array.isArray(node)
      ? [[path, node]]
      : Object.entries(node).flatMap(([key, each]) => below(each, joined(path, key)));
  try {
    return below(JSON.parse(text), "");
  } catch {
    return [];
  }
}

/** The plain values of a reply in JSON, by their paths. Lists are left out, because new items move the old ones. */
export function fieldsOf(reply: Reply): Map<string, string> {
  if (!hasStatusBetween(reply, 200, 299) || !hasJsonObject(reply)) return new Map();
  const plain = leavesOf(reply.body).filter(([, value]) => !Array.isArray(value));
  return new Map(plain.map(([path, value]) => [path, JSON.stringify(value)]));
}

const lengthsOf = ({ body }: Reply): Map<string, number> =>
  new Map(
    leavesOf(body).flatMap(([path, value]) => (Array.isArray(value) ? [[path, value.length]] : [])),
  );

const isIgnored = (path: string, ignored: readonly string[]): boolean =>
  ignored.some((name) => `.${path}.`.includes(`.${name}.`));

/** Names the first field that had the same value in two reads before the deploy, and has another now. */
export function changedField(
  [first, second, now]: readonly ReadonlyMap<string, string>[],
  ignored: readonly string[] = [],
): string | undefined {
  for (const [path, value] of first ?? []) {
    const changed = now?.get(path) ?? value;
    if (changed === value || second?.get(path) !== value || isIgnored(path, ignored)) continue;
    const [before, after] = [value, changed].map((each) => shortened(each, VALUE_LENGTH_MAX));
    return `the field ${path} of an old item was ${before}, and is now ${after}`;
  }
  return undefined;
}

/** Nobody deletes anything during the drills, so a list can only grow. */
function shorterList(replies: readonly Reply[], ignored: readonly string[]): string | undefined {
  const [first, second, now] = replies.map(lengthsOf);
  for (const [path, length] of now ?? []) {
    const least = Math.min(first?.get(path) ?? 0, second?.get(path) ?? 0);
    if (length >= least || isIgnored(path, ignored)) continue;
    return `${path ? `the list ${path}` : "the list"} had ${counted(least, "item")}, and now has ${length || "none"}`;
  }
  return undefined;
}

export const pathOf = ({ url }: Call): string => url.replace(/\/?(?:\?.*)?$/s, "");

/** The texts that a request has sent, as JSON or as a form. */
function textsOf({ body }: Call): string[] {
  const leaves = leavesOf(body.toString()).map(([, value]) => value);
  const values = leaves.length > 0 ? leaves : [...new URLSearchParams(body.toString()).values()];
  return values.flatMap((each) =>
    typeof each === "string" && each.length >= TEXT_LENGTH_MIN ? each : [],
  );
}

const isEmpty = ({ body }: Reply): boolean => /^\s*(?:null|\{\s*\})?\s*$/.test(body);

/**
 * Says what a served read no longer shows; undefined if nothing is missing.
 *
 * @param replies - two from before the deploy, with other writes and some time between them, and the present one
 * @param writes - those of the recording
 */
export function differenceIn(
  read: Call,
  replies: readonly [first: Reply, second: Reply, now: Reply],
  writes: readonly Call[],
  ignored: readonly string[] = [],
): string | undefined {
  const [first, second, now] = replies;
  if (!replies.every((reply) => hasStatusBetween(reply, 200, 299))) return undefined;
  if (isEmpty(now) && !isEmpty(first) && !isEmpty(second)) return "the reply is empty now";
  const shown = writes.flatMap(textsOf).filter((text) => second.body.includes(text));
  const path = `${pathOf(read)}/`;
  const isOfWrite = writes
    .map(pathOf)
    .some(
      (own) => own !== "" && (path.startsWith(`${own}/`) || (path !== "/" && own.startsWith(path))),
    );
  // Other reads show the server's own state, such as its version or its start time, which every deploy changes.
  const field =
    isOfWrite || shown.length > 0 ? changedField(replies.map(fieldsOf), ignored) : undefined;
  // A page that other writes change may have pushed the text out.
  const isStillPage = first.body === second.body && leavesOf(second.body).length === 0;
  const lost = isStillPage ? shown.find((text) => !now.body.includes(text)) : undefined;
  return (
    shorterList(replies, ignored) ??
    field ??
    (lost && "the page no longer shows a text that the recording has stored")
  );
}
