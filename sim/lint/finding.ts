import type { Position } from "../../core/kernel/index.js";

/** The codes of `orrery lint` and their meaning. The prefix names the tool whose rule it is. */
export const LINT_CODES = {
  CLOUDINIT_VALIDATE: "a problem reported by coreos-cloudinit -validate",
  CLOUDINIT_PANIC: "coreos-cloudinit -validate crashes on the file",
  BUTANE_CONFIG: "a problem reported by butane",
  IGNITION_CONFIG: "a problem reported by ignition-validate",
  IGNITION_BOOT: "Ignition fails, so the host doesn't finish its first boot",
  SYSTEMD_FILE: "systemd cannot read a line of the unit file",
  SYSTEMD_UNKNOWN: "systemd ignores an unknown section or key",
  SYSTEMD_VALUE: "systemd rejects a value",
  SYSTEMD_OLD: "a setting or value is obsolete",
  SYSTEMD_LOAD: "systemd does not load or start the unit",
  QUADLET_FILE: "podman generates no service from the quadlet",
  FLEET_NAME: "fleet rejects the name of the unit",
  FLEET_FILE: "fleet cannot parse the unit file",
  FLEET_OPTIONS: "fleet rejects the [X-Fleet] options",
  FLEET_UNKNOWN: "fleetctl warns about an unknown key in [X-Fleet]",
  ORRERY_TRAP: "user data that is accepted, but doesn't do what it says",
  ORRERY_UNIT: "a unit that is accepted, but doesn't do what it says",
  ORRERY_UPDATE: "a mistake in update.conf or in a fragment for Zincati",
  ORRERY_IMAGE: "a unit, user, partition or reboot strategy that seems not to fit the image",
  ORRERY_CONTAINER: "a common mistake with docker or a sidekick unit",
  ORRERY_FLEET: "an [X-Fleet] option that fleet accepts, but does not apply",
  ORRERY_PLACEHOLDER: "a placeholder of a template that was not replaced",
  ORRERY_FORMAT: "a file for another tool, or without the first line that marks its format",
  ORRERY_COMMENT: "an orrery-lint comment that cannot be understood",
} as const;

/** One of `LINT_CODES`. */
export type LintCode = keyof typeof LINT_CODES;

/** One problem in a file. */
export interface LintFinding {
  readonly position: Position;
  readonly severity: "error" | "warning" | "info";
  /** One of `LINT_CODES`, or a code of `orrery run` for scenarios. */
  readonly code: string;
  readonly message: string;
  /** The file may be right, so this is a warning that doesn't change the exit code. */
  readonly isGuess?: true;
}

/** The fields of a finding that is only a guess. */
export const GUESS = { severity: "warning", isGuess: true } as const;

/** Codes whose warnings are all guesses. */
export const GUESSED_CODES: readonly string[] = [
  "IGNITION_BOOT",
  "QUADLET_FILE",
  "ORRERY_IMAGE",
  "ORRERY_CONTAINER",
  "ORRERY_PLACEHOLDER",
] satisfies LintCode[];

/** Formats a finding as `file:line:column: severity CODE: message`. */
export function formatFinding({ position, severity, code, message }: LintFinding): string {
  const { file, line, column } = position;
  return `${file}:${line}:${column}: ${severity} ${code}: ${message}`;
}

/** Positions in a file. The column is that of the first character that is not a space. */
export class Places {
  readonly #file: string;
  readonly #lines: readonly string[];

  constructor(file: string, text: string) {
    this.#file = file;
    this.#lines = text.split(/\r\n|\r|\n/);
  }

  /** @param line - from 1; a line outside the text becomes the nearest one */
  at(line: number): Position {
    const inside = Math.min(Math.max(1, line), Math.max(1, this.#lines.length));
    const column = Math.max(0, this.#lines[inside - 1]?.search(/\S/) ?? 0) + 1;
    return { file: this.#file, line: inside, column };
  }

  /** The first line that matches, after skipping `skip` matches. 1 if there is none. */
  lineOf(pattern: RegExp, skip = 0): number {
    let left = skip;
    for (const [index, line] of this.#lines.entries()) {
      if (pattern.test(line) && left-- === 0) return index + 1;
    }
    return 1;
  }

  /** The text of a line, from 1. */
  line(line: number): string {
    return this.#lines[line - 1] ?? "";
  }

  /** The number of lines. */
  get count(): number {
    return this.#lines.length;
  }

  /** The text of the first lines. */
  first(count: number): string {
    const newline = count < this.#lines.length ? "\n" : "";
    return this.#lines.slice(0, count).join("\n") + newline;
  }
}
