import { nameMatches, SECOND } from "../../core/kernel/index.js";
import {
  counted,
  fieldsOf,
  formatDuration,
  listNames,
  numberOf,
  printable,
  textOf,
  textsOf,
  withoutErrorName,
} from "../../core/view/index.js";
import {
  factAt,
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../timeline/index.js";
import { disturbances, disturbancesWithin, faultOn } from "./disturbances.js";
import type { Asked, Rule } from "./question.js";
import { ETCD_ON, joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { editsOf, processOf, unitSetting, unitsNamed, unitTexts } from "./settings.js";
import { lapseAt } from "./unit-history.js";
import { detaches, stopCommand } from "./unit-problems.js";
import { actionOn, lastOn, publication, versionAt } from "./why-down.js";
import { isEtcdUnit, memberReplaced } from "./why-ended.js";

type Shown = readonly (LoggedFact | null)[];

/** What the unit of a question did, with a root cause that its facts show. */
export function unitDid(
  { name, host }: Asked,
  text: string,
  kind: string,
  ...shown: Shown
): Reason {
  const cause = { ...rootCause(kind, [host], ...shown), unit: name };
  return { who: [name], text, facts: cause.facts, cause };
}

/** What the unit of a question did, for another reason. */
export function unitSuffered({ name }: Asked, text: string, why: Reason, ...shown: Shown): Reason {
  return {
    ...why,
    lead: "",
    who: [name],
    text,
    facts: [...why.facts, ...shown.filter((fact) => fact !== null)],
  };
}

/** Another unit and what it did, as `tunnel.service, which was killed`. */
export function which(unit: string, why: Reason): string {
  if (why.text === "") return unit;
  return why.who.join() === unit && !why.lead
    ? `${unit}, which ${why.text}`
    : `${unit} (${joinReasons([why]).text})`;
}

/** The last record of the moment of a question. Some facts follow the one with which a unit stopped. */
const endOf = (timeline: Timeline, { index }: Asked) => timeline.seekTime(timeline.store.at(index));

/** The last state of a unit on a host that passes a test, in the boot of a record. */
function stateOf(
  timeline: Timeline,
  host: string,
  unit: string,
  index: number,
  isIt = (_: LoggedFact) => true,
): LoggedFact | null {
  const last = findFact(
    factsBack(timeline, ["systemd.unit", "host.up"], index, { host }),
    (fact) => {
      return fact.kind === "host.up" || (fact.data.unit === unit && isIt(fact));
    },
  );
  return last?.kind === "systemd.unit" ? last : null;
}

const isFailed = ({ data }: LoggedFact) => data.active === "failed";

/** The last fact of some kinds on the host, since the unit last began to start, that passes a test. */
function ofThisStart(
  timeline: Timeline,
  question: Asked,
  kinds: readonly string[],
  isIt: (fact: LoggedFact) => boolean,
): LoggedFact | null {
  const { host, name, index } = question;
  const before = stateOf(
    timeline,
    host,
    name,
    index,
    ({ data, at }) =>
      at < timeline.store.at(index) && /^(?:failed|inactive)$/.test(textOf(data, "active")),
  );
  const until = before?.index ?? lastOn(timeline, host, index, "host.up")?.index ?? 0;
  const end =
    question.to === null && lapseAt(timeline, host, name, index)?.how === "starting"
      ? timeline.length - 1
      : endOf(timeline, question);
  return findFact(factsBack(timeline, kinds, end, { host, until }), isIt);
}

const hostDown: Rule = (timeline, question) => {
  const view = timeline.at(question.index).hosts.find(({ name }) => name === question.host);
  return view?.power === "up" ? null : question.ask("down");
};

const killed: Rule = (timeline, question) => {
  const at = timeline.store.at(question.index);
  // A paused host gets the signal when it resumes.
  const pause = faultOn(timeline, question.host, at - 1, "pause");
  const fault = disturbancesWithin(timeline, pause?.to === at ? pause.from : at, at).find(
    ({ kind, hosts, fields }) => {
      return (
        kind === "kill-process" &&
        hosts.includes(question.host) &&
        nameMatches(textOf(fields, "unit"), question.name)
      );
    },
  );
  return fault === undefined ? null : unitDid(question, "was killed", "process-killed", fault.fact);
};

const VERBS: Readonly<Record<string, string>> = {
  stop: "was stopped by an operator",
  isolate: "was stopped by an operator's `systemctl isolate`",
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
    ({ data }) => data.active === "activating",
  );
  if (
    command === null ||
    command.index <
      Math.max(startedSince?.index ?? -1, lastOn(timeline, host, index, "host.up")?.index ?? -1)
  )
    return null;
  const verb = textOf(command.data, "verb");
  if (verb !== "stop" && isFailed(factAt(timeline, index))) return null;
  return unitDid(
    question,
    VERBS[verb] ?? "was restarted by an operator",
    "stopped-from-outside",
    command,
  );
};

/** The fault that damages the log of etcd also restarts it. */
const logDamaged: Rule = (timeline, question) => {
  const fault = faultOn(timeline, question.host, timeline.store.at(question.index), "damaged-log");
  if (fault === null || !isEtcdUnit(question.name)) return null;
  return unitDid(question, "was restarted with a damaged log", "data-corrupt", fault.fact);
};

const defective: Rule = (timeline, question) => {
  const defect = ofThisStart(
    timeline,
    question,
    ["host.defect"],
    ({ data }) => data.unit === question.name && data.defect !== "crash-peers",
  );
  if (defect === null) return null;
  const isPoisoned = defect.data.defect === "poisoned";
  const source =
    (isPoisoned &&
      lastFact(
        timeline,
        ["host.defect"],
        defect.index,
        ({ data }) => data.defect === "crash-peers",
      )) ||
    defect;
  const booted = lastOn(timeline, source.host, source.index, "host.up");
  const version = versionAt(timeline, source.host, booted?.index ?? source.index);
  const shown = [publication(timeline, version, source.index), booted, source, defect];
  const reason = unitDid(question, `crashes on ${version}`, "bad-release", ...shown);
  if (!isPoisoned) return reason;
  const text = `the etcd of ${version}, which ${source.host} installed, makes the other members crash`;
  return { ...reason, who: [], text, cause: rootCause("bad-release", [source.host], ...shown) };
};

/** Facts in which a daemon says why it exits: the unit that they belong to, and their meaning. */
const LAST_WORDS: Readonly<
  Record<string, (timeline: Timeline, question: Asked, fact: LoggedFact) => Reason | null>
> = {
  "host.settings-rejected": (timeline, question, fact) =>
    fact.data.unit !== question.name
      ? null
      : unitDid(
          question,
          `rejects its settings (${said(fact, "message")})`,
          "bad-configuration",
          lastEdit(timeline, question),
          fact,
        ),
  "host.data-damaged": (timeline, question, fact) =>
    fact.data.unit !== question.name
      ? null
      : unitDid(
          question,
          `cannot read its data (${said(fact, "message")})`,
          "data-corrupt",
          faultBefore(timeline, question, "damaged-log"),
          fact,
        ),
  "host.daemon-threw": (timeline, question, fact) =>
    fact.at !== timeline.store.at(question.index)
      ? null
      : unitDid(question, `failed: ${said(fact, "message")}`, "process-failed", fact),
  "discovery.failed": (_, question, fact) => {
    if (!isEtcdUnit(question.name)) return null;
    const why = question.ask("apart", { name: "discovery", from: fact.at - SECOND, to: fact.at });
    return why === null
      ? unitDid(
          question,
          `failed its discovery (${said(fact, "error").replaceAll("-", " ")})`,
          "discovery-failed",
          fact,
        )
      : unitSuffered(question, `failed its discovery (${why.text})`, why, fact);
  },
  "etcd.stopped": etcdExited,
  "flannel.no-subnet": (_, question, fact) => {
    if (question.name !== "flanneld.service") return null;
    const why =
      fact.data.reason === "unreachable"
        ? question.ask("writes", { from: fact.at - SECOND, to: fact.at })
        : null;
    return why === null
      ? unitDid(
          question,
          `got no subnet (${said(fact, "reason").replaceAll("-", " ")})`,
          "bad-configuration",
          fact,
        )
      : unitSuffered(question, `got no subnet (${why.text})`, why, fact);
  },
  "container.refused": (_, question, fact) => {
    const refusal = REFUSALS[textOf(fact.data, "reason")];
    return fact.data.unit === question.name && refusal !== undefined
      ? unitDid(question, ...refusal, fact)
      : null;
  },
  "image.pull-failed": pullFailed,
  "image.pull-cancelled": pullFailed,
};

const said = ({ data }: LoggedFact, field: string) => printable(textOf(data, field));

const REFUSALS: Readonly<Record<string, readonly [text: string, kind: string]>> = {
  "name-in-use": ["could not start: an old container still had its name", "container-name-in-use"],
  "port-in-use": ["could not start: another container had its port", "port-in-use"],
};

function faultBefore(timeline: Timeline, { host, index }: Asked, kind: string): LoggedFact | null {
  return (
    disturbances(timeline).findLast(
      (one) =>
        one.kind === kind &&
        one.hosts.includes(host) &&
        one.fact.index <= index &&
        (kind !== "crash" || one.fields.loseDisk === true),
    )?.fact ?? null
  );
}

/** The last change of the unit, if it has not run for long since. */
function lastEdit(timeline: Timeline, { host, name, index }: Asked): LoggedFact | null {
  return editsOf(timeline, host, name).findLast((edit) => edit.index <= index) ?? null;
}

function etcdExited(timeline: Timeline, question: Asked, fact: LoggedFact): Reason | null {
  const reason = said(fact, "reason");
  if (!isEtcdUnit(question.name) || /^(?:stopped|crashed|unknown|)$/.test(reason)) return null;
  if (reason === "no answer") {
    const missing = [`why etcd on ${question.host} did not answer: see the journal there`];
    return {
      lead: ETCD_ON,
      who: [question.host],
      text: "stopped answering",
      facts: [fact],
      missing,
    };
  }
  const wiped = /already been bootstrapped|tocommit|out of range/.test(reason)
    ? faultBefore(timeline, question, "crash")
    : null;
  if (wiped !== null) {
    return unitDid(
      question,
      `exits at each start: ${question.host} lost its disk, and came back under its old member ID`,
      "data-dir-wiped",
      wiped,
      fact,
    );
  }
  if (/removed/.test(reason)) {
    const removed = actionOn(
      timeline,
      question.host,
      question.index,
      /^(?:member-remove|replace-host)$/,
    );
    return (
      memberReplaced(timeline, question) ??
      unitDid(
        question,
        "exits, since its member was removed from the cluster",
        "removed-member-restarted",
        removed,
        fact,
      )
    );
  }
  return unitDid(
    question,
    `exited with "${reason}"`,
    fact.data.panic === true ? "process-failed" : "bad-configuration",
    fact,
  );
}

function pullFailed(timeline: Timeline, question: Asked, fact: LoggedFact): Reason | null {
  const image = said(fact, "image");
  const commands = ["ExecStartPre", "ExecStart"].flatMap((key) =>
    unitSetting(timeline, question.host, question.name, key),
  );
  const isIts = commands.some(
    (command) =>
      command.includes(image.replace(/:[^/]*$/, "")) ||
      (/docker|rkt/.test(command) && command.includes("$")),
  );
  const reason = textOf(fact.data, "reason");
  if (!isIts || reason === "daemon-gone") return null;
  const text = (why: string) => `could not pull ${image} (${why})`;
  if (reason === "not-found")
    return unitDid(question, text("the registry has no such image"), "image-pull-failed", fact);
  const why = question.ask("apart", { name: "registry", from: fact.at - SECOND, to: fact.at });
  if (why !== null) return unitSuffered(question, text(why.text), why, fact);
  return unitDid(
    question,
    text(reason === "" ? "it took longer than the unit may start" : "the registry was unreachable"),
    reason === "" ? "start-timeout" : "image-pull-failed",
    fact,
  );
}

const lastWords: Rule = (timeline, question) => {
  let reason: Reason | null = null;
  ofThisStart(timeline, question, Object.keys(LAST_WORDS), (fact) => {
    reason = LAST_WORDS[fact.kind]?.(timeline, question, fact) ?? null;
    return reason !== null;
  });
  return reason;
};

/** A stop of docker takes its containers along within this time. */
const DOCKER_MAX = 15 * SECOND;

const dockerStopped: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const at = timeline.store.at(index);
  if (!unitSetting(timeline, host, name, "ExecStart").some((command) => command.includes("docker")))
    return null;
  const left = stateOf(timeline, host, "docker.service", endOf(timeline, question), ({ data }) =>
    /^(?:failed|deactivating)$/.test(textOf(data, "active")),
  );
  const back = stateOf(
    timeline,
    host,
    "docker.service",
    index,
    ({ data }) => data.active === "active",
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
    `lost its container with ${which("docker.service", why)}`,
    why,
    left,
  );
};

