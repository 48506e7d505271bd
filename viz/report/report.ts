import { violationsIn } from "../../core/checks/cluster/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import {
  actionText,
  compareNames,
  downtimeAt,
  type FoldRecord,
  fieldsOf,
  isTerminated,
  listOf,
  printable,
  roleLabel,
  stagedSlot,
  textsOf,
} from "../../core/view/index.js";
import {
  completedUnits,
  isImported,
  judgementIn,
  neverScheduled,
  problemsIn,
  storyOf,
  unobservedTime,
  verdictIn,
} from "../analysis/incident/index.js";
import { toldFaults } from "../analysis/lanes/index.js";
import {
  CHRONICLE_ITEMS_MAX,
  cutShort,
  facts,
  hasOnlyDaemons,
  isPowerUnknown,
  type Notice,
  phraseOf,
  ServiceHistory,
  type Span,
  subjectsOf,
  type Timeline,
} from "../analysis/timeline/index.js";
import type {
  Report,
  ReportContext,
  ReportEvent,
  ReportHost,
  ReportInterval,
  ReportLeader,
  ReportUnit,
} from "./data.js";
import { healthOf } from "./health.js";
import { notesOf } from "./notes.js";
import { problemsOf } from "./problems.js";
import { quietOf } from "./quiet.js";
import { serviceReport } from "./service.js";

/** Returns the report of a log, up to its last record. */
export function reportOf(timeline: Timeline, context: ReportContext = {}): Report {
  const { header, chronicle, latest, duration } = timeline;
  const origin = header.origin;
  const scenario = origin.scenario;
  const name = textField(scenario, "name") ?? textField(origin, "program") ?? "log";
  const seed = textField(origin, "seed");
  const wall = context.wall ?? null;
  const reigns = chronicle.reigns.map((reign) => ({
    host: reign.host,
    term: reign.term,
    ...interval(reign, duration),
  }));
  const missing = [...neverScheduled(timeline).keys()].sort(compareNames);
  const allUnits = units(timeline, missing);
  const problems = problemsOf(timeline, missing);
  const daemons = daemonEvents(timeline);
  const notes = notesOf(timeline, context);
  const cut = cutShort(timeline);
  const told = toldFaults(timeline);
  const unobserved = unobservedTime(timeline);
  const history = ServiceHistory.of(timeline);
  const judgement = judgementIn(timeline);
  return {
    ...(judgement && { judgement }),
    ...(isImported(timeline) && { answer: storyOf(timeline).sentence }),
    ...(history && { service: serviceReport(timeline, history) }),
    ...(cut === null ? {} : { cutShort: cut }),
    log: header.kind,
    path: context.path ?? null,
    scenario: name,
    seed,
    verdict: latest.end?.verdict ?? "incomplete",
    cluster: history === null ? healthOf(timeline) : { state: "unknown", losses: [] },
    problems,
    ...(notes.length > 0 && { notes }),
    sum: context.sum ?? (latest.end?.sum || null),
    state: latest.end?.hash || null,
    records: timeline.length,
    events: context.events ?? (latest.end?.events || null),
    duration,
    ...(unobserved > 0 && { unobserved }),
    wall,
    speed: wall === null || wall === 0 ? null : Math.round((duration * 1000) / wall),
    elections: latest.elections,
    leaderless: leaderless(reigns, duration),
    reigns,
    units: allUnits,
    hosts: hosts(timeline),
    versions: versions(timeline),
    reboots: latest.reboots,
    crashes: latest.crashes,
    faults: chronicle.faults.map((fault, i) => ({
      id: fault.id,
      kind: fault.kind,
      text: fault.text,
      sentence: told[i]?.text ?? fault.text,
      ...interval(fault, duration),
    })),
    operations: chronicle.operations.map((notice) => ({
      ...event(notice),
      sentence: actionText(timeline.store.data(notice.index), timeline.names),
    })),
    ...(timeline.plugins.kinds.length + daemons.events.length === 0
      ? {}
      : { daemons: daemons.events }),
    ...(history === null ? checksOf(timeline) : { violations: [] }),
    ...failureOf(timeline),
    ...(hasOnlyServers(timeline) && { hasOnlyServers: true }),
    ...(hasOnlyDaemons(timeline.store) && { hasOnlyDaemons: true }),
    ...quietOf(timeline),
    expectations: chronicle.expectations.map((notice) => ({
      ...event(notice),
      met: notice.kind === "expectation.met",
    })),
    replay: replayCommand(timeline, context),
    dropped: chronicle.dropped + daemons.dropped,
  };
}

function failureOf(timeline: Timeline): Pick<Report, "failure"> {
  const verdict = verdictIn(timeline.header);
  const problem = verdict && problemsIn(timeline).find(({ kind }) => kind === "property");
  if (!problem) return {};
  const { sentence, steps } = storyOf(timeline, problem);
  const rows = steps.map(({ at, text }) => ({ at, text }));
  return { failure: { property: verdict.name, sentence, steps: rows } };
}

function hasOnlyServers(timeline: Timeline): boolean {
  const scenario = fieldsOf(timeline.header.origin.scenario);
  const subjects = subjectsOf(timeline);
  return (
    (scenario.workload ?? scenario.procfile) !== undefined &&
    listOf(scenario, "expect").length === 0 &&
    !subjects.has("updates") &&
    !subjects.has("etcd")
  );
}

