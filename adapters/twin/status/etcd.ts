import { MILLISECOND } from "../../../core/kernel/index.js";
import type {
  LockStatus,
  MemberStatus,
  MemberTrouble,
} from "../../../core/operate/status/index.js";
import {
  type Fields,
  fieldsOf,
  isFields,
  listOf,
  numberOf,
  textOf,
  textsOf,
} from "../../../core/view/index.js";
import { grpcReply, REPLIES } from "./grpc-reply.js";
import type { Look } from "./look.js";

/** The units that run a member. */
export const ETCD_UNITS: readonly string[] = [
  "etcd.service",
  "etcd-member.service",
  "etcd2.service",
];

/** The units that run a member if they have its data folder. Without it, they use another database. */
export const EMBEDDING_UNITS: readonly string[] = [
  "k3s.service",
  "rke2-server.service",
  "k0scontroller.service",
];

/** etcd refuses writes while so many committed entries are not applied (etcdserver/v3_server.go). */
const APPLY_GAP_MAX = 5_000;

const NEEDS_LOGIN = /user name|permission denied|invalid auth|authentication failed/i;

const SILENT = { id: "", term: 0, voters: null } as const;

/** @param inUse - the names of the units that run, have failed, or are meant to run */
export function memberOf(look: Look, inUse: readonly string[]): MemberStatus | null {
  if (!look.has("etcd-process")) return missingMember(look, inUse);
  const count = Number(look.settings("etcd-process").get("count"));
  if (count > 1) look.doubt("otherMembers", `the host has ${count} members, and one is read`);
  const first = replyOf(look, "etcd-status", "status");
  if (first === null) {
    const reason = refusalOf(look);
    return reason === undefined ? { ...SILENT, role: "down" } : unread(look, reason);
  }
  const status = replyOf(look, "etcd-later", "status") ?? first;
  const header = fieldsOf(status.header);
  const [id, leader] = [hexOf(header, "member_id"), hexOf(status, "leader")];
  const members = listOf(replyOf(look, "etcd-members", "members") ?? {}, "members")
    .filter(isFields)
    .map((one) => ({ id: hexOf(one, "ID"), name: textOf(one, "name"), votes: !one.isLearner }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const follows = leader === "" ? "no-leader" : status.isLearner === true ? "learner" : "follower";
  // A learner serves no linearizable reads.
  const trouble = follows === "follower" ? troubleOf(look, first, status) : undefined;
  const errors = textsOf(status, "errors");
  const alarms = new Set(errors.flatMap((error) => /alarm:\s*(\w+)/.exec(error)?.[1] ?? []));
  return {
    id,
    role: leader === id ? "leader" : follows,
    term: Number(textOf(status, "raftTerm")),
    voters: members.length === 0 ? null : members.filter(({ votes }) => votes).length,
    cluster: hexOf(header, "cluster_id"),
    version: textOf(status, "version"),
    ...(trouble !== undefined && { trouble }),
    ...(alarms.size > 0 && { alarms: [...alarms].sort() }),
    ...(leader !== "" && { leader }),
    ...(members.length > 0 && { members }),
    ...timeoutsOf(look),
  };
}

/** The reply to a call, whether etcdctl, the gateway or gRPC has carried it; null if it failed. */
function replyOf(look: Look, part: string, call: keyof typeof REPLIES): Fields | null {
  const json = look.json(part) ?? grpcReply(look.text(part), REPLIES[call]) ?? {};
  const reply = isFields(json.Status) ? json.Status : json;
  const isWhole = call === "members" || hexOf(fieldsOf(reply.header), "member_id") !== "";
  return isWhole ? reply : null;
}

/** @param later - the member's status after the read if that failed, and otherwise `first` */
function troubleOf(look: Look, first: Fields, later: Fields): MemberTrouble | undefined {
  const applied = (status: Fields) =>
    Number(textOf(status, "raftAppliedIndex") || textOf(status, "raftIndex"));
  const gap = Number(textOf(later, "raftIndex")) - applied(later);
  if (gap > APPLY_GAP_MAX) return "behind";
  // etcd checks permissions once the member has caught up, so a refusal proves as much as a value.
  const hasRead =
    replyOf(look, "etcd-read", "read") !== null || NEEDS_LOGIN.test(look.output("etcd-read"));
  if (hasRead) return undefined;
  return gap > 0 || applied(later) > applied(first) ? "behind" : "no-read";
}

/** Judges a host on which no member's process was found. */
function missingMember(look: Look, inUse: readonly string[]): MemberStatus | null {
  const isProxy = look.has("etcd-proxy");
  if (look.has("etcd-ports") && !isProxy) {
    const reason = look.isRoot
      ? "ports 2379 and 2380 are open, but no member's process was found"
      : "needs root";
    return unread(look, reason);
  }
  const uses = (units: readonly string[]) => units.some((unit) => inUse.includes(unit));
  const shouldRun =
    (uses(ETCD_UNITS) && !isProxy) ||
    look.has("etcd-manifest") ||
    (uses(EMBEDDING_UNITS) && look.has("etcd-embedded"));
  return shouldRun ? { ...SILENT, role: "down" } : null;
}

function unread(look: Look, reason: string): MemberStatus {
  look.doubt("etcd", reason);
  return { ...SILENT, role: "unknown" };
}

const canReadSettings = (look: Look): boolean => look.output("etcd-environ") === "";

/** Why the member gave no status, if that is due to the way it was asked. */
function refusalOf(look: Look): string | undefined {
  const output = look.output("etcd-status");
  const lacks = (program: string) =>
    new RegExp(`${program}\\W*(not found|No such file)`).test(output);
  // With TLS 1.3, curl can notice the closed connection before it reads the alert about its certificate.
  const wasCutOff = look.has("etcd-tls") && /^curl: \((?:55|56)\)/m.test(output);
  const reasons: readonly (readonly [applies: boolean, reason: string])[] = [
    [lacks("curl"), "needs etcdctl or curl on the host"],
    [!canReadSettings(look), "needs root"],
    [/nsenter/.test(output), "nsenter cannot enter the network of its container"],
    [
      wasCutOff || /certificate|private key|x509|tls: /.test(output),
      "no certificate was found that it accepts from a client",
    ],
    [NEEDS_LOGIN.test(output), "needs a login: set ETCDCTL_USER for root on the host"],
    [look.has("etcd-guess"), "its port for clients was not found"],
    [/libcurl.* support|option --http2/.test(output), "needs etcdctl, or a curl with HTTP/2"],
    [
      /^HTTP\/|^curl: \((?:1|16)\)/m.test(output) && !/curl: \(28\)/.test(output),
      "it has no v3 API",
    ],
  ];
  return reasons.find(([applies]) => applies)?.[1];
}

/** The settings in milliseconds, or etcd's defaults if the process has none. */
function timeoutsOf(look: Look): Pick<MemberStatus, "heartbeat" | "election"> {
  if (!canReadSettings(look)) return {};
  const settings = look.settings("etcd-process");
  const read = (key: string, usual: number) =>
    (Number.parseInt(settings.get(key) ?? "", 10) || usual) * MILLISECOND;
  return { heartbeat: read("heartbeat", 100), election: read("election", 1_000) };
}

function hexOf(fields: Fields, key: string): string {
  const decimal = textOf(fields, key);
  return /^[1-9]\d*$/.test(decimal) ? BigInt(decimal).toString(16).padStart(16, "0") : "";
}

/** locksmith's lock; null if there is none, or it could not be read. */
export function lockOf(look: Look): LockStatus | null {
  const node = fieldsOf(look.json("lock")?.node);
  try {
    const value = fieldsOf(JSON.parse(textOf(node, "value")));
    return {
      kind: "locksmith",
      group: /\/groups\/(.*)\//.exec(textOf(node, "key"))?.[1] ?? "",
      max: numberOf(value, "max", 1),
      holders: textsOf(value, "holders"),
      revision: numberOf(node, "modifiedIndex"),
    };
  } catch {
    return null;
  }
}