const NEEDS = ["Requires", "BindsTo", "Requisite"];

/** Its start job failed together with that of a unit that it needs. */
const dependencyFailed: Rule = (timeline, question) => {
  const { host, name } = question;
  const job = ofThisStart(timeline, question, ["systemd.job"], ({ data }) => data.unit === name);
  if (job?.data.result !== "dependency") return null;
  const moment = { host, until: timeline.seekTime(job.at - 1) + 1 };
  const failed = [
    ...factsBack(timeline, ["systemd.job"], timeline.seekTime(job.at), moment),
  ].filter(({ data }) => data.result !== "done" && data.unit !== name);
  const needed = unitsNamed(timeline, host, name, ...NEEDS);
  const other =
    failed.find(({ data }) => needed.includes(textOf(data, "unit"))) ??
    failed.find(({ data }) => data.result !== "dependency");
  const unit =
    textOf(other?.data ?? {}, "unit") || listNames(unitsNamed(timeline, host, name, "Requisite"));
  const why = other === undefined ? null : question.ask("unit", { name: unit, index: other.index });
  if (why?.cause !== undefined)
    return unitSuffered(question, `requires ${which(unit, why)}`, why, job);
  return unitDid(
    question,
    unit === "" ? "requires a unit that failed" : `requires ${unit}, which did not start`,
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
    ({ kind, data, index: then }) => kind === "systemd.job" && data.unit === name && then >= index,
  );
  if (job === undefined || job.data.job === "start") return null;
  for (const [key, words] of Object.entries(TIES)) {
    for (const unit of unitsNamed(timeline, host, name, key)) {
      const left = near.find(
        ({ data }) =>
          data.unit === unit && /^(?:failed|inactive|deactivating)$/.test(textOf(data, "active")),
      );
      if (left === undefined) continue;
      const why = question.explain("unit", { name: unit, index: left.index });
      return {
        ...unitSuffered(question, `${words} ${which(unit, why)}`, why, left),
        isEffect: true,
      };
    }
  }
  const rivals = unitTexts(timeline, host).flatMap(({ unit }) =>
    unitsNamed(timeline, host, unit, "Conflicts").includes(name) ? unit : [],
  );
  const started = near.find(
    ({ data }) =>
      /^activ/.test(textOf(data, "active")) &&
      [...rivals, ...unitsNamed(timeline, host, name, "Conflicts")].includes(textOf(data, "unit")),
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
    `conflicts with ${said(started, "unit")}, which was started`,
    "stopped-from-outside",
    command,
    started,
  );
};

