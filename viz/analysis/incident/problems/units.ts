import { SECOND } from "../../../../core/kernel/index.js";
import {
  compareNames,
  fieldsOf,
  formatDuration,
  listNames,
  listOf,
  numberOf,
  plural,
  textOf,
} from "../../../../core/view/index.js";
import {
  actionsOn,
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  lastFact,
  type Span,
  type Timeline,
} from "../../timeline/index.js";
import { askedTime } from "../real/asked-time.js";
import { changeAt } from "../real/changes.js";
import { isRecent } from "../real/host-facts.js";
import { isVital } from "../real/host-units.js";
import { isImported } from "../real/imported.js";
import type { Question } from "../rules/question.js";
import { stateOf } from "../rules/unit-reasons.js";
import { isEtcdUnit } from "../rules/why-ended.js";
import { isFleetFile, scenarioOf, unitSetting, unitsNamed, unitTexts } from "../settings.js";
import { type Lapse, LOOP_MAX, lapseAt, lapses } from "../unit-history.js";
import { merged, overlap } from "./outages.js";
import type { Problem } from "./problem.js";
import { ASKS_MAX, forHowLong, lengthOf, OTHER_TIMES_MAX, spanned } from "./spanned.js";

/** Outages of units that begin within this time, and are about as long, are one problem. */
const TOGETHER_MAX = 30 * SECOND;

/** Units of fleet that ran nowhere although they should have. */
export function unitProblems(timeline: Timeline): Problem[] {
  const { chronicle, latest, duration } = timeline;
  const groups: {
    readonly names: string[];
    readonly spans: readonly Span[];
    readonly isNever: boolean;
  }[] = [];
  const add = (name: string, spans: readonly Span[], isNever: boolean) => {
    const [first] = spans;
    if (first === undefined) return;
    const length = lengthOf({ spans }, duration);
    const group = groups.find((one) => {
      const isNear = Math.abs((one.spans[0]?.from ?? 0) - first.from) <= TOGETHER_MAX;
      const isAlike = isNever || Math.abs(lengthOf(one, duration) - length) <= length / 10;
      return (
        isNear &&
        isAlike &&
        one.isNever === isNever &&
        (one.spans.at(-1)?.to === null) === (spans.at(-1)?.to === null)
      );
    });
    if (group === undefined) groups.push({ names: [name], spans, isNever });
    else group.names.push(name);
  };
  const completed = completedUnits(timeline);
  const onlyLoaded = new Set<string>();
  for (const { fields } of facts(timeline, ["operator.action"])) {
    for (const unit of fields.units) {
      if (fields.do === "fleet-load") onlyLoaded.add(unit);
      else if (fields.do === "fleet-start") onlyLoaded.delete(unit);
    }
  }
  for (const [name, { outages }] of chronicle.units) {
    const unit = latest.units.get(name);
    if (
      unit?.wanted !== true ||
      (unit.activeOn.length === 0 &&
        completed.has(name) &&
        !isMeantToRun(timeline, unit.machine, name))
    )
      continue;
    if (unit.firstActive !== null) add(name, outages, false);
    else if (!onlyLoaded.has(name)) add(name, [{ from: unit.since, to: null }], true);
  }
  for (const [name, { at }] of neverScheduled(timeline)) add(name, [{ from: at, to: null }], true);
  return groups.flatMap(({ names, spans, isNever }) => {
    const sorted = names.sort(compareNames);
    const asks = sorted
      .slice(0, ASKS_MAX)
      .map((name) => ({ why: "unit" as const, hosts: [], name }));
    const text = `${listNames(sorted)} ${plural(sorted.length, "was", "were")} down`;
    return spanned(timeline, "unit", sorted, text, spans, ...asks).map((one) => ({
      ...one,
      isTotal: true as const,
      ...(isNever && { text: `${listNames(sorted)} never ran` }),
    }));
  });
}

