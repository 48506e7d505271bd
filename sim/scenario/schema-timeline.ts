import { z } from "zod";
import { FLEETCTL_ACTIONS, SYSTEMCTL_VERBS } from "./action.js";
import {
  countOrAll,
  countSpan,
  duration,
  hosts,
  keys,
  name,
  oneOrMore,
  openDurationSpan,
  openShareSpan,
  share,
  text,
  version,
} from "./fields.js";
import { policyFields } from "./schema-update.js";
import { ONE_WAY, sideKeys } from "./sides.js";

const at = { at: duration.describe("When it happens, from the start of the run") };
const via = {
  via: text
    .optional()
    .describe("Host whose server receives the request. Default: any that replies"),
};
const etcdKey = z
  .string()
  .regex(/^(\/[^/\s]+)+$/, "a key such as /a/b")
  .describe("Key of the v2 store");

/** One action at one time. */
export const timelineSchema = z.discriminatedUnion("do", [
  keys({
    ...at,
    do: z.literal(FLEETCTL_ACTIONS).describe("The fleetctl command of that name"),
    units: oneOrMore(text).describe("Units to act on, such as web@{1..3}.service"),
    ...via,
  }),
  keys({
    ...at,
    do: z.literal(["lock", "unlock"]).describe("locksmithctl: take or release the reboot lock"),
    host: text.describe("Host that the lock is taken or released for"),
    group: text.optional().describe("Group of the lock. Default: the group of the host"),
    ...via,
  }),
  keys({
    ...at,
    do: z.literal("set-max").describe("locksmithctl set-max"),
    max: z
      .int()
      .min(-1_000)
      .max(10_000)
      .describe("How many hosts may hold the reboot lock at the same time"),
    group: text.optional().describe("Group of the lock. Default: the lock without a group"),
    ...via,
  }),
  keys({
    ...at,
    do: z.literal("power-off").describe("Cut the power of hosts until power-on"),
    hosts,
    lose_unsynced: share
      .prefault("100%")
      .describe("Probability that each write that was not synced is lost"),
  }),
  keys({
    ...at,
    do: z
      .literal(["power-on", "reboot", "rollback", "terminate", "add-host", "attempt-update"])
      .describe(
        "Start hosts, reboot them, boot their other OS slot, remove them for good, add them, or have them check for an update immediately",
      ),
    hosts,
  }),
  keys({
    ...at,
    do: z
      .literal(["login", "logout"])
      .describe("A user logs in on hosts, which delays their reboots, or everybody logs out"),
    hosts,
  }),
  keys({
    ...at,
    do: z.literal(["member-add", "member-remove"]).describe("The etcdctl command of that name"),
    host: text.describe("Host of the member"),
    ...via,
  }),
  keys({
    ...at,
    do: z.literal("move-leader").describe("etcdctl move-leader"),
    to: text.describe("Host of the new leader"),
  }),
  keys({
    ...at,
    do: z.literal("defragment").describe("etcdctl defrag"),
    host: text.describe("Host of the member"),
  }),
  keys({
    ...at,
    do: z.literal("systemctl").describe("Run systemctl on hosts"),
    verb: z.enum(SYSTEMCTL_VERBS).describe("systemctl command; sighup is kill --signal=HUP"),
    unit: text.describe("Unit name"),
    hosts,
  }),
  keys({
    ...at,
    do: z.literal("fleet-metadata").describe("Change the dynamic metadata of a machine in fleet"),
    host: text.describe("Host whose metadata changes"),
    set: z.record(text, z.string().max(4_096)).describe('Keys to set; the value "" deletes a key'),
    ...via,
  }),
  keys({
    ...at,
    do: z.literal("etcd-set").describe("etcdctl set, on the v2 store"),
    key: etcdKey,
    value: z
      .string()
      .max(64 * 1024)
      .describe("Value to write"),
    ...via,
  }),
  keys({
    ...at,
    do: z.literal("etcd-delete").describe("etcdctl rm --recursive, on the v2 store"),
    key: etcdKey,
    ...via,
  }),
  keys({
    ...at,
    do: z.literal("replace-host").describe("Add a new member, boot its host, terminate the old"),
    host: text.describe("Host to terminate"),
    by: text.describe("Host that replaces it; its group has present: false"),
    overlap: duration
      .prefault("0")
      .describe("How long the old host continues to run after the new one is added"),
  }),
  keys({
    ...at,
    do: z.literal("publish").describe("Point an update channel at a release"),
    channel: name
      .optional()
      .describe("Channel, which may be new. Default: the channel of the first update group"),
    version: version.describe("Release to publish"),
  }),
  keys({
    ...at,
    do: z.literal("set-policy").describe("Change the policy of an update group"),
    group: text.optional().describe("Update group. Default: the first one"),
    ...policyFields,
  }),
  keys({
    ...at,
    do: z.literal("pin").describe("Keep an update group on a release, whatever its channel gets"),
    version: version.describe("The release. Hosts with a newer one keep that"),
    group: text.optional().describe("Update group. Default: the first one"),
  }),
  keys({
    ...at,
    do: z.literal("unpin").describe("Let an update group follow its channel again"),
    group: text.optional().describe("Update group. Default: the first one"),
  }),
  keys({
    ...at,
    do: z.literal("skip").describe("Never offer a release to the hosts of an update channel"),
    channel: name
      .optional()
      .describe("Update channel. Default: the channel of the first update group"),
    version: version.describe("Release to skip"),
  }),
  keys({
    ...at,
    do: z
      .literal("set-cloud-config")
      .describe("Change the cloud-config of hosts, and run coreos-cloudinit"),
    hosts,
    cloud_config: text.describe(
      "Additions. Maps, units and files are merged by name, everything else is replaced",
    ),
  }),
  keys({
    ...at,
    do: z.literal("systemctl-edit").describe("systemctl edit: write the drop-in override.conf"),
    unit: text.describe("Unit name"),
    content: z
      .string()
      .max(64 * 1024)
      .describe("Text of the drop-in. It applies when the unit starts again"),
    hosts,
  }),
  keys({
    ...at,
    do: z.literal("partition").describe("Cut links until heal"),
    ...sideKeys,
    one_way: z.boolean().default(false).describe(ONE_WAY),
  }),
  keys({ ...at, do: z.literal("heal").describe("Restore all links that the timeline has cut") }),
  keys({
    ...at,
    do: z.literal("mark").describe("Write a label to the log"),
    label: text.describe("Text of the label"),
  }),
]);

