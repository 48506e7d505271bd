import { SECOND } from "../../../../core/kernel/index.js";
import { quoteWord } from "../../../../core/models/shell/index.js";
import {
  errorNamed,
  formatDuration,
  type LoggedKind,
  listNames,
  numberOf,
  printable,
} from "../../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  isFact,
  type LoggedFact,
  type Timeline,
} from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import type { Asked, Rule } from "../rules/question.js";
import { type Basis, rootCause } from "../rules/root-cause.js";
import { VITAL } from "./complaints.js";
import { around, isRecent, said } from "./host-facts.js";
import { whyUpdateFailed } from "./host-updates.js";
import { isImported } from "./imported.js";
import { causeOfError } from "./unexplained.js";

/** How long before the failure of a unit its cause may be. */
const CAUSE_MAX = 15 * SECOND;

/** Failures of a crash loop that are searched for a cause, since the log may have lost that of the first. */
const FAILURES_MAX = 20;

/** A failure of a unit, with what happened on its host just before. */
interface LoggedUnitFailure {
  readonly fact: LoggedFact;
  readonly unit: string;
  readonly host: string;
  /** It had started, so a timeout is not that of its start. */
  readonly wasRunning: boolean;
  readonly near: readonly LoggedFact[];
}

/** A cause, a clause that follows "because", and the fact that shows it beside the failure. */
type UnitCause = readonly [cause: string, text: string, evidence: LoggedFact];

const EVIDENCE = [
  "host.out-of-memory",
  "host.disk-full",
  "host.disk-error",
  "host.settings-rejected",
  "host.last-words",
  "update.engine-missing",
  "update.failed",
  "etcd.slow-sync",
] as const;

/** Whether a fact is about a unit. The kernel and the text forms of the journal name only the program. */
function isAbout(fact: LoggedFact, unit: string): boolean {
  if (said(fact, "unit") !== "") return said(fact, "unit") === unit;
  const program = (said(fact, "program") || said(fact, "victim")).replaceAll("_", "-");
  const name = unit.replace(/[@.].*/, "");
  return program !== "" && (name.startsWith(program) || program.startsWith(name));
}

function own<Kind extends LoggedKind>(
  { near, unit }: LoggedUnitFailure,
  kind: Kind,
): LoggedFact<Kind> | undefined {
  return near.filter((fact) => isFact(fact, [kind])).find((fact) => isAbout(fact, unit));
}

/** A kill without a victim only happened at the same time. */
function basisOfVerdict(evidence: LoggedFact, unit: string): Basis {
  return isAbout(evidence, unit) || evidence.kind === "update.engine-missing" ? "seen" : "inferred";
}

/** Each finds one cause of a failure. The first that does decides. */
const VERDICTS: readonly ((failure: LoggedUnitFailure) => UnitCause | false | undefined)[] = [
  (failure) => {
    const { fact, near, host } = failure;
    const isKilled = fact.data.signal === "KILL" || fact.data.status === 137;
    const nameless = near.find(
      (one) => one.kind === "host.out-of-memory" && printable(one.fields.victim) === "",
    );
    const kill = own(failure, "host.out-of-memory") ?? (isKilled ? nameless : undefined);
    const text =
      kill?.data.limit === true ? "it reached its memory limit" : `${host} ran out of memory`;
    if (kill !== undefined) return ["oom-kill", text, kill];
    return (
      fact.data.result === "oom-kill" && ["oom-kill", "it was killed for lack of memory", fact]
    );
  },
  (failure) => {
    const full = own(failure, "host.disk-full");
    return full && ["disk-full", `the disk of ${failure.host} was full`, full];
  },
  ({ fact }) => {
    const limit = said(fact, "limit") && ` of ${said(fact, "limit")}`;
    return (
      fact.data.result === "watchdog" && [
        "watchdog-timeout",
        `it missed its watchdog${limit}`,
        fact,
      ]
    );
  },
  ({ fact, wasRunning }) =>
    fact.data.result === "timeout" &&
    !wasRunning && ["start-timeout", "it did not become ready in time", fact],
  ({ near, unit }) => {
    const missing = near.find(
      ({ kind }) => kind === "update.engine-missing" && unit.startsWith("locksmith"),
    );
    return missing && ["update-engine-not-running", "update_engine did not run", missing];
  },
  (failure) => {
    const refusal = own(failure, "host.settings-rejected");
    return (
      refusal && [
        "bad-configuration",
        `its settings were refused: "${printable(refusal.fields.message)}"`,
        refusal,
      ]
    );
  },
];

