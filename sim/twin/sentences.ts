import { DAY, HOUR, MILLISECOND, MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import { counted, printable } from "../../core/view/index.js";
import type { Span } from "../scenario/index.js";
import type { DurationKind, Durations } from "./durations.js";
import type { CaseResult, Ending, Rehearsal } from "./rehearsal.js";
import { type CaseName, LATE } from "./rehearsal-run.js";

const SUBJECTS: Readonly<Record<Exclude<CaseName, "good">, string>> = {
  "no-boot": "A release that doesn't boot",
  "no-etcd": "A release whose etcd doesn't start",
  "damaged-image": "A damaged image",
  "power-cut": "A power cut during the installation",
  "fails-late": `A service that fails ${LATE / MINUTE} minutes after its boot`,
  "another-host-fails": "Another host that fails",
};

const FATES: Readonly<Record<NonNullable<Ending["fate"]>, readonly [string, string]>> = {
  "old-slot": ["runs its old slot", "run their old slots"],
  "new-slot": ["stays on that release", "stay on that release"],
  down: ["stays down until somebody repairs it", "may stay down until somebody repairs them"],
};

/** Each unit with its name, and the time from which it is used. */
const UNITS = [
  [DAY, "days", 2 * DAY],
  [HOUR, "h", 3 * HOUR],
  [MINUTE, "m", 2 * MINUTE],
  [SECOND, "s", SECOND],
] as const;

/** Writes a range such as `4 to 6 m` or `40 s to 3 m`. It is rounded outwards. */
function rangeText({ low, high }: Span): string {
  const unitOf = (time: Micros) => UNITS.find(([, , from]) => time >= from) ?? [MILLISECOND, "ms"];
  const [size, unit] = unitOf(high);
  const [lowSize, lowUnit] = low === 0 || low >= size ? [size, unit] : unitOf(low);
  const [from, to] = [Math.floor(low / lowSize), Math.ceil(high / size)];
  if (lowUnit !== unit) return `${from} ${lowUnit} to ${to} ${unit}`;
  return from === to ? `${to} ${unit}` : `${from} to ${to} ${unit}`;
}

const hostsText = ({ low, high }: Span): string =>
  low === high ? counted(low, "host") : `${low} to ${high} hosts`;

/** Puts a rehearsal into sentences. */
export function rehearsalLines(rehearsal: Omit<Rehearsal, "lines">): string[] {
  const { refusal, problem, cases, version, durations, sample } = rehearsal;
  const [good, ...bad] = cases;
  if (refusal !== null) return [`The rollout would not begin: ${reasonOf(refusal)}.`];
  if (good === undefined) return [`There is no rehearsal: ${problem}.`];
  if (good.hosts?.high === 0) return [answerOf(good), ...good.violations.map(warningOf)];
  const another = bad.find(({ name }) => name === "another-host-fails");
  const subjectOf = ({ name }: CaseResult) =>
    version === "" && name === "no-boot"
      ? "A boot that fails"
      : SUBJECTS[name as keyof typeof SUBJECTS];
  const skipped = bad.filter(({ runs }) => runs === 0).map((each) => subjectOf(each).toLowerCase());
  const quorum = rehearsal.hasEtcd && good.runs > 0 ? ` ${quorumOf(good, another)}` : "";
  return [
    `${estimateOf(good, sample) ?? answerOf(good)}${quorum}`,
    ...(sample === null ? [] : [sampleLine(sample)]),
    ...bad.flatMap((each) =>
      each.name === "fails-late"
        ? lateOutcomeOf(each, sample !== null)
        : outcomeOf(subjectOf(each), each, rehearsal.hasEtcd),
    ),
    ...(skipped.length === 0 ? [] : [`Not rehearsed, for lack of time: ${skipped.join("; ")}.`]),
    ...[...new Set(cases.flatMap(({ violations }) => violations))].map(warningOf),
    ...durationLines(durations, version !== ""),
  ];
}

const warningOf = (violation: string): string => `Warning: ${printable(violation)}.`;

function reasonOf({ host, detail }: Pick<Ending, "host" | "detail">): string {
  return printable(host === "" ? detail : `${host}: ${detail}`);
}

function answerOf({
  endings,
  hosts,
  took,
  partial,
  runs,
  isLeaderLast,
  isBounded,
}: CaseResult): string {
  if (partial !== null) {
    const unknown = "The whole rollout is unknown, because the time for rehearsing was over.";
    if (partial.updated === 0) return unknown;
    const time = rangeText({ low: partial.took, high: partial.took });
    return `${unknown} It had updated ${counted(partial.updated, "host")} in ${time}.`;
  }
  if (hosts === null || took === null) return "The rollout does not end.";
  const other = endings.find(({ outcome }) => outcome !== "done");
  if (other === undefined) {
    if (hosts.high === 0) return "No host needs a change.";
    return `${hostsText(hosts)} in ${isBounded ? "" : "roughly "}${rangeText(took)}${isLeaderLast ? ", leader last" : ""}.`;
  }
  const share = other.runs < runs ? `In ${other.runs} of ${runs} runs, the` : "The";
  if (hosts.high === 0) return `${share} rollout changes no host: ${reasonOf(other)}.`;
  return `${share} rollout stops after ${hostsText(hosts)} even with a good release: ${reasonOf(other)}.`;
}

/** Scales the time of a sample to all hosts. Null without a sample, or if it is not done in every run. */
function estimateOf(
  { hosts, took, endings }: CaseResult,
  sample: Rehearsal["sample"],
): string | null {
  if (sample === null || hosts === null || took === null) return null;
  if (endings.some(({ outcome }) => outcome !== "done")) return null;
  const factor = sample.waiting / hosts.high;
  const time = rangeText({ low: took.low * factor, high: took.high * factor });
  return `${counted(sample.waiting, "host")} in roughly ${time}, without waits for waves and windows.`;
}

function sampleLine({ hosts, of }: NonNullable<Rehearsal["sample"]>): string {
  return `The rehearsal has only ${hosts} of the ${of} hosts, among them all members of etcd.`;
}

function quorumOf(good: CaseResult, another: CaseResult | undefined): string {
  const held = `Quorum holds in ${good.quorumHeld} of ${counted(good.runs, "run")}`;
  if (another === undefined || another.runs === 0) return `${held}.`;
  return `${held}, and in ${another.quorumHeld} of ${another.runs} if one more host fails.`;
}

function outcomeOf(subject: string, result: CaseResult, hasEtcd: boolean): string[] {
  const { name, endings, hosts, took, runs, quorumHeld } = result;
  const [ending, ...others] = endings;
  if (ending === undefined || hosts === null || took === null) return [];
  // Where that rollout stops is chance, and the first line has the quorum.
  if (name === "another-host-fails") return [];
  if (ending.outcome === "done" && others.length === 0)
    return [`${subject} does not stop the rollout.`];
  const fate = ending.fate === null ? "" : `, which ${FATES[ending.fate][hosts.high > 1 ? 1 : 0]}`;
  const share = others.length === 0 ? "" : ` in ${ending.runs} of ${runs} runs`;
  const time = result.isBounded ? ` (${rangeText(took)})` : "";
  const lost =
    hasEtcd && quorumHeld < runs ? ` Quorum is lost in ${runs - quorumHeld} of ${runs} runs.` : "";
  return [`${subject} stops after ${hostsText(hosts)}${fate}${share}${time}.${lost}`];
}

/** Only a gate notices it, and only a soak time keeps it from the other hosts. */
function lateOutcomeOf({ endings: [ending], hosts }: CaseResult, isSample: boolean): string[] {
  if (ending === undefined || hosts === null) return [];
  const subject = SUBJECTS["fails-late"];
  if (ending.outcome !== "halted" || (isSample && hosts.high > 1)) {
    const harm = isSample ? "is not kept to a first wave" : `reaches ${hostsText(hosts)} unnoticed`;
    return [`${subject} ${harm}. A gate and a longer soak would stop it.`];
  }
  return [
    `${subject} halts the rollout ${isSample ? "in its first wave" : `after ${hostsText(hosts)}`}.`,
  ];
}

const DURATION_NAMES: Readonly<Record<DurationKind, string>> = {
  install: "installation",
  reboot: "reboot",
  health: "until healthy",
  command: "command",
};

const SOURCES = {
  observed: "Observed, and widened by half",
  given: "From the policy",
  assumed: "Assumed",
} as const;

function durationLines(durations: Durations, installs: boolean): string[] {
  const kinds = (Object.keys(DURATION_NAMES) as DurationKind[]).filter(
    (kind) => installs || kind !== "install",
  );
  return Object.entries(SOURCES).flatMap(([source, heading]) => {
    const parts = kinds
      .filter((kind) => durations[kind].source === source)
      .map((kind) => `${DURATION_NAMES[kind]} ${rangeText(durations[kind])}`);
    return parts.length === 0 ? [] : [`${heading}: ${parts.join(", ")}.`];
  });
}