/** Returns the units that have started and ended successfully on some host. */
export function completedUnits(timeline: Timeline): ReadonlySet<string> {
  const completed = new Set<string>();
  const views = new Map(timeline.latest.hosts.map((host) => [host.name, host]));
  for (const { host, fields } of facts(timeline, ["systemd.job"])) {
    if (fields.job !== "start" || fields.result !== "done") continue;
    const { unit } = fields;
    // A host that is down shows no units.
    const view = views.get(host);
    const now =
      view?.power === "up"
        ? view.units.get(unit)
        : stateOf(timeline, host, unit, timeline.length - 1)?.fields;
    if (now?.active === "inactive" && now.result === "success") completed.add(unit);
  }
  return completed;
}

/** Returns the units that operators have started and that fleet has never scheduled, with that action. */
export function neverScheduled(timeline: Timeline): ReadonlyMap<string, LoggedFact> {
  const started = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, ["operator.action"])) {
    const action = fact.fields.do;
    for (const unit of fact.fields.units) {
      if (action === "fleet-start" && !timeline.latest.units.has(unit)) started.set(unit, fact);
      else if (/^fleet-(?:stop|unload|destroy)$/.test(action)) started.delete(unit);
    }
  }
  return started;
}

/** Services that the OS brings along. */
const OF_THE_OS =
  /^(?:etcd2?|fleet|flanneld|locksmithd|update-engine|docker|early-docker|containerd|zincati|package-updates|systemd-.*)\.(?:service|socket)$/;

const isCloudInit = (unit: string): boolean => /-cloudinit\.service$/.test(unit);

/** Whether a unit that ends without an error is missed: it has a Restart=, or needs a unit that may take it down. */
function isMeantToRun(timeline: Timeline, host: string, unit: string): boolean {
  const setting = (key: string) => unitSetting(timeline, host, unit, key).at(-1) ?? "no";
  if (setting("Type") === "oneshot") return false;
  const job = lastFact(
    timeline,
    ["systemd.job"],
    timeline.length - 1,
    (fact) => fact.host === host && fact.fields.unit === unit,
  );
  return setting("Restart") !== "no" || job?.fields.job === "stop";
}

/** The command with which an operator stopped a unit, unless it has run since. */
export function stopCommand(
  timeline: Timeline,
  host: string,
  unit: string,
  index: number,
): LoggedFact<"operator.action"> | null {
  const command = findFact(actionsOn(timeline, host, index), ({ fields }) => {
    if (fields.do !== "systemctl" || !fields.hosts.includes(host)) return false;
    return (
      fields.verb === "isolate" || (fields.unit === unit && /stop|restart|sighup/.test(fields.verb))
    );
  });
  if (command === null) return null;
  const since = factsBack(timeline, ["systemd.unit"], index, { host, until: command.index });
  const start = findFact(since, ({ fields }) => fields.unit === unit && fields.active === "active");
  return start === null ? command : null;
}

/** A restart may take this long. */
const RESTART_MAX = 5 * SECOND;

/** A start or a boot may take this long. */
const START_MAX = 60 * SECOND;

