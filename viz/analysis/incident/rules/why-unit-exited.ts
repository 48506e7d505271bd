import { SECOND } from "../../../../core/kernel/index.js";
import {
  agreeing,
  fieldsOf,
  formatDuration,
  ITS,
  numberOf,
  ofOne,
  type Predicate,
  printable,
  says,
  textOf,
  WAS,
} from "../../../../core/view/index.js";
import {
  type ByKind,
  byKind,
  factsBack,
  findFact,
  kindsIn,
  type LoggedFact,
  type Timeline,
} from "../../timeline/index.js";
import { disturbances } from "../disturbances.js";
import { detaches } from "../problems/units.js";
import { editsOf, processOf, unitSetting } from "../settings.js";
import { lapseAt } from "../unit-history.js";
import type { Asked, Rule } from "./question.js";
import { ETCD_ON, type Reason } from "./reason.js";
import { endOf, ofThisStart, type Shown, stateOf, unitDid, unitSuffered } from "./unit-reasons.js";
import { actionOn } from "./why-down.js";
import { isEtcdUnit, memberReplaced } from "./why-ended.js";
import { exitAfterWork } from "./why-operated.js";

/** Facts in which a daemon says why it exits: the unit that they belong to, and their meaning. */
const LAST_WORDS: ByKind<Reason | null, [question: Asked, timeline: Timeline]> = {
  "host.settings-rejected": (fact, question, timeline) =>
    fact.fields.unit !== question.name
      ? null
      : unitDid(
          question,
          says`${agreeing("rejects", "reject")} ${ITS} settings (${printable(fact.fields.message)})`,
          "bad-configuration",
          lastEdit(timeline, question),
          fact,
        ),
  "host.data-damaged": (fact, question, timeline) =>
    fact.fields.unit !== question.name
      ? null
      : unitDid(
          question,
          says`cannot read ${ITS} data (${printable(fact.fields.message)})`,
          "data-corrupt",
          faultBefore(timeline, question, "damaged-log"),
          fact,
        ),
  "host.daemon-threw": (fact, question, timeline) =>
    fact.at !== timeline.store.at(question.index)
      ? null
      : unitDid(question, `failed: ${printable(fact.fields.message)}`, "process-failed", fact),
  "discovery.failed": (fact, question) => {
    if (!isEtcdUnit(question.name)) return null;
    const why = question.ask("apart", { name: "discovery", from: fact.at - SECOND, to: fact.at });
    return why === null
      ? unitDid(
          question,
          says`failed ${ITS} discovery (${printable(fact.fields.error).replaceAll("-", " ")})`,
          "discovery-failed",
          fact,
        )
      : unitSuffered(question, says`failed ${ITS} discovery (${ofOne(why.text)})`, why, fact);
  },
  "etcd.stopped": etcdExited,
  "flannel.no-subnet": (fact, question) => {
    if (question.name !== "flanneld.service") return null;
    const why =
      fact.fields.reason === "unreachable"
        ? question.ask("writes", { from: fact.at - SECOND, to: fact.at })
        : null;
    return why === null
      ? unitDid(
          question,
          `got no subnet (${printable(fact.fields.reason).replaceAll("-", " ")})`,
          "bad-configuration",
          fact,
        )
      : unitSuffered(question, `got no subnet (${why.text})`, why, fact);
  },
  "container.refused": (fact, question) => {
    const refusal = REFUSALS[fact.fields.reason];
    return fact.fields.unit === question.name && refusal !== undefined
      ? unitDid(question, ...refusal, fact)
      : null;
  },
  "image.pull-failed": pullFailed,
  "image.pull-cancelled": pullFailed,
};