export type RawTimelineEntry = z.output<typeof timelineSchema>;

/** Random commands, which each seed draws. */
export const operatorSchema = keys({
  from: duration.describe("Time of the first command at the earliest"),
  until: duration.describe("Time of the last command at the latest"),
  count: countSpan.describe("Number of commands, or a range from which each seed draws it"),
  do: oneOrMore(z.enum([...SYSTEMCTL_VERBS, ...FLEETCTL_ACTIONS])).describe(
    "Commands of systemctl such as restart, or of fleetctl such as fleet-stop; each seed draws from them",
  ),
  units: oneOrMore(text).describe("Units, such as web@{1..3}.service; each command is for one"),
  hosts: hosts.optional().describe("Hosts for systemctl; each command runs on one"),
});

export type RawOperator = z.output<typeof operatorSchema>;

const interval = "An interval such as 5m..10m, or 5m.. for the rest of the run";

const steps = z
  .array(z.string().regex(/^[a-z-]+( [a-z-]+)?$/, "a word, and a result for a failure"))
  .max(1_000);

/** One expectation. The first key that is present says what it checks. */
export const expectSchema = keys({
  leader: text
    .optional()
    .describe("exactly-one, none, or the host of the etcd member that leads a quorum"),
  unit: text
    .optional()
    .describe("Units by name or glob; needs active, copies, spread, states or jobs"),
  active: countOrAll
    .optional()
    .describe("Number of active units; a unit that is active on two hosts counts twice"),
  copies: countSpan.optional().describe("Number of hosts on which one and the same unit is active"),
  spread: countSpan.optional().describe("Number of hosts on which any of the units is active"),
  states: steps
    .optional()
    .describe("The states that the unit enters on each host, in order; needs during"),
  jobs: steps
    .optional()
    .describe("The jobs that end for the unit on each host, in order; needs during"),
  on: hosts.optional().describe("Count on these hosts only"),
  keys: text.optional().describe("Keys of etcd's v2 store, by name or glob; needs count"),
  value: z.string().max(4_096).optional().describe("Count only keys with this value (glob)"),
  containers: text.optional().describe("Running containers, by name or glob; needs count"),
  errors: countSpan.optional().describe("Failed requests of users; needs during"),
  requests: countSpan
    .optional()
    .describe("Requests that etcd members receive over the network; needs during"),
  facts: text
    .optional()
    .describe("Kind of log record, such as host.rebooting; needs count, during"),
  of: text.optional().describe("Count only facts about these units (glob)"),
  hosts_on: version.optional().describe("Hosts that run this OS release"),
  count: countOrAll.optional().describe("How many"),
  hosts_down: countSpan.optional().describe("Hosts that have booted before and are not running"),
  members: countSpan.optional().describe("Voting members of the etcd cluster"),
  lock_holders: countSpan.optional().describe("Hosts that hold a reboot lock"),
  quorum: z.enum(["held", "lost"]).optional().describe("Whether etcd has a quorum"),
  terms: countSpan.optional().describe("Number of new Raft terms; needs during"),
  led: openShareSpan.optional().describe("Share of the time with a leader; needs during"),
  outage: openDurationSpan
    .optional()
    .describe("Longest time without a successful write of the probe; needs during"),
  invariant: text.optional().describe("Name of an invariant; needs is"),
  is: z.enum(["held", "violated"]).optional().describe("Whether the invariant holds"),
  by: duration.optional().describe("True at some time up to this one"),
  at: duration.optional().describe("True at this time"),
  during: text.optional().describe(`True throughout the interval. ${interval}`),
  within: text.optional().describe(`True at some time in the interval. ${interval}`),
});

export type RawExpectation = z.output<typeof expectSchema>;
