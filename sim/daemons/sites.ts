/**
 * A site is a kind of step: what came in, and which kinds of messages, stores and facts went out. It is found without any knowledge
 * of the protocol, and is a number, because each step needs its own.
 */
import type { AnyEffect, AnyStimulus, DaemonFact } from "../../core/host/index.js";
import { fieldsOf, listNames, printable } from "../../core/view/index.js";

/** Fields that commonly name the kind of a message. */
const TAGS: ReadonlySet<string> = new Set(["kind", "type", "tag", "t", "op", "cmd", "method"]);

/** Longer texts are data, and their beginnings say enough. */
const WORD_LENGTH_MAX = 24;

/** The result stays a small integer in V8, and fits a plan. */
function mixed(hash: number, word: number): number {
  const product = Math.imul(hash ^ word ^ 0x2545_f491, 0x85eb_ca6b);
  return (product ^ (product >>> 15)) & 0x3fff_ffff;
}

/** Digits are left out, so that "round 17 expires" is one name. */
function hashOfWord(word: string): number {
  let hash = 7;
  const length = Math.min(word.length, WORD_LENGTH_MAX);
  for (let i = 0; i < length; i++) {
    const code = word.charCodeAt(i);
    if (code < 48 || code > 57) hash = (Math.imul(hash, 31) + code) | 0;
  }
  return hash;
}

/** The word that names a message: its tag, or else its first field. A list may begin with its tag. */
function wordOf(message: unknown): string {
  if (typeof message === "string") return message;
  if (typeof message !== "object" || message === null) return "";
  if (Array.isArray(message)) return typeof message[0] === "string" ? message[0] : "";
  let first: string | undefined;
  for (const field in message) {
    const value = (message as Record<string, unknown>)[field];
    if (typeof value === "string" && TAGS.has(field)) return value;
    first ??= field;
  }
  return first ?? "";
}

/** The kind of a message: its word, its booleans, and which of its lists are empty. So a refusal differs from a grant. */
export function kindOf(message: unknown): number {
  let hash = hashOfWord(wordOf(message));
  if (typeof message !== "object" || message === null || Array.isArray(message)) return hash;
  for (const field in message) {
    const value = (message as Record<string, unknown>)[field];
    if (typeof value === "boolean") hash = (Math.imul(hash, 5) + (value ? 1 : 2)) | 0;
    else if (Array.isArray(value)) hash = (Math.imul(hash, 5) + (value.length > 0 ? 3 : 4)) | 0;
  }
  return hash;
}

/** Whether a message has a list with items, such as the entries of a log. */
export const hasPayload = (message: unknown): boolean =>
  Object.values(fieldsOf(message)).some((value) => Array.isArray(value) && value.length > 0);

/** The half of a site that is known before the step, which may change its stimulus. */
export function siteBefore(stimulus: AnyStimulus): number {
  if (stimulus.kind === "message") return mixed(1, kindOf(stimulus.message));
  if (stimulus.kind === "timer") return mixed(2, hashOfWord(stimulus.timer));
  if (stimulus.kind === "request") return mixed(3, kindOf(stimulus.request));
  return mixed(4, hashOfWord(stimulus.kind));
}

/** The whole site. A message to several peers counts once. */
export function siteAfter(
  before: number,
  facts: readonly DaemonFact[],
  effects: readonly AnyEffect[],
): number {
  let site = before;
  let lastKind = 0;
  let hasStored = false;
  for (const effect of effects) {
    if (effect.kind === "store") hasStored = true;
    if (effect.kind !== "send") continue;
    const kind = kindOf(effect.message);
    if (kind !== lastKind) site = mixed(site, kind);
    lastKind = kind;
  }
  // The first fact is the record of the step.
  for (let i = 1; i < facts.length; i++) {
    const { kind, what = kind } = facts[i] as DaemonFact;
    site = mixed(site, hashOfWord(String(what)));
  }
  return hasStored ? mixed(site, 9) : site;
}

const quotedWord = (word: string): string => printable(`"${word.slice(0, WORD_LENGTH_MAX)}"`);

function nameOf(message: unknown): string {
  const word = wordOf(message);
  return word === "" ? "a message" : quotedWord(word);
}

/** A kind in words, such as `"append" with entries`. */
export function kindText(message: unknown): string {
  const traits = Object.entries(Array.isArray(message) ? {} : fieldsOf(message)).flatMap(
    ([field, value]) => {
      if (typeof value === "boolean") return `with ${field}: ${value}`;
      return Array.isArray(value) ? `${value.length > 0 ? "with" : "without"} ${field}` : [];
    },
  );
  return printable(`${nameOf(message)} ${listNames(traits)}`.trim());
}

/** Such as `"ask" and "vote"`. */
export const namesOf = (messages: readonly unknown[]): string =>
  listNames([...new Set(messages.map(nameOf))]);

function stimulusText(stimulus: AnyStimulus): string {
  switch (stimulus.kind) {
    case "message":
      return `got ${nameOf(stimulus.message)}`;
    case "timer":
      return `reached its timer ${quotedWord(stimulus.timer)}`;
    case "stored":
      return "had a value on its disk";
    case "start":
      return "began";
    default:
      return `got a ${stimulus.kind}`;
  }
}

/** A site in words, such as `got "call", sent "append" and began a store`. */
export function siteText(stimulus: AnyStimulus, effects: readonly AnyEffect[]): string {
  const sent = effects.flatMap((effect) => (effect.kind === "send" ? [effect.message] : []));
  return listNames([
    stimulusText(stimulus),
    ...(sent.length === 0 ? [] : [`sent ${namesOf(sent)}`]),
    ...(effects.some(({ kind }) => kind === "store") ? ["began a store"] : []),
  ]);
}
