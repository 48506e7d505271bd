import { basename, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";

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
}

/** A program of a cluster. */
export interface Program extends ProgramOptions {
  readonly unit: string;
  /** From the working directory. */
  readonly path: string;
}

const COPIES_MAX = 50;

/** @throws TypeError if the name or an option is wrong */
export function programOf(unit: string, file: string | URL, options: ProgramOptions): Program {
  const refuse = (problem: string): never => {
    throw new TypeError(`program(${JSON.stringify(unit)}): ${problem}`);
  };
  const { copies = 3, args, environment, restart, ...others } = options;
  if (!/^[a-z][a-z0-9-]*\.service$/.test(unit)) refuse("expected a name such as worker.service");
  if (typeof file !== "string" && !(file instanceof URL)) {
    refuse("expected the path or URL of a file, because each process loads it afresh");
  }
  if (!Number.isInteger(copies) || copies < 1 || copies > COPIES_MAX) {
    refuse(`copies is ${copies}; expected a number from 1 to ${COPIES_MAX}`);
  }
  for (const key of Object.keys(others)) {
    refuse(`there is no option ${key}; expected copies, args, environment or restart`);
  }
  const isUrl = typeof file !== "string" || file.startsWith("file:");
  return { ...options, unit, path: relative(".", resolve(isUrl ? fileURLToPath(file) : file)) };
}

/** Quotes a word for a unit file. */
const quoted = (word: string): string => JSON.stringify(word).replaceAll("%", "%%");

function unitText({ path, args = [], environment = {}, restart = "always" }: Program): string {
  const words = [`/opt/${basename(path)}`, ...args].map((word) =>
    quoted(String(word)).replaceAll("$", "$$$$"),
  );
  return [
    "[Service]",
    `ExecStart=/usr/bin/node ${words.join(" ")}`,
    ...Object.entries(environment).map((entry) => `Environment=${quoted(entry.join("="))}`),
    `Restart=${restart}`,
    "RestartSec=1",
    "StartLimitInterval=0",
    "",
  ].join("\n");
}

/** Returns the groups of hosts that run programs, as a scenario file has them. */
export function programGroups(programs: readonly Program[]): Readonly<Record<string, unknown>>[] {
  return programs.map((program, i) => {
    const units = [{ name: program.unit, command: "start", content: unitText(program) }];
    const coreos = { update: { "reboot-strategy": "off" }, units };
    return {
      group: program.unit.replace(/\.service$/, ""),
      count: program.copies ?? 3,
      address: `10.0.${i + 2}.1`,
      member: false,
      os: { version: "1000.0.0" },
      boot: "1s..2s",
      cloud_config: `#cloud-config\n${JSON.stringify({ coreos })}\n`,
    };
  });
}