/** Whether the unit should have run. What somebody has stopped on purpose should not. */
function isHarm(timeline: Timeline, lapse: Lapse): boolean {
  const { how, host, unit, fact, from, to } = lapse;
  if (isCloudInit(unit)) return false;
  if (isImported(timeline))
    return (
      how === "failed" &&
      (to === null ||
        isRecent(timeline, fact) ||
        isVital(unit) ||
        changeAt(timeline, lapse.failures[0] ?? fact)?.isNew === true ||
        lapses(timeline).some(
          (other) =>
            other !== lapse && other.unit === unit && other.host === host && other.how === "failed",
        ))
    );
  const ofFleet = timeline.latest.units.get(unit);
  if (ofFleet !== undefined) {
    // A unit that runs elsewhere, such as a global one, may still fail here.
    const outages = timeline.chronicle.units.get(unit)?.outages ?? [];
    const isCounted = ofFleet.firstActive === null || outages.some((span) => overlap(span, lapse));
    const isHere =
      to !== null ||
      timeline.latest.hosts.find(({ name }) => name === host)?.units.get(unit)?.active !==
        "inactive";
    return ofFleet.wanted && lapse.fact.data.active === "failed" && isHere && !isCounted;
  }
  if (
    fact.data.active !== "failed" &&
    stopCommand(timeline, host, unit, fact.index)?.fields.verb === "stop" &&
    !hasFailedToStart(timeline, lapse)
  )
    return false;
  if (how === "skipped") return isSkippedByMistake(timeline, lapse);
  if (how === "failed" || how === "job") return !isRetry(timeline, lapse);
  const length = (to ?? timeline.duration) - from;
  if (how === "starting")
    return length >= START_MAX && unitSetting(timeline, host, unit, "Type").at(-1) !== "oneshot";
  if (OF_THE_OS.test(unit) || isTriggered(timeline, host, unit)) return false;
  if (how === "forgotten")
    return (
      length >= START_MAX &&
      unitTexts(timeline, host).some(
        (text) => text.unit === unit.replace(/@.*\./, "@.") || text.unit === unit,
      )
    );
  if (straySignal(timeline, lapse) !== null) return true;
  if (length < RESTART_MAX || (!lapse.isByJob && mayComplete(timeline, host))) return false;
  const restart = unitSetting(timeline, host, unit, "Restart").at(-1) ?? "no";
  // Restart=always after an exit without an error is how some units poll.
  return (
    lapse.isByJob || detaches(timeline, host, unit) || (restart !== "no" && restart !== "always")
  );
}

/** systemd takes an end by SIGTERM for a success. Returns the end of a program that died of such a signal although no job stopped it. */
export function straySignal(
  timeline: Timeline,
  { fact, host, isByJob, unit }: Lapse,
): LoggedFact | null {
  if (isByJob || fact.data.active !== "inactive") return null;
  const [end] = factsBack(timeline, ["program.ended"], fact.index, { host });
  return end?.at === fact.at && end.data.unit === unit && end.data.reason === "signal" ? end : null;
}

/** Whether a host has a container of Compose that may be a job: one whose end is awaited, or that nothing takes for a server. */
function mayComplete(timeline: Timeline, host: string): boolean {
  const services = listOf(fieldsOf(scenarioOf(timeline).procfile), "services").map(fieldsOf);
  const own = services.find((service) => service.host === host);
  const conditions = services
    .flatMap((service) => listOf(service, "needs").map(fieldsOf))
    .flatMap((need) => (need.host === host ? textOf(need, "condition") : []));
  if (conditions.includes("service_completed_successfully")) return true;
  return (
    own !== undefined &&
    listOf(own, "ports").length === 0 &&
    !conditions.includes("service_healthy")
  );
}

/** A stop on purpose excuses a failure while the unit ends, but none of a later start. */
function hasFailedToStart(timeline: Timeline, { host, unit, fact, failures }: Lapse): boolean {
  const since = factsBack(timeline, ["systemd.unit"], (failures.at(-1) ?? fact).index, {
    host,
    until: fact.index,
  });
  return (
    findFact(since, ({ fields }) => fields.unit === unit && fields.active === "activating") !== null
  );
}

/** locksmithd exits if a request to etcd fails, as in any election. Its restart is its retry, and only a loop of them is harm. */
function isRetry(timeline: Timeline, lapse: Lapse): boolean {
  const { unit, host, failures, from, to } = lapse;
  if (unit !== "locksmithd.service" || to === null || failures[0]?.data.result !== "exit-code")
    return false;
  return !lapses(timeline).some(
    (other) =>
      other !== lapse &&
      other.unit === unit &&
      other.host === host &&
      other.how === "failed" &&
      Math.abs(other.from - from) < LOOP_MAX,
  );
}

/** Whether a unit of the scenario should have gone on running when it ended at a record. */
export function isService(timeline: Timeline, host: string, unit: string, index: number): boolean {
  if (OF_THE_OS.test(unit) || isTriggered(timeline, host, unit)) return false;
  const lapse = lapseAt(timeline, host, unit, index);
  // A restart leaves no record of its job until it is over, but its unit is seen to stop and to come back.
  const isRestart = lapse?.fact.data.active === "deactivating" && lapse.to !== null;
  const isDone =
    lapse?.fact.index === index && lapse.how === "stopped" && !lapse.isByJob && !isRestart;
  return !isDone && unitSetting(timeline, host, unit, "ExecStart").length > 0;
}

