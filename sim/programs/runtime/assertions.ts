/**
 * Takes the assertions that the SDKs of Antithesis write outside of their platform: one JSON object in each line of a file that a
 * variable names. Each engine serves that file as a device, and hands its bytes to `SdkOutput`.
 */

import { resolve } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { parseJson } from "../../../core/kernel/index.js";
import { type Fields, fieldsOf, textOf } from "../../../core/view/index.js";
import type { AssertionOutcome, AssertionType } from "../../runs/index.js";
import { secretsOf } from "../../scenario/index.js";
import type { SimulatedProcess } from "./process.js";
import { outside } from "./turn.js";

export const SDK_FILE_VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT";
const SDK_FOLDER_VARIABLE = "ANTITHESIS_OUTPUT_DIR";

/** In /dev, because every container has that, also if its root is read-only. */
export const SDK_FOLDER = "/dev/orrery";
export const SDK_DEVICE: string = `${SDK_FOLDER}/sdk.jsonl`;

/** The key of the records that matter here. The others name the SDK's version, or guide a fuzzer. */
const KEY = "antithesis_assert";

/** Go's SDK reports this as a false `Always` if it finds the folder and was built without cgo. It says nothing about the program. */
const ABOUT_THE_BUILD = "Go application under test compiled with CGO enabled";

/** In characters. */
const LENGTH_MAX = {
  line: 64_000_000,
  message: 300,
  details: 600,
  detail: 200,
  unread: 100,
} as const;
/** Of one process. Only messages that are computed at run time can reach it. */
const FACTS_MAX = 20_000;

const TYPES: readonly AssertionType[] = [
  "Always",
  "AlwaysOrUnreachable",
  "Sometimes",
  "Reachable",
  "Unreachable",
];

type Variables = Readonly<Record<string, string | undefined>>;

/** Returns the variables of a process, with those that lead an SDK to the device. The user's own come first. */
export function withSdkVariables(process: SimulatedProcess, own: Variables): Variables {
  // Assertions fail no test of `go test`, and the command of a gate belongs to no unit and is not under test.
  const isJudged = !process.isTest && process.unit !== "";
  if (!isJudged) return own;
  // Go's SDK may prefer the folder, so it would defeat a file that the user has chosen.
  const usualFolder = own[SDK_FILE_VARIABLE] === undefined ? SDK_FOLDER : "";
  const { [SDK_FOLDER_VARIABLE]: folder = usualFolder, ...others } = own;
  return {
    ...others,
    [SDK_FILE_VARIABLE]: own[SDK_FILE_VARIABLE] ?? SDK_DEVICE,
    // Programs take even an empty one as the sign that they run on that platform.
    ...(folder !== "" && { [SDK_FOLDER_VARIABLE]: folder }),
  };
}

/** Undefined unless the text is whole JSON. */
function parsed(text: string): unknown {
  // Python writes numbers that JSON lacks.
  return parseJson(/NaN|Infinity/.test(text) ? withFiniteNumbers(text) : text);
}

const withFiniteNumbers = (json: string): string =>
  json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|(NaN|-?Infinity)/g, (token, number) =>
    number === undefined ? token : `"${number}"`,
  );

/** `display_type` is free text, so the other fields decide if it is none of the usual ones. */
function typeOf({ display_type, assert_type, must_hit }: Fields): AssertionType | undefined {
  const named = TYPES.find((type) => type === display_type);
  if (named !== undefined && named !== "Always") return named;
  const isOptional = must_hit === false;
  if (named === "Always" || assert_type === "always")
    return isOptional ? "AlwaysOrUnreachable" : "Always";
  if (assert_type === "reachability") return isOptional ? "Unreachable" : "Reachable";
  return assert_type === "sometimes" ? "Sometimes" : undefined;
}

function outcomeOf(type: AssertionType, { hit, condition }: Fields): AssertionOutcome {
  if (hit === false) return "declared";
  if (type === "Unreachable") return "violated";
  if (type === "Reachable" || condition) return "true";
  return type === "Sometimes" ? "false" : "violated";
}

