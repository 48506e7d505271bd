import {
  agreeing,
  counted,
  formatDuration,
  ITS,
  type Predicate,
  printable,
  says,
  textOf,
  WAS,
} from "../../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../../timeline/index.js";
import { violationAt } from "../../violation/index.js";
import { lapseAt } from "../unit-history.js";
import type { Asked, Rule } from "./question.js";
import { clause, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { type Sign, signOf } from "./sign.js";
import { stateOf, unitDid } from "./unit-reasons.js";
import { actionOn, lastOn } from "./why-down.js";
import { isEtcdUnit } from "./why-ended.js";

/** Index of the record since which a unit has run, or tried to, before a question. */
function runsSince(timeline: Timeline, { host, name, index }: Asked): number {
  const isStart = ({ fields }: LoggedFact<"systemd.unit">) => /^activ/.test(fields.active);
  const start = stateOf(timeline, host, name, index - 1, isStart);
  return (start ?? lastOn(timeline, host, index, "host.up"))?.index ?? 0;
}

/** A command or script of a unit ran systemctl. */
export const stoppedByUnit: Rule = (timeline, question) => {
  const { host, name, index } = question;
  const scope = { host, until: runsSince(timeline, question) };
  const command = findFact(
    factsBack(timeline, ["host.systemctl"], index, scope),
    ({ data, fields }) => {
      const ends = fields.unit === name && /stop|restart|kill/.test(fields.verb);
      return data.by !== "" && data.error === "" && (ends || fields.verb === "isolate");
    },
  );
  if (command === null) return null;
  const line = `systemctl ${printable(command.fields.verb)} ${printable(command.fields.unit)}`;
  const text = says`${WAS} ended by \`${line}\` in ${printable(command.fields.by)}`;
  return unitDid(question, text, "stopped-by-unit", command);
};

const ETCD_WORK: Readonly<Record<string, readonly [text: Predicate, kind: string]>> = {
  "etcd-restore": [says`${WAS} stopped for a restore`, "backup-restored"],
  "etcd-force-new-cluster": [says`${WAS} restarted with --force-new-cluster`, "force-new-cluster"],
  "etcd-wipe": [says`${WAS} stopped by an operator, who deleted ${ITS} data`, "data-dir-wiped"],
  "etcd-rejoin": [says`${WAS} wiped to join as a new member`, "member-replaced"],
  "etcd-version": [says`${WAS} restarted for another release of etcd`, "rolling-restart"],
};

/** An operator stopped etcd to work on it. */
export const etcdOperated: Rule = (timeline, question) => {
  if (!isEtcdUnit(question.name)) return null;
  const action = actionOn(timeline, question.host, question.index, /^etcd-(?!snapshot)/);
  const work = ETCD_WORK[action?.fields.do ?? ""];
  if (action === null || work === undefined) return null;
  if (action.index < runsSince(timeline, question)) return null;
  // If it fails when it is started again, that is why it stays down.
  const [failure] = lapseAt(timeline, question.host, question.name, question.index)?.failures ?? [];
  const later =
    failure !== undefined && failure.index > question.index
      ? question.ask("unit", { index: failure.index })
      : null;
  return later ?? unitDid(question, ...work, action);
};

/** Why etcd exits with the reason of `fact`, if an operator's work on it is the cause. */
export function exitAfterWork(
  timeline: Timeline,
  question: Asked,
  fact: LoggedFact<"etcd.stopped">,
): Reason | null {
  const { host, index } = question;
  const { reason } = fact.fields;
  const versions = /cannot be downgraded \(current version: (\S+) .*: (\S+)\)/.exec(reason);
  if (versions !== null) {
    const [, own = "", ofCluster = ""] = versions;
    const text = says`${agreeing("exits", "exit")} at each start: ${ITS} release ${own} is older than the cluster's version ${ofCluster}`;
    const installed = actionOn(timeline, host, index, /^etcd-version$/);
    return unitDid(question, text, "etcd-downgraded", installed, fact);
  }
  const wiped = actionOn(timeline, host, index, /^etcd-(?:wipe|rejoin|restore)$/);
  if (wiped?.fields.do === "etcd-wipe" && /already been bootstrapped|out of range/.test(reason)) {
    const text = says`${agreeing("exits", "exit")} at each start: ${ITS} data was deleted, but ${ITS} member was not replaced`;
    return unitDid(question, text, "data-dir-wiped", wiped, fact);
  }
  if (!/removed/.test(reason)) return null;
  const removal = lastFact(timeline, ["operator.action"], index, ({ fields }) => {
    const isOfHost = [fields.host, ...fields.hosts].includes(host);
    if (fields.do === "etcd-force-new-cluster") return !isOfHost;
    return isOfHost && /^(?:member-remove|replace-host)$/.test(fields.do);
  });
  if (removal?.fields.do !== "etcd-force-new-cluster") return null;
  const forcer = removal.fields.host;
  const starts = [
    ...facts(timeline, ["etcd.started"], removal.index, { host: forcer, until: index }),
  ];
  const isAgain = removal.fields.keepsFlag && starts.length > 1;
  const rejoin = actionOn(timeline, host, index, /^etcd-rejoin$/);
  if (!isAgain && rejoin !== null && rejoin.index > removal.index) return null;
  const how = isAgain
    ? "restarted with --force-new-cluster still set"
    : says`${WAS} started with --force-new-cluster`;
  const cause = rootCause("force-new-cluster", [forcer], removal, starts.at(-1) ?? null, fact);
  return {
    who: [question.name],
    text: says`${WAS} removed when ${forcer} ${how}`,
    facts: cause.facts,
    cause,
  };
}

/** What a restore has cost, as an object of "lost"; "" if nothing. */
function lossOf({ data, fields }: LoggedFact<"operator.restored">): string {
  const [revisions, keys] = [fields.lostRevisions, fields.lostV2Keys];
  const parts = [
    data.lostRevisions === null && "all writes since its backup",
    revisions > 0 && counted(revisions, "revision"),
    keys > 0 && `${counted(keys, "key")} of the v2 store, which no snapshot has`,
  ];
  return parts.filter((part) => part !== false).join(" and ");
}

const restoreOf = ({ fields }: LoggedFact<"operator.restored">): string =>
  `an operator restored a backup that was ${formatDuration(fields.age)} old`;

/** What clients saw contradicts itself after a recovery that lost writes. */
export const byRecovery: Rule = (timeline, { index }) => {
  const fact = lossyRecovery(timeline, index);
  if (fact === null) return null;
  const host = textOf(fact.data, "host");
  if (fact.kind === "operator.restored") {
    return { ...clause(restoreOf(fact), fact), cause: rootCause("backup-restored", [], fact) };
  }
  const text = `an operator forced a new cluster on ${host}, without the writes that it lacked`;
  return { ...clause(text, fact), cause: rootCause("force-new-cluster", [host], fact) };
};

/** If a record is a violation in the histories of clients: the last recovery before it that may have changed revisions. */
export function lossyRecovery(
  timeline: Timeline,
  index: number,
): LoggedFact<"operator.action" | "operator.restored"> | null {
  const invariant = violationAt(timeline, index)?.invariant ?? "";
  if (!/^etcd-(?:linearizab|watch|serializab|lease)/.test(invariant)) return null;
  return lastFact(
    timeline,
    ["operator.restored", "operator.action"],
    index,
    ({ kind, data, fields }) =>
      kind === "operator.action"
        ? fields.do === "etcd-force-new-cluster"
        : data.lostRevisions !== 0 || data.bumpRevision !== 0,
  );
}

export const OPERATOR_SIGNS: readonly Sign[] = [
  signOf("operator.restored", (fact) => {
    const loss = lossOf(fact);
    if (loss === "") return null;
    const { hosts } = fact.fields;
    return {
      cause: "backup-restored",
      text: `etcd lost ${loss}`,
      because: restoreOf(fact),
      hosts,
    };
  }),
  signOf("host.up", bootedCancelled),
];

/** The host booted the update that an operator had cancelled in the boot before. */
function bootedCancelled({ host, index, data, fields }: LoggedFact<"host.up">, timeline: Timeline) {
  const cancel = actionOn(timeline, host, index, /^cancel-update$/);
  if (
    cancel === null ||
    (lastOn(timeline, host, index - 1, "host.up")?.index ?? -1) > cancel.index
  ) {
    return null;
  }
  const staged = lastOn(timeline, host, cancel.index, "update.status")?.data;
  if (staged?.status !== "UPDATED_NEED_REBOOT" || staged.version !== data.version) return null;
  const again = [...facts(timeline, ["update.status"], cancel.index, { host, until: index })];
  return {
    cause: "update-not-cancelled",
    text: `${host} booted ${fields.version}, although its update was cancelled`,
    because: again.some((fact) => fact.fields.status === "UPDATED_NEED_REBOOT")
      ? "it was still offered, and the host installed it again"
      : "-reset_status leaves the new slot first in the boot order",
  };
}

/** What operators have left out of the three steps that end NOSPACE, as a clause; "" if they have not begun. */
export function stepsLeftOut(timeline: Timeline, from: number, until: number): string {
  const steps = {
    "etcd-compact": "compacted",
    defragment: "defragmented",
    "etcd-disarm": "disarmed the alarm",
  };
  const actions = [...facts(timeline, ["operator.action"], from, { until })];
  const left = Object.entries(steps).filter(
    ([kind]) => !actions.some(({ data }) => data.do === kind),
  );
  if (left.length === 0 || left.length === 3) return "";
  return `, and nobody ${left.map(([, words]) => words).join(" or ")}`;
}