/** Whether a unit runs a container in the background, and stops it as soon as that command has ended. */
export function detaches(timeline: Timeline, host: string, unit: string): boolean {
  const has = (key: string, pattern: RegExp) =>
    unitSetting(timeline, host, unit, key).some((value) => pattern.test(value));
  return has("ExecStart", /docker run\b.* (?:-d|--detach) /) && has("ExecStop", /docker/);
}

/** Conditions also choose hosts and skip work that is done. But a service that runs nowhere for a missing path is a mistake. */
function isSkippedByMistake(timeline: Timeline, { host, unit }: Lapse): boolean {
  const keys = [
    "ConditionPathExists",
    "ConditionPathIsDirectory",
    "ConditionFileNotEmpty",
    "ConditionFileIsExecutable",
  ];
  const needsPath = keys.some((key) =>
    unitSetting(timeline, host, unit, key).some((path) => path.startsWith("/")),
  );
  if (!needsPath || unitSetting(timeline, host, unit, "Type").at(-1) === "oneshot") return false;
  return (
    lastFact(
      timeline,
      ["systemd.unit"],
      timeline.length - 1,
      ({ fields }) => fields.unit === unit,
    ) === null
  );
}

/** Whether something else starts and stops a unit as it is needed. */
function isTriggered(timeline: Timeline, host: string, unit: string): boolean {
  const stem = unit.replace(/\.service$/, "");
  if (/^(?:yes|true)$/.test(unitSetting(timeline, host, unit, "StopWhenUnneeded").at(-1) ?? ""))
    return true;
  return unitTexts(timeline, host).some(({ unit: other }) => {
    if (!/\.(?:timer|socket|path)$/.test(other)) return false;
    return (
      other.replace(/\.\w+$/, "") === stem ||
      unitsNamed(timeline, host, other, "Unit", "Service").includes(unit)
    );
  });
}

/** So many failures are a crash loop. */
const LOOP_MIN = 3;

/** Whether `systemctl status` showed the unit as failed. Its lines end with the failure, so they do not say how long that lasted. */
const isShownAsFailed = ({ to, failures }: Lapse): boolean =>
  to === null && failures.some(({ data }) => data.isOfStatus === true);

