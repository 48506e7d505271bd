import { MILLISECOND, type Micros } from "../../../kernel/index.js";
import type { LogData } from "../../../models/etcd/index.js";
import type { Entry } from "../../../models/raft/index.js";
import type { ExploredRequest } from "./explored-request.js";
import { wrongReply } from "./v2-check.js";
import { V2Timeline } from "./v2-timeline.js";
import { wrongWatch } from "./v2-watch-check.js";
import { wrongV3Reply } from "./v3-check.js";
import { wrongLeases } from "./v3-leases.js";
import { V3Timeline } from "./v3-timeline.js";
import { wrongStream } from "./v3-watch-check.js";

/** What explorers can find, by name. */
export const EXPLORER_CHECKS = {
  "etcd-v2-replies":
    "replies of the v2 API are what its documentation says for the store at their index",
  "etcd-v2-watches": "a v2 watch receives every change that it covers, in order",
  "etcd-v2-expiry": "a v2 key expires when its time to live has passed, and soon after",
  "etcd-v3-replies":
    "replies of the v3 API are what etcd's documentation says for the store at their revision",
  "etcd-v3-watches":
    "every watch of a stream receives all changes that it covers, as etcd guarantees",
  "etcd-v3-leases":
    "a lease ends when its time to live has passed since its last renewal, and soon after",
  "etcd-silence": "without faults, members reply to every request",
} as const;

export type ExplorerCheckName = keyof typeof EXPLORER_CHECKS;

export interface ExplorerFinding {
  readonly check: ExplorerCheckName;
  readonly detail: string;
  /** The host that replied. */
  readonly member: string;
}

/** A run with explorers. All times are those of an exact clock. */
export interface Exploration {
  readonly trials: readonly ExploredRequest[];
  /** All committed entries in order, and when the first member applied each. */
  readonly log: readonly { readonly entry: Entry<LogData>; readonly at: Micros }[];
  /** When members received snapshots. */
  readonly restores: readonly { readonly member: string; readonly at: Micros }[];
  /** Whether all members and links worked all the time. */
  readonly calm: boolean;
  /** How wrong the clocks of members were at most. */
  readonly clockError: Micros;
  /** When the last fault and the last leader's extension of leases ended, and when the run did. */
  readonly quietFrom: Micros;
  readonly end: Micros;
  /** The shortest time to live of a lease, in seconds. */
  readonly ttlMin: number;
  /** The shortest election timeout of a member. Absent if it is unknown. */
  readonly electionTimeout?: Micros;
}

/** Compares all replies with what the models say for the store to which the log had led. */
export function checkExploration(exploration: Exploration): ExplorerFinding[] {
  const { trials, log } = exploration;
  const timeline = new V2Timeline(exploration.clockError);
  const v3 = new V3Timeline(exploration.ttlMin);
  for (const { entry, at } of log) {
    timeline.add(entry, at);
    v3.add(entry, at);
  }
  const findings: ExplorerFinding[] = timeline.findings.map((detail) => ({
    check: "etcd-v2-expiry",
    detail,
    member: "",
  }));
  for (const detail of wrongLeases(trials, v3, exploration)) {
    findings.push({ check: "etcd-v3-leases", detail, member: "" });
  }
  const settled = trials.find(({ told }) => told.length > 0)?.told[0]?.at;
  const silentAfter = (settled ?? Number.POSITIVE_INFINITY) + SETTLED_WITHIN;
  // Requests may get lost when the leader changes.
  const steady = exploration.calm && v3.ledSince < (settled ?? 0);
  for (const explored of trials) {
    const { client, member, request, asked, hungUp } = explored;
    const isSilent = hungUp?.why === "timeout" && steady && asked > silentAfter;
    const finding = isSilent ? SILENT : judge(explored, timeline, v3, exploration);
    if (finding === null) continue;
    const detail = `${client}, ${JSON.stringify(request)}: ${finding.detail}`;
    findings.push({ check: finding.check, detail, member });
  }
  const different = differentHash(trials);
  if (different !== null) findings.push(different);
  return findings;
}

/** Finds a member whose key space has another hash than that of another one at the same revision. */
function differentHash(trials: readonly ExploredRequest[]): ExplorerFinding | null {
  const hashes = new Map<string, number>();
  for (const { member, told } of trials) {
    const reply = told[0]?.reply;
    if (reply === undefined || !("header" in reply) || reply.result.op !== "hash-kv") continue;
    const { hash, compactRevision } = reply.result;
    const place = `revision ${reply.header.revision}, compacted at ${compactRevision}`;
    const known = hashes.get(place) ?? hash;
    hashes.set(place, known);
    if (known === hash) continue;
    const detail = `at ${place}, the hash is ${hash}, but was ${known} before`;
    return { check: "etcd-v3-replies", detail, member };
  }
  return null;
}

interface Judgement {
  readonly check: ExplorerCheckName;
  readonly detail: string;
}

const SILENT: Judgement = { check: "etcd-silence", detail: "no reply" };

/** All members serve this long after the first reply. */
const SETTLED_WITHIN: Micros = 500 * MILLISECOND;

function judge(
  explored: ExploredRequest,
  timeline: V2Timeline,
  v3: V3Timeline,
  { restores, calm }: Exploration,
): Judgement | null {
  const { request, asked, member, hungUp } = explored;
  switch (request.op) {
    case "watch": {
      const until = hungUp?.at ?? Number.POSITIVE_INFINITY;
      const restored = restores.some(
        (one) => one.member === member && one.at >= asked && one.at <= until,
      );
      const detail = wrongWatch({ ...explored, request }, timeline, { restored, calm });
      return detail === null ? null : { check: "etcd-v2-watches", detail };
    }
    case "get":
    case "put":
    case "post":
    case "delete": {
      const detail = wrongReply({ ...explored, request }, timeline);
      return detail === null ? null : { check: "etcd-v2-replies", detail };
    }
    case "watch-stream": {
      const detail = wrongStream(explored, v3, calm);
      return detail === null ? null : { check: "etcd-v3-watches", detail };
    }
    default: {
      const detail = wrongV3Reply(explored, request, v3, calm);
      return detail === null ? null : { check: "etcd-v3-replies", detail };
    }
  }
}
