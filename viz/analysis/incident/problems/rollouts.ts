import { parseReason, type StoredReason } from "../../../../core/operate/rollout/index.js";
import { agreeing, printable, rolloutTitle, says, textOf } from "../../../../core/view/index.js";
import {
  factAt,
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  type Timeline,
} from "../../timeline/index.js";
import { isRoutine } from "../rules/causes.js";
import type { Rule } from "../rules/question.js";
import { rootCause } from "../rules/root-cause.js";
import { stateOf, unitDid } from "../rules/unit-reasons.js";
import { lastOn } from "../rules/why-down.js";
import type { Problem } from "./problem.js";

const said = ({ data }: LoggedFact, field: string): string => textOf(data, field);

const VERBS: ReadonlyMap<string, string> = new Map([
  ["halted", "halted"],
  ["refused", "was refused"],
  ["stopped", "stopped"],
]);

/** Rollouts that did not finish. Of several drivers of one release, the first that ended as the last one did says most. */
export function rolloutProblems(timeline: Timeline): Problem[] {
  const all = [...facts(timeline, ["rollout.started", "rollout.ended"])];
  return [...new Set(all.map((fact) => fact.fields.version))].flatMap((version): Problem[] => {
    const own = all.filter((fact) => fact.fields.version === version);
    const ends = own.filter((fact) => fact.kind === "rollout.ended");
    const done = ends.findLast((fact) => fact.fields.outcome === "done");
    const halted = ends.findLast((fact) => fact.fields.outcome === "halted");
    const isDone = done !== undefined && done.index > (halted?.index ?? -1);
    const last = halted ?? (isDone ? undefined : own.at(-1));
    if (last === undefined) return [];
    const isSame = (fact: LoggedFact<"rollout.started" | "rollout.ended">) =>
      ["cause", "host"].every((key) => said(fact, key) === said(last, key));
    const fact = last.kind === "rollout.ended" ? (ends.find(isSame) ?? last) : last;
    const [host, verb] = [said(fact, "host"), VERBS.get(said(fact, "outcome"))];
    const title = rolloutTitle(version, fact.data);
    const count = `with ${said(fact, "done")} of ${fact.fields.hosts} hosts done`;
    const steered = [...facts(timeline, ["rollout.steered"])].findLast(
      (each) => each.index > fact.index && each.fields.version === version,
    );
    const isPaused = steered !== undefined && steered.fields.action === "pause";
    const pause = isPaused ? `: ${steered.fields.author} had paused it` : "";
    const text =
      verb === undefined
        ? `${title} had not ended when the log did${pause}`
        : `${title} ${verb} ${count}`;
    // A later release replaces this one.
    const next = isDone ? done : all.find((other) => other.index > (own.at(-1)?.index ?? 0));
    const span = { from: fact.at, to: next?.at ?? null };
    const [{ index }, names] = [fact, host === "" ? [] : [host]];
    const asks =
      verb === undefined
        ? []
        : [{ why: "rollout" as const, hosts: names, name: "", index, ...span }];
    return [
      {
        kind: halted === undefined ? "update" : "rollout",
        names,
        ...span,
        index,
        spans: [span],
        text,
        hasOtherSubject: true,
        asks,
      },
    ];
  });
}

/** In the log of a real rollout, a unit that had failed before its first step says least about it. */
export function withOldLast(timeline: Timeline, problems: readonly Problem[]): readonly Problem[] {
  const [first] = timeline.header.kind === "run" ? [] : facts(timeline, ["rollout.step"]);
  const isOld = ({ kind, from }: Problem): number =>
    Number(kind === "unit" && from < (first?.at ?? 0));
  return problems.toSorted((left, right) => isOld(left) - isOld(right));
}

/** The root cause and the words for each cause with which a driver ends. The first row that matches decides. */
const ENDINGS: readonly (readonly [
  cause: string,
  /** One of our reasons, or a pattern for the words of the update system. */
  reason: StoredReason | RegExp,
  kind: string,
  words: string,
])[] = [
  [
    "install-failed",
    /signature|verif|checksum|digest|damaged/i,
    "update-signature-invalid",
    "HOST refused the image (DETAIL)",
  ],
  ["install-failed", /no space/i, "disk-full", "the disk of HOST was full (DETAIL)"],
  [
    "install-failed",
    /download|resolve|connect|HTTP/i,
    "update-download-failed",
    "HOST could not fetch the image (DETAIL)",
  ],
  ["install-failed", /^/, "update-step-failed", "HOST could not install it (DETAIL)"],
  [
    "install-interrupted",
    /^/,
    "unclean-reboot",
    "HOST lost power or was reset during the installation",
  ],
  ["wrong-version", /^/, "wrong-image", "on HOST, DETAIL"],
  ["fell-back", /^/, "bad-release", "it did not boot on HOST, which fell back to its old slot"],
  ["unhealthy", "unjudged", "rollout-interrupted", "on HOST, DETAIL"],
  ["unhealthy", "guard", "bad-release", "on HOST, DETAIL"],
  ["unhealthy", "guard-explained", "bad-release", "on HOST, DETAIL"],
  ["unhealthy", /^/, "bad-release", "HOST was not healthy after its reboot: DETAIL"],
  ["failed-late", /^/, "bad-release", "HOST was done, and then not healthy any more: DETAIL"],
  ["hook", /^/, "rollout-blocked", "for HOST, DETAIL"],
  ["newer", /^/, "rollout-policy", "HOST was left out, because DETAIL"],
  ["unsupported", "reboot-doubt", "rollout-policy", "HOST was left out, because DETAIL"],
  ["unreachable", /^/, "rollout-policy", "HOST did not answer at the start, and was left out"],
  ["no-kept-slot", /^/, "rollout-blocked", "HOST could not go back, because DETAIL"],
  ["taken-back", /^/, "rollout-interrupted", "on HOST, DETAIL"],
  ["step-failed", /^/, "update-step-failed", "on HOST, DETAIL"],
  ["silent", "no-login", "bad-release", "HOST allowed no login (DETAIL)"],
  ["silent", "not-returned", "bad-release", "HOST did not return from its reboot"],
  ["silent", /^/, "unknown", "HOST was silent (DETAIL)"],
  ["blocked", /^/, "rollout-blocked", "HOST could not go: DETAIL"],
  ["interrupted", /^/, "rollout-interrupted", "an operator interrupted it"],
  ["aborted", /^/, "rollout-interrupted", "DETAIL"],
  ["no-wave", /^/, "rollout-policy", "DETAIL"],
  ["agent", /^/, "reboots-not-coordinated", "on HOST, DETAIL"],
];