/** Units that did not run on their host: one problem for each unit, with all its hosts. */
export function hostUnitProblems(timeline: Timeline): Problem[] {
  const harmful = lapses(timeline).filter((lapse) => isHarm(timeline, lapse));
  const units = Map.groupBy(harmful, ({ unit }) => unit);
  return [...units].flatMap(([unit, all]) => {
    const hosts = [...new Set(all.map(({ host }) => host))].sort(compareNames);
    const loops = hosts.flatMap((host) =>
      loopsOf(
        timeline,
        all.filter((one) => one.host === host),
      ),
    );
    const spans = merged(all);
    // In real logs, etcd's own lines say more about a member than systemd's.
    const isMinor = isImported(timeline)
      ? isEtcdUnit(unit) || (!isVital(unit) && !all.some(({ fact }) => isRecent(timeline, fact)))
      : OF_THE_OS.test(unit);
    const kind =
      isEtcdUnit(unit) && !isImported(timeline) && all.some(({ how }) => how !== "starting")
        ? "member"
        : isMinor
          ? "setup"
          : "unit";
    const down = `${unit} was down on ${listNames(hosts)}`;
    const [problem] = spanned(timeline, kind, [unit], down, spans);
    const length = (loop: Loop) => lengthOf({ spans: loop.lapses }, timeline.duration);
    const [main, ...others] = loops.sort((a, b) =>
      askedTime(timeline) === null ? length(b) - length(a) : b.from - a.from,
    );
    if (problem === undefined || main === undefined) return [];
    const alike = others.filter((loop) => loop.host !== main.host && overlap(loop, main));
    const asks = [main, ...alike].slice(0, ASKS_MAX).map(
      ({ host, index, from, to }): Question => ({
        why: "unit",
        hosts: [host],
        name: unit,
        index,
        from,
        to,
      }),
    );
    const kept = all.flatMap(({ failures }) => failures);
    // The import of a large log keeps only the edges of a loop, which do not show how long the unit ran in between.
    const dropped = kept.reduce((sum, { data }) => sum + numberOf(data, "repeats"), 0);
    const failures = kept.length + dropped;
    const isNever = all.every(({ to, how }) => to === null && /job|skipped|starting/.test(how));
    const isBrief = isImported(timeline) && lengthOf(problem, timeline.duration) < SECOND;
    const isLoop = failures >= LOOP_MIN * hosts.length;
    const stillDown = all.filter(isShownAsFailed).map(({ host }) => host);
    let { text } = problem;
    if (isNever) text = `${unit} did not start on ${listNames(hosts)}`;
    else if (isBrief && !isLoop) text = `${unit} failed on ${listNames(hosts)}`;
    else if (stillDown.length > 0) {
      const where = stillDown.length < hosts.length ? ` on ${listNames(stillDown)}` : "";
      text = `${unit} failed${failures > 1 ? ` ${failures} times` : ""} on ${listNames(hosts)} and is still down${where}`;
    } else if (dropped > 0) {
      const during = formatDuration((kept.at(-1)?.at ?? 0) - problem.from);
      text = `${unit} failed ${failures} times on ${listNames(hosts)} in ${during}`;
    } else if (isLoop) text = `${down}${forHowLong(timeline, spans)} and failed ${failures} times`;
    const to = loops.some((loop) => loop.to === null) ? null : problem.to;
    const rest = others.filter((loop) => !alike.includes(loop));
    const also = rest.map(({ host, index, from, to }): Question[] => [
      { why: "unit", hosts: [host], name: unit, index, from, to },
    ]);
    const stays = asks.flatMap((ask) =>
      ask.to === null ? [{ ...ask, why: "stays" as const }] : [],
    );
    return [
      {
        ...problem,
        index: main.index,
        to,
        parts: all,
        text,
        asks: [...asks, ...stays],
        otherTimes: also.slice(0, OTHER_TIMES_MAX),
      },
    ];
  });
}

/** Lapses of a unit on one host that follow each other quickly. */
interface Loop extends Span {
  readonly host: string;
  /** Of its first failure, or else of its beginning. */
  readonly index: number;
  readonly lapses: Lapse[];
}

/** Whether a lapse is due to a failure at its start, rather than to the stop before it. */
const isOwnFailure = ({ fact, isByJob, failures }: Lapse): boolean =>
  fact.data.active === "activating" || (isByJob && failures[0]?.data.result !== "timeout");

function loopsOf(timeline: Timeline, all: readonly Lapse[]): Loop[] {
  const loops: Loop[] = [];
  for (const lapse of all) {
    const { host, from, to, failures, fact } = lapse;
    const last = loops.at(-1);
    const isSame = last?.lapses.at(-1)?.failures[0]?.data.result === failures[0]?.data.result;
    if (last === undefined || !isSame || from - (last.to ?? from) > LOOP_MAX) {
      loops.push({
        host,
        from,
        to,
        index: (isImported(timeline) || isOwnFailure(lapse) ? (failures[0] ?? fact) : fact).index,
        lapses: [lapse],
      });
    } else {
      last.to = to;
      last.lapses.push(lapse);
    }
  }
  // A log may end just while a unit that keeps failing runs.
  const [last, recent] = [loops.at(-1), all.slice(-LOOP_MIN)];
  const runs = recent.slice(1).map(({ from }, i) => from - (recent[i]?.to ?? from));
  const isLoop =
    recent.length === LOOP_MIN &&
    recent.every(({ failures }) => failures.some(({ data }) => data.result !== "signal"));
  if (last !== undefined && isLoop && timeline.duration - (last.to ?? 0) <= 1.5 * Math.max(...runs))
    last.to = null;
  return loops;
}