const TIES: Readonly<Record<string, string>> = {
  BindsTo: "is bound to",
  Requires: "requires",
  PartOf: "is part of",
};

const inCycle: Rule = (timeline, question) => {
  const fact = factAt(timeline, question.index);
  if (fact.kind !== "systemd.cycle-broken") return null;
  const text = `was dropped to break the ordering cycle of ${listNames([...new Set(textsOf(fact.data, "cycle"))])}`;
  return unitDid(question, text, "ordering-cycle", fact);
};

/** A start that hangs or times out, and what it waits for. */
const slowStart: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const state = stateOf(timeline, host, name, index);
  const isTimeout = state?.data.result === "timeout";
  const begun = stateOf(timeline, host, name, index, ({ data }) =>
    /^activ/.test(textOf(data, "active")),
  );
  if (
    begun?.data.active !== "activating" ||
    begun.data.sub === "auto-restart" ||
    !(isTimeout || state === null || state.data.active === "activating")
  )
    return null;
  const what = isTimeout ? "timed out while it started" : "hangs in its start";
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
        `waits at the discovery service for ${counted(numberOf(waiting.data, "missing"), "more member")}`,
        "discovery-failed",
        waiting,
      );
    }
    const formed =
      why ??
      (timeline.chronicle.reigns.length === 0
        ? question.ask("leader", { hosts: [], name: "" })
        : null);
    if (formed !== null) return unitSuffered(question, `${what} (${formed.text})`, formed, waiting);
  }
  const ready = numberOf(fieldsOf(processOf(timeline, host, name).readyAfter), "low");
  if (ready > 0)
    return unitDid(
      question,
      `${what}: its process needs ${formatDuration(ready)} to be ready`,
      "start-timeout",
      begun,
      state,
    );
  const why = usesEtcd(timeline, question) ? question.ask("writes", span) : null;
  if (why !== null) return unitSuffered(question, `${what} (${why.text})`, why, state);
  const command = unitSetting(
    timeline,
    host,
    name,
    begun.data.sub === "start-pre" ? "ExecStartPre" : "ExecStart",
  ).at(-1);
  return unitDid(
    question,
    command === undefined ? what : `${what}: \`${printable(command)}\` did not finish`,
    "start-timeout",
    begun,
    state,
  );
};

