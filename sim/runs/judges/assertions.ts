import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";
import type { AssertionType, Tested, TestedAssertion } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

/** Fails a run at a violated assertion of the SDKs of Antithesis, and counts the others. One run says nothing about a `Sometimes`. */
export class Assertions implements RunJudge {
  #first: Omit<Broken, "at"> | null = null;
  readonly #all = new Map<string, TestedAssertion>();
  #unread: string | null = null;

  get tested(): Partial<Tested> {
    return {
      ...(this.#all.size > 0 && { assertions: [...this.#all.values()] }),
      ...(this.#unread !== null && { unreadAssertion: this.#unread }),
    };
  }

  record({ kind, host, seq, data }: LogRecord): void {
    if (kind === "program.unread-assertion") this.#unread ??= factFields(kind, data).text;
    if (kind !== "program.asserted") return;
    const fields = factFields(kind, data);
    const type = fields.type as AssertionType;
    const { message, place, details } = fields;
    const key = `${type} ${message}`;
    const known = this.#all.get(key) ?? { type, message, place, reached: 0, satisfied: 0 };
    this.#all.set(key, {
      ...known,
      ...(fields.outcome !== "declared" && { reached: 1 }),
      ...(fields.outcome === "true" && { satisfied: 1 }),
    });
    if (fields.outcome !== "violated") return;
    const detail = `${type} "${message}" failed on ${host}${place && ` at ${place}`}${details && ` with ${details}`}`;
    this.#first ??= { kind: "always", name: message, detail, claims: [seq] };
  }

  brokenAt(at: Micros): Broken | null {
    return this.#first && { ...this.#first, at };
  }
}
