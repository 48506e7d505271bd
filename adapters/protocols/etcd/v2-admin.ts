import type {
  ClientReply,
  ClusterRequest,
  EtcdState,
  Member,
} from "../../../core/models/etcd/index.js";
import { memberByRaftId, membersOf } from "../../../core/models/etcd/index.js";
import { namesField } from "../../../core/text/go/index.js";
import type { Exchange } from "./http.js";
import { JsonProblem, parseJson } from "./json.js";
import type { MemberPort } from "./port.js";

/** Handles `/v2/members` and `/v2/members/ID`. Source: etcd 3.4 etcdserver/api/v2http/client.go. */
export async function v2Members(
  member: MemberPort,
  exchange: Exchange,
  rest: string,
): Promise<void> {
  const state = member.state();
  exchange.header("X-Etcd-Cluster-Id", state?.run?.clusterId ?? "");
  if (rest === "" && ["PUT", "DELETE"].includes(exchange.method)) {
    return exchange.plainError(405, "Method Not Allowed");
  }
  switch (exchange.method) {
    case "GET":
      return listMembers(member, exchange, state, rest);
    case "POST":
      return addMember(member, exchange);
    case "DELETE":
      return changeMember(member, exchange, { op: "member-remove", member: hex(rest) }, rest);
    case "PUT": {
      const peerUrls = await readPeerUrls(exchange);
      if (peerUrls === null) return;
      return changeMember(
        member,
        exchange,
        { op: "member-update", member: hex(rest), peerUrls },
        rest,
      );
    }
    default:
      return exchange.notAllowed("GET,POST,DELETE,PUT");
  }
}

function listMembers(
  member: MemberPort,
  exchange: Exchange,
  state: EtcdState | null,
  rest: string,
): void {
  const members = state === null ? [] : membersOf(state);
  const show = (one: Member) => memberJson(member, one);
  if (rest === "") {
    exchange.json(200, { members: members.map(show) }, "\n");
    return;
  }
  const lead = rest === "leader" ? leaderOf(state) : null;
  if (rest !== "leader") message(exchange, 404, "Not found");
  else if (lead === null) message(exchange, 503, "During election");
  else exchange.json(200, show(lead), "\n");
}

function leaderOf(state: EtcdState | null): Member | null {
  const run = state?.run ?? null;
  return run === null || run.node.lead === 0
    ? null
    : memberByRaftId(run.stores.membership, run.node.lead);
}

async function addMember(member: MemberPort, exchange: Exchange): Promise<void> {
  const peerUrls = await readPeerUrls(exchange);
  if (peerUrls === null) return;
  const reply = await ask(member, exchange, { op: "member-add", peerUrls });
  if (reply === null) return exchange.destroy();
  if ("result" in reply && "member" in reply.result && reply.result.member !== null) {
    exchange.json(201, memberJson(member, reply.result.member), "\n");
    return;
  }
  const text = "message" in reply ? reply.message : "";
  const conflict = EXISTS[text];
  if (conflict !== undefined) message(exchange, 409, conflict);
  else message(exchange, 500, "Internal Server Error");
}

/** Error texts of the v2 API for those of v3. */
const EXISTS: Readonly<Record<string, string>> = {
  "etcdserver: Peer URLs already exists": "membership: peerURL exists",
  "etcdserver: member ID already exist": "membership: ID exists",
};

async function changeMember(
  member: MemberPort,
  exchange: Exchange,
  request: ClusterRequest,
  id: string,
): Promise<void> {
  if (!/^[0-9a-f]{1,16}$/.test(id)) {
    message(exchange, 404, `No such member: ${id}`);
    return;
  }
  const reply = await ask(member, exchange, request);
  if (reply === null) return exchange.destroy();
  if (reply.ok) {
    exchange.end(204, "");
    return;
  }
  const text = "message" in reply ? reply.message : "";
  if (/not found/.test(text)) message(exchange, 404, `No such member: ${id}`);
  else if (/removed/.test(text)) message(exchange, 410, `Member permanently removed: ${id}`);
  else if (EXISTS[text] !== undefined) message(exchange, 409, EXISTS[text]);
  else message(exchange, 500, "Internal Server Error");
}

function ask(
  member: MemberPort,
  exchange: Exchange,
  request: ClusterRequest,
): Promise<ClientReply | null> {
  return new Promise((resolve) => {
    const call = member.ask(request, {}, (reply) => resolve("unreachable" in reply ? null : reply));
    exchange.signal.addEventListener("abort", () => {
      call.hangUp();
      resolve(null);
    });
  });
}

async function readPeerUrls(exchange: Exchange): Promise<readonly string[] | null> {
  const type = exchange.request.headers["content-type"] ?? "";
  if (type.split(";")[0]?.trim().toLowerCase() !== "application/json") {
    message(exchange, 415, `Bad Content-Type ${type}, accept application/json`);
    return null;
  }
  const body = await exchange.body();
  const urls = parsePeerUrls(body?.toString("latin1") ?? "");
  if (typeof urls !== "string") return urls;
  message(exchange, 400, urls);
  return null;
}

