import type { JobMode, KillSignal, SystemdRequest } from "../models/systemd/index.js";

/** What a command line of systemctl, reboot, poweroff or shutdown asks for. Source: systemctl(1). */
export interface SystemctlCommand {
  readonly verb: string;
  readonly calls: readonly SystemdRequest[];
  /** Whether it waits for the jobs that it queues. */
  readonly blocks: boolean;
}

/** Verbs that end the boot. */
export const HALTS: Readonly<Record<string, "reboot" | "power-off">> = {
  reboot: "reboot",
  kexec: "reboot",
  "soft-reboot": "reboot",
  poweroff: "power-off",
  halt: "power-off",
};

type JobCall = Extract<SystemdRequest, { readonly mode: JobMode }>["call"];

const JOBS: ReadonlyMap<string, JobCall> = new Map([
  ["start", "start"],
  ["stop", "stop"],
  ["restart", "restart"],
  ["try-restart", "try-restart"],
  ["condrestart", "try-restart"],
  ["reload", "reload"],
  ["reload-or-restart", "reload-or-restart"],
  ["try-reload-or-restart", "reload-or-try-restart"],
  ["reload-or-try-restart", "reload-or-try-restart"],
  ["force-reload", "reload-or-try-restart"],
]);

const SIGNALS: ReadonlyMap<string, KillSignal> = new Map(
  (
    [
      ["SIGHUP", 1],
      ["SIGINT", 2],
      ["SIGQUIT", 3],
      ["SIGABRT", 6],
      ["SIGKILL", 9],
      ["SIGUSR1", 10],
      ["SIGUSR2", 12],
      ["SIGTERM", 15],
    ] as const
  ).flatMap(([name, number]) =>
    [name, name.slice(3), `${number}`].map((key) => [key, name] as const),
  ),
);

const VALUED = new Set([
  "s",
  "signal",
  "kill-who",
  "kill-whom",
  "job-mode",
  "message",
  "n",
  "lines",
]);

/** Flags that are modelled, or that change only the output. */
const FLAGS = new Set([
  ...VALUED,
  ..."now runtime no-block no-reload no-ask-password no-pager no-wall system q quiet f force l full i ignore-inhibitors".split(
    " ",
  ),
]);

const MODES: readonly JobMode[] = ["replace", "fail", "isolate"];

const UNIT_TYPE = /\.(?:service|socket|target|timer|path|mount|automount|swap|slice|scope|device)$/;

/** Whether a program is systemctl, or one of its other names. */
export const isSystemctl = (program: string): boolean =>
  /^(?:systemctl|reboot|poweroff|halt|shutdown)$/.test(program);

/**
 * Reads a command line. Returns null if it is not modelled, such as a pattern for units or a shutdown at a later time.
 *
 * @param program - base name of the executable, for which `isSystemctl` holds
 */
export function systemctlCommand(
  program: string,
  args: readonly string[],
): SystemctlCommand | null {
  if (program === "shutdown") {
    if (!args.includes("now") && !args.includes("+0")) return null;
    const verb = args.includes("-r") || args.includes("--reboot") ? "reboot" : "poweroff";
    return { verb, calls: [], blocks: false };
  }
  if (program !== "systemctl") return { verb: program, calls: [], blocks: false };
  const flags = new Map<string, string>();
  const words: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const [, name, value] = /^--?([\w-]+)(?:=(.*))?$/s.exec(args[at] ?? "") ?? [];
    if (name === undefined) words.push(args[at] ?? "");
    else if (!FLAGS.has(name)) return null;
    else flags.set(name, value ?? (VALUED.has(name) ? (args[++at] ?? "") : ""));
  }
  const [verb = "", ...names] = words;
  if (names.some((name) => /[*?[]/.test(name))) return null;
  const suffix = verb === "isolate" ? ".target" : ".service";
  const units = names.map((name) => (UNIT_TYPE.test(name) ? name : `${name}${suffix}`));
  const calls = callsOf(verb, units, flags);
  return calls === null ? null : { verb, calls, blocks: !flags.has("no-block") };
}

function callsOf(
  verb: string,
  units: readonly string[],
  flags: ReadonlyMap<string, string>,
): readonly SystemdRequest[] | null {
  if (Object.hasOwn(HALTS, verb)) return [];
  if (verb === "daemon-reload" || verb === "daemon-reexec") return [{ call: "daemon-reload" }];
  const mode = MODES.find((one) => one === (flags.get("job-mode") ?? "replace"));
  if (units.length === 0 || mode === undefined) return null;
  const jobs = (call: JobCall, how = mode) => units.map((unit) => ({ call, unit, mode: how }));
  const job = JOBS.get(verb);
  if (job !== undefined) return jobs(job);
  switch (verb) {
    case "isolate":
      return jobs("start", "isolate");
    case "is-active":
    case "is-failed":
    case "status":
      return [{ call: "list-units", units }];
    case "reset-failed":
      return units.map((unit) => ({ call: verb, unit }));
    case "kill": {
      const signal = SIGNALS.get(flags.get("s") ?? flags.get("signal") ?? "TERM");
      const whom = flags.get("kill-whom") ?? flags.get("kill-who");
      const who = whom === "main" || whom === "control" ? whom : "all";
      return signal === undefined ? null : units.map((unit) => ({ call: verb, unit, who, signal }));
    }
    case "enable":
    case "disable":
    case "mask":
    case "unmask": {
      const isNow = flags.has("now") && verb !== "unmask";
      return [
        ...units.map((unit) => ({ call: verb, unit, runtime: flags.has("runtime") })),
        ...(flags.has("no-reload") ? [] : [{ call: "daemon-reload" } as const]),
        ...(isNow ? jobs(verb === "enable" ? "start" : "stop") : []),
      ];
    }
    default:
      return null;
  }
}
