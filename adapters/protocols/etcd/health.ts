import type { ClientReply, EtcdState, RangeRequest } from "../../../core/models/etcd/index.js";
import type { Exchange } from "./http.js";
import type { MemberPort } from "./port.js";

/** Timeout of a read in etcd 3.4's `/health`, µs. */
const OLD_TIMEOUT = 1_000_000;

/** Handles `/version`. */
export function version(member: MemberPort, exchange: Exchange): void {
  if (exchange.method !== "GET") {
    exchange.notAllowed("GET");
    return;
  }
  const state = member.state();
  const cluster = state?.run?.stores.clusterVersion ?? "";
  exchange.json(200, {
    etcdserver: state?.config.version ?? "",
    etcdcluster: cluster === "" ? "not_decided" : cluster,
    ...(isOld(state) ? {} : { storage: cluster === "" ? "unknown" : cluster }),
  });
}

/** Handles `/health`: a member is healthy if it has no alarm, has a leader, and completes a read in time. */
export async function health(member: MemberPort, exchange: Exchange): Promise<void> {
  if (exchange.method !== "GET") return exchange.notAllowed("GET");
  const reason = await problemOf(member, exchange);
  const isHealthy = reason === null;
  const body = {
    health: String(isHealthy),
    ...(isOld(member.state()) ? {} : { reason: reason ?? "" }),
  };
  if (!isHealthy) return exchange.plainError(503, JSON.stringify(body));
  exchange.header("Content-Type", "text/plain; charset=utf-8").end(200, JSON.stringify(body));
}

async function problemOf(member: MemberPort, { url }: Exchange): Promise<string | null> {
  const state = member.state();
  const excluded = url.searchParams.getAll("exclude");
  const serializable = !isOld(state) && url.searchParams.get("serializable") === "true";
  for (const { alarm } of state?.run?.stores.alarms.values() ?? []) {
    const name = alarm.toUpperCase();
    if (!excluded.includes(name)) return `ALARM ${name === "NONE" ? "UNKNOWN" : name}`;
  }
  if (!serializable && (state?.run?.node.lead ?? 0) === 0) return "RAFT NO LEADER";
  const failure = await readFailure(member, serializable);
  return failure === null ? null : `RANGE ERROR:${failure}`;
}

type Check = (member: MemberPort) => Promise<string | null>;

/** The checks of etcd 3.6's `/livez` and `/readyz`. Each returns its failure, or null. */
const CHECKS: Readonly<Record<string, Readonly<Record<string, Check>>>> = {
  "/livez": { serializable_read: (member) => readFailure(member, true) },
  "/readyz": {
    data_corruption: async (member) => {
      const alarms = [...(member.state()?.run?.stores.alarms.values() ?? [])];
      return alarms.some(({ alarm }) => alarm === "corrupt") ? "alarm activated: CORRUPT" : null;
    },
    serializable_read: (member) => readFailure(member, true),
    linearizable_read: (member) => readFailure(member, false),
    non_learner: async (member) =>
      member.state()?.run?.node.isLearner === true ? "not supported for learner" : null,
  },
};

/** Handles `/livez`, `/readyz` and their single checks (`/readyz/linearizable_read`); 404 for any other path. */
export async function checks(member: MemberPort, exchange: Exchange, path: string): Promise<void> {
  const [, root = "", single, ...more] = path.split("/");
  const all = Object.entries(CHECKS).find(([known]) => known === `/${root}`)?.[1] ?? {};
  const excluded = exchange.url.searchParams.getAll("exclude");
  const chosen = Object.entries(all).filter(([name]) =>
    single === undefined ? !excluded.includes(name) : name === single,
  );
  const isKnown = Object.keys(all).length > 0 && (single === undefined || chosen.length > 0);
  if (!isKnown || more.length > 0) return exchange.notFound();
  if (exchange.method !== "GET") return exchange.notAllowed("GET");
  const failures = await Promise.all(chosen.map(([, check]) => check(member)));
  const lines = chosen.map(([name], index) => {
    const failure = failures[index] ?? null;
    return failure === null ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`;
  });
  if (failures.some((failure) => failure !== null)) return exchange.plainError(503, lines.join(""));
  const details = exchange.url.searchParams.has("verbose") ? lines.join("") : "";
  exchange.header("Content-Type", "text/plain; charset=utf-8");
  exchange.header("X-Content-Type-Options", "nosniff").end(200, `${details}ok\n`);
}

/** Reads one key; the error text, or null if the read succeeds. */
async function readFailure(member: MemberPort, serializable: boolean): Promise<string | null> {
  const state = member.state();
  if (state === null || isOld(state)) return quorumReadFailure(member, OLD_TIMEOUT);
  // etcd's `ReqTimeout`: 5 s and two election timeouts.
  const timeout = 5_000_000 + 2 * state.config.electionTicks * state.config.tick;
  const first: RangeRequest = { op: "kv-range", key: "\0", limit: 1, keysOnly: true, serializable };
  const reply = await ask(member, first, timeout);
  if (reply === null) return "context deadline exceeded";
  if ("result" in reply) return null;
  // etcd reads as root. Here a read needs a login, but the v2 store has none.
  const isDenied = "code" in reply && /^etcdserver: (user name|permission)/.test(reply.message);
  if (isDenied) return serializable ? null : quorumReadFailure(member, timeout);
  return "message" in reply ? reply.message : "etcdserver: server stopped";
}

async function quorumReadFailure(member: MemberPort, timeout: number): Promise<string | null> {
  const reply = await ask(member, { op: "get", key: "/", quorum: true }, timeout);
  return reply !== null && "action" in reply ? null : "context deadline exceeded";
}

/** Sends a request; null if there is no reply within `timeout` µs of the member's time. */
function ask(
  member: MemberPort,
  request: Parameters<MemberPort["ask"]>[0],
  timeout: number,
): Promise<ClientReply | null> {
  return new Promise((resolve) => {
    const call = member.ask(request, {}, (reply) => end(reply));
    const timer = member.every(timeout, () => end(null));
    const end = (reply: ClientReply | null): void => {
      timer.stop();
      call.hangUp();
      resolve(reply);
    };
  });
}

function isOld(state: EtcdState | null): boolean {
  return state?.config.profile.line === "3.4";
}
