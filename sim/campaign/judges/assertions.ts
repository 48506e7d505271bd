import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { type Fields, fieldsOf, textOf } from "../../../core/view/index.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

const PREFIX = '{"antithesis_assert":';

function assertionIn(line: string): Fields {
  // The details come last, and a log cuts a long line.
  for (const text of [line, line.replace(/,"details":.*/, "}}")]) {
    try {
      return fieldsOf(JSON.parse(text).antithesis_assert);
    } catch {
      // The shorter text may be whole.
    }
  }
  return {};
}

/** Fails a run at a false `Always` or a reached `Unreachable` of the SDK of Antithesis. One run says nothing about a `Sometimes`. */
export class Assertions implements RunJudge {
  #first: Omit<Broken, "at"> | null = null;

  record({ kind, host, seq, data }: LogRecord): void {
    if (kind !== "program.printed" || this.#first !== null) return;
    const line = textOf(fieldsOf(data), "text");
    if (!line.startsWith(PREFIX)) return;
    const assertion = assertionIn(line);
    const [type, name] = [textOf(assertion, "display_type"), textOf(assertion, "message")];
    const isFalse = type.startsWith("Always") && assertion.condition === false;
    if (assertion.hit !== true || !(isFalse || type === "Unreachable")) return;
    const { file, begin_line: number } = fieldsOf(assertion.location);
    const details = assertion.details ? ` with ${JSON.stringify(assertion.details)}` : "";
    const detail = `assert.${type} "${name}" failed on ${host} at ${file}:${number}${details}`;
    this.#first = { kind: "always", name, detail, claims: [seq] };
  }

  brokenAt(at: Micros): Broken | null {
    return this.#first && { ...this.#first, at };
  }
}
