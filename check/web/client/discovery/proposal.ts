/** A guess of a write, and the values of its fields. */
import { MADE_UP } from "../../../../sim/scenario/index.js";
import { inUrl } from "../../../client/index.js";

export type Fields = Readonly<Record<string, unknown>>;

export interface Proposal {
  /** Where it came from, such as `the form at /notes/new`. */
  readonly origin: string;
  readonly method: "POST" | "PUT";
  /** It may have `{key}`. */
  readonly path: string;
  readonly encoding: "json" | "form" | "text";
  /** A field without a value is left out, but is not guessed again. */
  readonly fields: Fields;
  /** The name under which JSON has the fields, as in `{"note":{…}}`. */
  readonly wrapper?: string;
  /** The page of a form, which gives its token and its cookies. */
  readonly page?: string;
  /** The hidden fields of a form that have the value of one visit. */
  readonly hidden?: readonly string[];
  /** Paths that are likely to show the value. */
  readonly reads?: readonly string[];
  /** Whether the names of its fields are only guesses. */
  readonly isLoose?: true;
  /** Further fields of the service, which a refusal may ask for. */
  readonly spare?: readonly string[];
}

export const PASSWORD: string = MADE_UP.password;
export const VALUE = "{value}";
const DAY = "2030-01-01";

/** The first row that fits the name or the type of a field gives its value. */
const SAMPLES: readonly (readonly [pattern: RegExp, value: unknown])[] = [
  [/passw|\bpwd/i, PASSWORD],
  [/e-?mail/i, `${VALUE}@example.com`],
  [/\bbool|^(?:is[A-Z_]|(?:completed?|done|active|published|public|enabled)\b)/, true],
  [/^age\b/, 30],
  [/date-?time|timestamp/i, MADE_UP.time],
  [/\bdate\b|[a-z]Date\b|_date\b|deadline/, DAY],
  [
    /\b(?:integer|number)\b|_id\b|[a-z]Id\b|^(?:year|count|rating|stock|priority)\b|price|amount|quantity/,
    1,
  ],
  [/\buuid\b/, MADE_UP.uuid],
  [
    /(?:\b|_)(?:ur[li]|link|target|website|homepage)\b|[a-z]Ur[li]\b/,
    `https://example.com/${VALUE}`,
  ],
  [/phone|\btel\b/i, MADE_UP.phone],
  [/\barray\b|^(?:tags|tagList)\b/, []],
];

/** @param type - as a schema, a form or a refusal names it */
export function sampleOf(name: string, type = ""): unknown {
  const sample = SAMPLES.find(([pattern]) => pattern.test(`${name} ${type}`))?.[1] ?? VALUE;
  return /\bstring\b/.test(type) && typeof sample !== "string" ? VALUE : sample;
}

export const fieldsOf = (names: readonly string[]): Fields =>
  Object.fromEntries(names.map((name) => [name, sampleOf(name)]));

/** Names in braces stay, because the client fills them in. */
const inForm = (text: unknown): string => inUrl(String(text)).replace(/%7B([\w.-]+)%7D/g, "{$1}");

function bodyOf({ encoding, fields, wrapper }: Proposal): string {
  if (encoding === "text") return VALUE;
  if (encoding === "json")
    return JSON.stringify(wrapper === undefined ? fields : { [wrapper]: fields });
  const pairs = Object.entries(fields).filter(([, value]) => value !== undefined);
  const body = pairs.map(([name, value]) => `${inForm(name)}=${inForm(value)}`).join("&");
  // The client knows a form by a plain name at its beginning.
  return /^\w+=/.test(body) ? body : `_=&${body}`;
}

/** The proposal as `--write` takes it. */
export const requestOf = (proposal: Proposal): string =>
  `${proposal.method} ${proposal.path} ${bodyOf(proposal)}`;

/** What a field is given in turn, if a refusal names it and does not say what it wants. */
const ALTERNATIVES: readonly unknown[] = [
  `${VALUE} was written by the check`,
  // The name of a person often takes no digits.
  "Tester",
  1,
  true,
  DAY,
  [],
  undefined,
];
const UNWANTED =
  /not allowed|should not exist|unknown|unrecogni[sz]ed|additional|unexpected|not permitted|no such column/i;
const MISSING =
  /["'`]?(\w{2,30})\\?["'`]?\W{0,6}(?:this )?(?:field )?(?:is )?(?:required|missing|can't be blank|must not be (?:blank|null|empty))|(?:missing|required)(?: required)? (?:field|property|parameter)\W{1,4}(\w+)|"body", ?"(\w+)"\]/gi;
const NO_NAMES = /^(?:is|are|the|field|fields|error|errors|message|msg|type|code|and|all|be)$/i;
/** How much of a refusal belongs to the field that it has just named. */
const REASON_LENGTH = 60;

/** Where a refusal names a field. Rails writes first_name as "First name", and a gateway for gRPC writes firstName as first_name. A key of the refusal itself, as in "name":"TypeError", is no field. */
const placeOf = (name: string, text: string): number =>
  /^\w+$/.test(name)
    ? text.search(
        new RegExp(
          `\\b${name.replace(/_|(?<=[a-z])(?=[A-Z])/g, "[_ ]?")}\\b(?!":(?:"\\w*Error|\\d{3}))`,
          "i",
        ),
      )
    : -1;

/** The fields for the next try after a refusal; null if the refusal names none. */
export function mended({ fields, isLoose, spare = [] }: Proposal, refusal: string): Fields | null {
  // Some refusals repeat the whole request.
  const text = refusal.slice(0, 4000).replace(/"input":\{[^}]*\}/g, "");
  const next: Record<string, unknown> = { ...fields };
  for (const [name, value] of Object.entries(fields)) {
    const at = value === undefined ? -1 : placeOf(name, text);
    if (at < 0) continue;
    const reason = text
      .slice(at + name.length, at + name.length + REASON_LENGTH)
      .split(/[,;]/, 1)
      .join();
    const wanted = /\b(?:string|integer|number|bool|array|date|e-?mail|ur[li]|uuid)/i
      .exec(reason)?.[0]
      .toLowerCase();
    const least = /(?:greater than|at least|>=?)\D{0,15}(\d+)(?! *char)/.exec(reason)?.[1];
    const named =
      least && typeof value === "number"
        ? Number(least) + 1
        : wanted
          ? sampleOf("", wanted)
          : value;
    const following =
      ALTERNATIVES.findIndex((each) => `${JSON.stringify(each)}` === JSON.stringify(value)) + 1;
    if (isLoose && UNWANTED.test(text.slice(Math.max(0, at - REASON_LENGTH / 2), at) + reason))
      next[name] = undefined;
    else next[name] = `${named}` === `${value}` ? ALTERNATIVES[following] : named;
  }
  const missing = [...text.matchAll(MISSING)].map(([, ...groups]) => groups.join(""));
  for (const name of [...spare.filter((each) => placeOf(each, text) >= 0), ...missing]) {
    const isNew = !Object.keys(next).some((each) => each.toLowerCase() === name.toLowerCase());
    if (isNew && !NO_NAMES.test(name)) next[name] = sampleOf(name);
  }
  return JSON.stringify(next) === JSON.stringify(fields) ? null : next;
}
