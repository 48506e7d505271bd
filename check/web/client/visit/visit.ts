/**
 * The requests of one user, with their replies. One rule lets them be sent again: if a request has a value that an earlier reply had
 * first, that value is taken again from the same place of the reply. So no framework and no name of a token is known here.
 */
import type { Server } from "../../../client/index.js";
import { hasStatusBetween, type Reply, refusesInJson, Session } from "../../../client/index.js";
import type { Call } from "../recording/index.js";
import { type Change, type Field, fieldsOf, type Request, withFields } from "./fields.js";
import { type Place, placeAt, positionsOf, textOf } from "./places.js";

export interface Answered extends Request {
  readonly reply: Reply;
}

export interface Step extends Answered {
  readonly index: number;
  readonly fields: readonly Field[];
  /** Its reply, as {@link textOf} gives it. */
  readonly text: string;
  /** The cookies that servers had set, as `name=value`. Its header keeps only those that a script had set. */
  readonly cookies: readonly string[];
}

/** A value that a request has from an earlier reply. */
interface Link {
  readonly value: string;
  readonly from: Step;
  readonly place: Place;
  readonly isInPath: boolean;
}

/** What a visitor has got so far. */
export class Browser {
  readonly session = new Session();

  /** @param texts - the latest reply to each step */
  constructor(readonly texts = new Map<Step, string>()) {}
}

export const isRead = ({ method }: Pick<Request, "method">): boolean =>
  /^(?:GET|HEAD|OPTIONS)$/.test(method);

export const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** Whether a server may have made the value up. */
export const looksMadeUp = (value: string): boolean => /\d|[a-z][A-Z]/.test(value);

/** Small numbers are everywhere in a reply, and from an empty database the same ids come again. */
const isTraceable = (value: string): boolean => value.length >= 5 && looksMadeUp(value);

/** Whether a reply has the status and the redirect of the recorded one. Ids in the redirect may differ. */
export function isAsRecorded({ reply: recorded }: Step, reply: Reply): boolean {
  const [before = [], after = []] = [recorded, reply].map(({ headers }) =>
    (headers?.location ?? "").replace(/^\w+:\/\/[^/]*|[?#].*/g, "").split("/"),
  );
  const isSame = (part: string, i: number): boolean =>
    part === after[i] || looksMadeUp(part) || looksMadeUp(after[i] ?? "");
  return (
    reply.status === recorded.status &&
    refusesInJson(reply) === refusesInJson(recorded) &&
    before.length === after.length &&
    before.every(isSame)
  );
}

export class Visit {
  readonly steps: Step[] = [];
  readonly #setCookies = new Set<string>();
  readonly #firstReplies = new Map<string, Step>();
  readonly #links = new Map<Step, Link[]>();

  add({ method, url, body, headers: { cookie = "", ...others }, reply }: Answered): Step {
    const pairs = cookie.split(/;\s*/).filter(Boolean);
    const cookies = pairs.filter((pair) => this.#setCookies.has(pair.replace(/=.*/s, "")));
    const own = pairs.filter((pair) => !cookies.includes(pair)).join("; ");
    const request = { method, url, body, headers: { ...others, ...(own && { cookie: own }) } };
    const [index, fields, text] = [this.steps.length, fieldsOf(request), textOf(reply)];
    const step = { ...request, reply, index, fields, text, cookies };
    this.steps.push(step);
    for (const line of reply.headers?.["set-cookie"] ?? [])
      this.#setCookies.add(line.replace(/=.*/s, "").trim());
    return step;
  }

  /** The first reply that had the value, unless the user had sent it by then. */
  #originOf(value: string, before: Step): Step | undefined {
    const first =
      this.#firstReplies.get(value) ??
      this.steps.find((step) => step.index < before.index && has(step, value));
    if (first === undefined || first.index >= before.index) return undefined;
    this.#firstReplies.set(value, first);
    const wasSent = this.steps
      .slice(0, first.index + 1)
      .some(({ fields }) => fields.some((field) => field.value.includes(value)));
    return wasSent ? undefined : first;
  }

  /** The fields with words that the user has typed, and not picked from a page, and the ids that a script has made up. */
  typedIn(step: Step): Field[] {
    return step.fields.filter(
      ({ place, value }) =>
        place !== "header" &&
        (/\p{L}{3}/u.test(value) || UUID.test(value)) &&
        !this.#originOf(value, step),
    );
  }

  linksOf(step: Step): readonly Link[] {
    return this.#links.getOrInsertComputed(step, () =>
      step.fields.flatMap((each) => this.#linksIn(each, step)),
    );
  }

  /** A field may be a value, or end with one as in `Bearer TOKEN`, or have ids within a longer text. */
  #linksIn({ name, value: whole, place }: Field, step: Step): Link[] {
    const ends = name === "cookie" ? /(?<==)[^;]+/g : /(?<= )\S+$/g;
    for (const values of [[whole], whole.match(ends), whole.match(/[\w-]{8,}/g)]) {
      const links = (values ?? []).filter(isTraceable).flatMap((value) => {
        const origin = this.#originOf(value, step);
        if (origin === undefined) return [];
        // A write gives an id or the token of a login once. A page gives its token each time, and the latest one counts.
        const latest = this.steps.findLast((each) => each.index < step.index && has(each, value));
        const from = isRead(origin) ? (latest ?? origin) : origin;
        const [at = 0] = positionsOf(from.text, value);
        return { value, from, place: placeAt(from.text, at, value), isInPath: place === "path" };
      });
      if (links.length > 0) return links;
    }
    return [];
  }

  /** The pages that give a step its tokens. A token may be good for one use, so a repeated step needs them again. */
  pagesOf(step: Step): Step[] {
    const sources = this.linksOf(step).flatMap(({ from, isInPath }) => (isInPath ? [] : from));
    return [...new Set(sources)].filter(isRead).sort((a, b) => a.index - b.index);
  }

  /** Sends a step with the browser's cookies and with the values of its replies, and keeps what the reply gives. */
  async send(
    step: Step,
    server: Server,
    { session, texts }: Browser,
    transport: (call: Call) => Promise<Reply>,
    change: Change = ({ value }) => value,
  ): Promise<Reply> {
    const fresh = this.linksOf(step).map(({ value, from, place }) => ({
      value,
      now: (texts.has(from) && place(texts.get(from) ?? "")) || value,
    }));
    const request = withFields(step, (field, index) =>
      fresh.reduce(
        (text, { value, now }) => text.replaceAll(value, () => now),
        change(field, index),
      ),
    );
    const own = request.headers.cookie === undefined ? [] : [`cookie: ${request.headers.cookie}`];
    const cookie = session.withCookies(own).at(-1)?.replace("cookie: ", "");
    const headers = { ...request.headers, ...(cookie && { cookie }) };
    const reply = await transport({ ...request, headers, server });
    session.keepCookies(reply);
    if (hasStatusBetween(reply, 100, 499)) texts.set(step, textOf(reply));
    return reply;
  }
}

const has = ({ text }: Step, value: string): boolean => positionsOf(text, value).length > 0;
