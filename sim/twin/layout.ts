import { FAMILIES, type Family } from "../../core/host/index.js";
import { type HostReading, type HostStatus, isAnswering } from "../../core/operate/status/index.js";

/** A reading, with the last status of a host that doesn't answer any more. */
export type KnownHost = HostReading & { readonly last?: HostStatus | undefined };

/** A real host, or a member of etcd that is not among them, as a host of a scenario. */
export interface TwinHost {
  /** Its name in the scenario. */
  readonly name: string;
  readonly address: string;
  /** Null for a member that is not among the hosts. */
  readonly reading: KnownHost | null;
  /** Its last status; null if it has never answered. */
  readonly status: HostStatus | null;
  /** `unreachable`: it doesn't answer, but its cluster would have no leader without it. */
  power: "up" | "down" | "unreachable";
}

/** The voting members of one etcd cluster. */
export interface TwinCluster {
  readonly members: TwinHost[];
  readonly leader: TwinHost | undefined;
}

export interface Layout {
  /** The hosts in the order of the readings, then the missing members. */
  readonly hosts: readonly TwinHost[];
  readonly clusters: readonly TwinCluster[];
}

/** Names with a meaning of their own in scenarios. */
const RESERVED = ["discovery", "update", "registry", "operator", "all", "exactly-one", "none"];

/** Returns the family whose slots are like those of a host. */
export function familyFor({ system, os }: HostStatus): Family {
  if (os === "bottlerocket") return os;
  // Commands promise no more than bootc does: the old release is kept, and nothing falls back by itself.
  if (system === "commands") return "bootc";
  if (system === "flatcar") return os === "coreos" ? os : system;
  const rows = Object.entries(FAMILIES) as [Family, { readonly system: string }][];
  const [family] = rows.find(([, row]) => row.system === system && system !== "unknown") ?? [];
  return family ?? "packages";
}

/** Gives hosts names and addresses, and finds out which of them form an etcd cluster. */
export function layOut(readings: readonly KnownHost[]): Layout {
  const taken = new Set(RESERVED);
  const hosts: TwinHost[] = [];
  const add = (wanted: string, reading: KnownHost | null): TwinHost => {
    const plain =
      wanted
        .replace(/[^\w.-]+/g, "-")
        .replace(/^[_.-]+/, "")
        .slice(0, 240) || "host";
    let name = plain;
    for (let n = 2; taken.has(name); n++) name = `${plain}-${n}`;
    taken.add(name);
    const number = hosts.length + 10;
    const host: TwinHost = {
      name,
      address: `10.0.${number >> 8}.${number & 255}`,
      reading,
      status: reading?.status ?? reading?.last ?? null,
      power: reading?.status === null ? "down" : "up",
    };
    hosts.push(host);
    return host;
  };
  for (const reading of readings) add(reading.name, reading);
  const clusters = answeringClusters(hosts);
  // These may be members: those whose etcd doesn't answer, then those that have never answered.
  const stopped = hosts.filter(({ status }) => status?.etcd != null && !isAnswering(status.etcd));
  const spare = [...stopped, ...hosts.filter(({ status }) => status === null)];
  for (const { members, leader } of clusters) {
    const known = (leader ?? members[0])?.status?.etcd;
    const voters =
      known?.voters ?? members.length + spare.filter((h) => stopped.includes(h)).length;
    const names = known?.members?.map(({ name }) => name) ?? [];
    const isNamed = ({ name }: TwinHost) => Number(names.includes(name.split(".")[0] ?? ""));
    spare.sort((left, right) => isNamed(right) - isNamed(left));
    while (members.length < voters) members.push(spare.shift() ?? add("other-member", null));
    members.sort((left, right) => hosts.indexOf(left) - hosts.indexOf(right));
    if (leader !== undefined) keepQuorum(members);
  }
  const rest = spare.filter((host) => stopped.includes(host));
  return {
    hosts,
    clusters: rest.length === 0 ? clusters : [...clusters, { members: rest, leader: undefined }],
  };
}

/** Whether a host's etcd runs, as far as anybody knows. */
export const runsMember = ({ status }: TwinHost): boolean => status?.etcd?.role !== "down";

function answeringClusters(hosts: readonly TwinHost[]): TwinCluster[] {
  const byId = new Map<string, TwinHost[]>();
  for (const host of hosts) {
    const member = host.status?.etcd;
    if (member == null || !isAnswering(member) || member.role === "learner") continue;
    byId.set(member.cluster ?? "", [...(byId.get(member.cluster ?? "") ?? []), host]);
  }
  const termOf = ({ status }: TwinHost) => status?.etcd?.term ?? 0;
  return [...byId.values()].map((members) => {
    const leaders = members.filter(({ reading }) => reading?.status?.etcd?.role === "leader");
    return { members, leader: leaders.sort((left, right) => termOf(right) - termOf(left))[0] };
  });
}

/** A cluster with a leader has a quorum, so some of its silent hosts may have to run. */
function keepQuorum(members: readonly TwinHost[]): void {
  for (const host of members) {
    const running = members.filter((each) => each.power !== "down" && runsMember(each));
    if (running.length * 2 <= members.length && host.power === "down") host.power = "unreachable";
  }
}
