import { resolvePolicyChange } from "../policy/resolve.js";
import { policyChangeJson } from "../policy/rollout-policy.js";
import { name, text, version } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { policyFields } from "../schema/update.js";
import { updateGroups } from "../spec/update.js";
import { defineAction, type EntryContext } from "./define.js";

const groupKey = text.optional().describe("Update group. Default: the first one");

/** Absent for the first update group. */
const group = json.text.exactOptional();

export const publish = defineAction({
  kinds: ["publish"],
  about: "Point an update channel at a release",
  keys: {
    channel: name
      .optional()
      .describe("Channel, which may be new. Default: the channel of the first update group"),
    version: version.describe("Release to publish"),
  },
  fields: { channel: json.text, version: json.text },
  resolve: resolveOffer,
  perform: (action, { services }) => services.publish(action.channel, action.version),
});

export const skip = defineAction({
  kinds: ["skip"],
  about: "Never offer a release to the hosts of an update channel",
  keys: {
    channel: name
      .optional()
      .describe("Update channel. Default: the channel of the first update group"),
    version: version.describe("Release to skip"),
  },
  fields: { channel: json.text, version: json.text },
  resolve: resolveOffer,
  perform: (action, { services }) => services.skip(action.channel, action.version),
});

export const setPolicy = defineAction({
  kinds: ["set-policy"],
  about: "Change the policy of an update group",
  keys: { group: groupKey, ...policyFields },
  fields: { policy: policyChangeJson, group },
  resolve(entry, context) {
    checkGroup(context, entry.group);
    return { policy: resolvePolicyChange(entry, context) };
  },
  perform: (action, { services }) => services.setPolicy(action.policy, action.group),
});

export const pin = defineAction({
  kinds: ["pin"],
  about: "Keep an update group on a release, whatever its channel gets",
  keys: {
    version: version.describe("The release. Hosts with a newer one keep that"),
    group: groupKey,
  },
  fields: { version: json.text, group },
  resolve(entry, context) {
    checkGroup(context, entry.group);
    return { version: context.names.release([...context.path, "version"], entry.version) };
  },
  perform: (action, { services }) => services.pin(action.version, action.group),
});

export const unpin = defineAction({
  kinds: ["unpin"],
  about: "Let an update group follow its channel again",
  keys: { group: groupKey },
  fields: { group },
  resolve(entry, context) {
    checkGroup(context, entry.group);
    return {};
  },
  perform: (action, { services }) => services.pin(null, action.group),
});

function resolveOffer(
  entry: { readonly channel?: string | undefined; readonly version: string },
  context: EntryContext,
) {
  const { names, path, update } = context;
  needUpdate(context);
  const channel = entry.channel ?? update?.channel ?? "stable";
  const known = update?.channels.map((each) => each.channel) ?? [];
  if (update !== null && !known.includes(channel)) {
    names.unknown([...path, "channel"], "channel", channel, known);
  }
  return { channel, version: names.release([...path, "version"], entry.version) };
}

/** Reports a missing update service, or a group that it does not have. */
function checkGroup(context: EntryContext, written: string | undefined): void {
  const { names, path, update } = context;
  needUpdate(context);
  if (written === undefined || update === null) return;
  const groups = updateGroups(update).map((each) => each.group);
  if (!groups.includes(written)) names.unknown([...path, "group"], "update group", written, groups);
}

function needUpdate({ source, path, update }: EntryContext): void {
  if (update !== null) return;
  const expected = "a scenario with an update service";
  const found = "no `update` in the scenario";
  source.report([...path, "do"], "E_SCENARIO_REFERENCE", found, expected, "Add `update:`.");
}
