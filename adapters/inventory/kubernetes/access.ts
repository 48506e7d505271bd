import { parseJson } from "../../../core/kernel/index.js";
import type { AgentStatus, LockStatus } from "../../../core/operate/status/index.js";
import { fieldsOf, listOf, numberOf, textOf } from "../../../core/view/index.js";
import type { Access } from "../access.js";
import type { Field } from "../field.js";

const FLUO = "flatcar-linux-update.v1.flatcar-linux.net/";
const KURED = "weave.works/kured-";
const ROLE = "node-role.kubernetes.io/";
const ADDRESSES = ["InternalIP", "ExternalIP", "InternalDNS", "Hostname"];

/** The roles of a node with these keys of labels, sorted. */
export const rolesIn = (keys: readonly string[]): string[] =>
  keys.flatMap((key) => (key.startsWith(ROLE) ? key.slice(ROLE.length) : [])).sort();

/** Reads the address of a node, with what FLUO and kured have noted on it. */
export function nodeAccess(node: Field): Access {
  const name = node.get("metadata", "name").text();
  const addresses = node.get("status", "addresses").items();
  const [best] = ADDRESSES.flatMap((type) =>
    addresses.filter((a) => a.get("type").text() === type),
  );
  const labels = node.get("metadata", "labels").entries();
  const note = (key: string) => node.get("metadata", "annotations", key).text();
  const isSet = (key: string) => note(FLUO + key) === "true";
  const agents: AgentStatus[] = [];
  const agent = { reboots: true, askedAgo: null };
  if (note(`${FLUO}status`) !== "") {
    const [, state = "idle"] = FLUO_STATES.find(([key]) => isSet(key)) ?? [];
    agents.push({ name: "fluo", state, ...agent, reboots: !isSet("reboot-paused") });
  }
  if (note(`${KURED}reboot-in-progress`) !== "") {
    agents.push({ name: "kured", state: "reboot in progress", ...agent });
  }
  return {
    address: best?.get("address").text() ?? name,
    user: "",
    port: "",
    groups: rolesIn(labels.map(([key]) => key)),
    ...(agents.length > 0 && { agents }),
    ...(isSet("reboot-needed") && { needsReboot: true }),
  };
}

/** The first annotation that is true gives FLUO's state. */
const FLUO_STATES = [
  ["reboot-in-progress", "reboot in progress"],
  ["reboot-paused", "paused by the annotation reboot-paused"],
  ["reboot-ok", "allowed to reboot"],
  ["reboot-needed", "waiting for the operator's permission"],
] as const;

/** Reads kured's lock from its DaemonSet. A lock whose TTL has passed is free. A TTL of 0 never passes. */
export function lockOf(set: Field, nowMs: number): LockStatus[] {
  const metadata = set.get("metadata");
  const annotation = metadata.get("annotations", `${KURED}node-lock`);
  if (annotation.isMissing) return [];
  const value = parseJson(annotation.text());
  if (value === undefined)
    annotation.refuse("kured's lock as JSON", "Repair or remove the annotation.");
  const lock = fieldsOf(value);
  const holders = ("maxOwners" in lock ? listOf(lock, "locks") : [lock])
    .map(fieldsOf)
    .filter((held) => {
      const ttlMs = Number(held.TTL ?? 0) / 1e6;
      return !(ttlMs > 0 && Date.parse(textOf(held, "created")) + ttlMs < nowMs);
    })
    .map((held) => textOf(held, "nodeID"))
    .filter((holder) => holder !== "");
  const group = `${metadata.get("namespace").text()}/${metadata.get("name").text()}`;
  const revision = Number(metadata.get("resourceVersion").text()) || 0;
  return [{ kind: "kured", group, max: numberOf(lock, "maxOwners", 1), holders, revision }];
}
