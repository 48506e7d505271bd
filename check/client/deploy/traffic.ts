/** The requests during a rolling update. They do not wait for replies, so that a gap is the service's. */
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { formatDuration } from "../../../core/view/index.js";
import type { Client } from "../client.js";
import type { Exchange } from "../exchange.js";

const TICK: Micros = SECOND / 5;
/** An update that takes longer is mostly stuck, and each request costs CPU time. */
const SLOWING = { after: 60 * SECOND, tick: 2 * SECOND } as const;

export interface Traffic {
  readonly sent: number;
  readonly failed: readonly Exchange[];
  /** The longest time in which no request was served. */
  readonly outage: Micros;
}

/** @param ask - sends one request. It gives the reply of a failure, and otherwise null */
export async function trafficDuring(
  client: Client,
  work: Promise<unknown>,
  ask: (turn: number) => Promise<Exchange | null>,
): Promise<Traffic> {
  const turns: Promise<{ readonly tick: Micros; readonly failure: Exchange | null }>[] = [];
  let isOver = false;
  const stop = (): void => {
    isOver = true;
  };
  work.then(stop, stop);
  for (const beganAt = client.now; !isOver; ) {
    const tick = client.now - beganAt < SLOWING.after ? TICK : SLOWING.tick;
    turns.push(ask(turns.length).then((failure) => ({ tick, failure })));
    await client.sleep(tick);
  }
  const all = await Promise.all(turns);
  let [outage, gap] = [0, 0];
  for (const { tick, failure } of all) {
    gap = failure === null ? 0 : gap + tick;
    outage = Math.max(outage, gap);
  }
  return { sent: all.length, failed: all.flatMap(({ failure }) => failure ?? []), outage };
}

export const trafficText = ({ sent, failed, outage }: Traffic): string =>
  failed.length === 0
    ? "no request failed"
    : `${failed.length} of ${sent} requests failed, for at most ${formatDuration(outage)} in a row`;

/** Says what is wrong with the traffic; undefined if nothing is. @param overlaps - whether old and new pods should serve side by side */
export function judgeTraffic(
  client: Client,
  traffic: Traffic,
  overlaps = false,
): string | undefined {
  const error = overlaps ? traffic.failed.find(({ status }) => status === 500) : undefined;
  if (error !== undefined) return `while old and new pods overlap, ${client.describe(error)}`;
  const { outageMax = Infinity, failuresMax = Infinity } = client.workload.limits ?? {};
  const isAllowed = traffic.outage <= outageMax && traffic.failed.length <= failuresMax;
  return isAllowed ? undefined : `${trafficText(traffic)}, which is more than --require allows`;
}
