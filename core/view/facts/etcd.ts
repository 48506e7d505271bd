import { printable } from "../../text/words/index.js";
import { listOf, textOf } from "../fields.js";
import type { ETCD_HEALTH } from "./etcd-health.js";
import { lookUp, plain, type Reader, type Row, type Rows } from "./row.js";

/** Real logs have the host of a member in `name`. */
const change = (about: string, did: string): Row<never> => ({
  about,
  sentence: ({ host, data }) => {
    const name = printable(textOf(data, "name"));
    if (data.initial === true) return `${name} was a member`;
    return `${name || `member ${printable(textOf(data, "member"))}`} was ${did}${name ? "" : ` on ${host}`}`;
  },
  isMinor: ({ data }) => data.initial === true,
});

/** What the peers of a member in real logs can tell about its end. */
const SEEN: Readonly<Record<string, string>> = {
  stopped: "shut down",
  crashed: "ended without a shutdown",
  "not-running": "did not run",
};

function stopSentence({ host, data, text }: Reader<"reason">): string {
  const [reason, witness] = [text("reason"), printable(textOf(data, "seenBy"))];
  if (witness !== "")
    return `etcd ${lookUp(SEEN, reason) ?? "ended"} on ${host}, as ${witness} saw`;
  return `etcd stopped on ${host}${reason === "stopped" || reason === "" ? "" : ` (${reason})`}`;
}

/** Facts of etcd's members, of their discovery and of their clients. */
export const ETCD: Omit<Rows<"etcd" | "discovery" | "client">, keyof typeof ETCD_HEALTH> = {
  "client.invoked": plain("A client of the workload sent a request"),
  "client.returned": plain("A client of the workload received a response"),
  "client.unknown": plain("A client does not know whether its request took effect"),
  "client.watch-ended": plain("A client's watch ended"),
  "client.watch-told": plain("A client received a response of its watch"),
  "client.watching": plain("A client began a watch"),
  "discovery.failed": plain("A member gave up its discovery"),
  "discovery.joined": plain("A member found all members of its initial cluster"),
  "discovery.member-registered": plain("The discovery service registered a member"),
  "discovery.member-removed": plain("The discovery service removed a member"),
  "discovery.peer-found": plain("A member found a peer at the discovery service"),
  "discovery.registered": plain("A member registered itself at the discovery service"),
  "discovery.retrying": plain("A member waits before it retries its discovery"),
  "discovery.size-found": plain("A member read the size of its cluster from the discovery service"),
  "discovery.token-created": plain("The discovery service created a token"),
  "discovery.waiting": plain("A member waits for more peers to register"),
  "etcd.cluster-mismatch": {
    about: "A member refuses the messages of a member of another cluster",
    sentence: ({ host, data, text }) =>
      "peer" in data
        ? `${host} and ${printable(textOf(data, "peer")) || "a peer"} had different cluster IDs`
        : `${host}, of cluster ${text("own")}, refused a member of cluster ${text("cluster")}`,
  },
  "etcd.handover": {
    about: "A leader that was told to stop asked another member to take over",
    line: ({ text }) => `to ${text("to")}`,
    sentence: ({ host, text }) =>
      `${host} asked ${text("to")} to take over as leader before it stops`,
  },
  "etcd.lease-expired": {
    about: "A v3 lease expired, and its keys were deleted",
    sentence: ({ data, text }) => {
      const keys = printable(listOf(data, "keys").join(", "));
      return `a lease of ${text("ttl")} s ran out${keys && `, with ${keys}`}`;
    },
  },
  "etcd.member-added": change("A member applied the addition of a member", "added as a member"),
  "etcd.member-promoted": plain("A member applied the promotion of a learner"),
  "etcd.member-removed": change("A member applied the removal of a member", "removed"),
  "etcd.not-listening": {
    about: "A member listens at none of the peer URLs that it advertises",
    sentence: ({ host, data }) => {
      const urls = (name: string) => printable(listOf(data, name).join(","));
      return `etcd on ${host} advertised ${urls("advertised")} to its peers, but listened on ${urls("listens")}`;
    },
  },
  "etcd.ready": plain("A member has published its name and serves clients"),
  "etcd.restored": plain("A snapshot from disk or from the leader replaced a member's stores"),
  "etcd.role": {
    about: "The role, term or leader of a member changed",
    line: ({ text }) =>
      `${text("role")} in term ${text("term")}${text("lead") && `, leader ${text("lead")}`}`,
    sentence: ({ host, data, text }) => {
      const was = printable(textOf(data, "was"));
      if (was !== "" && text("lead") === "") {
        return was === host ? `${host} stepped down as leader` : `${host} lost the leader ${was}`;
      }
      const [role, term, lead] = [text("role"), text("term"), text("lead")];
      if (role === "leader") return `${host} became leader of term ${term}`;
      if (role === "candidate") return `${host} stood for election in term ${term}`;
      return lead === ""
        ? `${host} was a ${role} without a leader in term ${term}`
        : `${host} followed ${lead} in term ${term}`;
    },
    isMinor: ({ text }) =>
      text("role") === "follower"
        ? text("lead") === ""
        : !["leader", "candidate"].includes(text("role")),
  },
  "etcd.snapshot": plain("A member took a snapshot"),
  "etcd.started": {
    about: "A member started",
    sentence: ({ host, data }) => {
      if (data.running === true) return `etcd ran on ${host} when the logs began`;
      return `etcd started on ${host}${data.forced === true ? " with --force-new-cluster" : ""}`;
    },
  },
  "etcd.stopped": {
    about: "A member stopped",
    line: ({ text }) => text("reason"),
    sentence: stopSentence,
    isMinor: ({ text }) => text("reason") === "crashed",
  },
  "etcd.v2-refused": {
    about: "A member without the v2 API answered its first v2 request with 404",
    sentence: ({ host }) => `etcd on ${host} answered a v2 request with 404`,
  },
};