function usesEtcd(timeline: Timeline, { host, name }: Asked): boolean {
  const commands = ["ExecStartPre", "ExecStart", "ExecStartPost"].flatMap((key) =>
    unitSetting(timeline, host, name, key),
  );
  return (
    /^(?:fleet|flanneld|locksmithd)\./.test(name) ||
    commands.some((command) => /etcdctl|confd/.test(command))
  );
}

/** How long a request to etcd may take to fail. */
const REQUEST_MAX = 10 * SECOND;

/** Its process ended by itself. */
const exited: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const at = timeline.store.at(index);
  const state =
    stateOf(
      timeline,
      host,
      name,
      endOf(timeline, question),
      (fact) =>
        fact.at === at &&
        fact.data.active !== "activating" &&
        fact.data.active !== "active" &&
        fact.data.sub !== "dead",
    ) ?? stateOf(timeline, host, name, index);
  if (state === null || state.data.active === "active") return null;
  const result = said(state, "result");
  const edit = lastEdit(timeline, question);
  const say = (text: string, kind: string, ...shown: Shown) =>
    edit === null || result === "success"
      ? unitDid(question, text, kind, ...shown, state)
      : unitDid(
          question,
          `${text} since an operator changed it`,
          "bad-configuration",
          edit,
          ...shown,
          state,
        );
  if (result === "resources") {
    const files = unitSetting(timeline, host, name, "EnvironmentFile").filter(
      (path) => !path.startsWith("-"),
    );
    return files.length === 0
      ? null
      : say(
          `cannot read its EnvironmentFile=${printable(files.join(" or "))}`,
          "bad-configuration",
        );
  }
  if (result === "success" && detaches(timeline, host, name))
    return say("ended at once, since `docker run -d` leaves no process", "bad-configuration");
  if (result === "watchdog") return say("did not answer its watchdog", "watchdog-timeout");
  if (/start-limit/.test(result))
    return say("was started too often (start limit)", "bad-configuration");
  if (result === "protocol") return say("ended before it was ready", "process-failed");
  if (
    !/^(?:exit-code|success)$/.test(result) ||
    lapseAt(timeline, host, name, index)?.isByJob === true
  )
    return null;
  const etcd = usesEtcd(timeline, question)
    ? question.ask("writes", { from: at - REQUEST_MAX, to: at })
    : null;
  if (etcd !== null)
    return unitSuffered(question, `could not use etcd (${etcd.text})`, etcd, state);
  const container = ofThisStart(
    timeline,
    question,
    ["container.exited"],
    ({ data }) => data.unit === name,
  );
  if (container !== null)
    return say(
      `ended when its container exited with ${numberOf(container.data, "code")}`,
      "process-failed",
      container,
    );
  const before = stateOf(timeline, host, name, state.index - 1, ({ data }) =>
    /^activ/.test(textOf(data, "active")),
  );
  const key =
    { "start-pre": "ExecStartPre", "start-post": "ExecStartPost" }[
      textOf(before?.data ?? {}, "sub")
    ] ?? "ExecStart";
  const exits = fieldsOf(processOf(timeline, host, name).exits);
  if (
    key === "ExecStart" &&
    exits.code !== undefined &&
    (exits.code === 0) === (result === "success")
  ) {
    return say(
      exits.code === 0 ? "exited without an error" : `exited with ${numberOf(exits, "code")}`,
      "process-failed",
    );
  }
  const commands = unitSetting(timeline, host, name, key).filter(
    (command) => !command.startsWith("-"),
  );
  if (result === "success" || commands.length === 0) return null;
  return say(
    commands.length === 1
      ? `failed in \`${printable(commands.join())}\``
      : `failed in one of its ${key}=`,
    "process-failed",
  );
};

