import { HOUR } from "../../../core/kernel/index.js";
import { loggedRefusal } from "../../../core/rules/waits/index.js";
import {
  compareNames,
  counted,
  haltRuleText,
  listNames,
  type RolloutPhase,
  type ServedHost,
  type ServedRollout,
  type Since,
  type UpdateErrorClass,
  updateErrorOf,
  updateErrorText,
} from "../../../core/view/index.js";
import { servedWords, slotHolders } from "../explain/index.js";
import {
  factAt,
  isFailureOf,
  type ServiceHistory,
  servedStanding,
  type Timeline,
} from "../timeline/index.js";
import type { Problem, Story, StoryStep } from "./problems/problem.js";
import { stepOf } from "./step.js";

/** Hosts whose records a story shows. */
const SHOWN_MAX = 5;

/** A refused reboot is a problem after this time. */
const REFUSED_MAX = HOUR;

/** Why something went wrong at an update service. */
interface Finding {
  readonly text: string;
  readonly kind: string;
  /** Each as of the record that shows it. */
  readonly hosts: readonly ServedHost[];
  readonly next: string;
  readonly missing?: string;
}

const namesOf = (hosts: readonly ServedHost[]): string[] =>
  [...new Map(hosts.map(({ id, name }) => [id, name])).values()].sort(compareNames);

/** Groups hosts by a text, the largest group first. */
export function hostsBy(
  hosts: readonly ServedHost[],
  textOf: (host: ServedHost) => string,
): [string, ServedHost[]][] {
  const groups = Map.groupBy(hosts, (host) => textOf(host));
  return [...groups].sort(([, left], [, right]) => right.length - left.length);
}

/** The root cause by the class of the most frequent error. */
const FAILURES: Readonly<
  Record<UpdateErrorClass | "other", readonly [kind: string, next: string]>
> = {
  download: ["update-download-failed", "check that the hosts reach the payload's URL"],
  signature: [
    "update-signature-invalid",
    "check that the payload is signed with a key that the hosts trust",
  ],
  image: ["wrong-image", "compare the release's size and hashes with its payload"],
  rollback: [
    "bad-release",
    "read `journalctl -b -1` on a host that failed, then publish a repaired release",
  ],
  other: ["update-step-failed", "read the updater's log on a host that failed"],
};

function byFailures(hosts: readonly ServedHost[]): Finding {
  const groups = hostsBy(hosts, ({ failure }) => updateErrorText(failure?.code ?? 0));
  const [, of = "other"] = updateErrorOf(groups[0]?.[1][0]?.failure?.code ?? 0);
  const [kind, next] = FAILURES[of];
  const clauses = groups
    .slice(0, 3)
    .map(([error, some]) => `on ${listNames(namesOf(some))} ${error}`);
  const more = groups.length > 3 ? [`there were ${counted(groups.length - 3, "other error")}`] : [];
  return { text: [...clauses, ...more].join(", and "), kind, hosts, next };
}

function byRefusal(history: ServiceHistory, host: ServedHost, index: number): Finding {
  const holders = slotHolders(history, host, index);
  const text = host.refusal?.reason ?? "";
  if (holders.length === 0)
    return { text, kind: "reboot-blocked", hosts: [host], next: "remove what blocks the reboot" };
  const names = listNames(namesOf(holders));
  const next = `check ${names}, and free the slot of a host that is gone`;
  return { text: `${text} (held by ${names})`, kind: "reboot-lock-held", hosts: holders, next };
}

const WHICH_WERE_SILENT = "which hosts were silent: the service's page names them";

/** A download that has worked at a later attempt is no problem, unless it has halted something. */
const isRetried = (history: ServiceHistory, { id, failure }: ServedHost): boolean =>
  updateErrorOf(failure?.code ?? 0)[1] === "download" && !history.host(id)?.failure;

