import type { InvariantMode } from "../../../core/checks/cluster/index.js";
import type { OptionsFileFlags } from "../../flags/options-file.js";
import { hasPrograms, type ProgramFlags, whyNotForProgram } from "../../flags/program-options.js";
import type { ScenarioFlags } from "../../flags/scenario.js";

/** Options of `orrery check`. */
export interface CheckFlags extends ScenarioFlags, ProgramFlags, OptionsFileFlags {
  /** Real time, in µs. */
  readonly for?: number;
  readonly seeds?: number;
  /** Absent: as thorough as the length of the scenario allows. */
  readonly invariants?: InvariantMode | undefined;
  readonly from: number;
  readonly workers: number;
  readonly keepGoing?: true;
  readonly shrink: boolean;
  readonly json?: true;
  readonly junit?: string;
  readonly failures?: string;
  /** A shell command, of which copies run in real time. */
  readonly exec?: string;
  readonly queue?: string;
  /** The folder for the log, the scenario and the test of the failure. */
  readonly out?: string;
  readonly overwrite?: true;
}

/** What is checked. */
export type Mode = "scenario" | "suite" | "properties" | "program" | "exec";

export function modeOf(paths: readonly string[], flags: CheckFlags): Mode {
  if (flags.exec !== undefined) return "exec";
  if (hasPrograms(flags)) return "program";
  if (flags.properties !== undefined) return "properties";
  return paths.length === 1 && flags.for === undefined ? "scenario" : "suite";
}

/** Whether the user has given an option, with a value that matters. */
type Given = (flags: CheckFlags, isTyped: (name: keyof CheckFlags) => boolean) => boolean;

/** The options that cannot work in some modes, and why. All others work in every mode. */
const REFUSALS: readonly (readonly [
  modes: readonly Mode[] | "all",
  option: string,
  given: Given,
  reason: string,
])[] = [
  [
    ["exec"],
    "--procfile <file>",
    ({ procfile }) => procfile !== undefined,
    "--exec runs a real command in place of simulated servers",
  ],
  [
    ["exec"],
    "--compose <file>",
    ({ compose }) => compose !== undefined,
    "--exec runs a real command in place of simulated servers",
  ],
  [
    ["exec"],
    "--program <file>",
    ({ program }) => program !== undefined,
    "--exec runs a real command in place of a simulated program",
  ],
  [
    ["exec"],
    "--upgrade-to <file>",
    ({ perProgram = [] }) => perProgram.flat().some(({ option }) => option.name() === "upgrade-to"),
    "only a simulated program can be upgraded, with --program",
  ],
  [
    ["exec"],
    "--queue <url>",
    ({ queue }) => queue !== undefined,
    "--exec starts its processes on this machine",
  ],
  [
    ["exec"],
    "--workers <n>",
    ({ workers }, isTyped) => isTyped("workers") && workers > 1,
    "--exec runs one seed at a time, because copies of the command share this machine's files and ports",
  ],
  [
    ["exec"],
    "--invariants <when>",
    ({ invariants }) => invariants !== undefined && invariants !== "cluster",
    "--exec checks only the invariants, because self-checks would not keep up with real time",
  ],
  [
    ["exec"],
    "--quiet-time <mode>",
    ({ quietTime }) => quietTime !== undefined,
    "--exec runs in real time, of which nothing can be skipped",
  ],
  [
    ["exec"],
    "--file-system <name>",
    ({ fileSystem }) => fileSystem !== undefined,
    "the processes of --exec use your real files",
  ],
  [["exec"], "--date <day>", ({ date }) => date !== undefined, "--exec runs in real time"],
  [["exec"], "--spin-at <place>", ({ spinAt }) => spinAt !== undefined, "--exec runs in real time"],
  [
    "all",
    "--queue <url>",
    (flags) => flags.queue !== undefined && flags.for !== undefined,
    "a queue hands out a number of seeds; give --seeds instead of --for",
  ],
  [
    ["exec", "suite"],
    "--failures <folder>",
    ({ failures }) => failures !== undefined,
    "it needs one subject whose runs repeat",
  ],
  [
    "all",
    "--failures <folder>",
    ({ failures, goTest }) => failures !== undefined && goTest !== undefined,
    "a seed of Go's tests gives another schedule after each change",
  ],
  [
    ["suite"],
    "--queue <url>",
    ({ queue }) => queue !== undefined,
    "a queue hands out the seeds of one scenario",
  ],
];

/** Says why this command line cannot be carried out; null if it can. */
export function whyRefused(
  paths: readonly string[],
  flags: CheckFlags,
  isTyped: (name: keyof CheckFlags) => boolean,
): string | null {
  const mode = modeOf(paths, flags);
  for (const [modes, option, given, reason] of REFUSALS) {
    if ((modes === "all" || modes.includes(mode)) && given(flags, isTyped)) {
      return `option '${option}' cannot be used here: ${reason}`;
    }
  }
  const refusal = whyNotForProgram(flags);
  if (refusal !== null) return refusal;
  if (flags.goTest !== undefined && paths.length > 0)
    return "option '--go-test <package>' takes one package or pattern, and no scenario";
  if (mode === "properties" && paths.length !== 1) {
    return "option '--properties <file>' needs one scenario, or --program or --exec";
  }
  if (mode !== "exec") return null;
  return flags.properties === undefined || paths.length > 1 || process.platform === "win32"
    ? "option '--exec <command>' needs '--properties <file>', at most one scenario, and Linux or macOS"
    : null;
}