const cut = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length)}…`;

/** What a process and its children have written to the device. As in a file that they append to, all share one last line. */
export class SdkOutput {
  static readonly #all = new WeakMap<SimulatedProcess, SdkOutput>();
  readonly #decoder = new StringDecoder();
  #unfinished = "";
  /** SDKs report each outcome of an assertion once, but programs without one may do so in each call. */
  readonly #recorded = new Set<string>();

  private constructor(private readonly process: SimulatedProcess) {}

  static of(process: SimulatedProcess): SdkOutput {
    return SdkOutput.#all.getOrInsertComputed(process, () => new SdkOutput(process));
  }

  write(bytes: Buffer): void {
    const [first = "", ...later] = this.#decoder.write(bytes).split("\n");
    const lines = [this.#unfinished + first, ...later];
    const last = lines.pop() ?? "";
    for (const line of lines) if (line.includes(KEY) && !this.#take(line)) this.#noteUnread(line);
    // The line break may never come, because a false assertion is often the last thing that a process does.
    const isWhole = (later.at(-1) ?? first).endsWith("}") && this.#take(last);
    this.#unfinished = isWhole ? "" : last.slice(0, LENGTH_MAX.line);
  }

  /** Takes a line that the process has printed, as an SDK does that was pointed at `/dev/stdout`. */
  static takePrinted(process: SimulatedProcess, line: string): void {
    if (line.includes(KEY)) SdkOutput.of(process).#take(line);
  }

  /** Returns whether it has understood the line. */
  #take(line: string): boolean {
    const record = parsed(line);
    if (record === undefined) return false;
    const assertion = fieldsOf(record)[KEY];
    if (assertion === undefined) return true;
    const type = typeOf(fieldsOf(assertion));
    if (type !== undefined) this.#note(type, fieldsOf(assertion));
    return type !== undefined;
  }

  #note(type: AssertionType, assertion: Fields): void {
    const name = textOf(assertion, "message") || textOf(assertion, "id");
    if (name === ABOUT_THE_BUILD) return;
    const outcome = outcomeOf(type, assertion);
    const message = this.#shown(name, LENGTH_MAX.message);
    if (!this.#isNew(`${type} ${outcome} ${message}`, outcome === "violated")) return;
    const details = outcome === "violated" ? this.#detailsOf(assertion) : "";
    const place = this.#placeOf(fieldsOf(assertion.location));
    this.process.note("program.asserted", {
      type,
      message,
      outcome,
      place,
      ...(details !== "" && { details }),
    });
  }

  #noteUnread(line: string): void {
    if (this.#isNew("unread", true))
      this.process.note("program.unread-assertion", { text: this.#shown(line, LENGTH_MAX.unread) });
  }

  #isNew(key: string, isUrgent: boolean): boolean {
    const limit = isUrgent ? 2 * FACTS_MAX : FACTS_MAX;
    if (this.#recorded.has(key) || this.#recorded.size >= limit) return false;
    this.#recorded.add(key);
    return true;
  }

  #detailsOf({ details }: Fields): string {
    // Each text is masked by itself first, because JSON would escape a secret.
    const json = JSON.stringify(details ?? {}, (_, value) =>
      typeof value === "string" ? this.#shown(value, LENGTH_MAX.detail) : value,
    );
    return json === "{}" ? "" : this.#shown(json, LENGTH_MAX.details);
  }

  /** Without the project's folder, which depends on the machine. */
  #placeOf(location: Fields): string {
    const folder = `${outside(() => resolve(this.process.lineFolder ?? "."))}/`;
    const path = textOf(location, "file");
    const file = path.startsWith(folder) ? path.slice(folder.length) : path;
    const line = Number(location.begin_line);
    return this.#shown(file !== "" && line > 0 ? `${file}:${line}` : file, LENGTH_MAX.message);
  }

  /** A text is masked before it is cut, because a part of a secret would not be recognised. */
  #shown(text: string, length: number): string {
    return cut(secretsOf(this.process.run.simulation.scenario).mask(text), length);
  }
}
