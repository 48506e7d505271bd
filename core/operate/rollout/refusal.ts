import { returnsAll } from "./back.js";
import type { HostLook } from "./events.js";
import { quorumProblem } from "./quorum.js";
import { type DriverState, type Ending, isObserved, isOpen, standingOf } from "./state.js";
import { hostRefusal } from "./support.js";

/** What a rehearsal depends on, in words. Who leads and how long a host has run may change. */
export function fingerprint({
  reading: { status },
  note,
}: Pick<HostLook, "reading" | "note">): string {
  if (status === null) return "no answer";
  const { etcd } = status;
  const role = etcd?.role === "leader" || etcd?.role === "follower" ? "up" : etcd?.role;
  const slots = status.slots.map(({ name, version, state, isBooted, isNext }) =>
    [
      `slot ${name}`,
      version ?? "?",
      state,
      ...(isBooted ? ["booted"] : []),
      ...(isNext ? ["next"] : []),
    ].join(" "),
  );
  return [
    `machine ${status.machineId}`,
    `version ${status.version}`,
    ...slots.sort(),
    ...(etcd === null ? [] : [`etcd ${role} of ${etcd.voters ?? "?"}`]),
    ...(status.needsReboot ? ["needs a reboot"] : []),
    ...(isOpen(note) || note?.phase === "failed"
      ? [`update to ${note?.version} ${note?.phase}`]
      : []),
    ...(note?.verdict?.state === "failed" ? [`update to ${note.version} failed`] : []),
  ].join("; ");
}

/** Says why the driver must not begin, after its first look at all hosts; null if it may. */
export function refusal(state: DriverState): Ending | null {
  const { config, hosts } = state;
  if (returnsAll(config) && config.version === "") {
    const detail = "no host has kept an older release";
    return { outcome: "refused", cause: "no-kept-slot", host: "", detail };
  }
  const rehearsed = new Map(config.rehearsed.map((entry) => [entry.host, entry.fingerprint]));
  for (const { name, status, note } of hosts) {
    const reading = status === null ? { name, status, error: "" } : { name, status };
    const found = fingerprint({ reading, note }).split("; ");
    const expected = rehearsed.get(name)?.split("; ") ?? found;
    const only = (parts: string[], others: string[]) =>
      parts.filter((part) => !others.includes(part)).join("; ") || "nothing of that";
    if (found.join() === expected.join()) continue;
    const detail = `rehearsed with: ${only(expected, found)}. Now: ${only(found, expected)}`;
    return { outcome: "refused", cause: "differs", host: name, detail };
  }
  for (const { name, note } of config.drain === undefined ? hosts : []) {
    if (!isOpen(note) || note?.cordoned === undefined) continue;
    const detail = `its update has cordoned the node ${note.cordoned}`;
    return { outcome: "refused", cause: "cordoned", host: name, detail };
  }
  for (const host of (config.policy.after ?? config.policy.booted) === undefined && !config.back
    ? hosts
    : []) {
    if (!host.note?.isOut || isObserved(state, host)) continue;
    const detail = "its update has taken it out of service, and the policy has no reboot.after";
    return { outcome: "refused", cause: "hook", host: host.name, detail };
  }
  const names = new Map<string, string>();
  for (const { name, status } of hosts) {
    if (status === null) continue;
    const twin = names.get(`${status.machineId} ${status.bootId}`);
    const detail = `it is the same host as ${twin}`;
    if (twin !== undefined) return { outcome: "refused", cause: "unsupported", host: name, detail };
    names.set(`${status.machineId} ${status.bootId}`, name);
  }
  // Members that are down may return, but those that are not in the list will never be seen.
  const isSettled = hosts.every(({ status }) => status !== null && status.etcd?.role !== "down");
  const isWhole =
    isSettled &&
    hosts.every(({ status }) => status?.etcd?.role !== "no-leader" && !status?.etcd?.trouble);
  const checksQuorum =
    config.policy.keepsQuorum && isWhole && !hosts.some(({ note }) => isOpen(note));
  for (const host of hosts.filter((each) => standingOf(state, each) === "todo")) {
    const refused = config.back ? null : hostRefusal(state, host);
    if (refused !== null) return refused;
    const detail = checksQuorum ? quorumProblem(hosts, host, () => false) : "";
    if (detail !== "") return { outcome: "refused", cause: "quorum", host: host.name, detail };
  }
  return null;
}
