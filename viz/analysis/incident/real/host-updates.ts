import { HOUR, MINUTE, type Micros } from "../../../../core/kernel/index.js";
import {
  errorIn,
  formatDuration,
  listNames,
  printable,
  textsOf,
  withoutPurpose,
} from "../../../../core/view/index.js";
import {
  factAt,
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  type Timeline,
} from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import type { Asked, Rule } from "../rules/question.js";
import type { Reason } from "../rules/reason.js";
import { rootCause, seenCause } from "../rules/root-cause.js";
import { isOneOf, isRecent, logOf, said } from "./host-facts.js";
import { isImported } from "./imported.js";
import { causeOfError } from "./unexplained.js";

/** Something that an agent tries again and again. A few failed attempts are routine. */
interface RetriedStep {
  /** What the host could not do. */
  readonly text: string;
  readonly isAttempt: (fact: LoggedFact) => boolean;
  /** Whether a fact shows that it is overcome. */
  readonly isOver: (fact: LoggedFact) => boolean;
  /** How long it may last at the end of a log without being a problem. */
  readonly patience: Micros;
  /** The longest pause between attempts. Successes often leave no line, so a longer one ends it too. */
  readonly pause: Micros;
}

const isRelease = (fact: LoggedFact): boolean => said(fact, "reason").startsWith("release: ");
const isWait = ({ kind, fields }: LoggedFact): boolean =>
  kind === "lock.waiting" && fields.reason !== "window";
const isTaken = (fact: LoggedFact): boolean =>
  /semaphore (?:is at|slots)|lock is taken|lock.*(?:unavailable|held)|failed_lock|code (?:409|423)/i.test(
    said(fact, "reason"),
  );
const isLate = ({ data }: LoggedFact<"update.failed">): boolean =>
  ["finalize", "boot-space", "rollback"].includes(String(data.step));
const isAnswered = ({ kind, data }: LoggedFact): boolean =>
  (kind === "update.checked" && ["noupdate", "update", "deferred"].includes(String(data.result))) ||
  (kind === "update.status" && /AVAILABLE|DOWNLOADING/.test(String(data.status)));
const hasRebooted = isOneOf("host.rebooting", "host.up");

/** The most harmful first. */
const RETRIED_STEPS: readonly RetriedStep[] = [
  {
    text: "could not finish its update",
    isAttempt: (fact) => fact.kind === "update.failed" && isLate(fact),
    isOver: ({ kind, data }) =>
      kind === "host.rebooting" && String(data.reason).startsWith("update"),
    patience: 0,
    pause: Number.POSITIVE_INFINITY,
  },
  {
    text: "could not install its update",
    isAttempt: (fact) => fact.kind === "update.failed" && !isLate(fact),
    isOver: ({ kind, fields }) =>
      kind === "update.status" && fields.status === "UPDATED_NEED_REBOOT",
    patience: 0,
    pause: Number.POSITIVE_INFINITY,
  },
  {
    text: "could not be drained",
    isAttempt: isOneOf("drain.blocked"),
    isOver: isOneOf("drain.finished", "host.rebooting"),
    patience: 10 * MINUTE,
    pause: 2 * HOUR,
  },
  {
    text: "could not release the reboot lock",
    isAttempt: (fact) => isWait(fact) && isRelease(fact),
    isOver: ({ kind, data }) => kind === "lock.released" || data.state === "ReportedSteady",
    patience: 10 * MINUTE,
    pause: 20 * MINUTE,
  },
  {
    text: "could not take the reboot lock",
    isAttempt: (fact) => isWait(fact) && !isRelease(fact),
    isOver: (fact) => hasRebooted(fact) || fact.kind === "lock.acquired",
    patience: HOUR,
    pause: 48 * HOUR,
  },
  {
    text: "could not reboot",
    isAttempt: isOneOf("reboot.blocked"),
    isOver: (fact) => hasRebooted(fact) || fact.kind === "drain.started",
    patience: 2 * HOUR,
    pause: 48 * HOUR,
  },
  {
    // Zincati asks every five minutes, and is silent if it gets an answer.
    text: "could not look for updates",
    isAttempt: ({ kind, fields }) => kind === "update.checked" && fields.result === "http-error",
    isOver: isAnswered,
    patience: 30 * MINUTE,
    pause: 20 * MINUTE,
  },
  {
    text: "could not look for updates",
    isAttempt: (fact) =>
      fact.kind === "update.checked" && fact.fields.result !== "http-error" && !isAnswered(fact),
    isOver: isAnswered,
    patience: HOUR,
    pause: 12 * HOUR,
  },
];

const KINDS = [
  "update.failed",
  "update.checked",
  "update.status",
  "zincati.state",
  "reboot.blocked",
  "lock.waiting",
  "lock.acquired",
  "lock.released",
  "host.rebooting",
  "host.up",
  "drain.started",
  "drain.blocked",
  "drain.finished",
] as const;

/** A hurdle that was overcome is a problem if it lasted this long. */
const OVERCOME_MAX = 6 * HOUR;

