import { plain, type Rows } from "./row.js";

/** Facts of etcd's members, of their discovery and of their clients. */
export const ETCD: Rows<"etcd" | "discovery" | "client" | "explorer"> = {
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
    sentence: ({ host, text }) =>
      `${host}, of cluster ${text("own")}, refused a member of cluster ${text("cluster")}`,
  },
  "etcd.handover": {
    about: "A leader that was told to stop asked another member to take over",
    line: ({ text }) => `to ${text("to")}`,
    sentence: ({ host, text }) =>
      `${host} asked ${text("to")} to take over as leader before it stops`,
  },
  "etcd.lease-expired": plain("A v3 lease expired, and its keys were deleted"),
  "etcd.member-added": plain("A member applied the addition of a member"),
  "etcd.member-promoted": plain("A member applied the promotion of a learner"),
  "etcd.member-removed": plain("A member applied the removal of a member"),
  "etcd.ready": plain("A member has published its name and serves clients"),
  "etcd.restored": plain("A snapshot from disk or from the leader replaced a member's stores"),
  "etcd.role": {
    about: "The role, term or leader of a member changed",
    line: ({ text }) =>
      `${text("role")} in term ${text("term")}${text("lead") && `, leader ${text("lead")}`}`,
    sentence: ({ host, text }) => {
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
    sentence: ({ host }) => `etcd started on ${host}`,
  },
  "etcd.stopped": {
    about: "A member stopped",
    line: ({ text }) => text("reason"),
    sentence: ({ host, text }) =>
      `etcd stopped on ${host}${text("reason") === "stopped" ? "" : ` (${text("reason")})`}`,
    isMinor: ({ text }) => text("reason") === "crashed",
  },
  "explorer.asked": plain("A client that explores etcd's API sent a request"),
  "explorer.hung-up": plain("A client that explores etcd's API no longer waits for its reply"),
  "explorer.told": plain("A client that explores etcd's API received a reply"),
};
