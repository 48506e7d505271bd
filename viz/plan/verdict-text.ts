import type { RolloutForecast, Trouble, TroubledPod } from "../../core/operate/plan/index.js";
import {
  blockerHelp,
  blockerText,
  counted,
  misfitsText,
  namesText,
  printable,
} from "../../core/view/index.js";

const CERTAIN = 1_000_000;

/** What the reader must know before any number, as one line; "" if there is nothing. */
export function headline(forecast: RolloutForecast): string {
  const { skipped = [] } = forecast;
  const sentences = [verdictSentence(forecast)];
  if (skipped.length > 0) {
    sentences.push(
      `The plan leaves out ${counted(skipped.length, "host")} with another OS: ${namesText(skipped)}.`,
    );
  }
  return printable(sentences.filter((sentence) => sentence !== "").join(" "));
}

function verdictSentence(forecast: RolloutForecast): string {
  const { hangs, never, quorum, troubles, unknown, verdict } = forecast;
  const [hang] = hangs;
  switch (verdict) {
    case "unknown":
      return `The answer is unknown: ${unknown[0]}.`;
    case "hangs": {
      const others = hang?.ppm === CERTAIN ? "" : " or another host, whichever comes first";
      return `The rollout hangs on ${hang?.host}${others}: ${causeText(hang, 1)}.`;
    }
    case "may-hang": {
      const chance = hang?.isDown
        ? "the order of the hosts"
        : "the scheduler's choices and the order of evictions";
      return `The rollout may hang, depending on ${chance}. It does on ${hang?.host} in ${percent(hang?.ppm ?? 0)} of the runs: ${causeText(hang, 1)}.`;
    }
    case "incomplete": {
      const [first] = never;
      const lost = (quorum?.lostPpm ?? 0) > 0 ? ", and etcd may lose its quorum" : "";
      const why = first === undefined ? "" : ` ${namesText(first.hosts)}: ${first.why}.`;
      const reach = forecast.unfinishedPpm === CERTAIN ? "doesn't reach" : "may not reach";
      return `The rollout ${reach} all hosts${lost}.${why}`;
    }
    case "done": {
      const forced = troubles.find(({ kind }) => kind === "forced");
      const down = quorum !== null && quorum.lostPpm > 0 ? quorum.down : [];
      const costs = [
        forced && `${forced.host} reboots before it is drained: ${podsText(forced.pods, 1)}`,
        down.length > 0 && `etcd may lose its quorum, because it is down on ${namesText(down)}`,
      ].filter(Boolean);
      return costs.length === 0 ? "" : `The rollout ends, but ${costs.join(", and ")}.`;
    }
    default:
      return verdict satisfies never;
  }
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

function causeText(trouble: Trouble | undefined, most: number): string {
  if (trouble?.isDown) return "it is down, and the controller waits for it";
  return podsText(trouble?.pods ?? [], most);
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
