import { SECOND } from "../../../../../core/kernel/index.js";
import {
  ETCD_FAILURES,
  ETCD_UNIT,
  errorNamed,
  ITS,
  type LoggedKind,
  says,
  textOf,
  WAS,
} from "../../../../../core/view/index.js";
import type { LoggedFact } from "../../../timeline/index.js";
import type { Asked } from "../../rules/question.js";
import { joinReasons, type Reason } from "../../rules/reason.js";
import { type Downtime, type History, touch } from "../member-history.js";
import { blame, type MemberRule, rulesOf, seen } from "./blame.js";
import { complained } from "./faults.js";
import { rejectedAlike } from "./rejected.js";

/** Errors that name a cause only if a member ends with them. */
const CAUSES: Readonly<Record<string, string>> = {
  removed: "removed-member-restarted",
  bootstrapped: "data-dir-wiped",
};

const causeOf = ({ fields }: LoggedFact<"etcd.failed">): string =>
  CAUSES[fields.failure] ?? errorNamed(fields.failure)?.cause ?? "";

type EndRule = (history: History, down: Downtime, question: Asked) => Reason | null;

/** What the host of a member logged about the time of its end. */
const around = <Kind extends LoggedKind>(
  history: History,
  { host, from }: Downtime,
  ...kinds: readonly Kind[]
): LoggedFact<Kind>[] =>
  history.within({ from, to: from }, 5 * SECOND, ...kinds).filter((fact) => fact.host === host);

/** A member that was serving when it learned of its removal was not started again. Who removed it is in another log. */
const removedWhileServing: EndRule = (history, { host, fact, failures }) => {
  if (failures.length !== 1 || fact !== failures[0] || fact.fields.failure !== "removed")
    return null;
  const before = history.within(
    { from: 0, to: fact.at },
    0,
    "etcd.started",
    "etcd.ready",
    "etcd.role",
    "etcd.peer-unreachable",
  );
  // Only a member that was accepted has connections to lose.
  const last = before.findLast(({ kind, data, ...each }) => {
    const wasConnected = data.how === "closed" || data.how === "broken";
    return (
      each.host === host && (kind === "etcd.peer-unreachable" ? wasConnected : data.lead !== "")
    );
  });
  if (last === undefined || last.kind === "etcd.started") return null;
  const missing = [`who removed ${host}: see the logs of the other members`];
  return { who: [host], text: says`${WAS} told that it had been removed`, facts: [fact], missing };
};

const failed: EndRule = (history, down) => {
  const { host, fact, failures } = down;
  const failure = failures.find(causeOf);
  if (failure === undefined) return null;
  const word = failure.fields.failure;
  const start = history.within(down, 0, "etcd.started").find((each) => each.host === host);
  if (word === "log-empty" && start?.data.hasData === true) {
    // etcd cuts off a damaged part of its log. But the logs may also lack the start that found no data.
    const isWhole = fact.kind === "etcd.stopped" && fact.data.isInferred !== true;
    const kind = isWhole ? "data-corrupt" : "data-dir-wiped";
    return blame(history, kind, [host], "lacked entries that it had confirmed", failure);
  }
  const isRemoved = word === "removed";
  const text = isRemoved
    ? says`ran with ${ITS} old data after ${ITS} removal`
    : (ETCD_FAILURES[word] ?? `ended with "${failure.fields.error}"`);
  const removal = history
    .all("etcd.member-removed")
    .findLast(({ data }) => isRemoved && data.name === host);
  const reason = seen(history, causeOf(failure), [host], text, removal, failure);
  const limit = history.within(down, 0, "systemd.unit").find((each) => {
    const isOwn = each.host === host && ETCD_UNIT.test(each.fields.unit);
    return isOwn && each.fields.result === "start-limit-hit";
  });
  const facts = [fact.kind === "etcd.stopped" ? fact : [], reason.facts, limit ?? []].flat();
  return { ...reason, facts };
};

const neverStarted: EndRule = (history, { host, fact }) => {
  if (fact.kind !== "etcd.member-added") return null;
  const refused = history
    .within({ from: fact.at, to: null }, 0, "etcd.peer-unreachable")
    .find(({ data }) => data.peer === host);
  return blame(
    history,
    "member-added-not-started",
    [host],
    says`${WAS} added as a member, but not started`,
    fact,
    refused,
  );
};

const outOfMemory: EndRule = (history, down) => {
  const kill = around(history, down, "host.out-of-memory").find(({ fields }) => {
    return /^(?:etcd|k3s|$)/.test(fields.victim);
  });
  return kill === undefined
    ? null
    : seen(history, "oom-kill", [down.host], "ran out of memory", kill, down.fact);
};

const diskFailed: EndRule = (history, down) => {
  const fact = around(history, down, "host.disk-full", "host.disk-error").find(({ fields }) =>
    /^etcd/.test(fields.program),
  );
  if (fact === undefined) return null;
  const kind = fact.kind.slice("host.".length);
  return seen(history, kind, [down.host], ETCD_FAILURES[kind] ?? "", fact);
};

/** A shutdown may take long to reach the host's last line, and the last line of a crash may be long before it. */
const hostWentDown: EndRule = (history, down, question) => {
  const span = {
    from: down.from,
    to: Math.min(down.to ?? Number.POSITIVE_INFINITY, down.from + 300 * SECOND),
  };
  const fact = history
    .within({ from: 0, to: span.to }, 0, "host.down", "host.up")
    .filter(({ host }) => host === down.host);
  const last = fact.findLast(({ at }) => at <= down.from);
  const gone =
    last?.kind === "host.down"
      ? last
      : fact.find(({ kind, at }) => kind === "host.down" && at >= down.from);
  if (
    gone === undefined ||
    (gone !== last && down.fact.data.reason !== "stopped" && gone.at - down.from > 5 * SECOND)
  )
    return null;
  const reason = question.explain("down", { index: gone.index });
  return reason.text === ""
    ? { ...reason, who: [down.host], text: "went down", facts: [gone] }
    : reason;
};

