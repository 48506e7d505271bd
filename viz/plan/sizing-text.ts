import type {
  CapacityForecast,
  CapacityLimit,
  DomainLosses,
} from "../../core/operate/capacity/index.js";
import { aligned, counted, namesText, plural, printable } from "../../core/view/index.js";
import { amountText } from "./amount-text.js";
import { lostVolumesText } from "./loss-text.js";

type Row = readonly [label: string, text: string];
type Resize = NonNullable<CapacityForecast["resize"]>;

/** Such as "With 2 new hosts instead of n1". */
export function resizeClause({ added, removed }: Resize): string {
  const without = removed.length > 1 ? counted(removed.length, "host") : namesText(removed);
  if (added.length === 0) return `Without ${without}`;
  return `With ${counted(added.length, "new host")}${removed.length > 0 ? ` instead of ${without}` : ""}`;
}

/** What a change of hosts costs, the worst first. */
export function resizeHarms({ down, gone, lostQuorum, lostVolumes, unplaced }: Resize): string[] {
  return [
    lostQuorum && "no member of etcd is left",
    down.length > 0 && `${namesText(down, 2)} ${plural(down.length, "stays", "stay")} down`,
    lostVolumes && lostVolumesText(lostVolumes, 2),
    unplaced.length > 0 &&
      `${counted(unplaced.length, "pod")} without a place (${namesText(unplaced, 2)})`,
    gone.length > 0 && `gone for lack of a controller: ${namesText(gone, 2)}`,
  ].filter((each) => typeof each === "string");
}

/** Which hosts were removed and added, and what follows from that alone. */
export function resizeRows(resize: Resize): Row[] {
  const { added, doubts, removed } = resize;
  const models = [...new Set(added.map(({ like }) => like))];
  return [
    removed.length > 0 && `without ${namesText(removed)}`,
    added.length > 0 &&
      `with ${namesText(added.map(({ name }) => name))}, like ${namesText(models)}`,
    ...resizeHarms(resize),
    doubts.length > 0 && `unknown for ${namesText(doubts, 1)}`,
  ].flatMap((line): Row[] => (line ? [["what if", line]] : []));
}

/** How many more pods fit after the loss that leaves the least room; null if that wasn't asked. */
export function roomText(domains: readonly DomainLosses[]): string | null {
  const [worst] = domains
    .flatMap(({ domain, losses }) =>
      losses.flatMap(({ fit, name }) => (fit ? { ...fit, domain, name } : [])),
    )
    .sort((a, b) => a.pods - b.pods);
  if (worst === undefined) return null;
  const { domain, isAtLeast, name, pods } = worst;
  return `${isAtLeast ? "at least " : ""}${pods} ${plural(pods, "fits", "fit")} after the worst loss (${domain} ${printable(name)})`;
}

/** What the pods really use, or how much of the answer rests on pods that request nothing. */
export function memoryRows({ fit, hosts, memory, resources }: CapacityForecast): Row[] {
  const { sample, unrequested = [] } = memory ?? {};
  if (sample === undefined) {
    if (unrequested.length === 0) return [];
    const pods = `${counted(unrequested.length, "pod")} without a request for memory (${namesText(unrequested, 2)})`;
    return [
      [
        "in use",
        `unknown, so ${pods} ${plural(unrequested.length, "counts", "count")} as empty. Add pods.metrics.k8s.io`,
      ],
    ];
  }
  const at = resources.findIndex(({ name }) => name === "memory");
  const [requested, size] = (["used", "capacity"] as const).map((key) =>
    amountText(
      hosts.reduce((sum, host) => sum + (host[key][at] ?? 0), 0),
      "bytes",
    ),
  );
  const time = sample.at && ` of ${printable(sample.at)}`;
  return [
    `${amountText(sample.used, "bytes")} of ${size} of memory is used, and ${requested} is requested (one sample${time})`,
    (sample.fit ?? Number.POSITIVE_INFINITY) < (fit?.pods ?? 0) &&
      `the unused memory holds only ${sample.fit} of the pods that fit`,
    sample.unsampled.length > 0 &&
      `without a sample, and counted by request: ${namesText(sample.unsampled)}`,
  ].flatMap((line): Row[] => (line ? [["in use", line]] : []));
}

/** A limit as `--require` takes it. */
function limitName(limit: CapacityLimit): string {
  if ("pods" in limit) return `${limit.kind}=${limit.pods}`;
  return "workloads" in limit ? `${limit.kind}=${limit.workloads}` : limit.kind;
}

/** A row for each limit, with the reason if it fails. */
export const limitRows = ({ limits = [] }: CapacityForecast): Row[] =>
  limits.map(({ holds, isUnknown, limit, why = "" }) => [
    "required",
    `${limitName(limit)}: ${holds ? "holds" : `${isUnknown ? "UNKNOWN" : "BROKEN"}: ${printable(why)}`}`,
  ]);

/** Requested and allocatable amounts by pool and zone, below a row of headings. JSON has the other resources. */
export function poolCells({ pools = [], resources }: CapacityForecast): string[][] {
  const shown = [...resources.entries()].filter(
    ([i, { name }]) =>
      /^(?:cpu|memory|gpu)$/.test(name) && pools.some(({ capacity }) => capacity[i]),
  );
  const keys = (["pool", "zone"] as const).filter((key) =>
    pools.some((each) => each[key] !== null),
  );
  const rows = pools.map((each) => [
    ...keys.map((key) => printable(each[key] ?? "-")),
    String(each.hosts),
    ...shown.map(([i, { unit }]) => {
      const [used, all] = [each.used[i] ?? 0, each.capacity[i] ?? 0];
      return all === 0
        ? "-"
        : `${amountText(used, unit)}/${amountText(all, unit)} ${Math.round((100 * used) / all)}%`;
    }),
  ]);
  return [[...keys, "hosts", ...shown.map(([, { name }]) => name)], ...rows];
}

const POOLS_SHOWN = 20;

/** `poolCells` for the terminal. */
export function poolRows(forecast: CapacityForecast): Row[] {
  const cells = poolCells(forecast);
  if (cells.length === 1) return [];
  const lines = aligned(cells.slice(0, POOLS_SHOWN + 1));
  if (cells.length > lines.length) lines.push(`${cells.length - lines.length} more: see --json`);
  return lines.map((line) => ["requested", line]);
}
