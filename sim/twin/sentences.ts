import { DAY, HOUR, MILLISECOND, MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import { counted, printable } from "../../core/view/index.js";
import type { Span } from "../scenario/index.js";
import type { DurationKind, Durations } from "./durations.js";
import type { CaseResult, Ending, Rehearsal, Sampled } from "./rehearsal.js";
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
  [MINUTE, "min", 2 * MINUTE],
  [SECOND, "s", SECOND],
] as const;

/** Writes a range such as `4 to 6 min` or `40 s to 3 min`. It is rounded outwards. */
function rangeText({ low, high }: Span): string {
  const unitOf = (time: Micros) => UNITS.find(([, , from]) => time >= from) ?? [MILLISECOND, "ms"];
  const [size, unit] = unitOf(high);
  const [lowSize, lowUnit] = low === 0 || low >= size ? [size, unit] : unitOf(low);
  const [from, to] = [Math.floor(low / lowSize), Math.ceil(high / size)];
  if (lowUnit !== unit) return `${from} ${lowUnit} to ${to} ${unit}`;
  return from === to ? `${to} ${unit}` : `${from} to ${to} ${unit}`;
}

function hostsText({ low, high }: Span, sample: Sampled | null): string {
  if (sample !== null && high >= sample.exactBelow)
    return `at least ${counted(Math.min(low, sample.exactBelow), "host")}`;
  return low === high ? counted(low, "host") : `${low} to ${high} hosts`;
}

/** Puts a rehearsal into sentences. */
export function rehearsalLines(rehearsal: Omit<Rehearsal, "lines">): string[] {
  const { refusal, problem, cases, version, durations, sample } = rehearsal;
  const [good, ...bad] = cases;
  if (refusal !== null) return [`The rollout would not begin: ${reasonOf(refusal)}.`];
  if (good === undefined) return [`There is no rehearsal: ${problem}.`];
  if (good.hosts?.high === 0) return [answerOf(good, sample), ...good.violations.map(warningOf)];
  const another = bad.find(({ name }) => name === "another-host-fails");
  const subjectOf = ({ name }: CaseResult) =>
    version === "" && name === "no-boot"
      ? "A boot that fails"
      : SUBJECTS[name as keyof typeof SUBJECTS];
  const skipped = bad.filter(({ runs }) => runs === 0).map((each) => subjectOf(each).toLowerCase());
  const quorum = rehearsal.hasEtcd && good.runs > 0 ? ` ${quorumOf(good, another)}` : "";
  return [
    `${estimateOf(good, sample) ?? answerOf(good, sample)}${quorum}`,
    ...(sample === null ? [] : [sampleLine(sample, rehearsal.hasEtcd)]),
    ...bad.flatMap((each) =>
      each.name === "fails-late"
        ? good.hosts?.high === 1
          ? []
          : lateOutcomeOf(each, sample)
        : outcomeOf(subjectOf(each), each, rehearsal.hasEtcd, sample),
    ),
    ...(skipped.length === 0 ? [] : [`Not rehearsed, for lack of time: ${skipped.join("; ")}.`]),
    ...[...new Set(cases.flatMap(({ violations }) => violations))].map(warningOf),
    ...(rehearsal.untested === undefined
      ? []
      : [
          `Untested, because no server runs in this model: ${rehearsal.untested.join(", ")}. orrery check --rollout tries them.`,
        ]),
    ...durationLines(durations, version !== "" || rehearsal.patches === true),
  ];
}

const unseatedText = ({ unseated }: Sampled): string =>
  `the waves have no place for ${unseated} of the hosts`;

const warningOf = (violation: string): string => `Warning: ${printable(violation)}.`;

function reasonOf({ host, detail }: Pick<Ending, "host" | "detail">): string {
  return printable(host === "" ? detail : `${host}: ${detail}`);
}

function answerOf(
  { endings, hosts, took, partial, runs, isLeaderLast, isBounded }: CaseResult,
  sample: Sampled | null,
): string {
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
    return `${hostsText(hosts, sample)} in ${isBounded ? "" : "roughly "}${rangeText(took)}${isLeaderLast ? ", leader last" : ""}.`;
  }
  const reason =
    sample !== null && other.cause === "no-wave" ? unseatedText(sample) : reasonOf(other);
  const share = other.runs < runs ? `In ${other.runs} of ${runs} runs, the` : "The";
  if (hosts.high === 0) return `${share} rollout changes no host: ${reason}.`;
  return `${share} rollout stops after ${hostsText(hosts, sample)} even with a good release: ${reason}.`;
}

/** The answer for all hosts. Null without a sample, or if a run of it ended before the waves did. */
function estimateOf({ endings }: CaseResult, sample: Sampled | null): string | null {
  const took = sample?.course.at(-1);
  if (sample === null || took === undefined || endings.length === 0) return null;
  if (endings.some(({ cause }) => cause !== null && cause !== "no-wave")) return null;
  const rest = sample.unseated === 0 ? "" : ` Then the rollout stops: ${unseatedText(sample)}.`;
  return `${counted(sample.course.length, "host")} in roughly ${rangeText(took)}.${rest}`;
}

function sampleLine({ hosts, of }: Sampled, hasEtcd: boolean): string {
  const members = hasEtcd ? ", among them all members of etcd" : "";
  return `The rehearsal simulates only ${hosts} of the ${of} hosts${members}. The time for all is calculated from the policy.`;
}

function quorumOf(good: CaseResult, another: CaseResult | undefined): string {
  const held = `Quorum holds in ${good.quorumHeld} of ${counted(good.runs, "run")}`;
  if (another === undefined || another.runs === 0) return `${held}.`;
  return `${held}, and in ${another.quorumHeld} of ${another.runs} if one more host fails.`;
}

function outcomeOf(
  subject: string,
  result: CaseResult,
  hasEtcd: boolean,
  sample: Sampled | null,
): string[] {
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
  return [`${subject} stops after ${hostsText(hosts, sample)}${fate}${share}${time}.${lost}`];
}

/** Only a soak time keeps it from the other hosts. */
function lateOutcomeOf({ endings: [ending], hosts }: CaseResult, sample: Sampled | null): string[] {
  if (ending === undefined || hosts === null) return [];
  const subject = SUBJECTS["fails-late"];
  if (ending.outcome === "halted") {
    if (sample === null || hosts.high < sample.exactBelow)
      return [`${subject} halts the rollout after ${hostsText(hosts, sample)}.`];
    if (sample.firstWave !== null && hosts.high <= sample.firstWave.hosts)
      return [
        `${subject} halts the rollout in its first wave, after at most ${counted(sample.firstWave.of, "host")}.`,
      ];
  }
  const harm =
    sample === null ? `reaches ${hostsText(hosts, null)} unnoticed` : "is not kept to a first wave";
  return [`${subject} ${harm}. A longer soak would stop it.`];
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
