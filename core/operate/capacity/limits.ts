import { namesText } from "../../models/kubernetes/index.js";
import type { CapacityForecast, CapacityLimit, JudgedLimit, Loss, Rolling } from "./forecast.js";

/** Why a limit is broken, and why it may be. Empty entries don't count. */
interface Findings {
  readonly broken: readonly (string | false | null | undefined)[];
  readonly doubts: Findings["broken"];
}

/** What a limit counts, at least and at most, and a clause that says when. */
type Count = readonly [least: number, most: number, when: string];

/** Whether a limit holds after the change of hosts, in each loss and during the update. It doesn't if that is unknown. */
export function judgeLimit(
  forecast: CapacityForecast,
  limit: CapacityLimit,
  hasWorkloads: boolean,
): JudgedLimit {
  return resultOf(forecast, limit, findingsOf(forecast, limit, hasWorkloads));
}

/**
 * Like `unplaced=0` for Kubernetes, but a replica may wait for a lost host if its own rules allow no other. Every workload with
 * one replica on each node does so, and `stays-down` says whether that stops it.
 */
export function judgeRoom(forecast: CapacityForecast): JudgedLimit {
  const counts = forecast.losses.flatMap(({ domain, losses }) =>
    losses.map(({ crowded = 0, name }): Count => [crowded, crowded, `if ${domain} ${name} fails`]),
  );
  const findings = atMost(0, forecast.resize?.unplaced.length ?? 0, counts, [], UNSCHEDULED);
  return resultOf(forecast, { kind: "unplaced", pods: 0 }, findings);
}

const UNSCHEDULED = ["pod cannot be scheduled", "pods cannot be scheduled"] as const;

function resultOf(
  forecast: CapacityForecast,
  limit: CapacityLimit,
  { broken, doubts }: Findings,
): JudgedLimit {
  const sure = [forecast.resize?.lostQuorum && "no member of etcd is left", ...broken].find(
    Boolean,
  );
  const why = sure || [...gapsOf(forecast, limit), ...doubts].find(Boolean);
  return why
    ? { limit, holds: false, isUnknown: !sure, why }
    : { limit, holds: true, isUnknown: false };
}

/** Why the count of `--fit` may be wrong. It needs no pods, because empty hosts have room too. */
export function doubtAboutFit({
  doubts = [],
  fit,
  hosts,
  losses,
}: CapacityForecast): string | undefined {
  if (hosts.length === 0) return "no host says how much CPU or memory it has";
  const unjudged = losses.find(({ unknown }) => unknown > 0);
  return doubts[0] ?? fit?.doubts?.[0] ?? (unjudged && `not every host has a ${unjudged.domain}`);
}

function gapsOf(forecast: CapacityForecast, { kind }: CapacityLimit): Findings["doubts"] {
  const { doubts = [], pods, resize, unsized } = forecast;
  const domains = kind === "update" ? [] : forecast.losses;
  const ofHosts = [
    ...doubts,
    unsized.length > 0 && `the size of ${unsized[0]} is unknown`,
    ...domains.map(({ domain, unknown }) => unknown > 0 && `not every host has a ${domain}`),
  ];
  if (kind === "quorum") return ofHosts;
  return [
    ...ofHosts,
    pods === 0 && "the inventory has no pods",
    resize?.doubts[0],
    ...domains.flatMap(({ losses }) => losses.map((loss) => loss.doubts?.[0])),
  ];
}

