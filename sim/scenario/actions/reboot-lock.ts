import * as z from "zod";
import { lockGroupOf, lockGroups } from "../resolve/lock-groups.js";
import { text, via } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { clusterIds, clusterOf, inCluster } from "./clusters.js";
import { defineAction, type EntryContext } from "./define.js";
import { locksmithSession } from "./etcd-sessions.js";

/** Absent for the lock without a group. */
const group = json.text.exactOptional();

/** `locksmithctl lock` and `unlock`, in the name of a host. */
export const lock = defineAction({
  kinds: ["lock", "unlock"],
  about: "locksmithctl: take or release the reboot lock",
  keys: {
    host: text.describe("Host that the lock is taken or released for"),
    group: text.optional().describe("Group of the lock. Default: the group of the host"),
    via,
  },
  fields: { host: json.node, group, via: json.via },
  resolve(entry, context, { host = 0 }) {
    checkGroup(context, entry.group);
    const spec = context.names.hosts[host];
    const own = entry.group ?? (spec === undefined ? "" : lockGroupOf(spec));
    return own === "" ? {} : { group: own };
  },
  perform(action, world, operator) {
    const holder = world.scenario.hosts[action.host]?.machineId ?? "";
    const session = locksmithSession({ command: action.kind, holder }, action.group);
    operator.etcd(
      session,
      action.via ?? clusterOf(world, action.host),
      `locksmithctl ${action.kind}`,
    );
  },
});

/** `locksmithctl set-max`. Without `via`, it runs in every etcd cluster. */
export const setMax = defineAction({
  kinds: ["set-max"],
  about: "locksmithctl set-max",
  keys: {
    max: z
      .int()
      .min(-1_000)
      .max(10_000)
      .describe("How many hosts may hold the reboot lock at the same time"),
    group: text.optional().describe("Group of the lock. Default: the lock without a group"),
    via,
  },
  fields: { max: z.int(), group, via: json.via },
  resolve(entry, context) {
    checkGroup(context, entry.group);
    return {};
  },
  perform(action, world, operator) {
    const ids = clusterIds(world);
    const isOne = action.via !== null || ids.length < 2;
    for (const target of isOne ? [action.via] : ids.map((id) => inCluster(world, id))) {
      const session = locksmithSession({ command: "set-max", max: action.max }, action.group);
      operator.etcd(session, target, "locksmithctl set-max");
    }
  },
});

/** Reports a lock group that no host uses. */
function checkGroup({ names, path }: EntryContext, written: string | undefined): void {
  if (written === undefined) return;
  const groups = lockGroups(names);
  if (groups.includes(written)) return;
  const named = groups.filter((each) => each !== "");
  names.unknown([...path, "group"], "lock group", written, named);
}
