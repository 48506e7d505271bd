import { type Micros, nameMatches } from "../../../../core/kernel/index.js";
import {
  actionLead,
  type Fields,
  faultLead,
  formatTime,
  listNames,
  lookUp,
  printable,
  textOf,
} from "../../../../core/view/index.js";
import { facts, type LoggedFact, phraseOf, type Timeline } from "../../timeline/index.js";
import { disturbances } from "../disturbances.js";
import { clause, type Reason } from "../rules/reason.js";
import { rootCause } from "../rules/root-cause.js";
import { reasonOf } from "../rules/why-apart.js";
import { publication, versionAt } from "../rules/why-down.js";

/** A fault, an action, a defect of a release or a changed setting, which a run can do without. */
export interface Suspect {
  /** In the words of the scenario: `crash on h-1 at 0:00:30`. */
  readonly name: string;
  /** What it did, as a sentence. */
  readonly about: string;
  /** An operator did it. */
  readonly isAction?: true;
  /** When it began to have an effect. */
  readonly at: Micros;
  /** Indexes of the records that show it. A story blames it if its cause has one of them. */
  readonly records: readonly number[];
  /** What it did, for a story whose rules did not find it. */
  readonly reason: Reason;
}

/** The kinds of root causes of actions, and of the faults that do not keep hosts apart. */
const CAUSES: Readonly<Record<string, string>> = {
  "bad-certificate": "tls-wrong-certificate",
  "boot-full": "boot-partition-full",
  crash: "power-loss",
  "crash-after-call": "power-loss",
  "crash-at-call": "power-loss",
  "damage-file": "data-corrupt",
  "damaged-log": "data-corrupt",
  "disk-error": "disk-error",
  "disk-full": "disk-full",
  "finalize-fails": "update-finalize-failed",
  hang: "process-hung",
  "kill-after-write": "process-killed",
  "kill-at-call": "process-killed",
  "kill-operator": "process-killed",
  "kill-process": "process-killed",
  "member-change": "member-replaced",
  "out-of-memory": "oom-kill",
  "port-in-use": "port-in-use",
  "recreate-container": "stopped-from-outside",
  "stall-syncs": "slow-disk",
  "stop-unit": "stopped-from-outside",
  "cancel-update": "update-not-cancelled",
  "etcd-force-new-cluster": "force-new-cluster",
  "etcd-restore": "backup-restored",
  "etcd-wipe": "data-dir-wiped",
  lock: "reboot-lock-held",
  "member-add": "member-added-not-started",
  "member-remove": "member-replaced",
  "power-off": "switched-off",
  "publish-package": "package-update",
  reboot: "reboot-by-operator",
  "replace-host": "member-replaced",
  rollback: "reboot-by-operator",
  "set-cloud-config": "bad-configuration",
  systemctl: "stopped-from-outside",
  "systemctl-edit": "bad-configuration",
  terminate: "switched-off",
};

/** The fault or action that began with a record. `repairs` are the later actions that go with it. */
export function suspectOf(
  timeline: Timeline,
  fact: LoggedFact<"fault.begin" | "operator.action">,
  repairs: readonly LoggedFact[] = [],
): Suspect {
  const one = disturbances(timeline).find((each) => each.fact.index === fact.index);
  const isFault = fact.kind === "fault.begin";
  const fields = isFault ? fact.fields.fault : fact.data;
  const kind = textOf(fields, isFault ? "kind" : "do");
  const named = isFault ? [] : [fact.fields.host, ...fact.fields.hosts];
  const hosts = one?.hosts ?? named.filter((host) => host !== "");
  const unit = printable(textOf(fields, "unit"));
  const cause = lookUp(CAUSES, kind);
  const isExpired = fields.problem === "expired";
  const root = rootCause(isExpired ? "tls-expired" : (cause ?? "operator-action"), hosts, fact);
  const about = phraseOf(timeline, fact);
  // The same action on several hosts is told once.
  const lead = hosts.length === 1 ? (isFault ? faultLead : actionLead)(fields, timeline.names) : "";
  const words = lead === "" ? { who: [], text: about } : { lead, who: hosts, text: "" };
  const what = printable([kind, textOf(fields, "verb"), unit].filter(Boolean).join(" "));
  const where = hosts.length === 0 ? "" : ` on ${listNames(hosts)}`;
  return {
    name: `${what}${where} at ${formatTime(fact.at).replace(/\.000$/, "")}`,
    about,
    at: fact.at,
    records: [fact, ...repairs].map(({ index }) => index),
    reason:
      one !== undefined && cause === null
        ? reasonOf(timeline, one)
        : { ...words, facts: [fact], cause: { ...root, unit } },
  };
}