/** The URLs of `{"peerURLs":[…]}`, or the error text of etcd. Source: etcd client/pkg/types/urls.go, NewURLs. */
function parsePeerUrls(bytes: string): readonly string[] | string {
  if (bytes.trim() === "") return "unexpected end of JSON input";
  let urls: string[] = [];
  try {
    const json = parseJson(bytes);
    if (json.type !== "object") {
      return `json: cannot unmarshal ${json.type} into Go value of type httptypes.MemberCreateRequest`;
    }
    const [, given] = json.entries.findLast(([key]) => namesField(key, "peerURLs")) ?? [];
    if (given?.type === "array") {
      const wrong = given.items.find(({ type }) => type !== "string" && type !== "null");
      if (wrong !== undefined) {
        return `json: cannot unmarshal ${wrong.type} into Go struct field .peerURLs of type string`;
      }
      urls = given.items.map((item) => (item.type === "string" ? item.value.trim() : ""));
    } else if (given !== undefined && given.type !== "null") {
      return `json: cannot unmarshal ${given.type} into Go struct field .peerURLs of type []string`;
    }
  } catch (error) {
    if (error instanceof JsonProblem) return error.message;
    throw error;
  }
  if (urls.length === 0) return "no valid URLs given";
  for (const url of urls) {
    const [, scheme = "", host = "", path = ""] =
      /^([a-z]+):\/\/([^/?#]*)([^?#]*)/i.exec(url) ?? [];
    if (!["http", "https", "unix", "unixs"].includes(scheme.toLowerCase())) {
      return `URL scheme must be http, https, unix, or unixs: ${url}`;
    }
    const [space] = /[\s<>"]/.exec(host) ?? [];
    if (space !== undefined) {
      return `parse "${url}": invalid character ${JSON.stringify(space)} in host name`;
    }
    if (!/^(\[[^\]]*\]|[^:]*):[^:]*$/.test(host)) {
      return `URL address does not have the form "host:port": ${url}`;
    }
    if (path !== "") return `URL must not contain a path: ${url}`;
  }
  return urls;
}

function memberJson(member: MemberPort, { id, name, peerUrls, clientUrls }: Member): object {
  return { id, name, peerURLs: peerUrls, clientURLs: member.reachable(clientUrls) };
}

function message(exchange: Exchange, status: number, text: string): void {
  exchange.json(status, { message: text });
}

function hex(id: string): string {
  return id.padStart(16, "0");
}

/** Handles `/v2/machines`. */
export function v2Machines(member: MemberPort, exchange: Exchange): void {
  if (exchange.method !== "GET" && exchange.method !== "HEAD") {
    exchange.notAllowed("GET,HEAD");
    return;
  }
  const state = member.state();
  const urls =
    state === null ? [] : membersOf(state).flatMap((one) => member.reachable(one.clientUrls));
  exchange.header("Content-Type", "text/plain; charset=utf-8").end(200, urls.sort().join(", "));
}

/**
 * Handles `/v2/auth/…` of a cluster without users of the v2 API. Simulated members don't store such users, so that
 * creating one fails with 501. Source: etcd 3.4 etcdserver/api/v2http/client_auth.go.
 */
export function v2Auth(member: MemberPort, exchange: Exchange, what: string): void {
  const { method } = exchange;
  exchange.header("X-Etcd-Cluster-Id", member.state()?.run?.clusterId ?? "");
  const [kind = "", name = ""] = what.split("/");
  if (what === "enable") {
    if (method === "GET") exchange.json(200, { enabled: false }, "\n");
    else if (method === "PUT") {
      message(exchange, 409, "auth: No root user available, please create one");
    } else if (method === "DELETE") message(exchange, 409, "auth: already disabled");
    else exchange.notAllowed("GET,PUT,DELETE");
    return;
  }
  if (kind !== "users" && kind !== "roles") {
    exchange.notFound();
    return;
  }
  if (method !== "GET") {
    const advice = "use the v3 API, or send v2 requests without a login";
    message(exchange, 501, `users and roles of the v2 API are not simulated; ${advice}`);
    return;
  }
  const root = { role: "root", permissions: { kv: { read: ["/*"], write: ["/*"] } } };
  if (name === "") exchange.json(200, kind === "users" ? { users: null } : { roles: [root] }, "\n");
  else if (what === "roles/root") exchange.json(200, root, "\n");
  else
    message(exchange, 404, `auth: ${kind === "users" ? "User" : "Role"} ${name} does not exist.`);
}

/**
 * Handles `/v2/stats/…` with roles, names and watchers. The numbers of requests and bytes are left out, because the
 * simulated member doesn't count them.
 */
export function v2Stats(member: MemberPort, exchange: Exchange, what: string): void {
  if (exchange.method !== "GET") {
    exchange.notAllowed("GET");
    return;
  }
  const state = member.state();
  const run = state?.run ?? null;
  if (state === null || run === null) {
    exchange.destroy();
    return;
  }
  const leads = run.node.role === "leader";
  switch (what) {
    case "self":
      exchange.json(200, {
        name: state.config.name,
        id: run.memberId,
        state: leads ? "StateLeader" : "StateFollower",
        leaderInfo: { leader: leaderOf(state)?.id ?? "" },
      });
      return;
    case "leader": {
      if (!leads) {
        message(exchange, 403, "not current leader");
        return;
      }
      const others = membersOf(state).filter(({ id }) => id !== run.memberId);
      const followers = Object.fromEntries(others.map(({ id }) => [id, {}]));
      exchange.json(200, { leader: run.memberId, followers });
      return;
    }
    case "store":
      exchange.json(200, { watchers: run.watching.size });
      return;
    default:
      exchange.notFound();
  }
}