function checksOf(timeline: Timeline): Pick<Report, "violations" | "skippedInvariants"> {
  const { header, chronicle } = timeline;
  if (header.kind !== "run") {
    const found = violationsIn(header, recordsOf(timeline)).map(
      ({ invariant, detail, hosts, at, seq }): ReportEvent => {
        return {
          seq,
          at,
          host: "",
          kind: "invariant.violated",
          text: printable(`${invariant}: ${detail}`),
          hosts,
        };
      },
    );
    return { violations: [...chronicle.violations.map(event), ...found] };
  }
  const scenario = fieldsOf(header.origin.scenario);
  const skipped = textsOf(scenario, "skipInvariants");
  return {
    violations: chronicle.violations.map(event),
    ...(skipped.length === 0 ? {} : { skippedInvariants: skipped }),
  };
}

function* recordsOf({ store, length }: Timeline): Iterable<FoldRecord> {
  for (let index = 0; index < length; index++) {
    const [seq, at, host] = [store.seq(index), store.at(index), store.host(index)];
    yield {
      seq,
      at,
      host,
      type: store.type(index),
      kind: store.kind(index),
      data: store.data(index),
    };
  }
}

function textField(value: unknown, name: string): string | null {
  if (typeof value !== "object" || value === null) return null;
  const field = Object.entries(value).find(([key]) => key === name)?.[1];
  if (typeof field === "string") return field;
  return typeof field === "number" ? String(field) : null;
}

function interval(span: Span, end: Micros): ReportInterval {
  return { from: span.from, to: span.to, duration: (span.to ?? end) - span.from };
}

function leaderless(reigns: readonly ReportLeader[], end: Micros): Micros {
  const first = reigns[0];
  if (first === undefined) return 0;
  const led = reigns.reduce((sum, reign) => sum + reign.duration, 0);
  return Math.max(0, end - first.from - led);
}

/** Returns all units that fleet manages, including those that it has never scheduled. */
function units(timeline: Timeline, missing: readonly string[]): ReportUnit[] {
  const { chronicle, latest, duration } = timeline;
  const completed = completedUnits(timeline);
  const never = missing.map(
    (unit): ReportUnit => ({
      unit,
      activeOn: [],
      wanted: true,
      completed: false,
      downtime: 0,
      outages: 0,
      longestOutage: 0,
      moves: 0,
      firstActive: null,
    }),
  );
  return [...latest.units.values()]
    .map((unit): ReportUnit => {
      const outages = chronicle.units.get(unit.name)?.outages ?? [];
      const lengths = outages.map((outage) => (outage.to ?? duration) - outage.from);
      return {
        unit: unit.name,
        activeOn: unit.activeOn,
        wanted: unit.wanted,
        completed: unit.activeOn.length === 0 && completed.has(unit.name),
        downtime: downtimeAt(unit, duration),
        outages: unit.outages,
        longestOutage: lengths.reduce((most, length) => Math.max(most, length), 0),
        moves: unit.moves,
        firstActive: unit.firstActive,
      };
    })
    .concat(never)
    .sort((a, b) => compareNames(a.unit, b.unit));
}

function hosts(timeline: Timeline): ReportHost[] {
  const { chronicle, latest, duration } = timeline;
  return latest.hosts.map((host, index) => {
    const powers = chronicle.hosts[index]?.powers ?? [];
    const isGone = isTerminated(host);
    const isUnknown = isPowerUnknown(timeline, host, timeline.length - 1);
    const end = isGone ? (host.terminatedAt ?? duration) : duration;
    const boot = powers.findIndex((span) => span.power === "up");
    const downtime = powers
      .slice(Math.max(0, boot))
      .filter((span) => span.power !== "up" && span.from < end)
      .reduce((sum, span) => sum + (Math.min(span.to ?? end, end) - span.from), 0);
    return {
      host: host.name,
      zone: host.zone,
      power: isGone ? "terminated" : isUnknown ? "unknown" : host.power,
      boots: host.boots,
      downtime,
      version: host.version,
      slot: host.slot,
      staged: stagedSlot(host)?.version ?? "",
      role: isGone || isUnknown ? "none" : roleLabel(host),
      term: host.etcd?.term ?? 0,
    };
  });
}

function versions(timeline: Timeline): { version: string; hosts: number }[] {
  const counts = new Map<string, number>();
  for (const host of timeline.latest.hosts) {
    if (host.version === "" || isTerminated(host)) continue;
    counts.set(host.version, (counts.get(host.version) ?? 0) + 1);
  }
  return [...counts]
    .map(([version, count]) => ({ version, hosts: count }))
    .sort((a, b) => b.hosts - a.hosts || (a.version < b.version ? -1 : 1));
}

function daemonEvents(timeline: Timeline): { events: ReportEvent[]; dropped: number } {
  const events: ReportEvent[] = [];
  let dropped = 0;
  for (const fact of facts(timeline, ["host.daemon-said", ...timeline.plugins.kinds])) {
    const { seq, at, host, kind } = fact;
    if (events.length === CHRONICLE_ITEMS_MAX) dropped++;
    else
      events.push({
        seq,
        at,
        host,
        kind,
        text: timeline.withMemberNames(phraseOf(timeline, fact)),
        hosts: [host],
      });
  }
  return { events, dropped };
}

function event(notice: Notice): ReportEvent {
  const { seq, at, host, kind, text } = notice;
  return { seq, at, host, kind, text, hosts: notice.hosts };
}

/** Returns the command that replays the log from a record; by default from the first violation, if there is one. */
export function replayCommand(
  timeline: Timeline,
  { path, readWith = [], commandLine = orreryLine }: ReportContext,
  seq: number | undefined = timeline.chronicle.violations[0]?.seq,
): string | null {
  if (path === undefined) return null;
  return commandLine("replay", seq === undefined ? path : `${path}#${seq}`, ...readWith);
}

/** A command for people who start the program in their own way. */
export const orreryLine = (...words: readonly string[]): string =>
  ["orrery", ...words.map(quoteWord)].join(" ");
