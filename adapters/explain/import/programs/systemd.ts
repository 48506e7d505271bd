import { type Fields, textOf } from "../../../../core/view/index.js";
import type { Entry } from "../entry.js";
import type { Message, Program, Said } from "../program.js";
import { lastLines, lastWords, reportsSignal } from "./last-words.js";
import { quoted, quoting, row } from "./said.js";

const NAME = String.raw`[\w:@.\\-]{1,255}\.(?:service|socket|target|device|mount|automount|swap|timer|path|slice|scope)`;
const UNIT = `(?<unit>${NAME})`;

/** systemd names a unit by its description, from version 250 on also by its name. */
const TITLE = String.raw`(?:${UNIT}(?: - .*?)?|(?<description>.+?))\.{0,3}$`;

/** A message about a unit. The colon came with version 220. */
const about = (text: string): RegExp => new RegExp(`^${UNIT}:? ${text}`);

/** On a console, systemd puts a status such as `[DEPEND]` in front. */
const STATUS = String.raw`^(?:\[[A-Z ]{4,6}\] )?`;

const titled = (verb: string): RegExp => new RegExp(`${STATUS}${verb} ${TITLE}`);

/** Logins and containers come and go by the thousand, and their failures harm no service. */
const PASSING =
  /^(?:session-|user(?:-runtime-dir)?@|sshd@|systemd-coredump@|run-|Session \w+ of [Uu]ser|User (?:Manager|Runtime Directory|Slice)|OpenSSH per-connection|libcontainer |Process Core Dump)|\.(?:scope|slice)$|^var-lib-(?:docker|kubelet|containers?d?)-/;

/** A mount from fstab has its path as its description, and `systemd-escape --path` of that as its name. */
function mountAt(description: string): string {
  if (!/^\/(?!dev\/|sys\/|swap)[\w./-]+$/.test(description)) return "";
  return `${description.slice(1).replaceAll("-", "\\x2d").replaceAll("/", "-")}.mount`;
}

/** The name of the unit; if the message has only its description, the pass `nameUnits` looks for the name. */
function subject(groups: Readonly<Record<string, string>>, entry: Entry): Fields | null {
  const { fields, message, original } = entry;
  // Every program says "Starting", but systemd says it without the prefix of a logger.
  if (message !== original && entry.program !== "systemd") return null;
  const unit = groups.unit || textOf(fields, "UNIT") || textOf(fields, "USER_UNIT");
  const description = quoted(groups.description ?? "");
  const name = unit || mountAt(description);
  if (PASSING.test(name || description)) return null;
  return name === "" ? { description } : { unit: name };
}

function state(match: RegExp, active: string, sub: string, result = "success"): Message {
  return {
    match,
    says: (groups, entry) => {
      const who = subject(groups, entry);
      const limit = groups.limit ? { limit: groups.limit } : {};
      const where = entry.message.startsWith("[") && { isOnConsole: true };
      const data = { ...who, active, sub, result: groups.result ?? result, ...limit, ...where };
      return who && { kind: "systemd.unit", data };
    },
  };
}

/** Adds the last words of the process to the fact of a failure. */
function withWords({ match, says }: Message): Message {
  return {
    match,
    says: (groups, entry, context) => {
      const said = [says?.(groups, entry, context) ?? []].flat();
      if (said.length === 0) return null;
      const { unit = "" } = groups;
      const lines = lastLines(unit, entry, context);
      const quotes = lines.length > 0 && { lastLines: lines };
      return [
        ...lastWords(unit, entry, context),
        ...said.map((fact) => ({ ...fact, data: { ...fact.data, ...quotes } })),
      ];
    },
  };
}

const failure = (match: RegExp, result: string): Message =>
  withWords(state(match, "failed", "failed", result));

function job(match: RegExp, result: string): Message {
  return {
    match,
    says: (groups, entry) => {
      const who = subject(groups, entry);
      const data = { ...who, job: "start", result: groups.result ?? result };
      return who && { kind: "systemd.job", data };
    },
  };
}

const RESULTS: Readonly<Record<string, string>> = {
  exited: "exit-code",
  killed: "signal",
  dumped: "core-dump",
};