/** Why no host got further. */
function byStandstill(
  history: ServiceHistory,
  rollout: ServedRollout,
  { index, reason, evidence }: RolloutPhase,
): Finding | null {
  if (evidence && reason === "nodes") {
    const next = "read `kubectl describe node` and the kubelet's journal, or the host's console";
    const missing = "why a node was not ready";
    return { text: evidence, kind: "bad-release", hosts: [], next, missing };
  }
  if (evidence) {
    const next =
      "read the journal or the console of a silent host, then publish a repaired release";
    return { text: evidence, kind: "bad-release", hosts: [], next, missing: WHICH_WERE_SILENT };
  }
  const all = history.hosts(index, rollout.groupKey);
  const {
    updating = [],
    waiting = [],
    failed = [],
    done = [],
  } = Object.fromEntries(hostsBy(all, (host) => servedStanding(host, rollout)));
  const refused = updating.find(({ refusal }) => refusal !== null);
  if (refused !== undefined) return byRefusal(history, refused, index);
  const [oldest] = updating.sort((left, right) => left.at - right.at);
  if (oldest !== undefined) {
    const hosts = updating.filter(({ status }) => status === oldest.status);
    const what =
      oldest.status === "Installed"
        ? "had installed the release, but had not come back with it"
        : "had begun the update, but had not finished it";
    return {
      text: `${listNames(namesOf(hosts))} ${what}`,
      kind: "unknown",
      hosts,
      next: `look at ${oldest.name}, which was silent longest; forget a host that is gone`,
      missing: `what ${oldest.name} did after its last report: see its journal or its console`,
    };
  }
  if (reason === "silent" && done.length > 0) {
    return {
      text: "hosts had reported the release, and fell silent within the soak time",
      kind: "unknown",
      hosts: done,
      next: `see which of ${listNames(namesOf(done))} no longer run`,
      missing: WHICH_WERE_SILENT,
    };
  }
  const [[why, hosts] = ["", []]] = hostsBy(
    waiting,
    (host) => servedWords(history, host, index)[1] ?? "",
  );
  if (hosts.length > 0) {
    const text = `${listNames(namesOf(hosts))} still waited (${hosts.length > 1 ? "each: " : ""}${why})`;
    return {
      text,
      kind: "unknown",
      hosts,
      next: "check that these hosts reach the service, and that the policy has a place for them",
    };
  }
  return failed.length === 0 ? null : byFailures(failed);
}

/** What a story is made of. */
interface Trouble extends Pick<Problem, "kind" | "text"> {
  readonly from: Since;
  /** Undefined while it lasts. */
  readonly to: Since | undefined;
  readonly start?: Since | null;
  readonly finding: Finding | null;
  /** It only follows from a halt in another group. */
  readonly isEcho?: boolean;
}

/** The failures in other groups that have counted towards a halt. Only a service that halts all groups at once counts them. */
function failuresElsewhere(
  history: ServiceHistory,
  own: ServedRollout,
  halt: RolloutPhase,
): ServedHost[] {
  const together = history.rollouts.filter(
    (other) =>
      other !== own &&
      other.version === own.version &&
      other.phases.some(({ status, at }) => status === "halted" && at === halt.at),
  );
  return history.failures.filter(
    (host) =>
      host.index < halt.index &&
      together.some(
        (other) =>
          history.rolloutOf(host.groupKey, host.index) === other && isFailureOf(other, host),
      ),
  );
}

function troublesOf(history: ServiceHistory, rollout: ServedRollout): Trouble[] {
  const { phases, version, group, groupKey, start } = rollout;
  const title = `the rollout of ${version} to ${group}`;
  // Without a snapshot, the groups of hosts are unknown.
  let failures = history.failures.filter(
    (host) =>
      [groupKey, ""].includes(host.groupKey) &&
      isFailureOf(rollout, host) &&
      (history.rolloutOf(groupKey, host.index) ?? (start === null && rollout)) === rollout,
  );
  const doneAt = ({ index }: RolloutPhase): string => {
    const { done, updating, failed, waiting } = history.counts(rollout, index);
    return history.isBlind || index < 0
      ? ""
      : ` with ${done} of ${counted(done + updating + failed + waiting, "host")} done`;
  };
  const troubles = phases.flatMap((from, place): Trouble[] => {
    const { status, reason } = from;
    if (status !== "halted" && status !== "stalled") return [];
    const to = phases[place + 1];
    const what =
      status === "halted" ? `${haltRuleText(reason)} halted ${title}` : `${title} stalled`;
    const known = { kind: "rollout", text: what + doneAt(from), from, to, start } as const;
    if (status === "stalled" || ["silent", "nodes", "timed-out"].includes(reason))
      return [{ ...known, finding: byStandstill(history, rollout, from) }];
    const own = failures.filter(({ failure }) => (failure?.at ?? 0) <= from.at);
    const all = [...own, ...failuresElsewhere(history, rollout, from)];
    failures = failures.filter(({ failure }) => (failure?.at ?? 0) > from.at);
    return [
      {
        ...known,
        finding: all.length === 0 ? null : byFailures(all),
        isEcho: reason === "other-group",
      },
    ];
  });
  failures = failures.filter((host) => !isRetried(history, host));
  const [from] = failures;
  if (from === undefined) return troubles;
  const noun = troubles.some(({ finding }) => finding?.hosts[0]?.failure) ? "more host" : "host";
  const text = `${title} failed on ${counted(namesOf(failures).length, noun)}`;
  const lasts =
    history.rolloutOf(groupKey) === rollout &&
    phases.at(-1)?.status !== "aborted" &&
    failures.some(({ id }) => history.host(id)?.failure);
  return [
    ...troubles,
    {
      kind: "release",
      text,
      from,
      to: lasts ? undefined : from,
      start,
      finding: byFailures(failures),
    },
  ];
}