/** Nothing in this boot has tried to start it. */
const notStarted: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const end = question.to === null ? timeline.length - 1 : index;
  if (stateOf(timeline, host, name, end) !== null) return null;
  const boot = lastOn(timeline, host, end, "host.up");
  const since = (kinds: readonly string[], isIt: (fact: LoggedFact) => boolean) =>
    findFact(factsBack(timeline, kinds, end, { host, until: boot?.index ?? 0 }), isIt);
  const job = since(["systemd.job"], ({ data }) => data.unit === name && data.job === "start");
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
          `was skipped: ${tests.join(" or ")} is not met`,
          "bad-configuration",
          job,
        );
  }
  const config = since(["host.cloud-config", "cloudinit.waiting"], () => true);
  if (config?.data.result === "failed") {
    return unitDid(
      question,
      `was not started: the cloud-config failed (${withoutErrorName(said(config, "detail"))})`,
      "bad-configuration",
      config,
    );
  }
  const first = config?.kind === "cloudinit.waiting" ? [textOf(config.data, "unit")] : [];
  const views = timeline.at(end).hosts.find((one) => one.name === host)?.units;
  const awaited = [
    ...unitsNamed(timeline, host, name, "After").filter(
      (unit) => views?.get(unit)?.active === "activating",
    ),
    ...first,
  ].find((unit) => unit !== name);
  if (awaited !== undefined) {
    const why = question.explain("unit", { name: awaited, index: end });
    return unitSuffered(question, `waits for ${which(awaited, why)}`, why, config);
  }
  if (boot === null || timeline.latest.units.has(name)) return null;
  const ran = stateOf(timeline, host, name, boot.index - 1, ({ data }) => data.active === "active");
  const why = ran === null ? null : question.ask("down", { index: boot.index - 1 });
  if (why === null)
    return unitDid(
      question,
      "was never started: it has no `command: start`, and no unit wants it",
      "bad-configuration",
      boot,
    );
  return unitSuffered(
    question,
    `is not started at boot, and ${joinReasons([why]).text}`,
    why,
    boot,
  );
};

