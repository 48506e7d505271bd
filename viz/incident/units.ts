import { fieldsOf, isMachineGone, listOf, textOf } from "../../core/view/index.js";
import { factsBack, type LoggedFact, lastFact, type Timeline } from "../timeline/index.js";
import { versionAt, whyDown } from "./hosts.js";
import { whyCutOff, whyNoQuorumWithin } from "./quorum.js";
import { clause, joinReasons, type Reason } from "./reason.js";

const SECOND = 1_000_000;

/** Says why a unit stopped on the last host on which it ran, or why it never ran. */
export function whyUnitDown(timeline: Timeline, unit: string, index: number): readonly Reason[] {
  const at = timeline.store.at(index);
  const active = timeline.chronicle.units.get(unit)?.active ?? [];
  const last = active.findLast(({ from, to }) => from <= at && to !== null && to <= at);
  if (last === undefined) return [whyNeverRan(timeline, unit)];
  const { host } = last;
  const view = timeline.at(index).hosts.find(({ name }) => name === host);
  if (view?.power !== "up") return [whyDown(timeline, host, index)];
  const moved = lastFact(timeline, ["fleet.unscheduled"], index, ({ data, at: then }) => {
    return textOf(data, "unit") === unit && at - then < 300 * SECOND;
  });
  if (moved !== null && isMachineGone(textOf(moved.data, "reason"))) {
    return [whyPresenceLost(timeline, host, moved)];
  }
  const ended = whyBound(timeline, unit, host, index) ?? whyEnded(timeline, unit, host, index);
  return [ended, ...whyNotRestarted(timeline, unit, host, index)];
}

/** Says why a unit that fleet does not manage failed on the host of a record. */
export function whyFailedOn(timeline: Timeline, unit: string, index: number): readonly Reason[] {
  const host = timeline.store.host(index);
  const ended = whyBound(timeline, unit, host, index) ?? whyEnded(timeline, unit, host, index);
  return [ended, ...whyNotRestarted(timeline, unit, host, index)];
}

/** Says why a unit did not start on the host to which it was moved, if its outage lasts. */
export function whyStillDown(timeline: Timeline, unit: string, index: number): Reason[] {
  if (timeline.latest.units.get(unit)?.activeOn.length !== 0) return [];
  const placed = placementOf(timeline, unit);
  if (placed === null || placed.index <= index) return [];
  const host = timeline.names.ofMachine(textOf(placed.data, "machine"));
  const why = whyNotStarted(timeline, unit, host, placed.index);
  return why === null ? [] : [{ ...why, facts: [placed, ...why.facts] }];
}

/** The last time that fleet's engine chose a machine for a unit. */
function placementOf(timeline: Timeline, unit: string): LoggedFact | null {
  const end = timeline.length - 1;
  return lastFact(timeline, ["fleet.scheduled"], end, ({ data }) => textOf(data, "unit") === unit);
}

/** fleet takes the units of a machine whose registration in etcd has expired. */
function whyPresenceLost(timeline: Timeline, host: string, moved: LoggedFact): Reason {
  const lost = lastFact(timeline, ["fleet.presence-lost"], moved.index, (fact) => {
    return fact.host === host;
  });
  const from = (lost ?? moved).index;
  const etcd = whyNoQuorumNear(timeline, from) ?? whyCutOff(timeline, from);
  return {
    lead: "fleet could not renew the registration of",
    who: [host],
    text: `in etcd (${etcd.text})`,
    facts: [...etcd.facts, lost, moved].filter((fact) => fact !== null),
  };
}

/** How long fleet and its units may suffer from an outage of etcd that is over. */
const AFTERMATH = 10 * SECOND;

/** Says why etcd had no quorum at a record or shortly before; null if it had one. */
function whyNoQuorumNear(timeline: Timeline, index: number): Reason | null {
  const to = timeline.store.at(index);
  return whyNoQuorumWithin(timeline, { from: to - AFTERMATH, to });
}

/** Drops reasons that are only a consequence of the others. */
export function rootsOf(reasons: readonly Reason[]): readonly Reason[] {
  const roots = reasons.filter(({ text }) => !text.startsWith(BOUND));
  return roots.length > 0 ? roots : reasons;
}

/** What a unit says whose end is only a consequence of the end of another one. */
const BOUND = "a unit named in BindsTo= had ended";

