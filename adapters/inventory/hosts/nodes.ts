import type { AgentStatus, LockStatus } from "../../../core/status/index.js";
import { fieldsOf, listOf, numberOf, textOf } from "../../../core/view/index.js";
import type { Field } from "../field.js";
import type { Written } from "./host.js";

const FLUO = "flatcar-linux-update.v1.flatcar-linux.net/";
const KURED = "weave.works/kured-";
const ROLE = "node-role.kubernetes.io/";
const ADDRESSES = ["InternalIP", "ExternalIP", "InternalDNS", "Hostname"];

/** Reads the nodes of `kubectl get nodes,daemonsets -A -o json`, with what FLUO and kured have noted on them. */
export function readNodes(
  documents: readonly Field[],
  nowMs: number,
): { readonly hosts: Written[]; readonly locks: LockStatus[] } {
  const objects = documents.flatMap((document) => {
    const listed = document.get("kind").text().replace(/List$/, "");
    const items = document.get("items").isMissing ? [document] : document.get("items").items();
    return items.map((item) => ({ item, kind: item.get("kind").text() || listed }));
  });
  const ofKind = (wanted: string) =>
    objects.flatMap(({ item, kind }) => (kind === wanted ? item : []));
  const locks = ofKind("DaemonSet").flatMap((set) => lockOf(set, nowMs));
  return { hosts: ofKind("Node").map(hostOf), locks };
}

function hostOf(node: Field): Written {
  const name = node.get("metadata", "name").text();
  const addresses = node.get("status", "addresses").items();
  const [best] = ADDRESSES.flatMap((type) =>
    addresses.filter((a) => a.get("type").text() === type),
  );
  const labels = node.get("metadata", "labels").entries();
  const groups = labels.flatMap(([key]) => (key.startsWith(ROLE) ? key.slice(ROLE.length) : []));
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
    name,
    address: best?.get("address").text() ?? name,
    user: "",
    port: "",
    groups: groups.sort(),
    spot: node.get("metadata", "name").spot,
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

/** A lock whose TTL has passed is free. A TTL of 0 never passes. */
function lockOf(set: Field, nowMs: number): LockStatus[] {
  const metadata = set.get("metadata");
  const annotation = metadata.get("annotations", `${KURED}node-lock`);
  if (annotation.isMissing) return [];
  let value: unknown;
  try {
    value = JSON.parse(annotation.text());
  } catch {
    annotation.refuse("kured's lock as JSON", "Repair or remove the annotation.");
  }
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