const REFUSALS: Readonly<Record<string, readonly [text: Predicate, kind: string]>> = {
  "name-in-use": [
    says`could not start: an old container still had ${ITS} name`,
    "container-name-in-use",
  ],
  "port-in-use": [says`could not start: ${ITS} port was in use`, "port-in-use"],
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
function lastEdit(
  timeline: Timeline,
  { host, name, index }: Asked,
): LoggedFact<"operator.action"> | null {
  return editsOf(timeline, host, name).findLast((edit) => edit.index <= index) ?? null;
}

function etcdExited(
  fact: LoggedFact<"etcd.stopped">,
  question: Asked,
  timeline: Timeline,
): Reason | null {
  const reason = printable(fact.fields.reason);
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
  const operated = exitAfterWork(timeline, question, fact);
  if (operated !== null) return operated;
  const wiped = /already been bootstrapped|tocommit|out of range/.test(reason)
    ? faultBefore(timeline, question, "crash")
    : null;
  if (wiped !== null) {
    return unitDid(
      question,
      says`${agreeing("exits", "exit")} at each start: ${question.host} lost ${ITS} disk, and came back under ${ITS} old member ID`,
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
      /^(?:member-remove|replace-host|etcd-rejoin)$/,
    );
    return (
      memberReplaced(timeline, question) ??
      unitDid(
        question,
        says`${agreeing("exits", "exit")}, since ${ITS} member was removed from the cluster`,
        "removed-member-restarted",
        removed,
        fact,
      )
    );
  }
  return unitDid(
    question,
    `exited with "${reason}"`,
    fact.fields.panic ? "process-failed" : "bad-configuration",
    fact,
  );
}

function pullFailed(
  fact: LoggedFact<"image.pull-failed" | "image.pull-cancelled">,
  question: Asked,
  timeline: Timeline,
): Reason | null {
  const image = printable(fact.fields.image);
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
  const text = (why: Predicate) => `could not pull ${image} (${why})`;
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

export const lastWords: Rule = (timeline, question) => {
  let reason: Reason | null = null;
  ofThisStart(timeline, question, kindsIn(LAST_WORDS), (fact) => {
    reason = byKind(LAST_WORDS, fact, question, timeline) ?? null;
    return reason !== null;
  });
  return reason;
};

export function usesEtcd(timeline: Timeline, { host, name }: Asked): boolean {
  const commands = ["ExecStartPre", "ExecStart", "ExecStartPost"].flatMap((key) =>
    unitSetting(timeline, host, name, key),
  );
  return (
    /^(?:fleet|flanneld|locksmithd)\./.test(name) ||
    commands.some((command) => /etcdctl|confd/.test(command))
  );
}

/** Whether locksmithd ended at its start, when it asks update_engine for its status, and that was not running. */
function lacksUpdateEngine(timeline: Timeline, { host, name, index }: Asked): boolean {
  if (name !== "locksmithd.service") return false;
  const start = findFact(
    factsBack(timeline, ["locksmith.state"], index, { host }),
    ({ fields }) => fields.state === "running",
  );
  return (
    start?.at === timeline.store.at(index) &&
    stateOf(timeline, host, "update-engine.service", index)?.fields.active !== "active"
  );
}

/** How long a request to etcd may take to fail. */
const REQUEST_MAX = 10 * SECOND;

/** Its process ended by itself. */
export const exited: Rule = (timeline, question) => {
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
        fact.fields.active !== "activating" &&
        fact.fields.active !== "active" &&
        fact.fields.sub !== "dead",
    ) ?? stateOf(timeline, host, name, index);
  if (state === null || state.fields.active === "active") return null;
  const result = printable(state.fields.result);
  const edit = lastEdit(timeline, question);
  const say = (text: Predicate, kind: string, ...shown: Shown) =>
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
          says`cannot read ${ITS} EnvironmentFile=${printable(files.join(" or "))}`,
          "bad-configuration",
        );
  }
  if (result === "success" && detaches(timeline, host, name))
    return say("ended at once, since `docker run -d` leaves no process", "bad-configuration");
  if (result === "watchdog") return say(says`did not answer ${ITS} watchdog`, "watchdog-timeout");
  if (/start-limit/.test(result)) {
    const reason = say(says`${WAS} started too often (start limit)`, "bad-configuration");
    return { ...reason, isAtStartLimit: true };
  }
  if (result === "protocol") return say("ended before it was ready", "process-failed");
  if (
    !/^(?:exit-code|success)$/.test(result) ||
    lapseAt(timeline, host, name, index)?.isByJob === true
  )
    return null;
  // The updaters report bad settings only the first time.
  const rejected = findFact(
    factsBack(timeline, ["host.settings-rejected"], index, { host }),
    ({ fields }) => fields.unit === name && /^(?:locksmithd|zincati)$/.test(fields.program),
  );
  if (rejected !== null && result === "exit-code")
    return say(
      says`${agreeing("rejects", "reject")} ${ITS} settings (${printable(rejected.fields.message)})`,
      "bad-configuration",
      rejected,
    );
  if (result === "exit-code" && lacksUpdateEngine(timeline, question))
    return say("found update-engine.service stopped or masked", "bad-configuration");
  const etcd = usesEtcd(timeline, question)
    ? question.ask("writes", { from: at - REQUEST_MAX, to: at })
    : null;
  if (etcd !== null)
    return unitSuffered(question, `could not use etcd (${etcd.text})`, etcd, state);
  const container = ofThisStart(
    timeline,
    question,
    ["container.exited"],
    ({ fields }) => fields.unit === name,
  );
  if (container !== null)
    return say(
      says`ended when ${ITS} container exited with ${container.fields.code}`,
      "process-failed",
      container,
    );
  const before = stateOf(timeline, host, name, state.index - 1, ({ fields }) =>
    /^activ/.test(fields.active),
  );
  const key =
    { "start-pre": "ExecStartPre", "start-post": "ExecStartPost" }[before?.fields.sub ?? ""] ??
    "ExecStart";
  const exits = fieldsOf(processOf(timeline, host, name).exits);
  if (
    key === "ExecStart" &&
    exits.code !== undefined &&
    (exits.code === 0) === (result === "success")
  ) {
    const how = exits.code === 0 ? "without an error" : `with ${numberOf(exits, "code")}`;
    const ends = ["low", "high"].map((end) => formatDuration(numberOf(fieldsOf(exits.after), end)));
    const after = [...new Set(ends)].join(" to ");
    return say(
      `exited ${how} after ${after} as set in the scenario's \`processes\``,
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
      : says`failed in one of ${ITS} ${key}=`,
    "process-failed",
  );
};
