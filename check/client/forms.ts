/**
 * Tells a success from a refusal where both have the status 200, as in GraphQL and JSON-RPC. No protocol is assumed:
 * a reply confirms its write if it has the form of a reply whose write was read back.
 */

import { parseJson } from "../../core/kernel/index.js";
import type { Exchange, Sender } from "./exchange.js";
import { hasJsonObject, type Reply } from "./protocols.js";

/** A reply without what differs from write to write. */
interface Form {
  /** The status, and of JSON the keys, types and booleans. Equal forms agree in all of it. */
  readonly skeleton: string;
  /** The words of a text, or the values of keys such as `status`. Any of them may be an id. */
  readonly words: ReadonlySet<string>;
  readonly isFailure: boolean;
  /** Whether it has the status 201, or a field such as `"ok": true`. */
  readonly claimsSuccess: boolean;
  /** The paths of its fields that are true, and of those that are false. */
  readonly flags: ReadonlyMap<string, boolean>;
}

const FAILURE =
  /\b(?:err|errors?|fail(?:ed|ure)?|exception|refused|rejected|denied|unavailable|busy|retry|again|time(?:d ?)?out|cannot|unable|not)\b/i;
const ERROR_KEY = /^_?(?:err|errors?|error_?(?:code|message|msg)|errno|errcode|exception)$/i;
const SUCCESS_KEY = /^(?:ok|success|succeeded|acknowledged)$/i;
const STATUS_KEY = /^(?:status|status_?code|code|state|result|outcome)$/i;
const ABSENCE = /not.?found|no.?such|not.exist|missing|unknown.key/i;
/** Stands for all words that have a digit. */
const NUMBERED = "#";
/** Deeper JSON is data, and could overflow the stack. */
const DEPTH_MAX = 8;

/** Of a write. Before the faults, the servers may still be forming their cluster, so only "calm" says that they work. */
type Circumstances = "calm" | "before-faults" | "faults";

/** Of a write of the ordinary traffic. A server may refuse writes long after a fault has ended, so only the first fault counts. */
export function circumstancesOf({ process }: Sender, reply: Exchange): Circumstances {
  const { plan } = process.run.simulation;
  const isLate = plan.faults.some(({ at }) => at <= reply.at);
  return isLate ? "faults" : "before-faults";
}

/** The forms of the replies to writes. */
export class Forms {
  readonly #forms = new Map<Reply, Form>();
  /** In how many replies each word occurs. One that occurs once is taken for an id. */
  readonly #counts = new Map<string, number>();
  /** The forms whose writes were read back, by whether those writes may have met a fault. */
  readonly #successes = { calm: new Set<Form>(), faults: new Set<Form>() };

  /** @param replies - all that are known, so that ids can be told from words */
  constructor(replies: readonly Reply[] = []) {
    for (const reply of replies) this.#formOf(reply);
  }

  /**
   * Notes that the write of a reply was read back. Under faults a write can be refused and still take effect. So the reply to such a
   * write is a model only while there is no better one, and never if it reports a failure.
   */
  learn(reply: Reply, when: Circumstances): void {
    const form = this.#formOf(reply);
    if (when === "calm" || !form.isFailure)
      this.#successes[when === "faults" ? "faults" : "calm"].add(form);
  }