/** Cloud-configs and runs of Ignition that failed at the last boot of a host, or that still wait. */
export function cloudConfigProblems(timeline: Timeline): Problem[] {
  const last = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, [
    "host.up",
    "host.down",
    "host.cloud-config",
    "cloudinit.waiting",
    "host.ignition",
  ]))
    if (fact.data.reason !== "ignition-failed") last.set(fact.host, fact);
  const groups = new Map<string, LoggedFact[]>();
  for (const fact of last.values()) {
    const { kind, data } = fact;
    const isOver = data.result === "failed" || data.result === "waiting";
    if (kind !== "cloudinit.waiting" && !isOver) continue;
    const key = `${kind} ${textOf(data, "result")} ${textOf(data, "unit")}`;
    groups.set(key, [...(groups.get(key) ?? []), fact]);
  }
  return [...groups.values()].flatMap(([first, ...others]): Problem[] => {
    if (first === undefined) return [];
    const { at: from, index, host, data } = first;
    const names = [first, ...others].map((fact) => fact.host).sort(compareNames);
    const isIgnition = first.kind === "host.ignition";
    const what =
      data.result === "failed" ? "failed" : `still waits for ${textOf(data, "unit") || "a source"}`;
    const why = first.kind === "cloudinit.waiting" ? "unit" : "error";
    const asks: Question[] = [
      { why, hosts: [host], name: textOf(data, "unit"), index, from, to: null },
    ];
    const text = `${isIgnition ? "Ignition on" : "the cloud-config of"} ${listNames(names)} ${what}`;
    const spans = [{ from, to: null }];
    return [
      { kind: "setup", names, from, to: null, index, spans, text, hasOtherSubject: true, asks },
    ];
  });
}

/** Units that ran on several hosts although fleet runs them once. */
export function copyProblems(timeline: Timeline): Problem[] {
  const placed = new Set([...facts(timeline, ["fleet.scheduled"])].map(({ data }) => data.unit));
  return [...timeline.chronicle.units.values()].flatMap(({ name, active }) => {
    if (!placed.has(name)) return [];
    const spans = active.flatMap((span, i) => {
      const other = active
        .slice(0, i)
        .find(
          (before) => before.host !== span.host && (before.to === null || before.to > span.from),
        );
      return other === undefined ? [] : [{ from: span.from, to: earlier(span.to, other.to) }];
    });
    return spanned(timeline, "copies", [name], `${name} ran on several hosts at a time`, spans, {
      why: "copies",
      hosts: [],
      name,
    });
  });
}

function earlier(a: number | null, b: number | null): number | null {
  if (a === null) return b;
  return b === null ? a : Math.min(a, b);
}

/** The hosts that have a unit, from their cloud-config or by their facts. */
export function hostsOfUnit(timeline: Timeline, unit: string): string[] {
  const seen = new Set(
    lapses(timeline).flatMap((lapse) => (lapse.unit === unit ? lapse.host : [])),
  );
  return timeline.latest.hosts.flatMap(({ name, units }) => {
    return seen.has(name) ||
      units.has(unit) ||
      unitTexts(timeline, name).some((text) => text.unit === unit)
      ? name
      : [];
  });
}

/** Asks why a unit that fleet does not manage was not active on its hosts at a record. */
export function idleQuestions(timeline: Timeline, unit: string, index: number): Question[] {
  if (timeline.latest.units.has(unit) || isFleetFile(timeline, unit)) return [];
  return hostsOfUnit(timeline, unit)
    .slice(0, ASKS_MAX)
    .map((host) => {
      const lapse = lapseAt(timeline, host, unit, index);
      const at =
        lapse !== null && (lapse.to === null || lapse.to > timeline.store.at(index))
          ? lapse.fact.index
          : index;
      return {
        why: "unit",
        hosts: [host],
        name: unit,
        index: at,
        from: timeline.store.at(at),
        to: timeline.store.at(index),
      };
    });
}
