/**
 * Finds the secrets in what a user gives a check, and puts references of the private store in their place.
 *
 * The value of a variable, a header or a field of `--setup` is a secret unless it is plainly a setting. Other texts describe the test, such
 * as a request or the line of a Procfile, and must stay readable. In those, a value is a secret only if its name, place or form shows that.
 */
import { isRandom, replaceSecrets } from "../../secrets/index.js";
import { keep } from "./kept.js";
import type { Variables } from "./read.js";
import { isCommon, OF_SECRET } from "./secrets.js";
import { MASKED_LENGTH_MIN, SECRET_VARIABLE, SWITCH } from "./short.js";

/** What a check types into the forms that it finds. These are no secrets, so its commands run on any machine. */
export const MADE_UP = {
  password: "Kt7-vast-Lamp9",
  uuid: "3f2b8c1e-5a47-4d09-9c3e-7b1a6d2f4e80",
  phone: "2025550123",
  time: "2030-01-01T12:00:00Z",
} as const;

/** A reference, a variable of a shell, or a name that the client fills in. */
const PLACEHOLDER = /\{[\w.-]+\}|^\$[A-Z_]+$|\$\(/;
const PLAIN_WORD = /^(?:[A-Z]?[a-z]{0,12}|[A-Z]{1,12}|[a-z]{1,6}\d|\d{1,5}[a-zA-Z]{0,2})$/;
/** More words could be a passphrase, unless they are a path, an address or a list. */
const SETTING_WORDS_MAX = 3;
const OF_CREDENTIAL = /(?:authorization|cookie|credentials?|signature|password_?confirm\w*)$/i;

/** Such as `lost-write`, `application/json`, `/var/lib/app` or `http://db:5432`. */
function isSetting(value: string): boolean {
  if (value.length < MASKED_LENGTH_MIN) return true;
  if (/secret|passw/i.test(value) || replaceSecrets(value, () => "") !== value) return false;
  const words = value.split(/[-_ /.:,@=]+/).filter((word) => word !== "");
  return (
    words.every((word) => PLAIN_WORD.test(word)) &&
    (words.length <= SETTING_WORDS_MAX || /[/.:,]/.test(value))
  );
}

const mayBeSecret = (value: string): boolean =>
  value.length > 2 &&
  !(isCommon(value) || SWITCH.test(value) || PLACEHOLDER.test(value)) &&
  !Object.values<string>(MADE_UP).includes(value);

/** A bare `key` is mostly that of an entry, and a path leads to the file of a key. */
const namesSecret = (name: string, value: string): boolean =>
  [SECRET_VARIABLE, OF_CREDENTIAL].some((pattern) =>
    pattern.test(name.replace(/(?:\]|%5D)$/, "").replaceAll("-", "_")),
  ) && !((name === "key" || /^\.{0,2}\//.test(value)) && isSetting(value));

/** @param isGiven - whether it is a secret unless it is plainly a setting */
function isSecret(name: string, value: string, isGiven: boolean): boolean {
  if (!mayBeSecret(value)) return false;
  if (namesSecret(name, value)) return true;
  const isSuspect =
    OF_SECRET.test(name) && value.length >= MASKED_LENGTH_MIN && !/^\.{0,2}\//.test(value);
  return isGiven && (isSuspect || !isSetting(value));
}

/** A field of JSON, or one of a form, a query or a shell. The groups are its name and its value. */
const FIELDS: readonly RegExp[] = [
  /"([\w.-]+)"\s*:\s*"((?:[^"\\]|\\.)+)(?=")/g,
  /"([\w.-]+)"\s*:\s*(\d+)/g,
  /(?<![\w.%[\]-])([\w.%[\]-]+)='([^']+)(?=')/g,
  /(?<![\w.%[\]-])([\w.%[\]-]+)=([^\s&;"'\\]+)/g,
  /^(AUTH) +(?:\S+ +)?(\S+)$/gi,
];

function keepIn(text: string, areFieldsGiven = false): string {
  const keptField = (found: string, name: string, value: string): string =>
    isSecret(name, value, areFieldsGiven)
      ? found.slice(0, -value.length) + keep(name, value)
      : found;
  const named = FIELDS.reduce((each, field) => each.replace(field, keptField), text);
  // A password that repeats its user is a word of any output.
  const placed = replaceSecrets(named, (value) =>
    mayBeSecret(value) && !text.includes(`//${value}:${value}@`) ? keep("PASSWORD", value) : value,
  );
  if (/^\.{0,2}\//.test(text)) return placed;
  return placed.replace(/\{[\w.-]+\}|[\w+-]{12,}/g, (word) =>
    !word.startsWith("{") && isRandom(word) ? keep("TOKEN", word) : word,
  );
}

const keepValue = (name: string, value: string, isGiven: boolean): string =>
  isSecret(name, value, isGiven) ? keep(name, value) : keepIn(value);

function keepHeader(header: string): string {
  const [, head, name, value] =
    /^(([\w-]+):\s*(?:(?:Bearer|Basic|Token) +)?)(.*)$/is.exec(header) ?? [];
  if (name === undefined || value === undefined) return header;
  // A server reads each cookie by itself.
  const rest = /^cookie$/i.test(name)
    ? value.replace(/(?<==)[^;]+/g, (each) => keepValue(name, each, true))
    : keepValue(name, value, true);
  return head + rest;
}

/** Its body may also be one bare value. */
const keepSetup = (request: string): string =>
  keepIn(request, true).replace(/(?<=^\w+ +\/\S* +)[^\s={["]+$/, (body) =>
    keepValue("BODY", body, true),
  );

/** By the keys of a workload. */
const REQUESTS: Readonly<Record<string, (text: string) => string>> = {
  ...Object.fromEntries(
    ["write", "read", "delete", "update", "steps", "views"].map((key) => [
      key,
      (text: string) => keepIn(text),
    ]),
  ),
  // A single word is a file.
  tests: (text) => (/\s/.test(text) ? keepIn(text) : text),
  setup: keepSetup,
  headers: keepHeader,
};

/** Keeps the secrets in the requests and headers of a workload. Values of a wrong type are left to its schema. */
export function keepRequests<Requests extends object>(workload: Requests): Requests {
  const entries = Object.entries(workload).map(([key, value]) => {
    const kept = (text: unknown): unknown =>
      typeof text === "string" ? (REQUESTS[key]?.(text) ?? text) : text;
    return [key, Array.isArray(value) ? value.map(kept) : kept(value)];
  });
  return Object.fromEntries(entries);
}

/** The fields of programs, containers and pods that hold variables, and those that hold the words of a command. */
const OF_VARIABLES = ["environment", "compose", "earlier"];
const OF_WORDS = ["args", "entrypoint", "command", "test"];
/** These options of Go's tests take the name of a test. */
const NAMES_TEST = /^-(?:test\.)?(?:run|skip)\b/;

/** Keeps the secrets with which programs are started. */
export class StartSecrets {
  /** The secrets among the given variables, the longest first. */
  readonly #given: readonly (readonly [name: string, value: string])[];

  /** @param given - the variables of `--env`. A Procfile or a Compose file may have put their values anywhere */
  constructor(given: readonly Variables[] = []) {
    this.#given = given
      .flatMap((variables) => Object.entries(variables))
      .map(([name, value]) => [name, String(value)] as const)
      .filter(([name, value]) => isSecret(name, value, true))
      .sort(([, a], [, b]) => b.length - a.length);
  }

  /** A command for a shell, or one of its words. */
  text(text: string): string {
    return keepIn(this.#withoutGiven(text));
  }

  variable(name: string, value: string): string {
    const isGiven = this.#given.some((each) => each[0] === name && each[1] === value);
    return isGiven ? keep(name, value) : keepValue(name, this.#withoutGiven(value), false);
  }

  /** A word may be a secret because of the program, or of the option before it. */
  words(words: readonly string[]): string[] {
    const found: string[] = [];
    replaceSecrets(words.join(" "), (value) => {
      if (mayBeSecret(value)) found.push(value);
      return "";
    });
    return words.map((word, i) => {
      const before = words[i - 1] ?? "";
      if (NAMES_TEST.test(word) || NAMES_TEST.test(before)) return word;
      const option = /^--?([\w-]+)$/.exec(before)?.[1];
      if (option !== undefined && !word.startsWith("-"))
        return found.includes(word) ? keep(option, word) : this.variable(option, word);
      const attached = found.find((value) => word === `-p${value}`);
      return attached === undefined ? this.text(word) : `-p${keep("PASSWORD", attached)}`;
    });
  }

  /** Returns the descriptions of programs, containers or pods with references in all their variables and commands. */
  within<Value>(value: Value, key = ""): Value {
    if (Array.isArray(value)) {
      const areWords = OF_WORDS.includes(key) && value.every((each) => typeof each === "string");
      return (areWords ? this.words(value) : value.map((each) => this.within(each, key))) as Value;
    }
    if (
      typeof value !== "object" ||
      value === null ||
      Object.getPrototypeOf(value) !== Object.prototype
    )
      return value;
    const entries = Object.entries(value).map(([name, each]) => {
      if (OF_VARIABLES.includes(key) && typeof each === "string")
        return [name, this.variable(name, each)];
      if (key === "files" && name === "content") return [name, this.#withoutGiven(each)];
      // A variable of a pod.
      if (key === "env" && name === "value" && typeof each?.text === "string")
        return [name, { ...each, text: this.variable(Object(value).name, each.text) }];
      return [name, this.within(each, name)];
    });
    return Object.fromEntries(entries);
  }

  /** A short value would be found in other words by chance. */
  #withoutGiven(text: string): string {
    const replaced = (each: string, [name, value]: readonly [string, string]): string =>
      value.length < MASKED_LENGTH_MIN || !each.includes(value)
        ? each
        : each
            .split(/(\$\{[\w.-]+\})/)
            .map((part, i) => (i % 2 === 0 ? part.split(value).join(keep(name, value)) : part))
            .join("");
    return this.#given.reduce(replaced, text);
  }
}
