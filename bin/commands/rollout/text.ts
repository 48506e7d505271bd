import { printableJson } from "../../../adapters/terminal/index.js";
import { BACKENDS, PATCH_LOG } from "../../../adapters/twin/steps/index.js";
import { type TimedRollout, tookText } from "../../../core/checks/compare/index.js";
import {
  type EndCause,
  type HostLook,
  type Preview,
  parseReason,
  type RolloutConfig,
  type RolloutEnded,
  type RolloutFact,
} from "../../../core/operate/rollout/index.js";
import {
  aligned,
  capitalised,
  counted,
  factSentence,
  groupBy,
  HostNames,
  isMinorFact,
  plural,
  printable,
} from "../../../core/view/index.js";
import type { Rehearsal } from "../../../sim/twin/index.js";
import { nameRanges } from "../../../viz/status/index.js";
import { type Ending, EXIT } from "../../terminal/exit.js";
import { shellLine } from "../../terminal/invocation.js";

const ENDINGS = {
  done: "passed",
  halted: "failed",
  refused: EXIT.badInput,
  stopped: "unknown",
} as const;

export const endingOf = ({ outcome }: Pick<RolloutEnded, "outcome">): Ending => ENDINGS[outcome];

const RETRY = "The release is not tried again there without --retry.";

const ADVICE: Readonly<Record<EndCause, string>> = {
  "install-failed": RETRY,
  "install-interrupted": RETRY,
  "wrong-version": RETRY,
  "fell-back": RETRY,
  unhealthy: RETRY,
  "step-failed": RETRY,
  "taken-back": RETRY,
  "failed-late":
    "It was not rolled back. Add --back to boot the kept slots, or repair it and add --retry.",
  hook: "Once that is repaired, the same command goes on.",
  newer: "Add --allow-downgrade to install it there too, or leave the host out with --only.",
  "no-kept-slot": "Install the old release there with --to, --image and --allow-downgrade.",
  silent: "Repair or reset the host, or leave it out. Then the same command goes on.",
  blocked: "Once that is repaired, the same command goes on.",
  interrupted: "The same command goes on.",
  aborted: "No host was downgraded. The same command goes on.",
  "no-wave": "Add a wave to go on.",
  unreachable: "Run the same command again when all hosts answer.",
  unsupported: "Leave the host out with --only.",
  agent: "Nothing was changed.",
  quorum: "List all members in --hosts, or accept an outage with reboot.quorum_gate: false.",
  differs: "Nothing was changed. Rehearse again.",
  "other-driver": "Run it again when that driver has ended.",
  cordoned: "Run it with the same --context as then.",
};

export function printJson(value: unknown): void {
  console.log(printableJson(JSON.stringify(value)));
}

/** Prints the hosts in the order in which they would go. */
export function printSteps(
  steps: Preview,
  looks: readonly HostLook[],
  { version, patch, back, observed = [] }: RolloutConfig,
  json: boolean,
): void {
  if (json) {
    printJson({ kind: "steps", version, ...(back && { back }), hosts: steps.hosts });
    return;
  }
  const byName = new Map(looks.map((look) => [look.reading.name, look]));
  const open = steps.hosts.filter(
    ({ standing }) => standing !== "done" && standing !== "left",
  ).length;
  const need = back ? `to go back from ${version}` : version || (patch ? "a patch" : "a reboot");
  const undecided = steps.hosts.filter(
    ({ host, standing }) =>
      standing === "left" &&
      !observed.includes(host) &&
      byName.get(host)?.reading.status?.rebootDoubt !== undefined,
  ).length;
  const doubt =
    version === "" && !back && undecided > 0 ? ` For ${undecided}, that is unknown.` : "";
  console.log(
    `${open} of ${counted(looks.length - observed.length, "host")} still ${plural(open, "needs", "need")} ${need}.${doubt}\n`,
  );
  const rows = steps.hosts.map(({ host, steps: text }) => {
    const { status = null } = byName.get(host)?.reading ?? {};
    const role = status?.etcd == null ? "" : `etcd ${status.etcd.role}`;
    return [host, status?.version ?? "", role, text].map(printable);
  });
  for (const line of stepLines(rows)) console.log(`  ${line}`);
  const drivers = new Set(looks.flatMap(({ claim }) => claim?.driver ?? []));
  for (const driver of drivers) {
    console.log(
      `\nThe driver ${printable(driver)} has claimed hosts. If it is gone, --apply takes over.`,
    );
  }
  for (const system of new Set(looks.flatMap(({ reading }) => reading.status?.system ?? []))) {
    const tested = BACKENDS[system]?.tested;
    if (tested !== undefined)
      console.log(`\nThe steps for ${system} are tested only against ${tested}.`);
  }
}

/** With the rehearsal below them, so many rows fit on a screen. */
const ROWS_MAX = 12;

