import type { Micros } from "../../kernel/index.js";
import {
  counted,
  exactDuration,
  ITS,
  listNames,
  type Predicate,
  says,
  wording,
} from "../../text/words/index.js";

/** Words, or a function from the details of a wait to words. Its parameter declares these details. */
export type Text<Details> = Predicate | ((wait: Details) => string);

/** What is known about a rule. */
export interface Row<Details> {
  /** The clause after "because". Default: `it`, and what the host `does`. */
  readonly why?: Text<Details>;
  /** What the host does, in the present tense. Default: it waits, and `why`. */
  readonly does?: Text<Details>;
  /** The same in the past tense, for rules that a driver logs. */
  readonly did?: string;
  /** What would end the wait, in whole sentences. */
  readonly next?: Text<Details>;
  /** What other hosts have used up: the updates of a period, or the places of hosts that update now. */
  readonly limit?: "period" | "places";
  /** What makes a logged denial obsolete: a rollout that runs, or one that has started since. */
  readonly liftedBy?: "running" | "start";
}

type Rows = Readonly<Record<string, Row<never>>>;

type Named<Name extends string> = Readonly<Record<Name, string>>;

/** The policy of a group. The service knows it, but its log has only the rule. */
interface OfPolicy {
  readonly policy?: {
    readonly maxUpdatesPerPeriod: number;
    readonly periodInterval: Micros;
    readonly updateTimeout: Micros;
    readonly timezone: string;
    /** Whether safe mode still waits for a host on which the release works. */
    readonly isUntried: boolean;
  };
  readonly until?: Micros | null;
}

function atLimit(
  { isUntried, maxUpdatesPerPeriod }: Required<OfPolicy>["policy"],
  per: string,
): string {
  return isUntried
    ? `safe mode allows one update ${per} until the release has worked on a host`
    : `the group is at its limit of ${counted(maxUpdatesPerPeriod, "update")} ${per}`;
}

const RESUME = "Resume the rollout.";

/** The rules by which an update service denies an update. */
export const DENIALS = {
  "unknown-application": { why: says`the update service doesn't know ${ITS} application` },
  "unknown-group": {
    why: says`the update service doesn't know ${ITS} group`,
    next: "Correct the group in its cloud-config, or add the group to the service.",
  },
  "registration-failed": { why: "the update service could not register it" },
  "update-in-progress": {
    why: "the update service believes that it is still updating",
    liftedBy: "running",
  },
  "no-package": {
    why: says`${ITS} channel has no release`,
    next: "Publish one.",
    liftedBy: "start",
  },
  "updates-disabled": {
    why: says`updates are disabled for ${ITS} group`,
    next: "An operator has to enable them. Safe mode disables them when the first host fails.",
    liftedBy: "running",
  },
  "outside-office-hours": {
    why({ policy, until }: OfPolicy) {
      if (policy === undefined) return "updates are offered in office hours only";
      return until === null
        ? `the policy has office hours in the unknown time zone "${policy.timezone}"`
        : `it is outside office hours (Monday to Friday, 9:00 to 17:00, ${policy.timezone})`;
    },
    next: "These are Monday to Friday, 9:00 to 17:00 in the group's time zone.",
  },
  "max-updates-per-period": {
    why: ({ policy }: OfPolicy) =>
      policy
        ? atLimit(policy, `in ${exactDuration(policy.periodInterval)}`)
        : "as many hosts as allowed have begun to update in this period",
    limit: "period",
  },
  "max-concurrent": {
    why: ({ policy }: OfPolicy) =>
      policy ? atLimit(policy, "at a time") : "as many hosts as allowed are updating",
    next: "One of them has to finish.",
    limit: "places",
  },
  "max-timed-out": {
    why: ({ policy }: OfPolicy) =>
      policy
        ? `safe mode stops after updates that take longer than ${exactDuration(policy.updateTimeout)}`
        : "as many updates as allowed have timed out",
    next: "The hosts that hang have to finish or to be reset.",
    limit: "places",
  },
  "failed-before": {
    why: "this version has failed on it before",
    next: "Publish a repaired version.",
    liftedBy: "start",
  },
  "rollout-halted": {
    why: "the rollout of this version was halted",
    next: "Publish a repaired version, or enable updates again.",
    liftedBy: "running",
  },
  "rollout-paused": { why: "the rollout is paused", next: RESUME, liftedBy: "running" },
  "not-its-turn": { why: says`${ITS} turn in the rollout has not come yet` },
  "earlier-stage": {
    why({ groups, there }: { readonly groups?: readonly string[]; readonly there?: string }) {
      const stage =
        groups === undefined
          ? "the groups of an earlier stage"
          : `the earlier stage (${listNames(groups)})`;
      return `the release has not passed ${stage} yet${there === undefined ? "" : `, where ${there}`}`;
    },
  },
  soaking: { why: "earlier hosts have not run the release for the soak time yet" },
  "slow-start": { why: "the slow start waits until earlier hosts have survived the release" },
  "hosts-missing": {
    why: "hosts that took the release and fell silent keep their places",
    next: "Bring them back, or forget them if they are gone for another reason.",
  },
  "payload-unusable": {
    why: "the files of the release are missing or unusable",
    next: "The service's overview names them.",
  },
  "release-unapproved": {
    why: "the files of the release were edited, and it waits for a new approval",
    next: "Approve the release.",
  },
  "cluster-unknown": {
    why: "the service cannot list the nodes of Kubernetes",
    next: "The service's overview says why.",
  },
  "node-awaited": { why: "an updated node has to be ready first" },
  "release-untried": {
    why: "the release has worked on no host like this one yet, and enough hosts are trying it",
    next: "One of them has to succeed.",
  },
} as const satisfies Rows;

