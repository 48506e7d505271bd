import { type Micros, type NodeIndex, SECOND } from "../../../kernel/index.js";
import { defineCheck } from "./check.js";

/** The longest time from the last registration to the start of the members, without any fault. */
const JOIN_MAX: Micros = 20 * SECOND;

/** What a host knows of the token that it uses. */
interface Client {
  size: number;
  /** Its own ID, once it has registered. */
  member: string | null;
  joined: boolean;
  /** Whether it has begun discovery anew after it had registered. */
  restarted: boolean;
}

/**
 * Checks the discovery protocol as etcd documents it: the first members that register with a token, as many as its
 * size says, form the cluster. All learn the same list, and later ones are told that the cluster is full.
 */
export const discoveryCheck = defineCheck({
  invariants: {
    "discovery-members": "the first hosts that register with a discovery token form the cluster",
    "discovery-full": "only hosts that come too late are told that the cluster is full",
    "discovery-patience": "a host retries until the discovery service replies",
    "discovery-completes": "the members start as soon as enough hosts have registered",
  },
  situations: {
    "discovery-late-member": "a host came too late for its discovery token",
    "discovery-retried": "a host had to retry because the discovery service didn't reply",
  },
  create(hosts, { violate, reach }) {
    /** The IDs that are registered with each token, in order, and since when the last one is. */
    const tokens = new Map<string, { readonly members: string[]; since: Micros }>();
    const clients = new Map<NodeIndex, Client>();
    const names = new Map<string, string>();
    let faults = 0;
    let calmSince: Micros = 0;
    const fault = (by: 1 | -1, at: Micros) => {
      faults += by;
      calmSince = at;
    };
    const clientOf = (node: NodeIndex): Client => {
      const client = clients.get(node) ?? {
        size: 0,
        member: null,
        joined: false,
        restarted: false,
      };
      clients.set(node, client);
      return client;
    };
    const tokenOf = (member: string | null) =>
      [...tokens.values()].find(({ members }) => member !== null && members.includes(member));

    return {
      on: {
        "fault.begin": (_fact, { at }) => fault(1, at),
        "fault.end": (_fact, { at }) => fault(-1, at),
        "host.down": (_fact, { node }) => clients.delete(node),
        "discovery.member-registered"({ token, member }, { at }) {
          const known = tokens.get(token) ?? { members: [], since: at };
          tokens.set(token, known);
          if (!known.members.includes(member)) known.members.push(member);
          known.since = at;
        },
        "discovery.member-removed"({ token, member }) {
          const members = tokens.get(token)?.members ?? [];
          const at = members.indexOf(member);
          if (at >= 0) members.splice(at, 1);
        },
        "discovery.size-found"({ size }, { node }) {
          const client = clientOf(node);
          client.size = size;
          client.restarted = client.member !== null;
        },
        "discovery.registered"({ memberId }, { node }) {
          clientOf(node).member = memberId;
          names.set(memberId, hosts[node]?.config.name ?? "");
        },
        "discovery.retrying": () => reach("discovery-retried"),
        "discovery.joined"({ initialCluster }, { node }) {
          const client = clientOf(node);
          client.joined = true;
          const member =
            client.member ?? [...names].find(([, name]) => name === initialCluster[0]?.name)?.[0];
          const first = tokenOf(member ?? null)?.members.slice(0, client.size);
          if (first === undefined) return;
          const found = initialCluster.map(({ name }) => name).join(", ");
          const expected = first.map((id) => names.get(id) ?? "?").join(", ");
          if (found === expected || expected.includes("?")) return;
          violate("discovery-members", `joined ${found} instead of ${expected}`, [node]);
        },
        "discovery.failed"({ error }, { node }) {
          if (error === "too-many-retries") {
            violate("discovery-patience", "gave up on the discovery service", [node]);
          }
          // An etcd that died after it had registered is refused at every start, so it waits for nothing.
          if (error === "duplicate-id" && clientOf(node).restarted) clients.delete(node);
          if (error !== "full-cluster") return;
          reach("discovery-late-member");
          const { member, size } = clientOf(node);
          const most = Math.max(0, ...[...tokens.values()].map(({ members }) => members.length));
          const place = tokenOf(member)?.members.indexOf(member ?? "") ?? -1;
          if (most < size || (place >= 0 && place < size)) {
            violate("discovery-full", "was told that the cluster is full, but it is not", [node]);
          }
        },
      },
      everySecond(at) {
        if (faults > 0) return;
        for (const [node, { member, size, joined }] of clients) {
          const token = tokenOf(member);
          if (joined || token === undefined || token.members.length < size) continue;
          if (at - Math.max(calmSince, token.since) <= JOIN_MAX) continue;
          violate("discovery-completes", "still waits, but all members have registered", [node]);
        }
      },
    };
  },
});