/** Lays out rows that begin with a host's name. If they are too many, those that differ only in the name are joined. */
export function stepLines(rows: readonly (readonly string[])[]): string[] {
  const groups =
    rows.length <= ROWS_MAX
      ? rows.map((row) => [row])
      : [...groupBy(rows, (row) => row.slice(1).join("\n"))].map(([, same]) => same);
  const joined = groups.slice(0, ROWS_MAX).map((same) => {
    const names = nameRanges(
      same.map(([name = ""]) => name),
      1,
    );
    return [names, ...(same[0]?.slice(1) ?? [])];
  });
  // Without etcd, the column of roles is left out.
  const shown = joined.map((row) => row.filter((_, i) => joined.some((other) => other[i] !== "")));
  const rest = groups.slice(ROWS_MAX).flat().length;
  return [
    ...aligned(shown),
    ...(rest === 0 ? [] : [`${counted(rest, "more host")}; --json lists all.`]),
  ];
}

export function printRehearsal(rehearsal: Rehearsal, json: boolean): void {
  if (json) printJson({ kind: "rehearsal", ...rehearsal });
  else console.log(`\nRehearsal: ${rehearsal.lines.map(printable).join("\n")}`);
}

const NAMES = new HostNames();

/** The width of the time before a fact. */
const INDENT = " ".repeat(10);

/** Prints a line of a package manager. It goes to standard error, so that the facts can be read alone. */
export function printOutput(host: string, line: string): void {
  console.error(`${INDENT}${printable(host)} | ${printable(line)}`);
}

/** Prints the progress of `--apply`. */
export function printFact(fact: RolloutFact, json: boolean, time: Date = new Date()): void {
  const { kind, ...data } = fact;
  const told = { kind, host: "", data };
  if (json) printJson({ time: time.toISOString(), ...fact });
  else if (fact.kind === "rollout.journal") {
    const lines = [`the journal of ${fact.unit} on ${fact.host} ends:`, ...fact.lines].map(
      printable,
    );
    console.log(`${time.toTimeString().slice(0, 8)}  ${lines.join(`\n${INDENT}| `)}`);
  } else if (!isMinorFact(told, NAMES)) {
    const gap = kind === "rollout.started" ? "\n" : "";
    console.log(`${gap}${time.toTimeString().slice(0, 8)}  ${factSentence(told, NAMES)}`);
  }
}

/** @param log - null without `--apply` */
export function printEnd(
  ended: RolloutEnded,
  log: string | null,
  json: boolean,
  timed?: TimedRollout,
): void {
  if (json) {
    printFact({ ...ended, ...timed }, true);
    return;
  }
  const { outcome, cause, host, detail, done, hosts } = ended;
  const state = ended.back ? `off ${ended.version}` : "done";
  const count = `${done} of ${counted(hosts, "host")} ${plural(hosts, "is", "are")} ${state}.`;
  const advice = adviceFor(ended);
  const title = `${capitalised(outcome)}${host && ` at ${host}`}`;
  const lines =
    cause === null ? [`Done. ${count}`] : [`${title}: ${detail}.`, `${count} ${advice}`];
  for (const [reason, same] of groupBy(ended.stranded ?? [], (each) => each.detail)) {
    lines.push(`Not returned: ${same.map((each) => each.host).join(", ")}: ${reason}.`);
  }
  const { unreachable = [], repeatedProbes } = ended;
  if (unreachable.some((name) => name !== host))
    lines.push(`Left out without an answer: ${unreachable.join(", ")}.`);
  if (repeatedProbes !== undefined)
    lines.push(
      `${counted(repeatedProbes, "probe")} of the gates failed, but passed when repeated.`,
    );
  const time = timed === undefined || outcome === "refused" ? "" : `It ${tookText(timed)}. `;
  if (log !== null)
    lines.push(
      time +
        (outcome === "halted"
          ? `More: ${shellLine("orrery", "explain", log)}`
          : `The log is ${log}.`),
    );
  console.log(`\n${lines.map(printable).join("\n")}`);
}

function adviceFor({ cause, back, patches, version, detail }: RolloutEnded): string {
  if (cause === null) return "";
  if (cause === "silent" && patches)
    return `If its patch still runs, let that end, because a reset would leave packages half installed. Its output is in ${PATCH_LOG} there. Otherwise repair the host, or leave it out. Then the same command goes on.`;
  if (cause === "failed-late" && back) return "It is not healthy without that release either.";
  // A way back takes no --retry.
  if (back) return ADVICE[cause] === RETRY ? ADVICE.blocked : ADVICE[cause];
  const isFailure = cause === "failed-late" || ADVICE[cause] === RETRY;
  const advice = isFailure && version === "" ? "Repair it, and add --retry." : ADVICE[cause];
  const ignore = " If that is meant to be, name it under reboot.healthy.ignore in the policy.";
  return parseReason(detail) === "lost-baseline" ? advice + ignore : advice;
}
