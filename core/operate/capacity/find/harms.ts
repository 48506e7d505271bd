/**
 * Some harm is the same with any nodes, such as that of a StatefulSet with one replica. A search must neither give up because of it,
 * nor hide new harm behind it. So it compares what stands behind the properties that don't hold.
 */
import type { JudgedProperty } from "../../../kernel/index.js";
import type { Batch, CapacityForecast, Loss, Unplaced } from "../forecast.js";

/** The size of each harm, by a name that doesn't depend on the nodes. More is worse. It is empty if all properties hold. */
export type Harms = ReadonlyMap<string, number>;

type Harm = readonly [name: string, size: number];

/** The harms of a forecast. Those of a property that holds don't count, because its limit allows them. */
export function harmsOf(forecast: CapacityForecast, properties: readonly JudgedProperty[]): Harms {
  const failing = properties.filter(({ state }) => state !== "held");
  if (failing.length === 0) return new Map();
  const harms = failing.flatMap(({ name, state }): Harm[] => [
    [name, state === "broken" ? 2 : 1],
    ...(BEHIND[name]?.(forecast) ?? [])
      .filter(([, size]) => size !== 0)
      .map(([harm, size]): Harm => [`${name}: ${harm}`, size]),
  ]);
  return worstOf([...harms, ...named(doubtsOf(forecast))]);
}

/** The largest size of each harm. */
export function worstOf(harms: Iterable<Harm>): Map<string, number> {
  const worst = new Map<string, number>();
  for (const [name, size] of harms) worst.set(name, Math.max(size, worst.get(name) ?? size));
  return worst;
}

export const isWithin = (harms: Harms, allowed: Harms): boolean =>
  [...harms].every(([name, size]) => size <= (allowed.get(name) ?? Number.NEGATIVE_INFINITY));

const named = (names: readonly string[] = []): Harm[] => names.map((name) => [name, 1]);

const inLosses = ({ losses }: CapacityForecast, harms: (loss: Loss) => readonly Harm[]): Harm[] =>
  losses.flatMap(({ domain, losses: all }) =>
    all.flatMap(harms).map(([name, size]): Harm => [`${domain} ${name}`, size]),
  );

/** The batches of an update that have harm. */
export const batchesOf = ({ rolling }: CapacityForecast): Batch[] =>
  rolling === null
    ? []
    : [rolling.worst, ...(rolling.needed?.hosts ?? [])].filter(
        ({ harm, unplaced }) =>
          harm !== undefined || (rolling.drains === undefined && unplaced.pods.length > 0),
      );

/** Which replica has no place is chance, so pods are counted. */
const lacking = ({ pods, reasons }: Unplaced): Harm[] => [
  ["pods", pods.length],
  [
    "pods that need a node",
    reasons.reduce((sum, each) => sum + (each.fitsNewNode ? each.pods : 0), 0),
  ],
];

function workloadsDown(forecast: CapacityForecast, fates: readonly string[]): Harm[] {
  const { down = [], gone = [] } = forecast.resize ?? {};
  const inLoss = ({ gone, workloads = [] }: Loss): Harm[] => [
    ...named(gone),
    ...named(workloads.flatMap(({ fate, name }) => (fates.includes(fate) ? name : []))),
  ];
  return [...named([...down, ...gone]), ...inLosses(forecast, inLoss)];
}

/** By the name of a property, the harms that it judges. The quorum is the same with any nodes, because members are kept. */
const BEHIND: Readonly<Record<string, (forecast: CapacityForecast) => Harm[]>> = {
  "stays-down": (forecast) => workloadsDown(forecast, ["stays-down", "may-stay-down"]),
  outages: (forecast) => [
    ...workloadsDown(forecast, ["stays-down", "may-stay-down", "down-for-a-time"]),
    ...named(forecast.rolling?.interrupted?.map((name) => `update ${name}`)),
  ],
  unplaced: (forecast) => [
    ["moved", forecast.resize?.unplaced.length ?? 0],
    ["waiting", forecast.waiting.pods.length],
    ...inLosses(forecast, ({ crowded = 0, unplaced }) => [
      ["crowded", crowded],
      ...lacking(unplaced),
    ]),
    ...batchesOf(forecast).flatMap(({ unplaced }) => lacking(unplaced)),
  ],
  pending: ({ waiting }) => lacking(waiting),
  update: (forecast) => {
    const { asked = 0, blocked = [], drains = [], most = 0, needed } = forecast.rolling ?? {};
    return [
      ["hosts too many", asked > 1 ? Math.max(0, asked - (needed?.mostOfOthers ?? most)) : 0],
      ...named(blocked.map(({ budget }) => budget)),
      ...named(drains.map(({ verdict }) => verdict)),
      ...batchesOf(forecast).flatMap(({ down = [], harm = "no-place", unplaced }) => [
        ...named([harm, ...down]),
        ...lacking(unplaced),
      ]),
    ];
  },
  volumes: (forecast) => [
    ...named(forecast.resize?.lostVolumes),
    ...inLosses(forecast, ({ lostVolumes }) => named(lostVolumes)),
  ],
  fit: ({ fit, limits = [], losses }) => {
    const required = limits.map(({ limit }) => (limit.kind === "fit" ? limit.pods : 0));
    const wanted = Math.max(fit?.replicas ?? 0, ...required);
    const rooms = [fit, ...losses.flatMap((domain) => domain.losses.map((loss) => loss.fit))];
    return rooms.flatMap((room): Harm[] =>
      room ? [["pods", Math.max(0, wanted - room.pods)]] : [],
    );
  },
};

export const HOST_IN_DOUBT = "a host in doubt";

/** A doubt about a pod is known by its text. The node whose memory overflows differs from one plan to the next. */
function doubtsOf({ hosts, losses, resize, rolling }: CapacityForecast): string[] {
  const doubts = [
    ...(resize?.doubts ?? []),
    ...losses.flatMap((domain) => domain.losses.flatMap((loss) => loss.doubts ?? [])),
    ...(rolling?.doubts ?? []),
  ];
  const isOfHost = (doubt: string): boolean =>
    hosts.some(({ name }) => doubt.startsWith(`${name}: `));
  return doubts.map((doubt) => (isOfHost(doubt) ? HOST_IN_DOUBT : doubt));
}