/** A fault of the host just before a failure. Only the programs of the cluster wait for etcd. */
function faultBefore({ near, host, unit }: LoggedUnitFailure): UnitCause | undefined {
  const error = near.find(({ kind }) => kind === "host.disk-error");
  if (error) return ["disk-error", `a disk of ${host} failed`, error];
  const full = near.find(({ kind }) => kind === "host.disk-full");
  if (full) return ["disk-full", `the disk of ${host} was full`, full];
  const sync = near.find(({ kind }) => kind === "etcd.slow-sync" && isVital(unit));
  return (
    sync && [
      "slow-disk",
      `a sync of etcd took ${formatDuration(numberOf(sync.data, "took"))}`,
      sync,
    ]
  );
}

/** The failures of a unit from the one at a record on, as long as the question lasts. */
function failuresOf(
  timeline: Timeline,
  { host, name, index, to }: Asked,
): LoggedFact<"systemd.unit">[] {
  const isFailure = ({ fields }: LoggedFact<"systemd.unit">) =>
    fields.unit === name && fields.active === "failed";
  const last = findFact(factsBack(timeline, ["systemd.unit"], index, { host }), ({ fields }) => {
    return fields.unit === name && fields.sub !== "auto-restart";
  });
  const found = last !== null && isFailure(last) ? [last] : [];
  for (const fact of facts(timeline, ["systemd.unit"], index + 1, { host })) {
    if (fact.at > (to ?? timeline.duration)) break;
    if (
      isFailure(fact) &&
      (found.length < FAILURES_MAX || fact.fields.result === "start-limit-hit")
    )
      found.push(fact);
  }
  return found;
}

/** Says why a unit failed on a real host. The start limit is only an effect, so the search begins at the first failure. */
export const byFailureOfUnit: Rule = (timeline, question) => {
  if (!isImported(timeline)) return null;
  const { host, name: unit } = question;
  const all = failuresOf(timeline, question);
  const limit = all.filter(({ fields }) => fields.result === "start-limit-hit").slice(0, 1);
  const failures = all.slice(0, FAILURES_MAX).map((fact): LoggedUnitFailure => {
    const states = factsBack(timeline, ["systemd.unit"], fact.index - 1, { host });
    const { data } = findFact(states, ({ fields }) => fields.unit === unit) ?? {};
    const wasRunning = data?.sub === "running" && data.isInferred !== true;
    return {
      fact,
      unit,
      host,
      wasRunning,
      near: around(timeline, fact, EVIDENCE, CAUSE_MAX, SECOND),
    };
  });
  for (const failure of failures) {
    const update = failure.near.find(
      ({ kind, data }) => kind === "update.failed" && data.step !== "" && /ostree|rauc/.test(unit),
    );
    if (update !== undefined) return whyUpdateFailed(update);
    const [kind, text, evidence] = VERDICTS.map((verdict) => verdict(failure)).find(Boolean) || [];
    if (kind === undefined || text === undefined || evidence === undefined) continue;
    const words = evidence === failure.fact ? (own(failure, "host.last-words") ?? []) : [];
    const cause = {
      ...rootCause(kind, [host], evidence),
      unit,
      basis: basisOfVerdict(evidence, unit),
    };
    return { who: [], text, facts: [evidence, words, failure.fact, limit].flat(), cause };
  }
  const [first] = failures;
  if (first === undefined) return null;
  const lasts = failures.flatMap((failure) => own(failure, "host.last-words") ?? []);
  const words = lasts.find(({ fields }) => errorNamed(fields.error)?.cause) ?? lasts[0];
  const signal = said(first.fact, "signal");
  const shown = [words ?? [], first.fact, limit].flat();
  const error = errorNamed(words?.fields.error ?? "");
  // In a crash loop, any later fault is just before some failure.
  const fault = signal === "KILL" ? undefined : faultBefore(first);
  if (fault && (!error?.cause || error.cause === fault[0])) {
    const [kind, text, evidence] = fault;
    const cause = { ...rootCause(kind, [host], evidence), unit };
    return { who: [], text, facts: [evidence, ...shown], cause };
  }
  const missing = [
    signal === "KILL"
      ? `what killed ${unit}: see \`journalctl -k\` on ${host}`
      : `what made ${unit} fail: see \`journalctl -u ${quoteWord(unit)}\` on ${host}, before its first failure`,
  ];
  if (words === undefined || signal === "KILL")
    return { who: [], text: signal && `it was killed by SIG${signal}`, facts: shown, missing };
  const lastWords = printable(words.fields.message);
  const reason = { who: [], text: `it ended with "${lastWords}"`, lastWords, facts: shown };
  if (error?.cause) return { ...reason, cause: { ...causeOfError(error, [host], words), unit } };
  // An error of a connection or of a disk has its cause elsewhere.
  if (error !== null || words.data.isInferred === true) return { ...reason, missing };
  const oneOf = ["its settings", "a defect of its release", "something that it needs"];
  return {
    ...reason,
    cause: { ...rootCause("process-failed", [host], words), unit, oneOf },
    missing,
  };
};

