import { MINUTE } from "../../core/kernel/index.js";
import type { Dialect, NebraskaPolicy } from "../../core/models/update/index.js";
import type { Range, Rule, WithoutRule } from "../../core/operate/plan/index.js";
import { counted, formatCount, formatDuration, roughDuration } from "../../core/view/index.js";
import type { HostWait } from "./course.js";
import type { PlannedSpan } from "./rollout-plan.js";
import type { ServiceCase } from "./service-case.js";

/** With fewer futures, their 5th and 95th percentiles are rough. */
const FUTURES_ENOUGH = 40;

/** A rule limits a rollout if that is shorter by this share without it. */
const SHARE_MIN = 0.05;

const hosts = (count: number): string => counted(count, "host");

/** Writes a duration without a second unit of 0, and from ten minutes on without seconds. */
function time(span: number): string {
  const rounded = span < 10 * MINUTE ? span : Math.round(span / MINUTE) * MINUTE;
  return span === 0 ? "0 s" : formatDuration(rounded).replace(/ 0 \w+$|\.0(?= s)/, "");
}

function between([low, high]: PlannedSpan, write: (value: number) => string = time): string {
  return write(low) === write(high) ? write(low) : `${write(low)} to ${write(high)}`;
}

const sentences = (...all: readonly (string | false)[]): string[] =>
  all.filter((each) => each !== false);

/** The answer in one sentence. `missing` counts the hosts that don't run the release at the horizon. */
export function sentenceOf(
  asked: ServiceCase,
  policy: NebraskaPolicy,
  done: Range | null,
  missing: Range,
): string {
  const { counts, initial, stopped, version } = asked;
  const release = initial.isVersionKnown ? version : "a new release";
  if (initial.ids.length === 0) return "The group has no hosts yet, so there is no forecast.";
  if (counts.needing === 0) return `No host is waiting for ${release}.`;
  const isLater = asked.firstStage < (policy.stage ?? Infinity);
  const condition =
    (stopped === null ? "" : `, if the ${stopped} rollout is resumed now`) +
    (isLater ? ", plus the time that it waits for earlier stages" : "");
  if (done === null) {
    const { low, high } = missing;
    const who = low === 0 ? `Up to ${formatCount(high)}` : between([low, high], formatCount);
    return `${who} of ${hosts(counts.needing)} ${low === 0 ? "may" : "will"} not get ${release} within a year.`;
  }
  const who = counted(counts.needing, counts.done > 0 ? "more host" : "host");
  // The page's table rounds the same figures in the same way.
  const range = between([done.low, done.high], roughDuration);
  const band = roughDuration(done.low) === roughDuration(done.high) ? "" : ` (${range})`;
  return `${who} will run ${release} in about ${roughDuration(done.middle)}${band}${condition}.`;
}

function capText({ maxUpdatesPerPeriod: cap, periodInterval }: NebraskaPolicy): string {
  return `the limit of ${counted(cap, "update")} per ${time(periodInterval)} and at a time`;
}

/** Says why hosts never get the release. */
export function neverText({ counts }: ServiceCase, policy: NebraskaPolicy, wait: HostWait): string {
  // The wait is only the first rule that denies a host at the horizon, such as office hours.
  if (policy.maxUpdatesPerPeriod === 0 && wait !== "updates-disabled")
    return "The limit of updates is 0.";
  const slow = `The rollout takes more than a year with ${capText(policy)}.`;
  const places = policy.safeMode ? 1 : policy.maxUpdatesPerPeriod;
  const texts: Partial<Record<HostWait, string | false>> = {
    "updates-disabled": "Updates are disabled in the policy.",
    "rollout-halted": "The failed or silent hosts so far are enough for a halt rule.",
    "not-its-turn": "The waves don't include every host. Add a wave of 100 %.",
    "max-timed-out": "Safe mode stops the rollout, because updates take longer than the timeout.",
    "max-updates-per-period": slow,
    "max-concurrent":
      counts.stuck >= places
        ? "Hosts that went silent during an update take up the limit. Repair or forget them."
        : slow,
  };
  return texts[wait] || "The rollout takes more than a year with this policy.";
}

