import { SECOND } from "../../../../core/kernel/index.js";
import { formatDuration, ITS, listNames, says } from "../../../../core/view/index.js";
import {
  factAt,
  factOfKind,
  facts,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../../timeline/index.js";
import type { Asked, Rule } from "../rules/question.js";
import { clause, joinReasons, type Reason } from "../rules/reason.js";
import { rootCause } from "../rules/root-cause.js";
import type { Problem } from "./problem.js";

/** What clients of a served cluster did with a lease, as indexes of their requests; -1: none. */
interface Use {
  granted: number;
  /** The last put or transaction that names it. */
  put: number;
  /** The last keepalive, and whether its client gave up waiting for the reply. */
  kept: number;
  isUnanswered: boolean;
  /** The first keepalive after the lease had run out. */
  late: number;
  /** The fact that it ran out. */
  readonly expired: number;
}

/**
 * Returns the leases that ran out with their keys although a client had kept them alive. A lease that nobody renews, such as
 * those of Kubernetes' events, only limits how long its keys last.
 */
export function leaseProblems(timeline: Timeline): Problem[] {
  const expired = expiredLeases(timeline);
  const uses = usesOf(timeline, expired);
  const problems = new Map<string, Problem>();
  for (const { at, index, fields } of expired) {
    const { keys } = fields;
    if (keys.length === 0 || (uses.get(fields.lease)?.kept ?? -1) < 0) continue;
    const more = fields.keyCount - keys.length;
    const about =
      more > 0
        ? `${listNames(keys.slice(0, 1))} and ${more + keys.length - 1} more keys`
        : listNames(keys);
    const before = problems.get(about);
    const spans = [...(before?.spans ?? []), { from: at, to: at }];
    const times = spans.length === 1 ? "" : ` ${spans.length} times`;
    const text = `the lease of ${about} ran out${times}`;
    problems.set(about, {
      kind: "lease",
      names: keys,
      from: before?.from ?? at,
      to: at,
      index: before?.index ?? index,
      spans,
      text,
      asks: before?.asks ?? [{ why: "lease", hosts: [], name: "", index, from: at, to: at }],
    });
  }
  return [...problems.values()];
}

function expiredLeases(timeline: Timeline): readonly LoggedFact<"etcd.lease-expired">[] {
  return [...facts(timeline, ["etcd.lease-expired"])];
}

/** Finds the requests about some leases in one pass, without parsing any other. */
function usesOf(
  { store }: Timeline,
  expired: readonly LoggedFact<"etcd.lease-expired">[],
): ReadonlyMap<string, Readonly<Use>> {
  const uses = new Map<string, Use>();
  for (const { fields, index } of expired) {
    const none = { granted: -1, put: -1, kept: -1, isUnanswered: false, late: -1 };
    uses.set(fields.lease, { ...none, expired: index });
  }
  /** The keepalives, by the numbers of their calls. */
  const calls = new Map<string, Use>();
  const packet = store.kindId("outside.packet");
  for (let i = 0; uses.size > 0 && packet >= 0 && i < store.length; i++) {
    if (store.kindIdAt(i) !== packet) continue;
    const text = store.dataText(i);
    const call = /"call":(\d+)/.exec(text)?.[1] ?? "";
    const given = calls.get(call);
    if (given !== undefined && text.includes('"etcd-cancel"')) given.isUnanswered = true;
    for (const [, field = "", lease = ""] of text.matchAll(/"(id|lease)":"([0-9a-f]{16})"/g)) {
      const use = uses.get(lease);
      if (use === undefined) continue;
      if (i > use.expired) {
        if (use.late < 0 && text.includes('"lease-keep-alive"')) use.late = i;
        continue;
      }
      if (field === "lease") use.put = i;
      else if (text.includes('"lease-grant"')) use.granted = i;
      else if (text.includes('"lease-keep-alive"')) {
        use.kept = i;
        use.isUnanswered = false;
        calls.set(call, use);
      }
    }
  }
  return uses;
}

/** Says why a lease ran out: etcd did not take its keepalives, the member of its client was gone, or the client sent none. */
export const leaseExpired: Rule = (timeline, question) => {
  const reasons = whyExpired(timeline, question);
  return reasons.length === 0 ? null : joinReasons(reasons);
};

function whyExpired(timeline: Timeline, question: Asked): Reason[] {
  const { index } = question;
  const expiry = factOfKind(timeline, index, "etcd.lease-expired");
  if (expiry === null) return [];
  const use = usesOf(timeline, [expiry]).get(expiry.fields.lease);
  if (use === undefined || use.kept < 0) return [];
  const origin = use.put >= 0 ? use.put : use.granted;
  const kept = factAt(timeline, use.kept);
  const shown = [...(origin >= 0 ? [factAt(timeline, origin)] : []), kept];
  const ttl = expiry.fields.ttl * SECOND;
  const members = timeline.latest.hosts.map(({ name }) => name);
  // A client that gets no reply gives its lease up, and a new leader extends it.
  const etcd = question.ask("writes", {
    hosts: members,
    from: use.isUnanswered ? kept.at - ttl : kept.at,
    to: Math.min(kept.at + ttl, expiry.at),
  });
  if (etcd !== null) return [etcd, clause("", ...shown)];
  const down = lastFact(timeline, ["host.down", "etcd.stopped"], index, (fact) => {
    return fact.host === kept.host && fact.at >= kept.at;
  });
  if (down?.kind === "host.down") {
    const why = question.explain("down", { hosts: [kept.host] });
    return [
      { ...why, text: says`${why.text}, to which ${ITS} client was connected` },
      clause("", ...shown),
    ];
  }
  if (down !== null) {
    const text = `etcd stopped on ${kept.host}, to which its client was connected`;
    return [clause(text, ...shown, down)];
  }
  const cause = rootCause("client-stopped", [], kept);
  if (use.late < 0) return [{ ...clause("its client sent no more keepalives", ...shown), cause }];
  const gap = formatDuration(timeline.store.at(use.late) - kept.at);
  const text = `no keepalive reached etcd for ${gap}, until its client sent one too late: it hung, or its connection was cut`;
  return [{ ...clause(text, ...shown), cause }];
}