/** Units without which a host does not serve its cluster. */
export const isVital = (unit: string): boolean => VITAL.test(unit) || unit.startsWith("local-fs");

const isUnmet = ({ fields }: LoggedFact<"systemd.job">): boolean => fields.result === "dependency";

/** What failed in the moment before a job that required it. systemd does not name it. */
function requiredBy(
  timeline: Timeline,
  job: LoggedFact,
): LoggedFact<"systemd.unit" | "systemd.job"> | undefined {
  return around(timeline, job, ["systemd.unit", "systemd.job"], SECOND, SECOND).find(
    ({ data, fields }) => data.active === "failed" || fields.result === "timeout",
  );
}

/** Units that never started because of a unit that they require. Those of one moment are one problem. */
export function dependencyProblems(timeline: Timeline): Problem[] {
  if (!isImported(timeline)) return [];
  const groups: LoggedFact[][] = [];
  for (const job of facts(timeline, ["systemd.job"])) {
    const now = timeline.latest.hosts
      .find(({ name }) => name === job.host)
      ?.units.get(printable(job.fields.unit));
    if (!isUnmet(job) || (now !== undefined && now.since > job.at && now.active !== "failed"))
      continue;
    const group = groups.at(-1);
    if (group?.[0]?.host === job.host && job.at - group[0].at <= SECOND) group.push(job);
    else groups.push([job]);
  }
  return groups.flatMap((jobs): Problem[] => {
    const [first] = jobs;
    if (first === undefined) return [];
    const names = [...new Set(jobs.map((job) => said(job, "unit")))];
    const required = requiredBy(timeline, first);
    const matters = isRecent(timeline, first) || names.some(isVital);
    // Distributions ship optional sockets whose dependency never starts.
    if (!matters && required === undefined) return [];
    const { host, index } = first;
    // The next boot tries again, and would report it again.
    const [boot] = facts(timeline, ["host.up"], index, { host });
    const span = { from: Math.min(first.at, required?.at ?? first.at), to: boot?.at ?? null };
    const name = names.find(isVital) ?? names[0] ?? "";
    const asks = [{ why: "unit" as const, hosts: [host], name, index, ...span }];
    const text = `${listNames(names)} did not start on ${host}`;
    return [{ kind: matters ? "unit" : "setup", names, ...span, index, spans: [span], text, asks }];
  });
}

/** Says which unit kept another from starting, and why that one failed. */
export const byDependency: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const [job] = facts(timeline, ["systemd.job"], index, { until: index });
  if (!isImported(timeline) || job === undefined || !isUnmet(job)) return null;
  const required = requiredBy(timeline, job);
  const cause = { ...rootCause("dependency-failed", [host], required ?? job), unit: name };
  if (required === undefined) {
    const missing = [
      `which unit that was: see \`systemctl list-dependencies ${quoteWord(name)}\` on ${host}`,
    ];
    return { who: [], text: "a required unit failed", facts: [job], cause, missing };
  }
  const other = printable(required.fields.unit);
  if (required.kind === "systemd.job")
    return { who: [], text: `systemd gave up waiting for ${other}`, facts: [required, job], cause };
  const why = question.explain("unit", { name: other, index: required.index });
  const text = `the required ${other} failed${why.text && ` (${why.text})`}`;
  return { ...why, who: [], text, facts: [...why.facts, required, job], cause: why.cause ?? cause };
};
