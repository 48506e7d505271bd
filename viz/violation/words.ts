import {
  describe,
  describeFault,
  type Fields,
  fieldsOf,
  listOf,
  numberOf,
  printable,
  textOf,
  textsOf,
} from "../../core/view/index.js";
import type { Past, PastFact } from "./past.js";

const DOWN: Readonly<Record<string, string>> = {
  "power-loss": "lost power",
  "power-off": "was switched off",
  reboot: "rebooted",
  panic: "panicked",
};

/** What happened, as a clause in the past tense; null if another fact says the same. */
export function phraseOf(past: Past, { kind, host, data }: PastFact): string | null {
  const text = (name: string) => past.named(textOf(data, name));
  switch (kind) {
    case "fault.begin":
      return faultPhrase(past, fieldsOf(data.fault));
    case "fault.end":
      return null;
    case "host.down":
      return `${host} ${DOWN[text("reason")] ?? `went down (${text("reason")})`}`;
    case "host.up":
      return `${host} started with ${text("version")}`;
    case "etcd.stopped":
      return text("reason") === "crashed" ? null : `etcd stopped on ${host} (${text("reason")})`;
    case "etcd.started":
      return `etcd started on ${host}`;
    case "etcd.role":
      return rolePhrase(host, text("role"), text("term"), text("lead"));
    case "raft.vote-cast":
      return text("request") === "MsgVote"
        ? `${host} voted for ${text("from")} in term ${text("term")}`
        : null;
    case "systemd.unit":
      return `${text("unit")} on ${host}: ${text("active")} (${text("sub")})`;
    case "fleet.scheduled":
      return `fleet placed ${text("unit")} on ${text("machine")}`;
    case "fleet.unscheduled":
      return `fleet took ${text("unit")} from ${text("machine")}: ${text("reason")}`;
    case "fleet.presence-lost":
      return `fleet on ${host} could not renew its registration in etcd`;
    case "update.status":
      return updatePhrase(host, text("status"), text("version"));
    case "flannel.leased":
      return `${host} leased the subnet ${text("subnet")}`;
    case "flannel.renew-failed":
      return `${host} could not renew its lease of ${text("subnet")}`;
    case "systemd.job":
      return text("result") === "done"
        ? null
        : `the ${text("job")} job of ${text("unit")} on ${host} ended: ${text("result")}`;
    case "operator.action":
      return text("do") === "systemctl"
        ? `an operator ran systemctl ${text("verb")} ${text("unit")} on ${listed(textsOf(data, "hosts"))}`
        : `an operator's action: ${past.named(describe(kind, data, past.timeline.names))}`;
    case "lock.semaphore":
      return holdersPhrase(past, data);
    default: {
      const about = past.named(describe(kind, data, past.timeline.names));
      return `${host === "" ? "" : `${host}: `}${kind} ${about}`.trimEnd();
    }
  }
}

function rolePhrase(host: string, role: string, term: string, lead: string): string | null {
  switch (role) {
    case "leader":
      return `${host} became leader of term ${term}`;
    case "candidate":
      return `${host} stood for election in term ${term}`;
    case "follower":
      return lead === "" ? null : `${host} followed ${lead} in term ${term}`;
    default:
      return null;
  }
}

/** A state of update_engine. While it is idle there is nothing to say. */
function updatePhrase(host: string, status: string, version: string): string | null {
  switch (status) {
    case "IDLE":
      return null;
    case "CHECKING_FOR_UPDATE":
      return `${host} looked for an update`;
    case "UPDATE_AVAILABLE":
      return `${host} found the update to ${version}`;
    case "DOWNLOADING":
      return `${host} began to download ${version}`;
    case "VERIFYING":
    case "FINALIZING":
      return `${host} wrote ${version} to its other slot`;
    case "UPDATED_NEED_REBOOT":
      return `${host} had installed ${version}, and needed a reboot`;
    default:
      return `update_engine on ${host}: ${status} ${version}`.trimEnd();
  }
}

/** Who has the reboot lock after a change. */
export function holdersPhrase({ timeline }: Past, data: Fields): string {
  const holders = textsOf(data, "holders").map((id) => timeline.names.ofMachine(id));
  const max = numberOf(data, "max", 1);
  if (holders.length === 0) return "nobody held the reboot lock any more";
  return `${listed(holders)} held the reboot lock, which ${max} may hold`;
}

/** What a fault did; null for a power loss, which the host's own record says. */
function faultPhrase(past: Past, fault: Fields): string | null {
  const [from, to] = [hostsOf(past, fault, "from"), hostsOf(past, fault, "to")];
  switch (textOf(fault, "kind")) {
    case "crash":
      return null;
    case "partition":
      return cutOff(from, to);
    case "link":
      return numberOf(fault, "lossPpm") < PPM
        ? `the network between ${listed(from)} and ${listed(to)} became slow or lossy`
        : cutOff(from, to);
    case "slow-disk":
      return `the disk of ${listed(hostsOf(past, fault, "host"))} became slow`;
    case "kill-process":
      return `${past.named(textOf(fault, "unit"))} was killed on ${listed(hostsOf(past, fault, "host"))}`;
    case "pause":
      return `${listed(hostsOf(past, fault, "host"))} stopped executing`;
    default: {
      const about = describeFault(fault, past.timeline.names);
      return `a fault began: ${printable(textOf(fault, "kind"))} ${about}`.trimEnd();
    }
  }
}

const PPM = 1_000_000;

/** `a was cut off from b and c`, the smaller side first. */
function cutOff(from: readonly string[], to: readonly string[]): string {
  const [side, rest] = from.length <= to.length ? [from, to] : [to, from];
  return `${listed(side)} ${side.length === 1 ? "was" : "were"} cut off from ${listed(rest)}`;
}

/** Hosts that a fact is about: its own, or those that its data names. */
export function hostsIn(past: Past, { kind, host, data }: PastFact): readonly string[] {
  if (host !== "") return [host];
  const fields = kind === "fault.begin" ? fieldsOf(data.fault) : data;
  const names = ["host", "hosts", "from", "to", "machine", "holders"];
  return names.flatMap((name) => hostsOf(past, fields, name));
}

/** The hosts that a field has by node number, machine ID or name. Other nodes are left out. */
function hostsOf({ timeline }: Past, fields: Fields, name: string): readonly string[] {
  const value = fields[name];
  const items = Array.isArray(value) ? listOf(fields, name) : [value];
  const hosts = timeline.chronicle.hosts.map((host) => host.name);
  return items.flatMap((item) => {
    const host =
      typeof item === "number"
        ? timeline.names.ofNode(item)
        : typeof item === "string"
          ? timeline.names.ofMachine(item)
          : "";
    return hosts.includes(host) ? [host] : [];
  });
}

/** Names before the others are only counted. */
const NAMES_MAX = 5;

/** `a`, `a and b`, `a, b and c`, or `a, b, c, d and 7 more`. */
export function listed(names: readonly string[]): string {
  const shown = names.length > NAMES_MAX ? names.slice(0, NAMES_MAX - 1) : names;
  const items = shown.map(printable);
  if (shown.length < names.length) items.push(`${names.length - shown.length} more`);
  const last = items.pop() ?? "";
  return items.length === 0 ? last : `${items.join(", ")} and ${last}`;
}