/** The failed attempts of one host at one hurdle. */
interface Streak {
  readonly retried: RetriedStep;
  readonly first: LoggedFact;
  last: LoggedFact;
  /** The last attempt that says why it failed. */
  telling: LoggedFact;
  attempts: number;
  to: Micros | null;
}

function streaksIn(timeline: Timeline): Streak[] {
  const streaks: Streak[] = [];
  const open = new Map<string, Streak>();
  for (const fact of facts(timeline, KINDS)) {
    for (const [row, retried] of RETRIED_STEPS.entries()) {
      const key = `${row} ${fact.host}`;
      const streak = open.get(key);
      const isStale = streak !== undefined && fact.at - streak.last.at > retried.pause;
      if (streak !== undefined && (isStale || retried.isOver(fact))) {
        streak.to = isStale ? streak.last.at : fact.at;
        open.delete(key);
      }
      if (!retried.isAttempt(fact)) continue;
      const going = open.getOrInsert(key, {
        retried,
        first: fact,
        last: fact,
        telling: fact,
        attempts: 0,
        to: null,
      });
      if (going.attempts++ === 0) streaks.push(going);
      going.last = fact;
      if (["step", "reason", "message", "pod"].some((field) => said(fact, field) !== ""))
        going.telling = fact;
    }
  }
  for (const streak of open.values()) {
    const { last, retried } = streak;
    if (logOf(timeline, last.host).to - last.at > retried.pause) streak.to = last.at;
  }
  return streaks.sort(
    (a, b) => RETRIED_STEPS.indexOf(a.retried) - RETRIED_STEPS.indexOf(b.retried),
  );
}

function isProblem(timeline: Timeline, { retried, first, last, attempts, to }: Streak): boolean {
  const lasted = last.at - first.at;
  // A host without etcd says so for ever, and holds no lock.
  if (/(?:is|are) inactive/.test(said(last, "reason"))) return false;
  // In a rollout, a host waits for as long as the others take turns.
  const turn = findFact(factsBack(timeline, ["lock.acquired"], last.index), () => true);
  if (isTaken(last) && turn !== null && last.at - turn.at < retried.patience) return false;
  if (to === null && isRecent(timeline, last)) return true;
  if (last.data.step === "download" && attempts === 1) return false;
  return lasted >= (to === null ? retried.patience : OVERCOME_MAX);
}

/** Real hosts whose updates, drains or reboots fail again and again. */
export function retryProblems(timeline: Timeline): Problem[] {
  if (!isImported(timeline)) return [];
  const streaks = streaksIn(timeline).filter((streak) => isProblem(timeline, streak));
  const problems = streaks.map(({ retried, first, last, telling, attempts, to }): Problem => {
    const { host, index } = first;
    const span = { from: first.at, to };
    const lasted = last.at - first.at < MINUTE ? "" : ` in ${formatDuration(last.at - first.at)}`;
    const text = `${host} ${retried.text}${attempts > 1 ? ` (${attempts} attempts${lasted})` : ""}`;
    const asks = [
      { why: "waits" as const, hosts: [host], name: "", index: telling.index, ...span },
    ];
    return { kind: "update", names: [host], ...span, index, spans: [span], text, asks };
  });
  return [...problems, ...standstills(timeline)];
}

/** States that last until an operator acts: a lock that `locksmithctl status` shows as taken, and a release without a successor. */
function standstills(timeline: Timeline): Problem[] {
  const found = new Map<string, Problem>();
  for (const fact of facts(timeline, ["lock.semaphore", "zincati.waiting", "zincati.abandoned"])) {
    const { kind, host, index, at, data } = fact;
    const holders = listNames(textsOf(data, "holders"));
    const text =
      kind === "lock.semaphore"
        ? `the reboot lock was taken${holders && ` by ${holders}`}`
        : kind === "zincati.abandoned"
          ? `${host} gave up the update to ${printable(fact.fields.version)}`
          : printable(fact.fields.deadEnd) &&
            `${host} runs a release without updates (${printable(fact.fields.deadEnd)})`;
    const span = { from: at, to: null };
    const asks = [{ why: "waits" as const, hosts: [host], name: "", index, ...span }];
    const words = { text, hasOtherSubject: kind === "lock.semaphore" };
    if (text !== "" && !found.has(text))
      found.set(text, {
        kind: "setup",
        names: [host],
        ...span,
        index,
        spans: [span],
        ...words,
        asks,
      });
  }
  return [...found.values()];
}

function reason(
  kind: string,
  hosts: readonly string[],
  text: string,
  ...shown: LoggedFact[]
): Reason {
  return { who: [], text, facts: shown, cause: seenCause(kind, hosts, ...shown) };
}

const inBrackets = (text: string): string => text && ` (${text})`;

/** The cause and the clause for each `step` of `update.failed`. `write` has none, because a bad payload fails there as a bad disk does. */
const STEPS: ReadonlyMap<string, readonly [cause: string, text: string]> = new Map([
  ["download", ["update-download-failed", "the download failed"]],
  ["signature", ["update-signature-invalid", "the signature was not valid"]],
  ["boot-space", ["boot-partition-full", "/boot was full"]],
  ["space", ["disk-full", "its disk was full"]],
  ["finalize", ["update-finalize-failed", "the release could not be made the next to boot"]],
  ["rollback", ["bad-release", "the old release booted again"]],
]);