/** These come first for a patch, which has no image, and needs no reboot. */
const OF_PATCHES: typeof ENDINGS = [
  ["install-failed", /no space/i, "disk-full", "the disk of HOST was full (DETAIL)"],
  ["install-failed", /^/, "update-step-failed", "the command failed on HOST (DETAIL)"],
  ["wrong-version", /^/, "update-step-failed", "on HOST, DETAIL"],
  ["unhealthy", "unjudged", "rollout-interrupted", "on HOST, DETAIL"],
  ["unhealthy", /^/, "bad-release", "HOST was not healthy after its patch: DETAIL"],
];

function endingOf(fact: LoggedFact): (typeof ENDINGS)[number] | undefined {
  const detail = said(fact, "detail");
  const matches = (reason: StoredReason | RegExp): boolean =>
    reason instanceof RegExp ? reason.test(detail) : reason === parseReason(detail);
  const rows = fact.data.patches === true ? [...OF_PATCHES, ...ENDINGS] : ENDINGS;
  return rows.find(([cause, reason]) => cause === said(fact, "cause") && matches(reason));
}

/** A unit that ran before an update, and not in the boot for which the driver then blamed the release. */
export const byFailedRelease: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const boot = lastOn(timeline, host, index, "host.up");
  if (boot === null) return null;
  const next = findFact(
    facts(timeline, ["host.up", "rollout.failed"], boot.index + 1),
    (fact) => (fact.kind === "host.up" ? fact.host : fact.fields.host) === host,
  );
  if (next?.kind !== "rollout.failed" || endingOf(next)?.[2] !== "bad-release") return null;
  const version = said(boot, "version");
  const ran = stateOf(
    timeline,
    host,
    name,
    boot.index - 1,
    ({ fields }) => fields.active === "active",
  );
  if (ran === null || version === "" || version !== said(next, "version")) return null;
  const text = says`${agreeing("does", "do")} not run on the release ${printable(version)}`;
  return unitDid(question, text, "bad-release", boot, next);
};

const STORY = [
  "rollout.step",
  "rollout.packages",
  "rollout.booted",
  "rollout.failed",
  "rollout.returned",
] as const;

/** Says why the driver ended at a record. */
export const byEndOfRollout: Rule = (timeline, question) => {
  const { host, index } = question;
  const ended = factAt(timeline, index);
  const [cause, detail] = [said(ended, "cause"), said(ended, "detail")];
  const [, , kind = "rollout-blocked", words = "of HOST: DETAIL"] = endingOf(ended) ?? [];
  const text = words.replace(/HOST|DETAIL/g, (word) =>
    word === "HOST" ? host || "the hosts" : detail,
  );
  const shown: LoggedFact[] = [];
  for (const fact of factsBack(timeline, STORY, index)) {
    if (fact.fields.host !== host || /^(note|mark-good)$/.test(said(fact, "step"))) continue;
    shown.unshift(fact);
    if (said(fact, "step") === "install") break;
  }
  const failed = shown.findLast((fact) => fact.kind === "rollout.failed") ?? ended;
  const isBack = kind === "bad-release" && shown.some((fact) => fact.kind === "rollout.returned");
  const next = `read \`journalctl -b -1\` or the console of ${host}, then roll out a repaired release`;
  const root = {
    ...rootCause(kind, question.hosts, failed),
    ...(isBack && { next }),
    // Without a release, there is none to go back to.
    ...(!isBack &&
      said(ended, "version") === "" &&
      /^(?:bad-release|update-step-failed)$/.test(kind) && {
        next: `repair ${host}, then run the same rollout again with --retry`,
      }),
    ...(parseReason(detail) === "unjudged" && { next: "run the same rollout again with --retry" }),
  };
  // The driver may end before a journal has arrived.
  const journals = [...facts(timeline, ["rollout.journal", "rollout.started"], failed.index)];
  const nextStart = journals.findIndex((fact) => fact.kind === "rollout.started");
  shown.push(
    ...journals
      .slice(0, nextStart < 0 ? undefined : nextStart)
      .filter((fact) => said(fact, "host") === host),
  );
  const own = { who: [], text, facts: shown, cause: root };
  if (cause !== "silent" && cause !== "install-interrupted") return own;
  // A run also shows what the driver could not see.
  const down = findFact(factsBack(timeline, ["host.down"], failed.index, { host }), () => true);
  const deeper = down === null ? null : question.ask("down", { index: down.index });
  const found = deeper?.cause?.kind ?? "unknown";
  if (deeper !== null && found !== "unknown" && !isRoutine(found)) {
    return { ...own, facts: [...shown, ...deeper.facts], cause: deeper.cause };
  }
  return cause === "silent" ? { ...own, missing: [`what ${host} does: see its console`] } : own;
};