function exit(groups: Readonly<Record<string, string>>, entry: Entry): Said | null {
  const { code = "", status = "", name = "" } = groups;
  const who = subject(groups, entry);
  if (who === null || (code === "exited" && status === "0")) return null;
  const how = { code, status: Number(status), ...(code === "exited" ? {} : { signal: name }) };
  const data = { ...who, active: "failed", sub: "failed", result: RESULTS[code], ...how };
  return { kind: "systemd.unit", data };
}

/** systemd takes an end by SIGTERM for a success, whoever sent it. Only the last words of the process show the signal. */
const CLEAN_END: Message = {
  match: about(String.raw`(?:Deactivated successfully|Succeeded)\.`),
  says: (groups, entry, context) => {
    const who = subject(groups, entry);
    if (who === null) return null;
    const { unit = "" } = groups;
    // A socket or a timer has the name of its service, but no process.
    const isSignalled = unit.endsWith(".service") && reportsSignal(unit, entry, context);
    const signal = isSignalled && { isSignalled };
    const data = { ...who, active: "inactive", sub: "dead", result: "success", ...signal };
    return { kind: "systemd.unit", data };
  },
};

/** The target, its shell, and the greeting of that shell, which is all that a quiet console shows. */
const EMERGENCY = new RegExp(
  String.raw`${STATUS}(?:(?:Reached target|Started) (?:emergency\.(?:target|service)|Emergency (?:Mode|Shell))|(?:You are in|Welcome to|Entering) emergency mode)`,
);

/** The failure in the head of `systemctl status` counts only if the journal's lines below it lack it. */
const STATUS_HEAD: Message = {
  match: new RegExp(String.raw`^(?:\S{1,3} )?${UNIT}(?: - .*)?\nLoaded: `),
  says: ({ unit }, { message }) => {
    const result = /^Active: (?:failed|activating \(auto-restart\)) \(Result: ([\w-]+)\)/m.exec(
      message,
    )?.[1];
    const data = { unit, active: "failed", sub: "failed", result, isOfStatus: true };
    return result === undefined ? null : { kind: "systemd.unit", data };
  },
};