function findingsOf(
  forecast: CapacityForecast,
  limit: CapacityLimit,
  hasWorkloads: boolean,
): Findings {
  const { fit, resize, rolling } = forecast;
  const losses = forecast.losses.flatMap(({ domain, losses: all }) =>
    all.map((loss) => ({ loss, when: `if ${domain} ${loss.name} fails` })),
  );
  const unplaced = resize?.unplaced.length ?? 0;
  const down = (resize?.down.length ?? 0) + (resize?.gone.length ?? 0);
  const crowded = unplaced > 0 && "some pods cannot be scheduled with the changed hosts";
  const noWorkloads = !hasWorkloads && "only Kubernetes has workloads; try unplaced=0";
  const during = (count: number): Count => [count, count, "during the update"];
  const inLosses = (least: (loss: Loss) => number, most = least): Count[] =>
    losses.map(({ loss, when }) => [least(loss), most(loss), when]);
  switch (limit.kind) {
    case "outages": {
      const counts = inLosses(having("stays-down", "may-stay-down", "down-for-a-time"));
      const update = during(rolling?.interrupted?.length ?? 0);
      return atMost(
        limit.workloads,
        down,
        [...counts, update],
        [noWorkloads, ...updateDoubts(rolling)],
        ["workload goes down", "workloads go down"],
      );
    }
    case "stays-down": {
      const [least, most] = [having("stays-down"), having("stays-down", "may-stay-down")];
      const counts = losses.map(({ loss, when }): Count => {
        const names = (loss.workloads ?? []).flatMap(({ fate, name }) =>
          fate === "stays-down" ? name : [],
        );
        const named = names.length === 0 ? when : `${when}: ${namesText(names, 1)}`;
        return [least(loss), most(loss), named];
      });
      return atMost(
        limit.workloads,
        down,
        counts,
        [noWorkloads],
        ["workload stays down", "workloads stay down"],
      );
    }
    case "unplaced": {
      const counts = inLosses((loss) => (loss.lostQuorum ? loss.moved : loss.unplaced.pods.length));
      const update = during(rolling && isHarmful(rolling) ? rolling.worst.unplaced.pods.length : 0);
      // In Kubernetes, a pending pod has not lost a place. A table says what must run.
      const already = hasWorkloads ? unplaced : forecast.waiting.pods.length;
      return atMost(
        limit.pods,
        already,
        [...counts, update],
        updateDoubts(rolling),
        UNSCHEDULED,
        resize ? undefined : "even without a loss",
      );
    }
    case "quorum": {
      const { count = 0, most = 0 } = rolling?.members ?? {};
      const isKnown = count > 0 || forecast.losses.some(({ members }) => members);
      return {
        broken: [
          ...losses.map(({ loss, when }) => loss.lostQuorum && `etcd loses its quorum ${when}`),
          rolling &&
            Math.min(rolling.asked, count) > most &&
            `only ${most} of its ${count} members may be updated at once`,
        ],
        doubts: [!isKnown && "the inventory names no members"],
      };
    }
    case "fit": {
      if (fit === null) return { broken: [], doubts: ["no pod was asked about"] };
      const unused = forecast.memory?.sample?.fit ?? Number.POSITIVE_INFINITY;
      const short = [
        { room: fit, when: "with all hosts" },
        ...losses.map(({ loss, when }) => ({ room: loss.fit, when })),
      ]
        .flatMap(({ room, when }) => (room && room.pods < limit.pods ? { ...room, when } : []))
        .sort((a, b) => a.pods - b.pods);
      return {
        broken: [
          crowded,
          fit.full?.[0] && `the DaemonSet's pod has no room on ${namesText(fit.full)}`,
          ...short.map(
            ({ isAtLeast, pods, when }) => !isAtLeast && `room for only ${pods} ${when}`,
          ),
        ],
        doubts: [
          fit.doubts?.[0],
          short[0] && `counting stopped at ${short[0].pods}`,
          unused < limit.pods && `the memory in use leaves room for ${unused}, by one sample`,
        ],
      };
    }
    case "update": {
      if (rolling === null) return { broken: [], doubts: ["no update was asked about"] };
      const { asked, blocked, drains = [], most, needed } = rolling;
      const endless = blocked[0]?.hosts[0];
      const stuck = needed?.hosts[0]?.hosts[0];
      const risky = drains.find(({ verdict }) => verdict === "blocked" || verdict === "depends");
      const orphaning = drains.find(({ objections }) =>
        objections.some((each) => !("isRecreated" in each)),
      );
      return {
        broken: [
          crowded,
          rolling.isAllDown && "no node is ready",
          endless && `the update never ends, because ${endless} cannot be drained`,
          stuck && `${stuck} cannot be taken down`,
          asked > most && `at most ${most} of the hosts can be down at once`,
          risky && `the drain of ${risky.nodes.join(" with ")} may hang`,
          orphaning && `the update must delete pods without a controller on ${orphaning.nodes[0]}`,
        ],
        doubts: updateDoubts(rolling),
      };
    }
    default:
      return limit satisfies never;
  }
}

/** Counts the workloads with these fates. A pod that nothing replaces is one that stays down. */
const having =
  (...fates: NonNullable<Loss["workloads"]>[number]["fate"][]) =>
  ({ gone = [], workloads = [] }: Loss): number =>
    gone.length + workloads.filter(({ fate }) => fates.includes(fate)).length;

/** In Kubernetes, a replica may wait for its own node. */
const isHarmful = ({ drains, worst }: Rolling): boolean =>
  drains === undefined || worst.harm !== undefined;

/** A drain that doesn't finish hides the rest of the update. One that only needs `--force` was simulated with it. */
function updateDoubts(rolling: Rolling | null): Findings["doubts"] {
  const stuck = rolling?.drains?.find(({ verdict }) => verdict !== "needs-flags");
  return [
    rolling?.isAllDown && "no node is ready",
    rolling?.doubts?.[0],
    stuck &&
      [
        `the drain of ${stuck.nodes.join(" with ")} may not finish`,
        ...stuck.doubts.slice(0, 1),
      ].join(": "),
  ];
}

/**
 * @param already - what the change of hosts, or a lack of room today, adds to each count
 * @param harm - the words after a count of one, and after any other count
 * @param base - when `already` applies, if no count adds to it
 */
function atMost(
  allowed: number,
  already: number,
  counts: readonly Count[],
  doubts: Findings["doubts"],
  harm: readonly [one: string, several: string],
  base = "with the changed hosts",
): Findings {
  const excess = (end: 0 | 1, prefix: string): string | false => {
    const worst = counts.reduce<Count>((a, b) => (b[end] > a[end] ? b : a), [0, 0, base]);
    const count = already + worst[end];
    return count > allowed && `${prefix}${count} ${harm[count === 1 ? 0 : 1]} ${worst[2]}`;
  };
  return { broken: [excess(0, "")], doubts: [...doubts, excess(1, "up to ")] };
}
