import { nameMatches, SECOND } from "../../../../core/kernel/index.js";
import {
  agreeing,
  counted,
  fieldsOf,
  formatDuration,
  HAS,
  IS,
  ITS,
  type LoggedKind,
  listNames,
  numberOf,
  ofOne,
  type Predicate,
  printable,
  says,
  textOf,
  WAS,
  withoutErrorName,
} from "../../../../core/view/index.js";
import {
  factAt,
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  lastFact,
} from "../../timeline/index.js";
import { disturbancesWithin, faultOn } from "../disturbances.js";
import { stopCommand, straySignal } from "../problems/units.js";
import { processOf, skippedFloor, unitSetting, unitsNamed, unitTexts } from "../settings.js";
import { lapseAt } from "../unit-history.js";
import { restoreFailed } from "./checkpoints.js";
import type { Rule } from "./question.js";
import { joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { restartedByPackage, troubled } from "./troubles.js";
import {
  endOf,
  isFailed,
  ofThisStart,
  said,
  stateOf,
  unitDid,
  unitSuffered,
  which,
} from "./unit-reasons.js";
import { lastOn, publication, versionAt } from "./why-down.js";
import { hostDown, isEtcdUnit } from "./why-ended.js";
import { etcdOperated, stoppedByUnit } from "./why-operated.js";
import { exited, lastWords, usesEtcd } from "./why-unit-exited.js";

/** No fault or operator has sent the signal, so a process of the host has. */
const signalled: Rule = (timeline, question) => {
  const lapse = lapseAt(timeline, question.host, question.name, question.index);
  const end = lapse && straySignal(timeline, lapse);
  if (end === null) return null;
  const signal = printable(textOf(end.data, "signal"));
  return unitDid(question, `got ${signal} from itself or another process`, "process-killed", end);
};

const killed: Rule = (timeline, question) => {
  const at = timeline.store.at(question.index);
  // A paused host gets the signal when it resumes.
  const pause = faultOn(timeline, question.host, at - 1, "pause");
  const fault = disturbancesWithin(timeline, pause?.to === at ? pause.from : at, at).find(
    ({ kind, hosts, fields }) => {
      return (
        (kind === "kill-process" || kind === "stop-unit" || kind === "recreate-container") &&
        hosts.includes(question.host) &&
        nameMatches(textOf(fields, "unit"), question.name)
      );
    },
  );
  if (fault === undefined) return null;
  return fault.kind !== "kill-process"
    ? unitDid(question, says`${WAS} told to stop`, "stopped-from-outside", fault.fact)
    : unitDid(question, says`${WAS} killed`, "process-killed", fault.fact);
};

const VERBS: Readonly<Record<string, Predicate>> = {
  stop: says`${WAS} stopped by an operator`,
  isolate: says`${WAS} stopped by an operator's \`systemctl isolate\``,
  sighup: "ended on an operator's SIGHUP",
};

const operated: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const command = stopCommand(timeline, host, name, index);
  // A unit that fails after its restart does so for a reason of its own.
  const startedSince = stateOf(
    timeline,
    host,
    name,
    index - 1,
    ({ fields }) => fields.active === "activating",
  );
  if (
    command === null ||
    command.index <
      Math.max(startedSince?.index ?? -1, lastOn(timeline, host, index, "host.up")?.index ?? -1)
  )
    return null;
  const { verb } = command.fields;
  if (verb !== "stop" && isFailed(factAt(timeline, index))) return null;
  const text = VERBS[verb] ?? says`${WAS} restarted by an operator`;
  const reason = unitDid(question, text, "stopped-from-outside", command);
  const next = `restart ${name} on one host at a time, and wait until it is ready`;
  return verb in VERBS ? reason : { ...reason, cause: reason.cause && { ...reason.cause, next } };
};

/** The fault that damages the log of etcd also restarts it. */
const logDamaged: Rule = (timeline, question) => {
  const fault = faultOn(timeline, question.host, timeline.store.at(question.index), "damaged-log");
  if (fault === null || !isEtcdUnit(question.name)) return null;
  return unitDid(question, says`${WAS} restarted with a damaged log`, "data-corrupt", fault.fact);
};

