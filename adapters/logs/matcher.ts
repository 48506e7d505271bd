import type { Message, Program } from "./program.js";

/** The row that matches a message. */
export interface Match {
  readonly program: Program;
  readonly row: Message;
  readonly groups: Readonly<Record<string, string>>;
}

/** Patterns see only this much of a message, which limits the time that one of them can take. */
const MATCHED_MAX = 4_096;

const NO_GROUPS = {};

/** Finds the first row that matches a message, in the tables of several programs. */
export class Matcher {
  readonly #rows: readonly Match[];

  constructor(programs: readonly Program[]) {
    this.#rows = programs.flatMap((program) =>
      program.messages.map((row) => ({ program, row, groups: NO_GROUPS })),
    );
  }

  match(message: string): Match | null {
    const text = message.slice(0, MATCHED_MAX);
    for (const candidate of this.#rows) {
      const match = attempt(candidate, text);
      if (match !== null) return match;
    }
    return null;
  }
}

function attempt(candidate: Match, text: string): Match | null {
  const { program, row } = candidate;
  if (typeof row.match === "string") return text.includes(row.match) ? candidate : null;
  const found = row.match.exec(text);
  if (found === null) return null;
  return found.groups === undefined ? candidate : { program, row, groups: found.groups };
}

/** Tags under which other programs log: wrappers, shells, and containers by their ID. */
const WRAPPER =
  /^(?:|docker|podman|rkt|runc|conmon|env|(?:ba|da)?sh|hyperkube|.*[-_]wrapper|.*\.sh|(?:docker\/)?[0-9a-f]{12,64})$/;

/** The tables for each tag. */
export class Matchers {
  /** The programs that want to know of boots. */
  readonly booting: readonly Program[];
  readonly #programs: readonly Program[];
  readonly #byTag = new Map<string, Matcher | null>();
  readonly #byNames = new Map<string, Matcher>();

  constructor(programs: readonly Program[]) {
    this.#programs = programs;
    this.booting = programs.filter(({ boots }) => boots !== undefined);
  }

  /** Null if no table has this tag. */
  of(tag: string): Matcher | null {
    let matcher = this.#byTag.get(tag);
    if (matcher === undefined) {
      if (this.#byTag.size > 1_000) this.#byTag.clear();
      matcher = this.#create(tag);
      this.#byTag.set(structuredClone(tag), matcher);
    }
    return matcher;
  }

  /** The name of a container need not be that of its program, so it counts only if a table has it. */
  ofContainer(name: string): Matcher | null {
    const matcher = this.of(name);
    return matcher === this.of("an unknown tag") ? this.of("") : matcher;
  }

  #create(tag: string): Matcher | null {
    const programs = this.#programs.filter(({ tags }) => WRAPPER.test(tag) || tags.test(tag));
    if (programs.length === 0) return null;
    const key = programs.map((program) => this.#programs.indexOf(program)).join();
    const matcher = this.#byNames.get(key) ?? new Matcher(programs);
    this.#byNames.set(key, matcher);
    return matcher;
  }
}
