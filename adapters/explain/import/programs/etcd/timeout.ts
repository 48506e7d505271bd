import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import { formatDuration, numberOf } from "../../../../../core/view/index.js";
import type { Finding } from "../../program.js";

/** etcd's default. */
const DEFAULT = SECOND;

/**
 * The election timeout that a member logged as it started. Without a start, the pace of campaigns shows it: a member waits one
 * to two timeouts between them.
 */
export function electionTimeoutOf(facts: readonly Finding[]): {
  readonly micros: Micros;
  readonly assumed: string;
} {
  const logged = facts.find(({ data }) => numberOf(data, "electionTimeoutMs") > 0);
  if (logged !== undefined)
    return { micros: numberOf(logged.data, "electionTimeoutMs") * 1_000, assumed: "" };
  const last = new Map<string, Micros>();
  const waits: Micros[] = [];
  for (const { kind, host, data, at } of facts) {
    const before = last.get(host);
    if (kind === "raft.election-started") {
      if (before !== undefined) waits.push(at - before);
      last.set(host, at);
    } else if (
      kind === "etcd.stopped" ||
      (kind === "etcd.role" && data.role === "follower") ||
      data.elected === true
    )
      last.delete(host);
  }
  const wait = waits.sort((a, b) => a - b)[waits.length >> 1];
  const micros =
    wait === undefined ? DEFAULT : Math.max(DEFAULT, Math.round(wait / 1.5 / 100_000) * 100_000);
  const how = wait === undefined ? "etcd's default" : "by the pace of campaigns";
  return { micros, assumed: `the election timeout is ${formatDuration(micros)} (${how})` };
}