const defective: Rule = (timeline, question) => {
  const defect = ofThisStart(
    timeline,
    question,
    ["host.defect"],
    ({ fields }) => fields.unit === question.name && fields.defect !== "crash-peers",
  );
  if (defect === null) return null;
  const isPoisoned = defect.fields.defect === "poisoned";
  const source =
    (isPoisoned &&
      lastFact(
        timeline,
        ["host.defect"],
        defect.index,
        ({ fields }) => fields.defect === "crash-peers",
      )) ||
    defect;
  const booted = lastOn(timeline, source.host, source.index, "host.up");
  const version = versionAt(timeline, source.host, booted?.index ?? source.index);
  const shown = [publication(timeline, version, source.index), source, defect];
  const floor = skippedFloor(timeline, version, source.host);
  const reason =
    floor === ""
      ? unitDid(
          question,
          says`${agreeing("crashes", "crash")} on ${version}`,
          "bad-release",
          ...shown,
        )
      : unitDid(
          question,
          says`${agreeing("crashes", "crash")} on ${version} after an update that skipped ${floor}`,
          "release-skipped",
          ...shown,
        );
  const facts = [...reason.facts, ...(booted === null ? [] : [booted])];
  if (!isPoisoned) return { ...reason, facts };
  const text = `the etcd of ${version}, which ${source.host} installed, makes the other members crash`;
  return { who: [], text, facts, cause: rootCause("bad-release", [source.host], ...shown) };
};

/** A stop of docker takes its containers along within this time. */
const DOCKER_MAX = 15 * SECOND;

const dockerStopped: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const at = timeline.store.at(index);
  if (!unitSetting(timeline, host, name, "ExecStart").some((command) => command.includes("docker")))
    return null;
  const left = stateOf(timeline, host, "docker.service", endOf(timeline, question), ({ fields }) =>
    /^(?:failed|deactivating)$/.test(fields.active),
  );
  const back = stateOf(
    timeline,
    host,
    "docker.service",
    index,
    ({ fields }) => fields.active === "active",
  );
  if (
    left === null ||
    at - left.at > DOCKER_MAX ||
    (back !== null && back.at > left.at && back.at < at)
  )
    return null;
  const why = question.explain("unit", { name: "docker.service", index: left.index });
  return unitSuffered(
    question,
    says`lost ${ITS} container with ${which("docker.service", why)}`,
    why,
    left,
  );
};

const NEEDS = ["Requires", "BindsTo", "Requisite"];

/** Its start job failed together with that of a unit that it needs. */
const dependencyFailed: Rule = (timeline, question) => {
  const { host, name } = question;
  const job = ofThisStart(
    timeline,
    question,
    ["systemd.job"],
    ({ fields }) => fields.unit === name,
  );
  if (job?.fields.result !== "dependency") return null;
  const moment = { host, until: timeline.seekTime(job.at - 1) + 1 };
  const failed = [
    ...factsBack(timeline, ["systemd.job"], timeline.seekTime(job.at), moment),
  ].filter(({ fields }) => fields.result !== "done" && fields.unit !== name);
  const needed = unitsNamed(timeline, host, name, ...NEEDS);
  const other =
    failed.find(({ fields }) => needed.includes(fields.unit)) ??
    failed.find(({ fields }) => fields.result !== "dependency");
  const unit =
    (other?.fields.unit ?? "") || listNames(unitsNamed(timeline, host, name, "Requisite"));
  const why = other === undefined ? null : question.ask("unit", { name: unit, index: other.index });
  if (why?.cause !== undefined)
    return unitSuffered(
      question,
      says`${agreeing("requires", "require")} ${which(unit, why)}`,
      why,
      job,
    );
  return unitDid(
    question,
    unit === ""
      ? says`${agreeing("requires", "require")} a unit that failed`
      : says`${agreeing("requires", "require")} ${unit}, which did not start`,
    "dependency-failed",
    other ?? null,
    job,
  );
};

/** systemd stops units in order, so the one that was meant may follow by as much as a stop may take. */
const STOP_MAX = 95 * SECOND;

