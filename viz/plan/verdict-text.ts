import type {
  Quorum,
  RolloutForecast,
  Trouble,
  TroubledPod,
} from "../../core/operate/plan/index.js";
import {
  blockerHelp,
  blockerText,
  counted,
  misfitsText,
  namesText,
  plural,
  printable,
} from "../../core/view/index.js";

const CERTAIN = 1_000_000;

/** What the reader must know besides the verdict, and before any number, as one line; "" if there is nothing. */
export function caveatLine({ skipped = [], troubles }: RolloutForecast): string {
  const forced = troubles.find(({ kind }) => kind === "forced");
  const sentences: string[] = [];
  if (forced !== undefined)
    sentences.push(`${forced.host} reboots before it is drained: ${podsText(forced.pods, 1)}.`);
  if (skipped.length > 0) {
    sentences.push(
      `The plan leaves out ${counted(skipped.length, "host")} with another OS: ${namesText(skipped)}.`,
    );
  }
  return printable(sentences.join(" "));
}

/** Says where and why the rollout hangs. @param hang - one of the forecast's `hangs` */
export function hangClause({ verdict }: RolloutForecast, hang: Trouble): string {
  const { host, isDown, ppm } = hang;
  const cause = causeText(hang, 1);
  if (ppm === CERTAIN) return `the rollout hangs on ${host}: ${cause}`;
  if (verdict === "hangs")
    return `the rollout hangs on ${host} or another host, whichever comes first: ${cause}`;
  const chance = isDown
    ? "the order of the hosts"
    : "the scheduler's choices and the order of evictions";
  return `the rollout may hang, depending on ${chance}. It does on ${host} in ${percent(ppm)} of the runs: ${cause}`;
}

/** Says which hosts never get the release, although no drain hangs. */
export function shortfallClause({ never: [first], unfinishedPpm }: RolloutForecast): string {
  const why = first === undefined ? "" : `. ${namesText(first.hosts)}: ${first.why}`;
  return `the rollout ${unfinishedPpm === CERTAIN ? "doesn't" : "may not"} reach all hosts${why}`;
}

/** Says how often etcd loses its quorum, and why. */
export function quorumClause({ down, lostPpm }: Quorum, { away }: RolloutForecast): string {
  let why = "";
  if (down.length > 0) why = `, because it is down on ${namesText(down)}`;
  else if (away.most.high > 1)
    why = ", and several hosts are down at once. Limit them with reboot.max_reboots in a policy";
  return `etcd loses its quorum in ${percent(lostPpm)} of the runs${why}`;
}

/** Says which groups have no host in service, and how often. @param groups - the most likely first */
export function groupsDownClause(groups: NonNullable<RolloutForecast["groupsDown"]>): string {
  const names = namesText(groups.map(({ group }) => group));
  const most = `${groups.length > 1 ? "up to " : ""}${percent(groups[0]?.ppm ?? 0)}`;
  return `all hosts of the ${plural(groups.length, "group", "groups")} ${names} are down at once in ${most} of the runs. Limit them with reboot.max_reboots in a policy`;
}

/** The same for workloads; undefined if there are none. */
export function replicasDownClause(
  workloads: NonNullable<RolloutForecast["interrupted"]>,
): string | undefined {
  const [first] = workloads;
  if (first === undefined) return undefined;
  const names = namesText(workloads.map(({ workload }) => workload));
  const most = `${workloads.length > 1 ? "up to " : ""}${percent(first.ppm)}`;
  return `all replicas of ${names} are down at once in ${most} of the runs. A disruption budget prevents that`;
}

/** The names of troubles in reports, in their order. */
export const TROUBLES: Readonly<Record<Trouble["kind"], string>> = {
  hang: "hangs",
  skipped: "skipped",
  forced: "not drained",
  "no-place": "no place",
  lost: "lost",
};

/** Hosts of each kind of trouble, and pods of each host, in the terminal. The page and the JSON output have more. */
const HOSTS_MAX = 5;
const PODS_MAX = 2;

/** Returns the rows of the report about drains, each with its name. */
export function troubleRows({ hangs, troubles }: RolloutForecast): (readonly [string, string])[] {
  return Object.entries(TROUBLES).flatMap(([kind, name]) => {
    const all = [...hangs, ...troubles].filter((trouble) => trouble.kind === kind);
    const lines = all.slice(0, HOSTS_MAX).map((trouble) => {
      const { host, ppm } = trouble;
      const share = ppm === CERTAIN ? "" : ` (${percent(ppm)} of the runs)`;
      return printable(`${host}${share}: ${causeText(trouble, PODS_MAX)}`);
    });
    if (all.length > HOSTS_MAX) lines.push(`and ${counted(all.length - HOSTS_MAX, "more host")}`);
    return lines.map((line) => [name, line] as const);
  });
}

const WORKLOADS_MAX = 10;

/** Names the workloads that are without a ready pod for some time. */
export function interruptionRows({
  interrupted = [],
}: RolloutForecast): (readonly [string, string])[] {
  return (
    [
      [true, "no ready pod for a time"],
      [false, "no ready pod in some runs"],
    ] as const
  ).flatMap(([isCertain, words]) => {
    const names = interrupted.flatMap(({ ppm, workload }) =>
      (ppm === CERTAIN) === isCertain ? workload : [],
    );
    return names.length === 0
      ? []
      : [["interrupts", `${namesText(names, WORKLOADS_MAX)}: ${words}`] as const];
  });
}

/** What is wrong with a pod, without its name. */
export function whyText(pod: TroubledPod): string {
  if (pod.cause === "stopping") return "it is still stopping when the drain's time is up";
  if (pod.cause !== "homeless") return blockerText(pod);
  if (pod.refusal !== undefined) return `its replacement ${printable(pod.refusal)}`;
  return `its replacement has to wait${pod.misfits.length === 0 ? "" : ` (${misfitsText(pod.misfits)})`}`;
}

/** What would let the drains that hang go on. */
export function helpRows({ hangs }: RolloutForecast): (readonly [string, string])[] {
  const helps = hangs.flatMap(({ pods }) =>
    pods.flatMap((pod) => {
      if (pod.cause === "stopping") return "give the drain more time";
      if (pod.cause === "no-controller")
        return "delete the pod, or let the controller force the drain";
      if (pod.cause === "empty-dir")
        return "let the controller delete emptyDir data, if it may be lost";
      return pod.cause === "homeless" ? [] : blockerHelp(pod);
    }),
  );
  if (hangs.some(({ isDown }) => isDown)) helps.push("repair the host, or delete its Node");
  return [...new Set(helps)].slice(0, HOSTS_MAX).map((help) => ["would help", help] as const);
}

function causeText(trouble: Trouble, most: number): string {
  if (trouble.isDown) return "it is down, and the controller waits for it";
  return trouble.stall ?? podsText(trouble.pods, most);
}

/** Names the pods with the first `most` reasons. */
function podsText(pods: Trouble["pods"], most: number): string {
  const whys = pods.map(whyText);
  const reasons = [...new Set(whys)].slice(0, most);
  const parts = reasons.map((reason) => {
    const names = pods.flatMap(({ pod }, i) => (whys[i] === reason ? pod : []));
    return `${namesText(names)}: ${reason}`;
  });
  const more = whys.filter((why) => !reasons.includes(why)).length;
  return [...parts, ...(more > 0 ? [`and ${counted(more, "more pod")}`] : [])].join("; ");
}

export function percent(ppm: number): string {
  return `${ppm < 100_000 ? Number((ppm / 10_000).toPrecision(2)) : Math.round(ppm / 10_000)} %`;
}
