import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { StatusPart } from "../../../core/operate/status/index.js";
import { type Fields, fieldsOf } from "../../../core/view/index.js";
import { withoutSecrets, withoutUrlSecrets } from "../../../sim/secrets/index.js";

/** Begins a line that names the next part of the script's output, or gives its exit code. */
export const MARK = "@orrery";

/** Linux counts the start of a process in hundredths of a second. */
export const TICK: Micros = 10_000;

interface Part {
  text: string;
  code: number;
}

/** The output of the script, by the names of its parts. */
export class Look {
  readonly unread: Partial<Record<StatusPart, string>> = {};
  readonly #parts = new Map<string, Part>();

  constructor(output: string) {
    let part: Part | null = null;
    for (const line of output.split(/\r?\n/)) {
      const [mark, word = ""] = line.split(" ", 2);
      if (mark !== MARK) {
        if (part !== null) part.text += `${line}\n`;
      } else if (/^\d+$/.test(word)) {
        if (part !== null) part.code = Number(word);
        part = null;
      } else {
        part = { text: "", code: -1 };
        this.#parts.set(word, part);
      }
    }
  }

  /** Whether the script ran this part, with whatever result. */
  has(name: string): boolean {
    return this.#parts.has(name);
  }

  hasSucceeded(name: string): boolean {
    return this.#parts.get(name)?.code === 0;
  }

  /** The output of a part; "" if it failed or didn't run. */
  text(name: string): string {
    const part = this.#parts.get(name);
    return part?.code === 0 ? part.text.trim() : "";
  }

  /** Lines of the form `KEY=value`, without quotes. The last one of a key counts. */
  settings(name: string): ReadonlyMap<string, string> {
    return settingsOf(this.text(name));
  }

  /** The object in the output of a part, between any warnings. Integers of 64 bits become texts. */
  json(name: string): Fields | null {
    // Programs that log with zap, such as etcdctl, warn in JSON.
    const text = this.text(name).replace(/^\{"level":.*/gm, "");
    const start = text.search(/^\[?\{/m);
    const end = text.lastIndexOf("}") + 1;
    if (start < 0) return null;
    const object = text.slice(text.indexOf("{", start), end);
    try {
      return fieldsOf(JSON.parse(object.replace(/(":\s*)(\d{16,})(?=\s*[,}])/g, '$1"$2"')));
    } catch {
      return null;
    }
  }

  /** All that a part printed, also if it failed. */
  output(name: string): string {
    return this.#parts.get(name)?.text.trim() ?? "";
  }

  /** Notes that `what` is unknown, because of the result of a part. */
  miss(what: StatusPart, name: string): void {
    this.doubt(what, this.#failure(name));
  }

  /** Notes that `what` is unknown, for a reason of the caller's. */
  doubt(what: StatusPart, reason: string): void {
    const earlier = this.unread[what];
    this.unread[what] = earlier === undefined ? reason : `${earlier}; ${reason}`;
  }

  #failure(name: string): string {
    const { code = -1 } = this.#parts.get(name) ?? {};
    const output = this.output(name);
    if (code === 124) return `${name} did not answer`;
    if (code === 127) return `the program for ${name} is missing`;
    if (!this.isRoot && /denied|root|permi/i.test(output)) return "needs root";
    if (code === 0) return `${name} printed an unknown format`;
    return quotableMessage(output.split("\n").at(-1) ?? "") || `${name} failed`;
  }

  get isRoot(): boolean {
    return this.text("uid") === "0";
  }

  /** A container has the kernel's uptime, so its own is the age of its first process. */
  get uptime(): Micros {
    const kernel = Math.round(Number.parseFloat(this.text("uptime")) * SECOND) || 0;
    const started = Number(this.text("container").replace(/.*\) /, "").split(" ")[19]) * TICK || 0;
    return started <= kernel ? kernel - started : kernel;
  }

  /** Time since a moment of the host's clock, which is given in seconds since 1970; null for 0. */
  ago(seconds: number): Micros | null {
    const now = Number(this.text("date"));
    return seconds > 0 && now > 0 ? Math.max(0, Math.round(now - seconds)) * SECOND : null;
  }
}

export function settingsOf(text: string): ReadonlyMap<string, string> {
  const pairs = [...text.matchAll(/^([\w-]+)=(["']?)(.*)\2[ \t]*$/gm)];
  return new Map(pairs.map(([, key = "", , value = ""]) => [key, value]));
}

const MESSAGE_MAX = 300;

/** A message of a program, short, and without its secrets. */
export function quotableMessage(message: string): string {
  return withoutSecrets(withoutUrlSecrets(message.slice(0, 10 * MESSAGE_MAX))).slice(
    0,
    MESSAGE_MAX,
  );
}