/** A setting whose value is not its default. */
export interface ChangedSetting {
  readonly name: string;
  readonly value: string;
  readonly usual: string;
  /** The kind of root cause. Default: `bad-configuration`. */
  readonly kind?: string;
  /** A rule that blames the setting cites the first fact of this kind. */
  readonly shownBy?: "etcd.started";
}

/** A setting counts as an action at the start of the run. */
export function settingSuspect(timeline: Timeline, setting: ChangedSetting): Suspect {
  const { name, value, usual, kind = "bad-configuration", shownBy } = setting;
  const [first = null] = shownBy === undefined ? [] : facts(timeline, [shownBy]);
  const cause = { ...rootCause(kind, [], first), next: `set ${name} back to ${usual}` };
  const about = `${name} was ${value} (default: ${usual})`;
  return {
    name: `${name} set to ${value}`,
    about,
    isAction: true,
    at: 0,
    records: cause.facts.map(({ index }) => index),
    reason: { ...clause(about), cause, isAside: true },
  };
}

/** What each kind of defect does, before `on 2.0.0`. UNIT stands for its unit or process. */
const DEFECTS: Readonly<Record<string, string>> = {
  "breaks-restore": "checkpoints of other releases cannot be restored",
  crash: "UNIT crashes",
  "crash-peers": "UNIT makes its peers crash",
  "damaged-image": "the image is damaged",
  exit: "UNIT crashes",
  hang: "UNIT hangs",
  "hang-on-boot": "the boot hangs",
  "install-fails": "the installation fails",
  network: "the network loses or delays packets",
  "no-ssh": "SSH stops answering",
  "panic-on-boot": "the kernel panics",
};

/** A defect of a release, as the scenario has it. */
export function defectSuspect(timeline: Timeline, version: string, defect: Fields): Suspect {
  const kind = textOf(defect, "kind");
  const unit = printable(textOf(defect, "unit") || textOf(defect, "process"));
  const shown = [...signsOf(timeline, version, defect)];
  const [first = null] = shown;
  const published = publication(timeline, version, first?.index ?? timeline.length - 1);
  const hosts = [...new Set(shown.map(({ host }) => host))];
  const cause = rootCause("bad-release", hosts, published, first);
  const does = (DEFECTS[kind] ?? `there is a defect (${kind})`).replace("UNIT", () => unit);
  const about = `${does} on ${version}`;
  return {
    name: `the defect ${[kind, unit].join(" ").trim()} of ${version}`,
    about,
    at: first?.at ?? 0,
    records: shown.map(({ index }) => index),
    reason: { ...clause(about, ...cause.facts), cause },
  };
}

/** The records in which a defect shows. */
function* signsOf(timeline: Timeline, version: string, defect: Fields): Iterable<LoggedFact> {
  const kinds = ["host.defect", "host.unit-hung", "host.down", "host.up"] as const;
  const isIts = (unit: string) =>
    defect.unit === undefined || nameMatches(textOf(defect, "unit"), unit);
  for (const fact of facts(timeline, kinds)) {
    const { kind, host, index, fields } = fact;
    const isSign =
      kind === "host.defect"
        ? fields.defect === defect.kind && isIts(fields.unit)
        : kind === "host.unit-hung"
          ? defect.kind === "hang" && isIts(fields.unit)
          : kind === "host.up"
            ? defect.kind === "network"
            : defect.kind === (fields.reason === "panic" ? "panic-on-boot" : "hang-on-boot");
    if (!isSign) continue;
    // A host that runs may already have installed the next release.
    const runs = timeline.at(index).hosts.find(({ name }) => name === host)?.version;
    if ((kind === "host.down" ? versionAt(timeline, host, index) : runs) === version) yield fact;
  }
}