/** It was stopped together with a unit that it is tied to, or for one that it conflicts with. */
const stoppedAlong: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const at = timeline.store.at(index);
  const scope = { host, until: timeline.seekTime(at + STOP_MAX) };
  const near = [
    ...facts(timeline, ["systemd.unit", "systemd.job"], timeline.seekTime(at - 1) + 1, scope),
  ];
  const job = near.find(
    ({ kind, fields, index: then }) =>
      kind === "systemd.job" && fields.unit === name && then >= index,
  );
  if (job === undefined) return null;
  const isStop = job.data.job !== "start";
  for (const [key, words] of Object.entries(TIES)) {
    for (const unit of unitsNamed(timeline, host, name, key)) {
      const left = near.find(
        ({ data, fields }) =>
          fields.unit === unit && /^(?:failed|inactive|deactivating)$/.test(textOf(data, "active")),
      );
      if (left === undefined) continue;
      // A restart ends with the job that starts the unit again.
      if (!isStop && stopCommand(timeline, host, unit, left.index)?.at !== at) continue;
      const why = question.explain("unit", { name: unit, index: left.index });
      return {
        ...unitSuffered(question, says`${words} ${which(unit, why)}`, why, left),
        isEffect: true,
      };
    }
  }
  if (!isStop) return null;
  const rivals = unitTexts(timeline, host).flatMap(({ unit }) =>
    unitsNamed(timeline, host, unit, "Conflicts").includes(name) ? unit : [],
  );
  const started = near.find(
    ({ data, fields }) =>
      /^activ/.test(textOf(data, "active")) &&
      [...rivals, ...unitsNamed(timeline, host, name, "Conflicts")].includes(fields.unit),
  );
  if (started === undefined) return null;
  const command = lastFact(
    timeline,
    ["operator.action"],
    index,
    (fact) => fact.at === at && fact.data.unit === started.data.unit,
  );
  return unitDid(
    question,
    says`${agreeing("conflicts", "conflict")} with ${printable(started.fields.unit)}, which was started`,
    "stopped-from-outside",
    command,
    started,
  );
};

const TIES: Readonly<Record<string, Predicate>> = {
  BindsTo: says`${IS} bound to`,
  Requires: agreeing("requires", "require"),
  PartOf: says`${IS} part of`,
};

const inCycle: Rule = (timeline, question) => {
  const fact = factAt(timeline, question.index);
  if (fact.kind !== "systemd.cycle-broken") return null;
  const text = says`${WAS} dropped to break the ordering cycle of ${listNames([...new Set(fact.fields.cycle)])}`;
  return unitDid(question, text, "ordering-cycle", fact);
};

/** A start that hangs or times out, and what it waits for. */
const slowStart: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const state = stateOf(timeline, host, name, index);
  const isTimeout = state?.fields.result === "timeout";
  const begun = stateOf(timeline, host, name, index, ({ fields }) => /^activ/.test(fields.active));
  if (
    begun?.fields.active !== "activating" ||
    begun.fields.sub === "auto-restart" ||
    !(isTimeout || state === null || state.fields.active === "activating")
  )
    return null;
  const what = isTimeout ? "timed out while it started" : says`hangs in ${ITS} start`;
  const span = { from: begun.at, to: isTimeout ? timeline.store.at(index) : null };
  if (isEtcdUnit(name)) {
    const waiting = lastOn(
      timeline,
      host,
      timeline.seekTime(span.to ?? timeline.duration),
      "discovery.waiting",
      "discovery.retrying",
      "etcd.started",
    );
    const why = question.ask(waiting?.kind === "discovery.retrying" ? "apart" : "writes", {
      ...span,
      name: waiting?.kind === "discovery.retrying" ? "discovery" : "",
    });
    if (waiting?.kind === "discovery.waiting") {
      return unitDid(
        question,
        says`${agreeing("waits", "wait")} at the discovery service for ${counted(waiting.fields.missing, "more member")}`,
        "discovery-failed",
        waiting,
      );
    }
    const formed =
      why ??
      (timeline.chronicle.reigns.length === 0
        ? question.ask("leader", { hosts: [], name: "" })
        : null);
    if (formed !== null)
      return unitSuffered(question, says`${what} (${ofOne(formed.text)})`, formed, waiting);
  }
  const ready = numberOf(fieldsOf(processOf(timeline, host, name).readyAfter), "low");
  if (ready > 0)
    return unitDid(
      question,
      says`${what}: ${ITS} process needs ${formatDuration(ready)} to be ready`,
      "start-timeout",
      begun,
      state,
    );
  const why = usesEtcd(timeline, question) ? question.ask("writes", span) : null;
  if (why !== null) return unitSuffered(question, says`${what} (${ofOne(why.text)})`, why, state);
  const command = unitSetting(
    timeline,
    host,
    name,
    begun.fields.sub === "start-pre" ? "ExecStartPre" : "ExecStart",
  ).at(-1);
  return unitDid(
    question,
    command === undefined ? what : says`${what}: \`${printable(command)}\` did not finish`,
    "start-timeout",
    begun,
    state,
  );
};