/** Says why a unit stopped together with another one to which it is bound; null if it did not. */
function whyBound(timeline: Timeline, unit: string, host: string, index: number): Reason | null {
  const at = timeline.store.at(index);
  const instance = /@([^.]*)\./.exec(unit)?.[1] ?? "";
  const bound = [...unitText(timeline, unit).matchAll(/^\s*(?:BindsTo|PartOf|Requires)\s*=(.*)$/gm)]
    .flatMap(([, names = ""]) => names.trim().split(/\s+/))
    .map((name) => name.replaceAll("%i", instance));
  for (const other of bound) {
    const ended = lastFact(timeline, ["systemd.unit"], index, ({ host: where, data, at: then }) => {
      const isDown = /^(?:failed|inactive|deactivating)$/.test(textOf(data, "active"));
      return where === host && textOf(data, "unit") === other && isDown && at - then < SECOND;
    });
    if (ended === null) continue;
    const why = whyEnded(timeline, other, host, ended.index);
    return {
      ...why,
      lead: "",
      who: [],
      text: `${BOUND} (${joinReasons([why]).text})`,
    };
  }
  return null;
}

/** Facts that say why a process ended or could not start. */
const ENDS = [
  "container.refused",
  "image.pull-failed",
  "image.pull-cancelled",
  "host.defect",
  "docker.down",
  "fleet.unloaded-all",
  "fleet.task",
  "fleet.task-failed",
  "operator.action",
  "fault.begin",
];

/** How long before the end of a unit its cause may be. */
const CAUSE_MAX = 15 * SECOND;

function whyEnded(timeline: Timeline, unit: string, host: string, index: number): Reason {
  const at = timeline.store.at(index);
  const stopped = lastFact(timeline, ["systemd.unit"], index, (fact) => {
    return fact.host === host && textOf(fact.data, "unit") === unit;
  });
  const shown = stopped === null ? [] : [stopped];
  // Some facts of the same moment follow the one with which the unit stopped.
  const end = timeline.seekTime(at + SECOND / 10);
  for (const fact of factsBack(timeline, ENDS, end)) {
    if (at - fact.at > CAUSE_MAX) break;
    const why = whyFrom(timeline, fact, unit, host);
    if (why !== null) return { ...why, facts: [...why.facts, ...shown] };
  }
  const etcd = whyNoQuorumNear(timeline, index);
  if (etcd !== null) return { ...etcd, facts: [...etcd.facts, ...shown] };
  const result = textOf(stopped?.data ?? {}, "result");
  const hasFailed = result !== "" && result !== "success";
  return clause(hasFailed ? `its process failed (${result})` : "its process ended", stopped);
}

/** The reason that a fact gives for the end of a unit; null if it has nothing to do with it. */
function whyFrom(timeline: Timeline, fact: LoggedFact, unit: string, host: string): Reason | null {
  const { kind, data } = fact;
  const isIt = textOf(data, "unit") === unit;
  const facts = [fact];
  if (kind === "operator.action") {
    const verb = `${textOf(data, "do")} ${textOf(data, "verb")}`;
    const units = [textOf(data, "unit"), ...listOf(data, "units")];
    return /stop|unload|destroy|restart/.test(verb) && units.includes(unit)
      ? clause("an operator stopped it", fact)
      : null;
  }
  if (kind === "fault.begin") {
    const isKilled = textOf(fieldsOf(data.fault), "unit") === unit;
    return isKilled ? clause("its process was killed", fact) : null;
  }
  if (fact.host !== host) return null;
  switch (kind) {
    case "docker.down":
      return { who: [host], text: "stopped docker with all its containers", facts };
    case "container.refused": {
      const reason = textOf(data, "reason");
      if (!isIt || reason === "no-such-container") return null;
      return clause(REFUSALS[reason] ?? `docker refused its container (${reason})`, fact);
    }
    case "image.pull-failed":
    case "image.pull-cancelled": {
      const why = PULLS[textOf(data, "reason")] ?? "it took too long";
      return { who: [host], text: `could not pull ${textOf(data, "image")} (${why})`, facts };
    }
    case "host.defect":
      return isIt ? clause(`${versionAt(timeline, host, fact.index)} breaks it`, fact) : null;
    case "fleet.unloaded-all":
      return { lead: "fleet found no registration of", who: [host], text: "in etcd", facts };
    case "fleet.task": {
      const isStop = /^(?:Unload|Stop)Unit$/.test(textOf(data, "task"));
      const text = `(${textOf(data, "reason")})`;
      return isIt && isStop ? { lead: "fleet stopped", who: [unit], text, facts } : null;
    }
    case "fleet.task-failed":
      return isIt
        ? { lead: "fleet could not start", who: [unit], text: `(${textOf(data, "error")})`, facts }
        : null;
    default:
      return null;
  }
}

