import { SECOND } from "../../../../core/kernel/index.js";
import {
  agreeing,
  fieldsOf,
  isMachineGone,
  isMasked,
  listNames,
  numberOf,
  printable,
  says,
  textOf,
  WAS,
  withoutErrorName,
} from "../../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../../timeline/index.js";
import { type Disturbance, disturbancesWithin } from "../disturbances.js";
import { neverScheduled } from "../problems/units.js";
import { scenarioOf, unitSetting, unitsNamed } from "../settings.js";
import { lapseAt, lapses } from "../unit-history.js";
import type { Asked, Rule } from "./question.js";
import { clause, joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { unitDid, unitSuffered, which } from "./unit-reasons.js";
import { reasonOf } from "./why-apart.js";
import { lastOn } from "./why-down.js";

/** The last time that fleet's engine chose a machine for a unit, up to a record. */
function placement(
  timeline: Timeline,
  unit: string,
  index: number,
): { readonly fact: LoggedFact; readonly host: string } | null {
  const fact = lastFact(timeline, ["fleet.scheduled"], index, ({ fields }) => fields.unit === unit);
  return fact === null ? null : { fact, host: timeline.names.ofMachine(fact.fields.machine) };
}

/** A question about a unit without a host is one about the host on which it stopped, and about where it should have started. */
const anywhere: Rule = (timeline, question) => {
  const { hosts, name, from, to } = question;
  if (hosts.length > 0) return null;
  const ended = (timeline.chronicle.units.get(name)?.active ?? []).flatMap(({ host, to: at }) =>
    at === null ? [] : [{ host, at }],
  );
  // Units of one problem stop at about the same time.
  const [last] = ended
    .filter(({ at }) => Math.abs(at - from) <= 30 * SECOND)
    .sort((a, b) => Math.abs(a.at - from) - Math.abs(b.at - from));
  const reasons: (Reason | null)[] = [];
  const index = last === undefined ? question.index : timeline.seekTime(last.at);
  if (last !== undefined) {
    const lapse = lapses(timeline).find(
      (one) => one.host === last.host && one.unit === name && one.from === last.at,
    );
    reasons.push(
      question.explain("unit", { hosts: [last.host], index: lapse?.fact.index ?? index }),
    );
  }
  const end = to === null ? timeline.length - 1 : timeline.seekTime(to - 1);
  const placed = placement(timeline, name, end);
  const isMoved = last === undefined || (placed !== null && placed.fact.index > index);
  const isTaken =
    placed !== null &&
    lastFact(
      timeline,
      ["fleet.unscheduled"],
      end,
      ({ fields, index }) => fields.unit === name && index > placed.fact.index,
    ) !== null;
  const isHomeless = to === null && (placed === null || isTaken);
  if (isHomeless) reasons.push(unplaced(timeline, question));
  else if (isMoved && placed !== null)
    reasons.push(notStartedThere(timeline, question, placed.host, placed.fact, end));
  if (to === null && placed !== null && !isHomeless)
    reasons.push(question.ask("stays", { hosts: [placed.host] }));
  const found = reasons.filter((reason) => reason !== null);
  return found.length === 0 ? null : { ...joinReasons(found), parts: found };
};

/** How long fleet and its units may suffer from an outage of etcd that is over. */
const AFTERMATH = 10 * SECOND;

function notStartedThere(
  timeline: Timeline,
  question: Asked,
  host: string,
  placed: LoggedFact,
  end: number,
): Reason | null {
  const { name, to } = question;
  const lapse = lapses(timeline).find(
    (one) =>
      one.host === host &&
      one.unit === name &&
      one.fact.index > placed.index &&
      one.fact.index <= end,
  );
  const there = { ...question, host };
  const task = findFact(
    factsBack(timeline, ["fleet.task"], end, { host }),
    ({ fields, index }) =>
      fields.unit === name && fields.task === "StartUnit" && index > placed.index,
  );
  // An agent ends each pass at its first failed task, and reports the failure once.
  const failed = findFact(
    factsBack(timeline, ["fleet.task-failed"], end, { host }),
    ({ fields }) => task === null || fields.unit === name,
  );
  const shown = (why: Reason | null) => why && { ...why, facts: [placed, ...why.facts] };
  if (lapse !== undefined)
    return shown(
      question.ask("unit", { hosts: [host], index: (lapse.failures[0] ?? lapse.fact).index }),
    );
  if (to !== null) return null;
  if (failed !== null) {
    const [unit, error] = [failed.fields.unit, printable(withoutErrorName(failed.fields.error))];
    const needs = listNames(unitsNamed(timeline, host, unit, "Requires", "BindsTo", "Requisite"));
    const why =
      needs === ""
        ? error
        : isMasked(failed.fields.error)
          ? `it or ${needs} is masked`
          : `${error}; it requires ${needs}`;
    if (unit === name)
      return shown(
        unitDid(there, `could not be started by fleet (${why})`, "bad-configuration", failed),
      );
    return shown({
      ...unitDid(there, "", "bad-configuration", failed),
      lead: `a failed task for ${unit} (${error}) blocks fleet on`,
      who: [host],
    });
  }

  if (task !== null) return shown(question.ask("unit", { hosts: [host], index: end }));
  const why =
    agentAway(timeline, there, end) ??
    question.ask("writes", { hosts: [host], from: placed.at, to: null });
  const missing = [`why fleet did not start ${name}: see \`journalctl -u fleet\` on ${host}`];
  const text = why === null ? "" : `(${joinReasons([why]).text})`;
  return shown({
    ...(why ?? { facts: [], missing }),
    lead: `fleet never started ${name} on`,
    who: [host],
    text,
  });
}

/** The host or its fleetd does not run. */
function agentAway(timeline: Timeline, question: Asked, index: number): Reason | null {
  const { host } = question;
  const view = timeline.at(index).hosts.find(({ name }) => name === host);
  if (view?.power !== "up") return question.ask("down", { hosts: [host], index });
  if ((view.units.get("fleet.service")?.active ?? "active") === "active") return null;
  const lapse = lapses(timeline).findLast(
    (one) => one.host === host && one.unit === "fleet.service" && one.fact.index <= index,
  );
  return question.ask("unit", {
    hosts: [host],
    name: "fleet.service",
    index: lapse?.fact.index ?? index,
  });
}

const CONSTRAINTS = ["MachineMetadata", "MachineOf", "MachineID", "Conflicts"];

/** No machine has the unit at the end of the log. */
function unplaced(timeline: Timeline, question: Asked): Reason | null {
  const { name } = question;
  const end = timeline.duration;
  const etcd = question.ask("writes", { hosts: [], from: end, to: null });
  if (etcd !== null) return etcd;
  const fact =
    neverScheduled(timeline).get(name) ??
    lastFact(
      timeline,
      ["fleet.unscheduled"],
      timeline.length - 1,
      ({ fields }) => fields.unit === name,
    );
  const say = (text: string): Reason => ({
    ...clause(text, fact),
    cause: { ...rootCause("unschedulable", [], fact), unit: name },
  });
  if (facts(timeline, ["fleet.registered"]).next().done === true) return say("no host runs fleet");
  const asked = CONSTRAINTS.flatMap((key) =>
    [key, `X-${key}`, `X-Condition${key}`]
      .flatMap((one) => unitSetting(timeline, "", name, one))
      .map((value) => printable(`${key}=${value}`)),
  );
  const engine = timeline.latest.engine?.machine;
  const away =
    engine === undefined
      ? null
      : agentAway(timeline, { ...question, host: engine }, timeline.length - 1);
  return (
    away ??
    (asked.length === 0 ? null : say(`fleet found no machine that meets ${asked.join(" and ")}`))
  );
}

/** fleet takes the units of a machine whose registration in etcd has expired. */
function presenceLost(timeline: Timeline, question: Asked, host: string, gone: LoggedFact): Reason {
  const away = agentAway(timeline, { ...question, host }, gone.index);
  if (away !== null) return { ...away, facts: [...away.facts, gone] };
  const ttl = numberOf(fieldsOf(scenarioOf(timeline).fleet), "agentTtl", 30 * SECOND);
  const renewal = lastOn(timeline, host, gone.index, "fleet.presence-lost");
  const lost = renewal !== null && gone.at - renewal.at <= ttl + AFTERMATH ? renewal : null;

  const span = {
    hosts: [host],
    name: "",
    from: (lost ?? gone).at - (lost === null ? ttl : AFTERMATH),
    to: (lost ?? gone).at,
  };
  // If fleetd says that it could not renew, clocks do not matter.
  const hasFailed = lost !== null && question.ask("writes", span) !== null;
  const step = hasFailed ? undefined : clockStepAt(timeline, host, gone, ttl);
  const why = step === undefined ? question.explain("writes", span) : reasonOf(timeline, step);
  const lead =
    step === undefined
      ? "fleet could not renew the registration of"
      : "etcd expired fleet's registration of";
  const text = `${step === undefined ? "in etcd" : "early"}${why.text === "" ? "" : ` (${joinReasons([why]).text})`}`;
  return {
    ...why,
    lead,
    who: [host],
    text,
    facts: [...why.facts, ...(lost === null ? [] : [lost]), gone],
  };
}

/** The member that takes a key sets its end by its own clock, and the leader expires it by another. */
function clockStepAt(
  timeline: Timeline,
  host: string,
  { at, index }: LoggedFact,
  ttl: number,
): Disturbance | undefined {
  const leader = timeline.at(index).leader?.host;
  return disturbancesWithin(timeline, at - ttl, at).find(({ kind, hosts: [where], to, fields }) => {
    const by = numberOf(fields, "by");
    if (kind !== "clock-step" || Math.abs(by) < ttl / 2) return false;
    // At its end, the clock steps the other way.
    const isAhead = by > 0 || (to !== null && to <= at);
    return (where === leader && isAhead) || (where === host && by < 0);
  });
}

/** An agent stops a unit within this time of deciding so. */
const TASK_MAX = 15 * SECOND;

/** The agent of fleet stopped the unit. */
const stoppedByFleet: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const at = timeline.store.at(index);
  const view = timeline.at(index).hosts.find((one) => one.name === host);
  if (
    !timeline.latest.units.has(name) ||
    view?.power !== "up" ||
    view.units.get(name)?.active === "failed"
  )
    return null;
  const task = lastFact(
    timeline,
    ["fleet.task", "fleet.unloaded-all", "fleet.fenced"],
    timeline.seekTime(at + SECOND / 10),
    ({ kind, fields, host: where, at: then }) => {
      return (
        where === host &&
        at - then < TASK_MAX &&
        (kind !== "fleet.task" ||
          (fields.unit === name && /^(?:Unload|Stop)Unit$/.test(fields.task)))
      );
    },
  );
  if (task === null) return null;
  const own =
    timeline.chronicle.units
      .get(name)
      ?.active.findLast((span) => span.host === host && span.from <= at)?.from ?? 0;
  const cause = lastFact(
    timeline,
    ["operator.action", "fleet.unscheduled"],
    task.index,
    ({ kind, fields, at }) => {
      if (at < own) return false;
      if (kind === "fleet.unscheduled") return fields.unit === name;
      return /^fleet-(?:stop|unload|destroy)$/.test(fields.do) && fields.units.includes(name);
    },
  );
  if (cause?.kind === "operator.action")
    return unitDid(question, says`${WAS} stopped by an operator`, "stopped-from-outside", cause);
  const reason = cause?.fields.reason ?? "";
  if (cause !== null && isMachineGone(reason)) return presenceLost(timeline, question, host, cause);
  const unloaded = lastOn(timeline, host, task.index, "fleet.unloaded-all", "fleet.fenced");
  if (unloaded !== null && at - unloaded.at < TASK_MAX)
    return presenceLost(timeline, question, host, unloaded);
  if (task.data.reason === "purging agent") {
    const why = question.explain("unit", {
      name: "fleet.service",
      index: lapseAt(timeline, host, "fleet.service", task.index)?.fact.index ?? task.index,
    });
    return unitSuffered(
      question,
      says`${WAS} stopped along with ${which("fleet.service", why)}`,
      why,
      task,
    );
  }
  const peer = /required peer Unit\((.*?)\)/.exec(reason)?.[1];
  if (peer !== undefined) {
    const why = question.explain("unit", {
      name: peer,
      index: lapseAt(timeline, host, peer, timeline.seekTime(at + TASK_MAX))?.fact.index ?? index,
    });
    return {
      ...unitSuffered(
        question,
        says`${agreeing("follows", "follow")} ${which(peer, why)}`,
        why,
        cause,
      ),
      isEffect: true,
    };
  }
  const successor =
    /found replace with .*Unit/.test(reason) || /hash differs/.test(textOf(task.data, "reason"));
  const started = successor
    ? lastFact(timeline, ["operator.action"], task.index, ({ fields }) =>
        /^fleet-(?:submit|load|start)$/.test(fields.do),
      )
    : null;
  if (started !== null)
    return unitDid(
      question,
      says`${WAS} replaced by a unit that an operator started`,
      "stopped-from-outside",
      started,
      task,
    );
  const changed = /metadata/i.test(reason || textOf(task.data, "reason"))
    ? lastFact(
        timeline,
        ["operator.action"],
        task.index,
        ({ data, fields }) => fields.do === "fleet-metadata" && data.host === host,
      )
    : null;
  const text = says`${WAS} stopped by fleet (${printable(timeline.names.inText(reason || textOf(task.data, "reason")))})`;
  if (changed !== null) return unitDid(question, text, "unschedulable", changed, task);
  const missing = [`what made fleet stop ${name}: see \`journalctl -u fleet\` on ${host}`];
  return unitSuffered(question, text, { who: [], text: "", facts: [], missing }, cause, task);
};

/** Why a unit of fleet did not run. */
export const FLEET_UNIT: readonly Rule[] = [anywhere, stoppedByFleet];

/** The engine gave a unit to another machine, while the first one did not know. */
export const movedWhileRunning: Rule = (timeline, question) => {
  const { name, index, from } = question;
  const active = timeline.chronicle.units.get(name)?.active ?? [];
  // The unit may have moved on since, from a machine that no longer runs it.
  const moved = lastFact(timeline, ["fleet.unscheduled"], index, ({ fields, at }) => {
    const host = timeline.names.ofMachine(fields.machine);
    return (
      fields.unit === name &&
      active.some((span) => span.host === host && span.from <= at && (span.to ?? from) >= from)
    );
  });
  if (moved === null || !isMachineGone(moved.fields.reason)) return null;
  return presenceLost(timeline, question, timeline.names.ofMachine(moved.fields.machine), moved);
};
