import { rebootCauseOf } from "../../../../core/host/index.js";
import { MINUTE } from "../../../../core/kernel/index.js";
import { ITS, type Predicate, printable, says, WAS } from "../../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  type Timeline,
} from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import type { Rule } from "../rules/question.js";
import type { Reason } from "../rules/reason.js";
import { rootCause, seenCause } from "../rules/root-cause.js";
import { bootsOf } from "./boots.js";
import { around, isRecent, said } from "./host-facts.js";
import { isImported } from "./imported.js";

/** How long a shutdown may take, and how long before it an agent may have installed the update that it is for. */
const SHUTDOWN_MAX = 15 * MINUTE;

/** What ends a boot without a line. */
export const UNCLEAN = ["a power cut", "a reset", "a panic"];

const LEAVING = ["host.rebooting", "host.powering-off"] as const;

/** Says how the boot of a real host ended, from the lines at its end and at the beginning of the next one. */
export const byEndOfBoot: Rule = (timeline, { host, index }) => {
  if (!isImported(timeline)) return null;
  const [last] = factsBack(timeline, ["host.up", "host.down", ...LEAVING], index, { host });
  return last === undefined || last.kind === "host.up" ? null : whyBootEnded(timeline, last);
};

/** @param end - a `host.down`, or the fact with which a shutdown began */
export function whyBootEnded(timeline: Timeline, end: LoggedFact): Reason {
  const { host } = end;
  const answer = (text: Predicate, kind: string, ...shown: (LoggedFact | undefined)[]): Reason => {
    const known = shown.filter((fact) => fact !== undefined);
    const cause = kind === "" ? undefined : seenCause(kind, [host], ...known);
    return { who: [host], text, facts: known, cause };
  };
  const reason = end.kind === "host.down" ? printable(end.fields.reason) : "";
  const [bug] = around(timeline, end, ["host.kernel-bug"], MINUTE).slice(-1);
  if (reason === "panic")
    return answer(`panicked (${said(end, "message")})`, "kernel-panic", bug, end);
  const [up] = facts(timeline, ["host.up"], end.index, { host });
  if (reason === "crash") {
    if (bug !== undefined) {
      const cause = rootCause("kernel-panic", [host], bug, end);
      const text = says`crashed after an error in ${ITS} kernel`;
      return { who: [host], text, facts: cause.facts, cause };
    }
    const fencing = facts(timeline, ["node.fenced"]).find(
      ({ fields, at }) =>
        fields.node === host && at >= end.at - MINUTE && at <= (up?.at ?? Infinity),
    );
    // A host is also fenced because it has died, so only an order before its last line is the cause.
    if (fencing !== undefined && fencing.at <= end.at) {
      const cause = rootCause("fenced", [host], fencing, end);
      return {
        who: [host],
        text: says`${WAS} fenced by ${fencing.host}`,
        facts: cause.facts,
        cause,
      };
    }
    const [sign] =
      up === undefined ? [] : around(timeline, up, ["host.unclean-boot"], 0, SHUTDOWN_MAX);
    const missing = [`whether ${host} lost power, was reset or panicked: see its console or BMC`];
    const cause = {
      ...rootCause("unclean-reboot", [host], end, fencing ?? null, sign ?? up ?? null),
      oneOf: fencing ? [...UNCLEAN, "its fencing"] : UNCLEAN,
    };
    return {
      who: [host],
      text: "went down without a shutdown",
      facts: cause.facts,
      cause,
      missing,
    };
  }
  const [begun = end] = around(timeline, end, LEAVING, SHUTDOWN_MAX);
  if (begun.kind === "host.powering-off")
    return answer(says`${WAS} switched off`, "switched-off", begun);
  const why = begun.kind === "host.rebooting" ? printable(begun.fields.reason) : "";
  const staged = around(timeline, begun, ["update.status"], SHUTDOWN_MAX).find(
    (fact) => printable(fact.fields.status) === "UPDATED_NEED_REBOOT",
  );
  if (rebootCauseOf(why).by === "updater")
    return answer("rebooted for an update", "reboot-by-update", begun);
  if (why === "" && staged !== undefined) {
    const cause = rootCause("reboot-by-update", [host], staged, begun);
    return { who: [host], text: "rebooted for an update", facts: cause.facts, cause };
  }
  const missing = [`what rebooted ${host}: see the end of \`journalctl -b -1\` there, without -u`];
  const text = why === "" ? "rebooted" : `rebooted (${why})`;
  return { ...answer(text, "", begun), missing: why === "" ? missing : [] };
}

const REBOOTS = ["host.rebooting", "host.down", "locksmith.state"] as const;

const isForUpdate = (timeline: Timeline, fact: LoggedFact): boolean =>
  fact.kind === "locksmith.state"
    ? said(fact, "state") === "login-delay"
    : whyBootEnded(timeline, fact).cause?.kind === "reboot-by-update";

/** A reboot for an update is routine. But if the log ends before the host is back, it may be what the reader asks about. */
export function recentReboots(timeline: Timeline): Problem[] {
  if (!isImported(timeline)) return [];
  const fact = findFact(factsBack(timeline, REBOOTS, timeline.length - 1), (one) =>
    isForUpdate(timeline, one),
  );
  if (fact === null || !isRecent(timeline, fact)) return [];
  const { host, at, index } = fact;
  const boots = bootsOf(timeline).get(host) ?? [];
  if (boots.some(({ up, isWhole }) => up.index > index && isWhole)) return [];
  const span = { from: at, to: at };
  const text = `${host} ${fact.kind === "locksmith.state" ? "was about to reboot" : "rebooted"}`;
  const asks = [{ why: "error" as const, hosts: [host], name: "", index, ...span }];
  return [{ kind: "host", names: [host], ...span, index, spans: [span], text, asks }];
}

/** Answers for `recentReboots`. */
export const byUpdateAgent: Rule = (timeline, { host, index }) => {
  const [fact] = facts(timeline, REBOOTS, index, { until: index });
  if (fact === undefined || !isForUpdate(timeline, fact)) return null;
  const staged = findFact(
    factsBack(timeline, ["update.status"], index, { host }),
    (one) => printable(one.fields.status) === "UPDATED_NEED_REBOOT",
  );
  const version =
    printable(staged?.fields.version ?? "") ||
    (/^update to (.+)/.exec(said(fact, "reason"))?.[1] ?? "");
  const text = `it had installed ${version === "" ? "an update" : `the update to ${version}`}`;
  const isSaid = said(fact, "reason").startsWith("update") || fact.kind === "locksmith.state";
  const cause = (isSaid ? seenCause : rootCause)("reboot-by-update", [host], staged, fact);
  return { who: [], text, facts: cause.facts, cause };
};
