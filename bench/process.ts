import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("../dist/bin/orrery.js", import.meta.url));

/** Makes Node print its peak memory, in KiB. */
const PEAK =
  "data:text/javascript,process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))";

export interface Measured {
  /** User and system time of all its threads. */
  readonly seconds: number;
  readonly megabytes: number;
  readonly out: string;
}

/** Runs Orrery as a user does. */
export function measureOrrery(home: string, ...words: readonly string[]): Measured {
  return measure(home, process.execPath, "--import", PEAK, PROGRAM, ...words) as Measured;
}

/** Like `measureOrrery`, for a command that may exit with 1 because it has found a problem, or with 3 because it cannot tell. A crash prints no answer. */
export function measureFinding(home: string, ...words: readonly string[]): Measured {
  const lenient = [
    "sh",
    "-c",
    '"$@"; case $? in 0|1|3) ;; *) false ;; esac',
    "sh",
    process.execPath,
  ];
  const measured = measure(home, ...lenient, "--import", PEAK, PROGRAM, ...words) as Measured;
  if (measured.out === "") throw new Error(`orrery ${words.join(" ")} printed nothing`);
  return measured;
}

/** Runs a program; null if it is missing. */
export function measure(home: string, ...words: readonly string[]): Measured | null {
  const env = { ...process.env, HOME: home, XDG_CONFIG_HOME: home };
  const script = '"$@" || exit; times >&2';
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script, "sh", ...words], {
    encoding: "utf8",
    env,
    maxBuffer: 2 ** 28,
  });
  if (status === 127) return null;
  if (status !== 0) throw new Error(`${words[0]} failed: ${stderr}`);
  return {
    seconds: childSeconds(stderr),
    megabytes: Math.round((Number(/peak (\d+)/.exec(stderr)?.[1]) * 1024) / 1e6),
    out: stdout,
  };
}

export interface Limited {
  /** The exit code; null if a signal, such as that of the limit, has ended the program. */
  readonly status: number | null;
  /** User and system time of all its threads. */
  readonly seconds: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program, and kills it once it has used this much CPU time. */
export function runLimited(
  cpuSeconds: number | "unlimited",
  words: readonly string[],
  cwd?: string,
): Limited {
  const script = `(ulimit -t ${cpuSeconds}; exec "$@"); status=$?; times >&2; exit $status`;
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script, "sh", ...words], {
    cwd,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    maxBuffer: 2 ** 28,
  });
  // A shell reports a signal as a status above 128.
  const isKilled = status === null || status > 128;
  return {
    status: isKilled ? null : status,
    seconds: childSeconds(stderr),
    stdout,
    stderr: stderr.replace(/(?:\d+m[\d.]+s\s+){4}$/, ""),
  };
}

/** Adds the user and system time of a shell's children, which are on the last line that `times` prints. */
export function childSeconds(output: string): number {
  const times = [...output.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  return times.reduce(
    (sum, [, minutes, seconds]) => sum + Number(minutes) * 60 + Number(seconds),
    0,
  );
}