  /** Until a write was read back, this is true of each reply that reports no failure. */
  confirms(reply: Reply): boolean {
    if (reply.outcome !== "ok") return false;
    const form = this.#formOf(reply);
    const { calm, faults } = this.#successes;
    const models = calm.size > 0 ? calm : faults;
    if (models.size === 0) return !form.isFailure;
    for (const success of models) if (this.#fits(form, success)) return true;
    return false;
  }

  /**
   * Whether a reply of any form tells its caller that the write is done, as after a swallowed error. A field that is false where
   * the usual reply has true takes that back, as in `{"ok": true, "durable": false}`.
   */
  claimsSuccess(reply: Reply): boolean {
    const { claimsSuccess, isFailure, flags } = this.#formOf(reply);
    const isTakenBack = [...this.#successes.calm].some((usual) =>
      [...usual.flags].some(([path, isTrue]) => isTrue && flags.get(path) === false),
    );
    return reply.outcome === "ok" && claimsSuccess && !isFailure && !isTakenBack;
  }

  #fits(form: Form, success: Form): boolean {
    if (form.skeleton !== success.skeleton || form.isFailure !== success.isFailure) return false;
    const lacking = [...success.words].filter((word) => !form.words.has(word));
    const added = [...form.words].filter((word) => !success.words.has(word) && word !== NUMBERED);
    const isId = (word: string): boolean => word === NUMBERED || this.#counts.get(word) === 1;
    return lacking.every(isId) && added.length <= [...success.words].filter(isId).length;
  }

  #formOf(reply: Reply): Form {
    const known = this.#forms.get(reply);
    if (known !== undefined) return known;
    const form = formOf(reply);
    this.#forms.set(reply, form);
    for (const word of form.words) this.#counts.set(word, (this.#counts.get(word) ?? 0) + 1);
    return form;
  }
}

/** Whether the body of a reply says that the request failed. */
export const reportsFailure = (reply: Reply): boolean => formOf(reply).isFailure;

/** JSON may refuse with the status 200. Other bodies cannot, because any page may have a word such as "error". */
export const refusesInJson = (reply: Reply): boolean =>
  hasJsonObject(reply) && reportsFailure(reply);

/** Whether a read without a value says that there is none, and not that it could not look. */
export const reportsAbsence = (reply: Reply): boolean =>
  reply.outcome === "missing" || ABSENCE.test(reply.body) || !reportsFailure(reply);

function formOf({ status, body }: Reply): Form {
  const json = parsed(body);
  const flags = new Map<string, boolean>();
  const isCreated = status === 201;
  if (json === undefined) {
    const words = (body.match(/[\p{L}\d_.+/=-]+/gu) ?? []).map(masked);
    const isFailure = FAILURE.test(body);
    return {
      skeleton: `${status}`,
      words: new Set(words),
      isFailure,
      claimsSuccess: isCreated,
      flags,
    };
  }
  const shapes = new Set<string>();
  const words = new Set<string>();
  let isFailure = false;
  const visit = (value: unknown, path: readonly string[]): void => {
    const key = path.at(-1) ?? "";
    isFailure ||= isFailingField(key, value);
    const isFlag = value === null || typeof value === "boolean";
    shapes.add(`${path.join(".")}:${isFlag ? value : typeof value}`);
    if (typeof value === "boolean") flags.set(path.join("."), value);
    if (isFlag || path.length === DEPTH_MAX) return;
    if (typeof value === "object")
      for (const [name, each] of Object.entries(value)) visit(each, [...path, masked(name)]);
    else if (STATUS_KEY.test(key)) words.add(`${key}=${value}`);
  };
  visit(json, []);
  // 202 only promises to try.
  const saysSo =
    status !== 202 && [...flags].some(([path, isTrue]) => isTrue && SUCCESS_KEY.test(path));
  const skeleton = `${status} ${[...shapes].sort().join()}`;
  return { skeleton, words, isFailure, claimsSuccess: isCreated || saysSo, flags };
}

function isFailingField(key: string, value: unknown): boolean {
  if (SUCCESS_KEY.test(key)) return value === false || value === 0;
  if (ERROR_KEY.test(key))
    return typeof value === "object" ? Object.keys(value ?? {}).length > 0 : Boolean(value);
  const isWorded = STATUS_KEY.test(key) || /^(?:message|msg|type)$/i.test(key);
  return isWorded && typeof value === "string" && FAILURE.test(value.replaceAll("_", " "));
}

const masked = (word: string): string => (/\d/.test(word) ? NUMBERED : word);

/** An object or a list; undefined for any other text. */
function parsed(body: string): unknown {
  return /^\s*[{[]/.test(body) ? parseJson(body) : undefined;
}