const REFUSALS: Readonly<Record<string, string>> = {
  "name-in-use": "an old container still had its name",
};

const PULLS: Readonly<Record<string, string>> = {
  unreachable: "the registry was unreachable",
  "not-found": "the registry has no such image",
};

/** Says why systemd did not start a unit again. */
function whyNotRestarted(timeline: Timeline, unit: string, host: string, index: number): Reason[] {
  const now = timeline.latest.hosts.find(({ name }) => name === host)?.units.get(unit);
  const isDown = timeline.latest.units.get(unit)?.activeOn.length === 0;
  if (now === undefined || !isDown || now.since < timeline.store.at(index)) return [];
  const restart = /^\s*Restart\s*=\s*(\S+)/m.exec(unitText(timeline, unit))?.[1] ?? "no";
  const who = [unit];
  if (now.active === "inactive" && now.result === "success" && restart !== "always") {
    const text = "again after it ended without an error";
    return [{ lead: `Restart=${restart} does not start`, who, text, facts: [] }];
  }
  if (now.active !== "failed") return [];
  return restart === "no"
    ? [{ who, text: "has no Restart=", facts: [] }]
    : [{ lead: "systemd gave up on", who, text: "after too many starts", facts: [] }];
}

/** The text of a unit of the scenario; "" if the log has none. */
function unitText(timeline: Timeline, unit: string): string {
  const scenario = fieldsOf(fieldsOf(timeline.header.origin).scenario);
  const template = unit.replace(/@[^.]*\./, "@.");
  const files = listOf(scenario, "units").map(fieldsOf);
  const file = files.find((one) => [unit, template].includes(textOf(one, "name")));
  return textOf(file ?? {}, "text");
}

/** Says why a unit never ran: nothing placed it, or it never started where it was placed. */
function whyNeverRan(timeline: Timeline, unit: string): Reason {
  const placed = placementOf(timeline, unit);
  if (placed === null) {
    const etcd = whyNoQuorumNear(timeline, timeline.length - 1);
    return etcd ?? clause("fleet found no machine that can run it");
  }
  const host = timeline.names.ofMachine(textOf(placed.data, "machine"));
  const why =
    whyNotStarted(timeline, unit, host, placed.index) ?? whyAgentIsStuck(timeline, host, placed);
  return { ...why, facts: [placed, ...why.facts] };
}

function whyNotStarted(timeline: Timeline, unit: string, host: string, from: number) {
  for (const fact of factsBack(timeline, ENDS, timeline.length - 1)) {
    if (fact.index < from) return null;
    const why = whyFrom(timeline, fact, unit, host);
    if (why !== null) return why;
  }
  return null;
}

/** Says why the agent of fleet never started a unit that it was given. */
function whyAgentIsStuck(timeline: Timeline, host: string, placed: LoggedFact): Reason {
  const end = timeline.length - 1;
  const failed = lastFact(timeline, ["fleet.task-failed"], end, (fact) => fact.host === host);
  if (failed !== null) {
    const [unit, error] = [textOf(failed.data, "unit"), textOf(failed.data, "error")];
    const lead = `a failed task for ${unit} (${error}) blocks fleet on`;
    return { lead, who: [host], text: "", facts: [failed] };
  }
  const etcd = whyNoQuorumNear(timeline, placed.index + 1);
  if (etcd === null && timeline.at(placed.index).faults.length > 0) {
    const cut = whyCutOff(timeline, placed.index);
    const text = `, while ${cut.text}`;
    return { lead: "fleet never started it on", who: [host], text, facts: cut.facts };
  }
  return etcd ?? { lead: "fleet never started it on", who: [host], text: "", facts: [] };
}