/** Why a unit did not run on a host. */
export const UNIT: readonly Rule[] = [
  hostDown,
  killed,
  operated,
  defective,
  lastWords,
  logDamaged,
  inCycle,
  dependencyFailed,
  stoppedAlong,
  dockerStopped,
  slowStart,
  notStarted,
  exited,
];

/** Why systemd has not started a unit again by the end of the log. */
export const notRestarted: Rule = (timeline, { host, name }) => {
  const end = timeline.length - 1;
  const last = stateOf(timeline, host, name, end);
  const say = (lead: string, text: string): Reason => ({
    lead,
    who: [name],
    text,
    facts: [],
    isAside: true,
  });
  if (
    lapseAt(timeline, host, name, end)?.to !== null ||
    /^activ/.test(textOf(last?.data ?? {}, "active"))
  )
    return null;
  const job = findFact(
    factsBack(timeline, ["systemd.job"], end, { host }),
    ({ data }) => data.unit === name,
  );
  if (job?.data.result === "dependency") return say("systemd does not try", "again");
  if (last === null) return null;
  if (job?.data.job === "stop" && job.index > last.index && !timeline.latest.units.has(name))
    return say("nothing started", "again");
  const before = stateOf(timeline, host, name, last.index - 1);
  const isRefused =
    isFailed(last) &&
    before?.at === last.at &&
    before.data.active !== "active" &&
    before.data.sub !== "start" &&
    before.data.active !== "deactivating" &&
    job?.data.result === "failed";
  if (isRefused || /start-limit/.test(textOf(last.data, "result")))
    return { ...say("systemd gave up on", "(start limit)"), facts: [last] };
  if (
    !unitTexts(timeline, host).some(
      ({ unit }) => unit === name || unit === name.replace(/@.*\./, "@."),
    )
  )
    return null;
  const restart = unitSetting(timeline, host, name, "Restart").at(-1) ?? "no";
  if (restart !== "no")
    return isFailed(last)
      ? null
      : say(`Restart=${restart} does not start`, "again after a clean exit");
  return unitSetting(timeline, host, name, "Type").at(-1) === "oneshot" || isEtcdUnit(name)
    ? null
    : say("", "has no Restart=");
};
