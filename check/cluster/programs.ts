import { existsSync, realpathSync } from "node:fs";
import { basename, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { programNames } from "../../core/host/index.js";
import type { Micros } from "../../core/kernel/index.js";
import {
  isExecutable,
  isGoProgram,
  ONLY_UNIT_HEAD,
  type PluginSpec,
  plainHost,
  quoted,
  troubledTime,
  writeDuration,
} from "../../sim/scenario/index.js";

/** How a program runs. */
export interface ProgramOptions {
  /** Number of copies, 3. Each has a host of its own, named after the unit: `worker-1`, `worker-2`, … */
  readonly copies?: number;
  /** Arguments after the program's file. */
  readonly args?: readonly string[];
  /** Variables of its environment. It gets none of the test's. */
  readonly environment?: Readonly<Record<string, string>>;
  /** `Restart=` of its unit, `always`. A restart comes after a second. */
  readonly restart?: "always" | "on-failure" | "no";
  /** TCP ports at which the other programs reach its first copy as `localhost`. */
  readonly serves?: readonly number[];
  /** Path or URL of its next version, which each run rolls out host by host. */
  readonly upgradeTo?: string | URL;
  /** Whether odd seeds roll that upgrade back, true. */
  readonly rollback?: boolean;
}

/** How one version of a program is started. */
interface Start extends Pick<ProgramOptions, "args" | "environment"> {
  readonly engine?: PluginSpec["engine"];
}

/** A program of a cluster. */
export interface Program extends ProgramOptions, Start {
  readonly unit: string;
  /** From the working directory. */
  readonly path: string;
  /** The same for `upgradeTo`. */
  readonly nextPath?: string;
  /** Of a line of a Procfile: its only host, and how the next checkout starts it. */
  readonly host?: string;
  /** The programs that such a line runs before its server. */
  readonly tools?: readonly Pick<Program, "path" | "engine">[];
  readonly nextLine?: Start & Pick<Program, "sleepSeconds">;
  /** How long such a line waits before each start. */
  readonly sleepSeconds?: number;
  /** Of a container, whose path is no file. */
  readonly spec?: PluginSpec;
  /** The time from the signal of a stop to SIGKILL. */
  readonly stopMs?: number;
  /** Of a line or a container: what replaces it in the drills of an upgrade. Absent if it stays, or is removed. */
  readonly successor?: Program;
  /** Whether only the next version has it, so that it does not start by itself. */
  readonly isAdded?: true;
}

const COPIES_MAX = 50;

export function checkCopies(copies: number, refuse: (problem: string) => never): void {
  if (!Number.isInteger(copies) || copies < 1 || copies > COPIES_MAX)
    refuse(`copies is ${copies}; expected a number from 1 to ${COPIES_MAX}`);
}

/** @throws TypeError if the name or an option is wrong */
export function programOf(unit: string, file: string | URL, options: ProgramOptions): Program {
  const refuse = (problem: string): never => {
    throw new TypeError(`program(${JSON.stringify(unit)}): ${problem}`);
  };
  const {
    copies = 3,
    args,
    environment,
    restart,
    serves = [],
    upgradeTo,
    rollback,
    ...others
  } = options;
  if (!/^[a-z][a-z0-9-]*\.service$/.test(unit)) refuse("expected a name such as worker.service");
  if (!isFile(file) || (upgradeTo !== undefined && !isFile(upgradeTo))) {
    refuse("expected the path or URL of a file, because each process loads it afresh");
  }
  checkCopies(copies, refuse);
  if (!Array.isArray(serves))
    refuse(`serves is ${serves}; expected a list of ports, such as [6379]`);
  for (const key of Object.keys(others)) {
    refuse(
      `there is no option ${key}; expected copies, args, environment, restart, serves, upgradeTo or rollback`,
    );
  }
  const program = { ...options, unit, path: pathOf(file), engine: engineOfFile(pathOf(file)) };
  if (upgradeTo === undefined) {
    return rollback === undefined ? program : refuse("the option rollback needs upgradeTo");
  }
  const nextPath = pathOf(upgradeTo);
  if (isSameFile(program.path, nextPath)) {
    refuse("upgradeTo is the program's own file; expected the file of its next version");
  }
  return { ...program, nextPath };
}

const isFile = (file: unknown): boolean => typeof file === "string" || file instanceof URL;

/** The path of a program from the working directory. It ends with a name, also for the Go package `.`. */
export function pathOf(file: string | URL): string {
  const isUrl = typeof file !== "string" || file.startsWith("file:");
  const whole = resolve(isUrl ? fileURLToPath(file) : file);
  return join(relative(".", resolve(whole, "..")), basename(whole)).replaceAll(sep, "/");
}

/** Whether two paths lead to one file. Equal contents are not enough, because two versions may differ only in their imports. */
function isSameFile(one: string, other: string): boolean {
  const real = (path: string): string => (existsSync(path) ? realpathSync(path) : resolve(path));
  return real(one) === real(other);
}

/** The files of programs and of their next versions, each once. */
export function filesOf(programs: readonly Program[]): string[] {
  return [
    ...new Set(
      programs.flatMap(({ path, successor, nextPath = successor?.path ?? path, tools = [] }) => [
        path,
        nextPath,
        ...tools.map((tool) => tool.path),
      ]),
    ),
  ];
}

const engineOfFile = (path: string): Start["engine"] => (isExecutable(path) ? "native" : undefined);

/** The engine of one of these files. If one line runs it natively, all do. */
export function engineOf(programs: readonly Program[], file: string): Start["engine"] {
  for (const { path, engine, nextPath, nextLine } of programs) {
    if (path === file && engine !== undefined) return engine;
    if (nextPath === file) return nextLine === undefined ? engineOfFile(file) : nextLine.engine;
  }
  return programs
    .flatMap(({ tools = [] }) => tools)
    .find(({ path, engine }) => path === file && engine)?.engine;
}

/** @param files - of all programs of the cluster, among which each has a name of its own */
function commandOf(path: string, { args = [], engine }: Start, files: readonly string[]): string {
  const words = [`/opt/${programNames(files)[files.indexOf(path)]}`, ...args].map((word) =>
    quoted(String(word)).replaceAll("$", "$$$$"),
  );
  return [...(engine === "native" || isGoProgram(path) ? [] : ["/usr/bin/node"]), ...words].join(
    " ",
  );
}

const environmentOf = ({ environment = {} }: ProgramOptions): string[] =>
  Object.entries(environment).map((entry) => `Environment=${quoted(entry.join("="))}`);

const sleepOf = ({ sleepSeconds }: Pick<Program, "sleepSeconds">): string[] =>
  sleepSeconds ? [`ExecStartPre=/usr/bin/sleep ${sleepSeconds}`] : [];

function unitText(program: Program, files: readonly string[]): string {
  const { path, nextPath, restart = "always" } = program;
  return [
    "[Service]",
    ...sleepOf(program),
    `ExecStart=${commandOf(path, program, files)}`,
    // systemd's 90 s for a process that ignores SIGTERM would outlast the run.
    ...(nextPath === undefined ? [] : ["TimeoutStopSec=5"]),
    // For systemd, 0 means no limit.
    ...(program.stopMs === undefined ? [] : [`TimeoutStopSec=${Math.max(1, program.stopMs)}ms`]),
    ...environmentOf(program),
    `Restart=${restart}`,
    "RestartSec=1",
    "StartLimitInterval=0",
    "",
  ].join("\n");
}

/** By host, the drop-ins of an upgrade. @param hosts - those of the next version */
export function dropInsOf(
  programs: readonly Program[],
  files: readonly string[],
  hosts: readonly string[],
): Record<string, string> {
  const resets = "[Service]\nExecStartPre=\nExecStart=\nEnvironment=\n";
  const entries = programs.flatMap(({ host, successor }) => {
    if (host === undefined || (successor === undefined && hosts.includes(host))) return [];
    return [[host, successor ? resets + unitText(successor, files) : "# removed\n"]];
  });
  return Object.fromEntries(entries);
}

/** The name by which a scenario means the hosts of a program. */
export const groupOf = ({ unit, host }: Program): string => host ?? unit.replace(/\.service$/, "");

/**
 * Returns the groups of hosts that run programs, as a scenario file has them.
 *
 * @param isMinimal - whether each host boots straight into its program, because booting an OS costs more than many programs do
 */
export function programGroups(
  programs: readonly Program[],
  files: readonly string[],
  isMinimal = false,
): Readonly<Record<string, unknown>>[] {
  return programs.map((program, i) => {
    const start = program.isAdded ? {} : { command: "start" };
    const content = unitText(program, files);
    const units = [{ name: program.unit, ...start, content }];
    const image = isMinimal && {
      cloud_config: undefined,
      only_unit: { name: program.unit, content: ONLY_UNIT_HEAD + content },
    };
    const names =
      program.host === undefined
        ? { group: groupOf(program), count: program.copies ?? 3 }
        : { name: program.host };
    return { ...names, ...plainHost(i, units), ...image };
  });
}

/** Returns the key `localhost` of a scenario file, if a program needs it. @throws TypeError if two programs serve one port */
export function servedPorts(programs: readonly Program[]): { localhost?: Record<number, string> } {
  const localhost: Record<number, string> = {};
  for (const program of programs) {
    for (const port of new Set(program.serves)) {
      if (port in localhost)
        throw new TypeError(
          `${program.unit} and another program serve the port ${port}; expected only one`,
        );
      localhost[port] = `${groupOf(program)}-1`;
    }
  }
  return Object.keys(localhost).length === 0 ? {} : { localhost };
}

/** Returns the entries of a timeline that upgrade programs. They take the time of the default faults, so the run ends in calm. */
export function programUpgrades(
  programs: readonly Program[],
  files: readonly string[],
  duration: Micros,
): Readonly<Record<string, unknown>>[] {
  const { from, until } = troubledTime(duration);
  const settings = programs.flatMap(({ host, nextPath, nextLine, sleepSeconds }) => {
    if (nextPath === undefined || nextLine === undefined) return [];
    const command = `ExecStart=${commandOf(nextPath, nextLine, files)}`;
    const sleep = [...(sleepSeconds ? ["ExecStartPre="] : []), ...sleepOf(nextLine)];
    return [[host, [...sleep, "ExecStart=", command, ...environmentOf(nextLine), ""].join("\n")]];
  });
  const lines = settings.map(([host]) => host);
  return programs.flatMap((program) => {
    const { host, unit, nextPath, rollback } = program;
    // One entry moves all lines of a Procfile, so that they take turns.
    if (nextPath === undefined || lines.indexOf(host) > 0) return [];
    return {
      at: writeDuration(from),
      do: "upgrade-program",
      unit,
      hosts: groupOf(program),
      command: commandOf(nextPath, program, files),
      within: writeDuration(until - from),
      rollback,
      ...(host !== undefined && { hosts: lines, settings: Object.fromEntries(settings) }),
    };
  });
}