/** Names the rules that cost time, the most expensive first, and then what no policy changes. */
export function limitsOf(
  asked: ServiceCase,
  policy: NebraskaPolicy,
  done: Range,
  without: readonly WithoutRule[],
): string[] {
  const names: Partial<Record<Rule, string>> = {
    cap: capText(policy),
    "office-hours": "office hours",
    "safe-mode": "safe mode",
    soak: "the soak time",
  };
  const costly = without
    .filter(({ all }) => all < Math.min(done.low, done.middle * (1 - SHARE_MIN)))
    .sort((a, b) => a.all - b.all);
  const { install, reboot } = asked.initial;
  const longest = install.span[1] + reboot.span[1];
  return sentences(
    ((policy.safeMode && asked.profile === "faithful") || policy.halt?.silent !== undefined) &&
      longest > policy.updateTimeout &&
      `An update can take longer than the timeout of ${time(policy.updateTimeout)}, so a good release may be halted.`,
    ...costly.map(
      ({ all, rule }) =>
        `Without ${names[rule] ?? `the ${rule}`}, it would take ${roughDuration(all)}.`,
    ),
    policy.slowStart === true &&
      "The slow start lets about four times as many hosts update every two and a half hours.",
    costly.length === 0 &&
      !policy.slowStart &&
      without.length > 0 &&
      "Removing a single rule would save little time.",
    `Hosts check every ${checksText(asked)}, and an update takes ${between([install.span[0] + reboot.span[0], longest])}.`,
  );
}

const CHECKS: Readonly<Record<Dialect, string>> = {
  flatcar: "45 min (update_engine's interval)",
  omaha: "45 min (assumed, as update_engine does)",
  zincati: "5 min (Zincati's default)",
};

function checksText({ dialect, initial: { checks } }: ServiceCase): string {
  return checks && dialect !== "zincati" ? between(checks.every) : CHECKS[dialect];
}

/** Says what a forecast assumes, and what it leaves out. */
export function notesOf(asked: ServiceCase, futures: number): string[] {
  const { counts, foundAfter, initial, present, proposed, sources } = asked;
  const duration = (part: "install" | "reboot"): string => {
    const { samples, span } = initial[part];
    const texts = {
      given: "as you have entered",
      observed: `as in ${samples.length} recent updates of the group`,
      default: "which is a guess, because too few updates were observed",
    };
    return `${between(span)}, ${texts[sources[part]]}`;
  };
  return sentences(
    `Download and installation take ${duration("install")}.`,
    `From then until a host reports the new version takes ${duration("reboot")}.`,
    "Reboot windows, locks and slots count only as part of that time. If hosts queue for their reboots, the rollout can take much longer.",
    "The times assume that no update fails, and that no host joins or leaves.",
    counts.done === 0
      ? `A bad release is assumed to be noticed ${time(foundAfter)} after the first host runs it.`
      : `A bad release is assumed to be noticed ${time(foundAfter)} after the next host runs it. That count includes ${hosts(counts.done)} with this or a newer version.`,
    "The count until a halt assumes that from now on every host rolls back and reports it.",
    !initial.isVersionKnown &&
      [present, proposed].some((policy) => policy?.waves ?? policy?.throttle) &&
      "The order of the hosts depends on the version, so it is random here.",
    counts.indirect > 0 &&
      `${hosts(counts.indirect)} will first install a floor, or finish another update.`,
    counts.failed > 0 &&
      `Left out: ${hosts(counts.failed)} on which the release or a floor has failed.`,
    counts.silent > 0 &&
      `Left out: ${hosts(counts.silent)} without a request for a day, or since an update timed out.`,
    counts.stuck > 0 &&
      `${hosts(counts.stuck)} went silent during an update, and will count as updating and keep the rollout open until forgotten.`,
    counts.overdue > 0 &&
      `Assumed to return soon: ${hosts(counts.overdue)} without a request for over two hours.`,
    futures < FUTURES_ENOUGH
      ? `Only ${futures} rollouts were simulated, because the group is large, so the ranges may be too narrow.`
      : `Ranges are from the 5th to the 95th percentile of ${futures} simulated rollouts.`,
  );
}