const AFTER_STOP = {
  paused: RESUME,
  halted: "Publish a repaired version, or resume the rollout.",
  aborted: "Publish a release.",
} as const;

type Stop = Named<"who" | "version"> & { readonly status: keyof typeof AFTER_STOP };

/** What the state or the log of an update service says beyond the rule. */
const SERVICE = {
  "other-denial": { why: ({ said }: Named<"said">) => `the update service said ${said}` },
  "other-refusal": { why: ({ said }: Named<"said">) => said },
  "no-channel": { why: "its group follows no channel" },
  "empty-channel": {
    why: ({ channel }: Named<"channel">) => `nothing is published to the channel ${channel}`,
  },
  barred: { why: "it is barred from the channel" },
  "no-commit": { why: "the host boots an OSTree commit, and the release names none" },
  "no-image": { why: "the host boots a container image, and the release names none" },
  "in-no-wave": { why: "no wave of the policy includes it" },
  "later-wave": {
    why: ({ wave, waves }: Readonly<Record<"wave" | "waves", number>>) =>
      `it is in wave ${wave} of ${waves}, which is not open yet`,
  },
  throttled: { why: "the throttle has not reached it yet" },
  stopped: {
    why: ({ who, status, version }: Stop) => `${who} ${status} the rollout of ${version}`,
    next: ({ status }: Stop) => AFTER_STOP[status],
  },
  "no-check": {
    why: ({ version }: Named<"version">) =>
      `the log shows no check by it since ${version} became available`,
  },
} as const satisfies Rows;

function stored<const Template extends string>(template: Template) {
  const { write, read } = wording(template);
  return { why: write, read };
}

/** Why an update service refuses a reboot. Its log has only the clause, which `read` takes apart. */
export const REFUSALS = {
  "release-aborted": stored("the rollout of {version} was aborted"),
  "release-halted": stored("the rollout of {version} has halted"),
  "release-stopped": stored("the rollout of {version} is {status}"),
  "no-free-slot": stored("the reboot group {group} has no free slot"),
  "health-unknown": stored("the health of its reboot group is unknown"),
  "gate-fails": stored("a health gate fails: {gates}"),
  "quorum-unknown": stored("no member of etcd replies, so the quorum is unknown"),
  "quorum-at-risk": stored("etcd needs {needed} of {voters} members, and might have only {left}"),
  "no-node": stored(
    "no node of the cluster has its machine ID, and --skip-drain does not name its group",
  ),
  "node-unknown": stored("the state of its node is unknown: {error}"),
  "node-taken": stored("its node {node} has a slot under another id or group"),
  "cordon-waits": stored("its node {node} cannot be drained now: {obstacle}"),
  "node-needed": stored("its node {node} cannot be spared now: {obstacle}"),
  "drain-waits": stored("the drain of its node {node} waits: {obstacle}"),
  draining: stored("its node {node} is being drained"),
  "window-closed": stored("the reboot window is closed until {opening}"),
  "no-place": stored("it let other hosts go first, and waits for a place in the rollout"),
  "node-returning": stored("its node {node} has to return to service first"),
} as const;