/** Nothing in this boot has tried to start it. */
const notStarted: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const end = question.to === null ? timeline.length - 1 : index;
  if (stateOf(timeline, host, name, end) !== null) return null;
  const boot = lastOn(timeline, host, end, "host.up");
  const since = <Kind extends LoggedKind>(
    kinds: readonly Kind[],
    isIt: (fact: LoggedFact<Kind>) => boolean,
  ) => findFact(factsBack(timeline, kinds, end, { host, until: boot?.index ?? 0 }), isIt);
  const job = since(
    ["systemd.job"],
    ({ fields }) => fields.unit === name && fields.job === "start",
  );
  if (job !== null) {
    const options = unitTexts(timeline, host).flatMap(({ unit, options }) =>
      unit === name ? options : [],
    );
    const tests = options
      .filter(({ key }) => /^(?:Condition|Assert)/.test(key))
      .map(({ key, value }) => printable(`${key}=${value}`));
    return tests.length === 0
      ? null
      : unitDid(
          question,
          says`${WAS} skipped: ${tests.join(" or ")} is not met`,
          "bad-configuration",
          job,
        );
  }
  const config = since(["host.cloud-config", "cloudinit.waiting"], () => true);
  if (config?.data.result === "failed") {
    return unitDid(
      question,
      says`${WAS} not started: the cloud-config failed (${withoutErrorName(said(config, "detail"))})`,
      "bad-configuration",
      config,
    );
  }
  const first = config?.kind === "cloudinit.waiting" ? [config.fields.unit] : [];
  const views = timeline.at(end).hosts.find((one) => one.name === host)?.units;
  const awaited = [
    ...unitsNamed(timeline, host, name, "After").filter(
      (unit) => views?.get(unit)?.active === "activating",
    ),
    ...first,
  ].find((unit) => unit !== name);
  if (awaited !== undefined) {
    const why = question.explain("unit", { name: awaited, index: end });
    return unitSuffered(
      question,
      says`${agreeing("waits", "wait")} for ${which(awaited, why)}`,
      why,
      config,
    );
  }
  if (boot === null || timeline.latest.units.has(name)) return null;
  const ran = stateOf(
    timeline,
    host,
    name,
    boot.index - 1,
    ({ fields }) => fields.active === "active",
  );
  const why = ran === null ? null : question.ask("down", { index: boot.index - 1 });
  if (why === null)
    return unitDid(
      question,
      says`${WAS} never started: it has no \`command: start\`, and no unit wants it`,
      "bad-configuration",
      boot,
    );
  return unitSuffered(
    question,
    says`${IS} not started at boot, and ${joinReasons([why]).text}`,
    why,
    boot,
  );
};

/** Why a unit did not run on a host. */
export const UNIT: readonly Rule[] = [
  hostDown,
  killed,
  troubled,
  operated,
  stoppedByUnit,
  etcdOperated,
  restoreFailed,
  defective,
  restartedByPackage,
  lastWords,
  logDamaged,
  inCycle,
  dependencyFailed,
  stoppedAlong,
  dockerStopped,
  slowStart,
  notStarted,
  signalled,
  exited,
];

/** Why systemd has not started a unit again by the end of the log. */
export const notRestarted: Rule = (timeline, { host, name }) => {
  const end = timeline.length - 1;
  const last = stateOf(timeline, host, name, end);
  const say = (lead: string, text: Predicate): Reason => ({
    lead,
    who: [name],
    text,
    facts: [],
    isAside: true,
  });
  if (lapseAt(timeline, host, name, end)?.to !== null || /^activ/.test(last?.fields.active ?? ""))
    return null;
  const job = findFact(
    factsBack(timeline, ["systemd.job"], end, { host }),
    ({ fields }) => fields.unit === name,
  );
  if (job?.fields.result === "dependency") return say("systemd does not try", "again");
  if (last === null) return null;
  if (job?.fields.job === "stop" && job.index > last.index && !timeline.latest.units.has(name))
    return say("nothing started", "again");
  const before = stateOf(timeline, host, name, last.index - 1);
  const isRefused =
    isFailed(last) &&
    before?.at === last.at &&
    before.fields.active !== "active" &&
    before.fields.sub !== "start" &&
    before.fields.active !== "deactivating" &&
    job?.fields.result === "failed";
  if (isRefused || /start-limit/.test(last.fields.result))
    return { ...say("systemd gave up on", "(start limit)"), facts: [last], isAtStartLimit: true };
  if (
    !unitTexts(timeline, host).some(
      ({ unit }) => unit === name || unit === name.replace(/@.*\./, "@."),
    )
  )
    return null;
  const restart = unitSetting(timeline, host, name, "Restart").at(-1) ?? "no";
  if (restart !== "no" && last.fields.result === "oom-kill")
    return say(`Restart=${restart} does not start`, "again after that");
  if (restart !== "no")
    return isFailed(last)
      ? null
      : say(`Restart=${restart} does not start`, "again after a clean exit");
  return unitSetting(timeline, host, name, "Type").at(-1) === "oneshot" || isEtcdUnit(name)
    ? null
    : say("", says`${HAS} no Restart=`);
};