/** The service manager, from version 208 on. The texts are those of `src/core/{job,service,unit,transaction}.c`. */
export const SYSTEMD: Program = {
  name: "systemd",
  tags: /^(?:systemd|systemd-shutdown|init|\(.*\))$/,
  messages: [
    row(
      /^(?:Reached target|Starting) (?:reboot\.target - )?(?:System )?Reboot\.*$/,
      "host.rebooting",
    ),
    row(/^Reached target (?:poweroff\.target - )?(?:System )?Power[- ]Off/, "host.powering-off"),
    row(/^(?:Shutting down\.$|Syncing filesystems and block devices)/, "host.stopping"),
    row(/^Stopp(?:ed|ing) (?:target )?(?:multi-user\.target|Multi-User System)/, "host.stopping"),
    row(/^(?:Forcibly r|R)ebooting(?::| as result of) (?<reason>.+)/, "host.rebooting"),
    STATUS_HEAD,
    row(
      new RegExp(String.raw`${STATUS}Reached target (?:multi-user\.target|Multi-User System)`),
      "host.started",
    ),
    row(EMERGENCY, "host.emergency"),
    row(/^Time has been changed/, "host.clock-set"),
    { match: /^(?:(?:Reached|Stopped) target|(?:Created|Removed) slice|Listening on|Closed) / },
    state(new RegExp(`^Mounted (?=/|${NAME} - /)${TITLE}`), "active", "mounted"),
    { match: /^(?:(?:Unm|M)ount(?:ed|ing)|Found device|Set up automount|Startup finished) / },
    state(titled("Starting"), "activating", "start"),
    state(titled("Started"), "active", "running"),
    state(titled("Finished"), "inactive", "dead"),
    state(titled("Stopping"), "deactivating", "stop"),
    state(titled("Stopped"), "inactive", "dead"),
    CLEAN_END,
    withWords({
      match: about(
        String.raw`(?:[Mm]ain|[Cc]ontrol|[Mm]ount) process exited, code=(?<code>exited|killed|dumped),? status=(?<status>\d+)(?:/(?<name>\w+))?`,
      ),
      says: exit,
    }),
    failure(about(String.raw`Failed with result '(?<result>[\w-]+)'`), ""),
    failure(about(String.raw`[Ww]atchdog timeout(?: \(limit (?<limit>[^)]+)\))?`), "watchdog"),
    failure(about(String.raw`(?:[Ss]tart(?:-pre|-post)? )?operation timed out\. Term`), "timeout"),
    row(
      /^\S+\.(?:slice|scope): A process of this unit has been killed by the OOM/,
      "host.out-of-memory",
    ),
    failure(about("A process of this unit has been killed by the OOM killer"), "oom-kill"),
    failure(about("systemd-oomd killed"), "oom-kill"),
    failure(about("[Ss]tart request repeated too quickly"), "start-limit-hit"),
    failure(new RegExp(`^[Ss]tart request repeated too quickly for ${UNIT}`), "start-limit-hit"),
    failure(about(String.raw`(?:Unit entered failed state|failed)\.$`), ""),
    failure(new RegExp(`^Unit ${UNIT} entered failed state`), ""),
    state(
      about(
        String.raw`(?:Scheduled restart job|(?:Service )?(?:hold-?off time over|RestartSec=\S+ expired))`,
      ),
      "activating",
      "auto-restart",
      "",
    ),
    job(titled("Failed to (?:start|mount|listen on)"), "failed"),
    job(titled("Dependency failed for"), "dependency"),
    job(titled("Timed out (?:waiting for device|starting|mounting)"), "timeout"),
    job(new RegExp(`Job ${UNIT}/start failed with result '(?<result>dependency|timeout)'`), ""),
    job(new RegExp(`Job ${UNIT}/start timed out`), "timeout"),
    row(new RegExp(`Found (?:ordering cycle|dependency) on ${UNIT}/`), "systemd.cycle-found"),
    row(/Found ordering cycle: (?<units>.+)/, "systemd.cycle-found"),
    row(
      new RegExp(String.raw`Job ${UNIT}/\S+ deleted to break ordering cycle`),
      "systemd.cycle-broken",
    ),
    row(new RegExp(`Breaking ordering cycle by deleting job ${UNIT}/`), "systemd.cycle-broken"),
    row(new RegExp(`Ordering cycle found, skipping ${TITLE}`), "systemd.cycle-broken"),
    row(/Unable to break cycle|Transaction order is cyclic/, "systemd.cycle-broken"),
    quoting(
      about(
        "(?:Failed (?:at step (?:EXEC|USER|GROUP|CHDIR)|to (?:load environment files|locate executable|determine user credentials))|Unable to locate executable|Service (?:has (?:no|more than one)|lacks both) ExecStart=|Unit configuration has fatal error)",
      ),
      "host.settings-rejected",
    ),
    row(/^Reloading(?:\.+$| requested)/, "systemd.reloaded"),
    // A stop that takes too long ends in a kill, which the pass `joinFailures` does not count as a failure.
    {
      match: about(
        String.raw`(?:Consumed |Changed |cgroup is empty|Killing process|(?:State '[\w-]+'|[Ss]top[\w-]*) timed out)`,
      ),
    },
  ],
};

export const LOGIND: Program = {
  name: "systemd-logind",
  tags: /^systemd-logind$/,
  messages: [
    row(/^(?:System is rebooting|The system will reboot now)/, "host.rebooting"),
    row(
      /^(?:System is (?:powering down|halting)|The system will power off now)/,
      "host.powering-off",
    ),
    row(/^Power key pressed/, "host.powering-off", { reason: "the power key was pressed" }),
    { match: /^(?:New session|Removed session|Session \w+ logged out|New seat|Watching system)/ },
  ],
};

export const JOURNALD: Program = {
  name: "systemd-journald",
  tags: /^(?:systemd-journald?|journal|systemd-fsck|fsck.*)$/,
  messages: [
    row(/^Journal stopped/, "journal.stopped"),
    row(/^Journal started/, "journal.started"),
    row(/^Runtime [Jj]ournal /, "journal.opened"),
    row(/^Suppressed (?<count>\d+) messages from (?<unit>\S+)/, "journal.suppressed"),
    quoting(
      /corrupted or uncleanly shut down|Dirty bit is set|: recovering journal$|was not cleanly unmounted/,
      "host.unclean-boot",
    ),
    { match: /^(?:System|Permanent) [Jj]ournal |^Time spent on flushing|^Received / },
  ],
};