/** What a driver has noted about a wait; often "". */
type Noted = Partial<Named<"detail">>;

/** The row of a host that waits for something, or does something else meanwhile. */
function awaiting(what: string, does = `waits for ${what}`, did = `waited for ${what}`) {
  return { does: ({ detail }: Noted) => (detail ? `${does}: ${detail}` : does), did };
}

/** The detail continues the sentence. */
const waits = ({ detail }: Noted): string => (detail ? `waits ${detail}` : "waits");

/** The reasons that the driver of a rollout logs. */
export const DRIVEN = {
  answer: awaiting("an answer", "does not answer", "did not answer"),
  install: awaiting("an installation"),
  reboot: awaiting("its reboot", "reboots"),
  health: awaiting("its health gates"),
  quorum: awaiting("the quorum"),
  group: awaiting("its group"),
  "done-host": awaiting("the health of a host that is done"),
  hook: awaiting("a command of the policy"),
  inhibitor: awaiting("an inhibitor lock"),
  others: { does: waits, did: "waited" },
  wave: awaiting("its wave"),
  soak: {
    does: ({ holders }: Partial<Held>) =>
      holders === undefined
        ? "waits for the soak time of the earlier waves"
        : `waits for ${listNames(holders)} to update, and for the soak time`,
    did: "waited for the soak time of the earlier waves",
  },
  period: awaiting("the next period"),
  window: awaiting("the reboot window"),
  driver: { does: waits, did: "was claimed by another driver" },
  drain: awaiting("its drain", "waits for the drain of its node"),
  node: awaiting("Kubernetes"),
} as const satisfies Rows;

interface Held {
  readonly holders: readonly string[];
}

/** What follows from a host's place in the queue of a driver. */
const QUEUED = {
  turn: { does: "waits for its turn" },
  leader: { does: "waits for the other hosts, because it leads etcd" },
  "max-reboots": {
    does: ({ holders, max }: Held & { readonly max: number }) =>
      `waits for ${listNames(holders)}, because only ${max} may update at a time`,
  },
} as const satisfies Rows;

/** What the agents on a real host wait for. */
const AGENTS = {
  "no-updater": { why: "no agent updates it" },
  "updater-disabled": { why: ({ agent }: Named<"agent">) => `${agent}: updates are disabled` },
  "no-update": { why: ({ agent }: Named<"agent">) => `${agent}: it has found no update` },
  "no-rebooter": { why: "no agent reboots it" },
  "agent-state": { why: ({ agent, state }: Named<"agent" | "state">) => `${agent}: ${state}` },
  "agent-window": {
    why: ({ agent, window }: Named<"agent" | "window">) =>
      `${agent} reboots only in its window, ${window}`,
  },
  "next-attempt": { why: ({ agent }: Named<"agent">) => `${agent} reboots it at its next attempt` },
  "has-lock": { why: "it holds the reboot lock" },
  "lock-held": { why: ({ holders }: Held) => `the reboot lock is held by ${holders.join(", ")}` },
  "lock-closed": { why: "the reboot lock lets no host reboot" },
  "lock-unreadable": { why: "the reboot lock cannot be read" },
  "lock-unknown": { why: "kured reboots it, and its lock is unknown" },
} as const satisfies Rows;

const ROWS = { ...DENIALS, ...SERVICE, ...REFUSALS, ...DRIVEN, ...QUEUED, ...AGENTS };

export type Rule = keyof typeof ROWS;

type DetailsOf<Words> =
  Words extends Partial<Record<"why" | "does", Text<infer Details>>> ? Details : unknown;

type Details = { [Name in Rule]: DetailsOf<(typeof ROWS)[Name]> };

/** Why a host waits: a rule, with the details that the words of this rule need. */
export type Wait<Among extends Rule = Rule> = {
  [Name in Among]: Details[Name] & {
    readonly rule: Name;
    /** The names of the hosts that it waits for. */
    readonly holders?: readonly string[];
    /** The earliest time at which it may end, if that is known. */
    readonly until?: Micros | null;
  };
}[Among];

/** Why an update service refuses a reboot. */
export type Refusal = Wait<keyof typeof REFUSALS>;

export const WAITS: { readonly [Name in Rule]: Row<Wait<Name>> } = ROWS;
