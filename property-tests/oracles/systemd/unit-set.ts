import type { KillSignal, KillWho } from "../../../core/models/systemd/index.js";

/** A unit file as a list of lines, so that single lines can be removed. */
export interface SetUnit {
  readonly name: string;
  readonly lines: readonly string[];
  /** Drop-ins, read after the file in the order of their names. */
  readonly dropIns?: readonly DropIn[];
  /** The file is in a directory that systemd doesn't search, until it is linked. */
  readonly outside?: boolean;
  /** The unit is masked and has no lines. */
  readonly masked?: boolean;
}

/** A drop-in: `NAME.conf` in the drop-in directory of a unit. */
export interface DropIn {
  readonly name: string;
  readonly lines: readonly string[];
}

/** A requested job. */
export interface JobAction {
  readonly kind: "job";
  readonly call:
    | "start"
    | "stop"
    | "restart"
    | "try-restart"
    | "reload"
    | "reload-or-restart"
    | "reload-or-try-restart";
  readonly unit: string;
  readonly mode:
    | "replace"
    | "replace-irreversibly"
    | "fail"
    | "isolate"
    | "flush"
    | "ignore-dependencies"
    | "ignore-requirements"
    | "triggering";
}

/** An external event: a job, a created or removed file, or traffic on a unit's socket. */
export type Action =
  | JobAction
  | { readonly kind: "touch"; readonly path: string }
  | { readonly kind: "remove"; readonly path: string }
  | { readonly kind: "traffic"; readonly unit: string }
  | { readonly kind: "reset-failed"; readonly unit: string }
  | {
      readonly kind: "kill";
      readonly unit: string;
      readonly who: KillWho;
      readonly signal: KillSignal;
    }
  /** A drop-in is written. */
  | { readonly kind: "drop-in"; readonly unit: string; readonly dropIn: DropIn }
  /** A unit file is enabled, disabled, masked or unmasked. */
  | {
      readonly kind: "install";
      readonly call: "enable" | "disable" | "mask" | "unmask";
      /** Name of a unit, a template or an alias. */
      readonly unit: string;
      /** In /run instead of /etc. */
      readonly runtime: boolean;
    }
  /** `systemctl link`. */
  | {
      readonly kind: "link";
      readonly path: string;
      readonly runtime: boolean;
      readonly force: boolean;
    }
  | { readonly kind: "daemon-reload" };

/** Units and the actions on them. `at` is in milliseconds from the start, in ascending order. */
export interface UnitSet {
  /** No other set may run at the same time. */
  readonly alone: boolean;
  readonly units: readonly SetUnit[];
  readonly actions: readonly { readonly at: number; readonly action: Action }[];
}

/** The text of a unit file or a drop-in. */
export const textOf = ({ lines }: { readonly lines: readonly string[] }): string =>
  `${lines.join("\n")}\n`;

/** The name of the file for a unit. Instances use the file of their template. */
export const fileOf = (unit: SetUnit): string => unit.name.replace(/@[^.]*\./, "@.");

/** The directory of a unit's file. Drop-ins are in a directory that systemd searches. */
export const placeOf = (unit: SetUnit): string =>
  `${unit.outside === true ? OUTSIDE : UNIT_DIRECTORY}/${fileOf(unit)}`;

/** Name and text of the drop-in that keeps other units active while a set uses `isolate`. */
export const STAY = "50-stay.conf";
/** Text of the drop-in `STAY`. */
export const STAY_TEXT = "[Unit]\nIgnoreOnIsolate=yes\n";

/** A set that depends on the clock starts when the seconds are even. */
export const PHASE_MS = 2_000;

/** Whether the result of a set depends on its starting time. */
export const looksAtClock = (set: UnitSet): boolean =>
  set.units.some(({ lines, dropIns = [] }) =>
    [lines, ...dropIns.map((dropIn) => dropIn.lines)]
      .flat()
      .some((line) => /^OnCalendar=./.test(line)),
  );

/** Directory of the sets' unit files, */
export const UNIT_DIRECTORY = "/run/systemd/system";

/** and of those that have to be linked. */
export const OUTSIDE = "/run/oracle-outside";

/** Directory of the files that units of a set watch. */
export const FILES = "/run/oracle";

/**
 * The directory of one set's files, so that other sets don't notice changes there. It is named
 * after a unit of the set, because `renamed` replaces such names.
 */
export const folderOf = (unit: string): string => `${FILES}/${ownWord(unit)}z`;

/** The first word in the names of a set's units. */
export const ownWord = (unit: string): string => /^o[0-9]+[a-z][0-9]+/.exec(unit)?.[0] ?? unit;

/** The file that a unit of a set watches, creates or removes. */
export const fileBy = (unit: string): string => `${folderOf(unit)}/${unit.split(".")[0]}`;

/** The PIDFile= of a service of a set. */
export const pidFileOf = (unit: string): string => `${folderOf(unit)}/pid-${unit.split(".")[0]}`;

/** The FIFO of a socket unit. */
export const fifoOf = (unit: string): string => `${folderOf(unit)}/fifo-${unit}`;

/** Formats the set for people. */
export function describeSet(set: UnitSet): string {
  const units = set.units.flatMap(({ name, lines, masked, outside, dropIns = [] }) => [
    masked === true
      ? `# ${name} is masked`
      : `# ${outside === true ? `${OUTSIDE}/` : ""}${name}\n${lines.join("\n")}`,
    ...dropIns.map((dropIn) => `# ${name} and ${dropIn.name}\n${dropIn.lines.join("\n")}`),
  ]);
  const actions = set.actions.map(({ at, action }) => `${at} ms: ${describeAction(action)}`);
  return [...units, ...actions].join("\n");
}

function describeAction(action: Action): string {
  switch (action.kind) {
    case "job":
      return `${action.call} ${action.unit} (${action.mode})`;
    case "touch":
    case "remove":
      return `${action.kind} ${action.path}`;
    case "traffic":
    case "reset-failed":
      return `${action.kind} ${action.unit}`;
    case "drop-in":
      return `drop-in ${action.unit} ${action.dropIn.name}: ${action.dropIn.lines.join("; ")}`;
    case "install":
      return `${action.call} ${action.unit} (${action.runtime ? "runtime" : "etc"})`;
    case "link": {
      const words = [action.path, action.runtime ? "runtime" : "etc"];
      return `link ${words.join(" ")}${action.force ? " by force" : ""}`;
    }
    case "kill":
      return `kill ${action.unit} (${action.who} ${action.signal})`;
    case "daemon-reload":
      return action.kind;
  }
}

/**
 * The same set with new unit names that systemd doesn't know yet. Files are renamed accordingly.
 */
export function renamed(set: UnitSet, prefix: string): UnitSet {
  return JSON.parse(
    JSON.stringify(set).replace(/\bo[0-9]+[a-z][0-9]+([a-z])/g, `o${prefix}$1`),
  ) as UnitSet;
}
