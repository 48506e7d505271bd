/**
 * Names a write and a read of a visit, as in `POST /boards/* text={value}` and `GET /cards/{new_id}`. A star stands for any value, and
 * `{new_id}` for one that the reply to the write gives. The names stay the same from run to run, although the ids do not.
 */
import { createHash } from "node:crypto";
import { hasStatusBetween, splitRequest } from "../../../client/index.js";
import { type Field, fieldsOf, isInUrl, isPassword, withFields } from "./fields.js";
import { positionsOf } from "./places.js";
import { isRead, looksMadeUp, type Step, UUID, type Visit } from "./visit.js";

export interface Templates {
  readonly write: string;
  readonly read: string;
}

const WORD = /^[A-Za-z_.:/-]{0,40}$/;
const NAME = /^[^\s&={}]+$/;
const READS_MAX = 2;

/** The fields of a template, or of a request that was made from one. Those of the URL have the same numbers as in its step. */
export function fieldsOfLine(line: string): Field[] {
  const { method = "", path: url = "", body = "" } = splitRequest(line) ?? {};
  return fieldsOf({ method, url, headers: {}, body: Buffer.from(body) });
}

const isOpen = (value: string): boolean => /^(?:\*|\{\w+\})$/.test(value);

export function matches(template: string, { method, url }: Pick<Step, "method" | "url">): boolean {
  const own = fieldsOfLine(template).filter(isInUrl);
  const given = fieldsOfLine(`${method} ${url}`);
  return (
    splitRequest(template)?.method === method &&
    own.length === given.length &&
    own.every(
      ({ name, value }, i) =>
        name === given[i]?.name && (isOpen(value) || value === given[i]?.value),
    )
  );
}

