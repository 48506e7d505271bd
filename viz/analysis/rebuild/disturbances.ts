import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { listNames } from "../../../core/view/index.js";
import type { Story } from "../incident/index.js";
import { facts, factsBack, findFact, type Span, type Timeline } from "../timeline/index.js";

/** Something that happened to members, at the times of the real logs. */
export interface Disturbance extends Readonly<Span> {
  readonly kind: "kill" | "stop" | "pause" | "isolate" | "cut" | "deafen" | "loss" | "slow-disk";
  readonly hosts: readonly string[];
  /** What it was, as a noun: `the reboot of cp-3`. */
  readonly words: string;
  /** Of each sync of a slow disk. */
  readonly delay?: Micros;
}

/** What the inference of faults knows about an outage. */
export interface Outage extends Readonly<Span> {
  readonly members: readonly string[];
  readonly electionTimeout: Micros;
}

/** The times in which members did not run. The starts of a crash loop that never served do not count. */
export function absences(timeline: Timeline, { members }: Outage): Disturbance[] {
  return members.flatMap((host) => {
    const found: Disturbance[] = [];
    let hasServed = true;
    for (const fact of facts(
      timeline,
      ["etcd.started", "etcd.stopped", "etcd.role", "etcd.ready"],
      0,
      { host },
    )) {
      const last = found.at(-1);
      if (fact.kind === "etcd.started") {
        if (last?.to === null) found[found.length - 1] = { ...last, to: fact.at };
        hasServed = false;
      } else if (fact.kind !== "etcd.stopped") hasServed ||= fact.data.lead !== "";
      else if (last !== undefined && !hasServed && fact.fields.reason === "failed")
        found[found.length - 1] = { ...last, to: null };
      else if (last?.to !== null) {
        const kind = fact.fields.reason === "stopped" ? "stop" : "kill";
        const [boot] = factsBack(
          timeline,
          ["host.up", "host.down", "host.rebooting"],
          timeline.seekTime(fact.at + SECOND),
          { host },
        );
        const isOfHost = boot !== undefined && boot.kind !== "host.up";
        const words = isOfHost
          ? `the ${kind === "stop" ? "reboot" : "crash"} of ${host}`
          : `the ${kind === "stop" ? "stop" : "end"} of etcd on ${host}`;
        found.push({ kind, hosts: [host], from: fact.at, to: null, words });
      }
    }
    return found;
  });
}

/** The fault for each root cause in which members keep running, and its words. */
const FAULTS: ReadonlyMap<string, readonly [Disturbance["kind"], string]> = new Map([
  ["member-frozen", ["pause", "the freeze of"]],
  ["member-stalled", ["pause", "the stall of"]],
  ["host-frozen", ["pause", "the freeze of"]],
  ["member-isolated", ["isolate", "the isolation of"]],
  ["member-down-and-member-isolated", ["isolate", "the isolation of"]],
  ["partition", ["isolate", "the partition of"]],
  ["network", ["isolate", "the isolation of"]],
  ["partial-partition", ["cut", "the cut between"]],
  ["one-way-block", ["deafen", "the block of packets to"]],
  ["packet-loss", ["loss", "the loss of packets of"]],
  ["slow-disk", ["slow-disk", "the slow disk of"]],
]);

const isDuring = ({ from, to }: Span, at: Micros): boolean =>
  from <= at && (to === null || at < to);

/**
 * The fault that kept running members apart, if the root cause is one. No line says when it began or ended, so its times are
 * those at which its members lost the leader and found one again.
 */
export function separation(
  timeline: Timeline,
  outage: Outage,
  { kind: cause, hosts: blamed }: Story["rootCause"],
  absent: readonly Disturbance[],
): Disturbance[] {
  const [kind, words] = FAULTS.get(cause) ?? [];
  const { members, electionTimeout } = outage;
  const down = absent.filter((one) => isDuring(one, outage.from)).flatMap(({ hosts }) => hosts);
  const hosts = blamed.filter((host) => members.includes(host) && !down.includes(host));
  if (kind === undefined || hosts.length === 0) return [];
  const spans = hosts.map((host) => awayAround(timeline, host, outage));
  const from = Math.min(...spans.map((span) => span.from));
  const back = Math.min(...spans.map((span) => span.to ?? Number.POSITIVE_INFINITY));
  const leavesQuorum = 2 * (hosts.length + down.length) < members.length;
  // If the others had a quorum and long kept their leader, it was the return that deposed it.
  const isReturn =
    leavesQuorum &&
    from < outage.from - 2 * electionTimeout &&
    back <= (outage.to ?? back) + electionTimeout;
  const healed =
    outage.to === null ? null : Math.max(from + electionTimeout, outage.to - electionTimeout / 2);
  const to = isReturn ? outage.from : !leavesQuorum ? healed : Number.isFinite(back) ? back : null;
  const syncs = [...facts(timeline, ["etcd.slow-sync"])].filter(({ host }) => hosts.includes(host));
  const delay = syncs.reduce((most, { fields }) => Math.max(most, fields.took), SECOND);
  const fault = { kind, hosts, from, to, words: `${words} ${listNames(hosts)}` };
  return [kind === "slow-disk" ? { ...fault, delay } : fault];
}

/** From when to when a member was without the leader of the others. */
function awayAround(timeline: Timeline, host: string, outage: Outage): Span {
  const start = timeline.seekTime(outage.from);
  let lost: Micros | null = null;
  for (const { fields, at } of factsBack(timeline, ["etcd.role"], start, { host })) {
    if (fields.lead !== "") break;
    lost = at;
  }
  const back = findFact(
    facts(timeline, ["etcd.role"], start + 1, { host }),
    ({ fields }) => fields.lead !== "",
  );
  // A member notices after one to two election timeouts.
  const from =
    lost === null ? outage.from : Math.min(outage.from, lost - 1.5 * outage.electionTimeout);
  return { from, to: back?.at ?? null };
}
