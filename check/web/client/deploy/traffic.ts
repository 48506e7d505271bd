/** The requests during a rolling update. They do not wait for replies, so that a gap is the service's. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { counted, formatDuration, groupBy } from "../../../../core/view/index.js";
import type { Client, Exchange } from "../../../client/index.js";

const TICK: Micros = SECOND / 5;
/** An update that takes longer is mostly stuck, and each request costs CPU time. */
const SLOWING = { after: 60 * SECOND, tick: 2 * SECOND } as const;

/** Enough for a status and its message. */
const QUOTED_MAX = 80;

/** The reply to a failed request. `cause` follows "because", and is undefined if nothing explains the failure. */
type Failure = Exchange & { readonly cause?: string | undefined };

export interface Traffic {
  readonly sent: number;
  readonly failed: readonly Failure[];
  /** The longest time in which no request was served. */
  readonly outage: Micros;
}

/**
 * @param ask - sends one request. It gives the reply of a failure, and otherwise null
 * @param whyFailed - is called as soon as a request has failed, because the pods soon forget why
 */
export async function trafficDuring(
  client: Client,
  work: Promise<unknown>,
  ask: (turn: number) => Promise<Exchange | null>,
  whyFailed: (sent: Micros) => string | undefined,
): Promise<Traffic> {
  const turns: Promise<{ readonly tick: Micros; readonly failure: Failure | null }>[] = [];
  let isOver = false;
  const stop = (): void => {
    isOver = true;
  };
  work.then(stop, stop);
  for (const beganAt = client.now; !isOver;) {
    const tick = client.now - beganAt < SLOWING.after ? TICK : SLOWING.tick;
    const sentAt = client.now;
    turns.push(
      ask(turns.length).then((reply) => ({
        tick,
        failure: reply && { ...reply, cause: whyFailed(sentAt) },
      })),
    );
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

/** A clause for each cause, such as "3 requests failed because …". The most frequent is first, and failures without a cause are last. */
export function causesOf(client: Client, { failed }: Traffic): string[] {
  const explained = failed.filter(({ cause }) => cause !== undefined);
  const clauses = [...groupBy(explained, ({ cause = "" }) => cause)]
    .sort(([, left], [, right]) => right.length - left.length)
    .map(
      ([cause, { length }]) => `${counted(length, "request")} failed because ${client.hide(cause)}`,
    );
  const other = failed.find(({ cause }) => cause === undefined);
  if (other === undefined) return clauses;
  const count = counted(failed.length - explained.length, "request");
  const reply = client.quote(other, QUOTED_MAX);
  return [...clauses, `${count} failed without a known cause, first with ${reply}`];
}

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