/** It is no tag of HTML, and no key of JSON. */
const longestWordIn = (text: string): RegExpExecArray | undefined =>
  [...text.matchAll(/(?<![<\p{L}]|<\/)\p{L}+(?!\p{L}|"\s*:)/gu)].sort(
    (a, b) => b[0].length - a[0].length,
  )[0];

/** Whether a page may show a text. One word is enough, because pages escape quotes, break lines and render Markdown. */
export function mayShow({ text: page }: Step, text: string): boolean {
  const word = longestWordIn(text)?.[0] ?? "";
  return (
    page.includes(text) || (/[^\p{L} ]/u.test(text) && word.length >= 3 && page.includes(word))
  );
}

/** A text with a new word in it. The rest stays, so that an address or a piece of HTML is still valid. */
export function withWord(text: string, word: string): string {
  if (UUID.test(text))
    return text.slice(0, -12) + createHash("sha256").update(word).digest("hex").slice(0, 12);
  // A server may check the name of a URL's host.
  if (/^https?:\/\/\S+$/.test(text)) return `${text}${/\/\/.*[/?#]/.test(text) ? "" : "/"}${word}`;
  const at = longestWordIn(text)?.index ?? 0;
  return text.slice(0, at) + word + text.slice(at);
}

/** The text before a field of the URL, such as `tasks` or `task_id`. */
export const labelAt = (fields: readonly Field[], index: number): string =>
  fields[index]?.name || (fields[index - 1]?.value ?? "");

/** @param names - by a field's value, its placeholder */
function lineOf(step: Step, names: ReadonlyMap<string, string>, write?: Step): string {
  let ids = 0;
  const { url } = withFields(step, ({ place, name, value }, index) => {
    const named = names.get(value);
    if (named !== undefined) return named;
    const isId = looksMadeUp(value) && !/^v\d$/.test(value);
    // The id of a parent is in the write's URL too.
    const isParent = write?.fields.some(
      (field, i) =>
        isInUrl(field) &&
        field.value === value &&
        labelAt(write.fields, i) === labelAt(step.fields, index),
    );
    const isLast = place === "path" && index > 0 && step.fields[index + 1]?.place !== "path";
    const isNew = write && !isParent && positionsOf(write.text, value).length > 0;
    if (isNew && (isId || (isLast && !WORD.test(value)) || (isLast && value.includes("-"))))
      return `{new_id${++ids > 1 ? ids : ""}}`;
    return isId || !WORD.test(value.replace(/^v\d$/, "")) || /pass|token|secret|key/i.test(name)
      ? "*"
      : value;
  });
  const body = step.fields.flatMap(({ place, name, value }) =>
    place === "body" && names.has(value) ? `${name}=${names.get(value)}` : [],
  );
  const path = url.replace(/%7B(\w+)%7D/g, "{$1}");
  return `${step.method} ${path} ${[...new Set(body)].join("&")}`.trimEnd();
}

/** The ways to make a write differ from the recorded one: by one text, by all, and also by the name under which it is read. */
function* namingsOf(
  typed: readonly Field[],
  write: Step,
  read: Step,
): Generator<Map<string, string>> {
  const keys = typed.filter(({ value }) => UUID.test(value));
  const texts = typed.filter(
    (field) => field.place === "body" && !keys.includes(field) && mayShow(read, field.value),
  );
  // A page of a wiki is written and read under one name, which the user may have typed or picked.
  const last = write.fields.findLast(({ place }) => place === "path");
  const inRead = write.fields.filter(
    (field) =>
      (field.place === "path"
        ? field === last && write.method === "PUT"
        : field.place !== "header") &&
      /\p{L}/u.test(field.value) &&
      read.fields.some((each) => isInUrl(each) && each.value === field.value),
  );
  const naming = (values: readonly Field[], own: readonly Field[]): Map<string, string> =>
    new Map([
      ...values.map(({ value }) => [value, "{value}"] as const),
      ...own.map(({ value }) => [value, "{key}"] as const),
    ]);
  const named = (own: readonly Field[]): Map<string, string>[] => {
    const contents = texts.filter(({ value }) => own.every((each) => each.value !== value));
    return own.length > 0 && contents.length > 0 ? [naming(contents, [...keys, ...own])] : [];
  };
  yield* named(inRead.filter((field) => typed.includes(field)));
  const longest = texts.toSorted((a, b) => b.value.length - a.value.length);
  for (const text of longest.slice(0, 1)) yield naming([text], keys);
  if (texts.length > 1) yield naming(texts, keys);
  for (const text of longest.slice(1, 4)) yield naming([text], keys);
  for (const field of inRead.filter(({ value }) => !looksMadeUp(value))) yield* named([field]);
}

/**
 * The writes whose texts a later page shows. They are guesses, which must be verified. A read of a single entry comes first, because a
 * list may have pages. Then the latest write comes first, because the earlier ones mostly prepare it.
 */
export function proposalsIn(visit: Visit): (Templates & { readonly step: Step })[] {
  const served = visit.steps.filter(({ reply }) => hasStatusBetween(reply, 200, 399));
  const isList = ({ read }: Templates): number => Number(!read.includes("{"));
  const writes = served.filter((step) => !isRead(step) && !step.fields.some(isPassword));
  const all = writes.reverse().flatMap((step) => {
    const typed = visit
      .typedIn(step)
      .filter(({ place, name }) => place === "path" || NAME.test(name));
    const reads = served.filter(({ method, index }) => method === "GET" && index > step.index);
    const own = reads.flatMap((read) =>
      [...namingsOf(typed, step, read)].map((names) => ({
        step,
        write: lineOf(step, names),
        read: lineOf(read, names, step),
      })),
    );
    const best = [...new Set(own.sort((a, b) => isList(a) - isList(b)).map(({ read }) => read))];
    return own.filter(({ read }) => best.indexOf(read) < READS_MAX);
  });
  const distinct = new Map(all.map((each) => [`${each.write} ${each.read}`, each]));
  return [...distinct.values()].sort((a, b) => isList(a) - isList(b));
}