/** What no rollout accounts for: hosts may use only the reboot slots, and a file may lack their rollout. */
function otherTroubles(
  { duration }: Timeline,
  history: ServiceHistory,
  told: readonly Trouble[],
): Trouble[] {
  // A refusal that names a version is part of the story of its rollout.
  const refused = history
    .hosts()
    .filter(
      ({ refusal }) =>
        refusal !== null &&
        duration - refusal.at > REFUSED_MAX &&
        !("version" in loggedRefusal(refusal.reason)),
    );
  const reboots = hostsBy(refused, ({ refusal }) => refusal?.reason ?? "").map(
    ([, hosts]): Trouble => {
      const first = hosts[0] as ServedHost;
      const text = `${listNames(namesOf(hosts))} could not reboot for over an hour`;
      return {
        kind: "error",
        text,
        from: first.refusal ?? first,
        to: undefined,
        finding: byRefusal(history, first, Infinity),
      };
    },
  );
  const known = new Set(told.flatMap(({ finding }) => finding?.hosts ?? []));
  const rest = history.failures.filter(
    (host) => host.index >= 0 && !known.has(host) && !isRetried(history, host),
  );
  const failed = hostsBy(rest, ({ failure }) => failure?.version ?? "").map(
    ([version, hosts]): Trouble => {
      const from = hosts[0] as ServedHost;
      const text = `${version} failed on ${counted(namesOf(hosts).length, "host")}`;
      return { kind: "release", text, from, to: from, finding: byFailures(hosts) };
    },
  );
  return [...reboots, ...failed];
}

function storyOfTrouble(timeline: Timeline, { gap }: ServiceHistory, trouble: Trouble): Story {
  const { kind, text, from, to, start, finding } = trouble;
  const { hosts = [], missing = "" } = finding ?? {};
  const steps = (role: StoryStep["role"], moments: readonly (Since | null | undefined)[]) =>
    moments.flatMap((each) =>
      each == null || each.index < 0
        ? []
        : { ...stepOf(timeline, factAt(timeline, each.index)), role },
    );
  const evidence = steps("origin", hosts.slice(0, SHOWN_MAX));
  const all = [
    ...steps("step", [start, hosts[0]?.grant, to]),
    ...evidence,
    ...steps("loss", [from]),
  ];
  const span = { from: Math.max(0, from.at), to: to?.at ?? null };
  const names = namesOf(hosts);
  return {
    problem: { kind, names, text, ...span, spans: [span], index: Math.max(0, from.index) },
    sentence: finding === null ? text : `${text}, because ${finding.text}`,
    because: finding?.text ?? "",
    steps: [...new Map(all.map((step) => [step.index, step])).values()].sort(
      (a, b) => a.index - b.index,
    ),
    rootCause: {
      kind: finding?.kind ?? "unknown",
      hosts: names,
      evidence: evidence.map(({ seq }) => ({ seq })),
    },
    next: finding?.next ?? "",
    notKnown: [missing, gap].filter((clause) => clause !== ""),
  };
}

const STORIES = new WeakMap<Problem, Story>();

/** The problems in the log of an update service: those that last first, halts and stalls before failures, and then the newest. */
export function serviceProblems(timeline: Timeline, history: ServiceHistory): Problem[] {
  const troubles = history.rollouts.flatMap((rollout) => troublesOf(history, rollout));
  const rank = ({ to, kind, isEcho = false }: Trouble) =>
    4 * Number(to !== undefined) + 2 * Number(kind !== "rollout") + Number(isEcho);
  return [...troubles, ...otherTroubles(timeline, history, troubles)]
    .sort((left, right) => rank(left) - rank(right) || right.from.at - left.from.at)
    .map((trouble) => {
      const story = storyOfTrouble(timeline, history, trouble);
      const problem = story.problem as Problem;
      STORIES.set(problem, story);
      return problem;
    });
}

/** The story of one of `serviceProblems`, or of a log without any. */
export function serviceStory({ gap, isBlind }: ServiceHistory, problem: Problem | null): Story {
  const sentence = "This log shows no halt, stall or failed update";
  const rootCause = { kind: isBlind ? "unknown" : "none", hosts: [], evidence: [] };
  const none = {
    problem,
    sentence,
    steps: [],
    rootCause,
    next: "",
    notKnown: gap === "" ? [] : [gap],
  };
  return (problem && STORIES.get(problem)) ?? none;
}