/** Says what a fact `update.failed` shows. */
export function whyUpdateFailed(fact: LoggedFact): Reason {
  const detail = said(fact, "message") || said(fact, "error");
  const [cause, text] = STEPS.get(said(fact, "step")) ?? [];
  if (cause !== undefined) return reason(cause, [fact.host], `${text}${inBrackets(detail)}`, fact);
  const missing = [`what led to that error: see the whole journal of ${fact.host} before it`];
  return { who: [], text: detail && `its updater reported "${detail}"`, facts: [fact], missing };
}

/** Says what the failed attempt at a record shows. */
export const byFailedAttempt: Rule = (timeline, question) => {
  if (!isImported(timeline)) return null;
  const fact = factAt(timeline, question.index);
  const hosts = [fact.host];
  const detail =
    withoutPurpose(said(fact, "reason")) || said(fact, "message") || said(fact, "error");
  // The other side has answered, or the host itself is at fault.
  // A check that never reached the server says nothing about it either.
  const error =
    fact.kind === "update.checked"
      ? errorIn(detail, "certificate", "link")
      : errorIn(detail, "host", "certificate");
  if (error?.cause && /^(?:lock\.waiting|drain\.blocked|update\.checked)$/.test(fact.kind)) {
    const cause = causeOfError(error, hosts, fact);
    return { who: [], text: `${error.meaning}${inBrackets(detail)}`, facts: [fact], cause };
  }
  switch (fact.kind) {
    case "update.failed":
      return whyUpdateFailed(fact);
    case "update.checked":
      return reason(
        "update-server-error",
        hosts,
        `the update server gave no valid answer${inBrackets(detail)}`,
        fact,
      );
    case "reboot.blocked":
      return reason("reboot-blocked", hosts, `kured was blocked${inBrackets(detail)}`, fact);
    case "drain.blocked": {
      const pod = printable(fact.fields.pod) || "a pod";
      const text = fact.fields.budget
        ? `a disruption budget refused the eviction of ${pod}`
        : `pods did not leave${inBrackets(detail)}`;
      return reason("drain-blocked", hosts, text, fact);
    }
    case "lock.waiting":
      return isTaken(fact) && !isRelease(fact)
        ? whyLockHeld(timeline, question, fact)
        : reason(
            "lock-service-unreachable",
            hosts,
            `the service that keeps the lock could not be used${inBrackets(detail)}`,
            fact,
          );
    case "lock.semaphore": {
      const missing = [
        "why the lock was not released: see the holder's journal, with `-o json` for its machine ID",
      ];
      return { who: [], text: "", facts: [fact], missing };
    }
    default:
      return null;
  }
};

/** A host that holds the lock for longer than this is not just rebooting. */
const HOLD_MAX = HOUR;

function whyLockHeld(
  timeline: Timeline,
  question: Asked,
  wait: LoggedFact<"lock.waiting">,
): Reason {
  const [change] = factsBack(timeline, ["lock.acquired", "lock.released"], wait.index);
  const [status] = facts(timeline, ["lock.semaphore"]);
  const took = change?.kind === "lock.acquired" && change.host !== wait.host ? change : undefined;
  const holder = printable(wait.fields.holder) || took?.host || (status?.fields.holders ?? [])[0];
  const held = wait.at - Math.min(question.from, took?.at ?? wait.at);
  const hasLog = timeline.latest.hosts.some(({ name }) => name === holder);
  if (holder === undefined || (!hasLog && printable(wait.fields.holder) === "")) {
    const missing = [
      "which host held the lock: see `locksmithctl status`, or ask the lock service",
    ];
    const text = `${holder === undefined ? "another host" : `the machine ${printable(holder)}`} held it`;
    return { ...reason("reboot-lock-held", [wait.host], text, wait), missing };
  }
  const shown = took?.host === holder ? [took, wait] : [wait];
  const kinds = [
    "drain.blocked",
    "lock.waiting",
    "host.rebooting",
    "host.up",
    "lock.released",
  ] as const;
  const [last] = factsBack(timeline, kinds, wait.index, { host: holder });
  if (last?.kind === "drain.blocked" || (last?.kind === "lock.waiting" && isRelease(last))) {
    const why = question.explain("waits", { hosts: [holder], index: last.index });
    return { ...why, text: `${holder} held it, and ${why.text}`, facts: [...why.facts, ...shown] };
  }
  const missing = [
    `whether ${holder} still exists and runs: see the list of hosts, and its journal`,
  ];
  if (held < HOLD_MAX) {
    // Without its log, a holder that reboots looks like one that is gone.
    const text = `${holder} held it`;
    return hasLog
      ? reason("reboot-lock-held", [holder], text, ...shown)
      : { who: [], text, facts: shown, missing };
  }
  const text = `${holder} held it for at least ${formatDuration(held)}, far longer than a reboot takes`;
  const cause = rootCause("stale-reboot-lock", [holder], ...shown);
  return { who: [], text, facts: shown, cause, missing };
}