const exitOf = (history: History, down: Downtime): LoggedFact<"systemd.unit"> | undefined =>
  around(history, down, "systemd.unit").find(
    ({ fields }) => fields.active === "failed" && ETCD_UNIT.test(fields.unit),
  );

const killed: EndRule = (history, down) => {
  const exit = exitOf(history, down);
  if (exit?.fields.signal !== "KILL" || !/^(?:signal|)$/.test(exit.fields.result)) return null;
  return {
    ...seen(history, "member-killed", [down.host], says`${WAS} killed by SIGKILL`, exit),
    missing: [`who sent SIGKILL on ${down.host}: see the kernel's log and the audit log there`],
  };
};

const unitFailed: EndRule = (history, down, question) => {
  const exit = exitOf(history, down);
  const reason = exit && question.ask("unit", { name: exit.fields.unit, index: exit.index });
  if (reason?.lastWords === undefined) return reason?.cause ? reason : null;
  if (down.failures.length > 0) return null;
  // "It" would be unclear beside the reasons of other members.
  return { ...reason, who: [down.host], text: `ended with "${reason.lastWords}"` };
};

/** Its last lines name a cause. What it said before an orderly stop did not end it. */
const complainedLast: EndRule = (history, { host, fact, from, to }) => {
  const isOrderly = fact.data.reason === "stopped";
  return complained(history, [host], { from: isOrderly ? from + SECOND : from - 5 * SECOND, to });
};

const rejected: EndRule = (history, down) =>
  down.fact.data.reason === "stopped" ? null : rejectedAlike(history, down, [down.host]);

/** The evidence ends at how the process ended. */
const ended: EndRule = (history, { host, fact, failures: [failure] }) => {
  const missing = (what: string) => [
    `${what} on ${host}: see ${history.logOf(host) === null ? "the log there, which is missing" : "the whole journal there"}`,
  ];
  if (failure !== undefined) {
    return {
      who: [host],
      text: `ended with "${failure.fields.error}"`,
      facts: [failure],
      missing: missing("what led to the error"),
    };
  }
  const reason = textOf(fact.data, "reason");
  if (reason === "not-running") {
    return {
      who: [host],
      text: "refused all connections",
      facts: [fact],
      missing: missing("whether etcd ever ran"),
    };
  }
  if (reason === "stopped" && "seenBy" in fact.data) {
    return {
      who: [host],
      text: "shut down",
      facts: [fact],
      missing: missing("why etcd stopped, and whether it failed to start,"),
    };
  }
  if (reason === "stopped") {
    return {
      ...seen(history, "stopped-from-outside", [host], says`${WAS} told to stop`, fact),
      missing: missing("who stopped etcd"),
    };
  }
  const how = reason === "crashed" ? "ended without a shutdown" : "ended";
  const text = fact.data.isAtStart === true ? "could not start etcd" : how;
  return {
    ...blame(history, "member-down", [host], text, fact),
    missing: missing("why etcd ended"),
  };
};

/** It was started again, and neither ended nor joined the others. */
const hangsInStart: EndRule = (history, down) => {
  const { host } = down;
  const start = history.within(down, 0, "etcd.started").findLast((fact) => fact.host === host);
  if (start === undefined) return null;
  const missing = [`what etcd waits for on ${host}: see its last lines, and the disk there`];
  return { who: [host], text: "did not finish starting", facts: [start], missing };
};

/** How a member ended is decided by its last life, if it was started again in vain. */
const inLastLife =
  (rule: EndRule): EndRule =>
  (history, down, question) => {
    const fact = down.ends.at(-1) ?? down.fact;
    return rule(history, { ...down, fact, from: fact.at }, question);
  };

const onDowntime =
  (rule: EndRule): MemberRule =>
  (history, question) => {
    const own = history.downtimes.filter(
      (down) => down.host === question.host && touch(down, question),
    );
    const down =
      own.find(({ failures }) => failures.length > 0) ??
      own.find(({ to }) => to !== question.from) ??
      own[0];
    const reason = down === undefined ? null : rule(history, down, question);
    const unit = history
      .all("systemd.unit")
      .findLast(({ host, fields }) => host === question.host && ETCD_UNIT.test(fields.unit))
      ?.fields.unit;
    return reason?.cause && unit ? { ...reason, cause: { unit, ...reason.cause } } : reason;
  };

const several: MemberRule = (_, question) => {
  if (question.hosts.length < 2) return null;
  return joinReasons(question.hosts.map((host) => question.explain("ended", { hosts: [host] })));
};

/** Why did the member of a host not run? */
export const ENDED_RULES = rulesOf(
  several,
  ...[
    removedWhileServing,
    failed,
    neverStarted,
    outOfMemory,
    diskFailed,
    ...[
      outOfMemory,
      diskFailed,
      hostWentDown,
      killed,
      unitFailed,
      complainedLast,
      rejected,
      ended,
    ].map(inLastLife),
    hangsInStart,
  ].map(onDowntime),
);

/** Why did the unit of a member fail? The member knows more about its errors than the unit's last line says. */
export const UNIT_RULES = rulesOf(
  ...[failed, outOfMemory, inLastLife(outOfMemory), inLastLife(killed)].map(
    (rule): MemberRule =>
      (history, question) =>
        ETCD_UNIT.test(question.name) ? onDowntime(rule)(history, question) : null,
  ),
);
