import * as z from "zod";
import {
  ACTION_ROWS,
  FLEETCTL_ACTIONS,
  type RawTimelineEntry,
  SYSTEMCTL_VERBS,
} from "../actions/index.js";
import {
  countOrAll,
  countSpan,
  duration,
  hosts,
  keys,
  oneOrMore,
  openDurationSpan,
  openShareSpan,
  release,
  text,
  unionOf,
} from "./fields.js";

/** One action at one time. */
export const timelineSchema = unionOf<RawTimelineEntry>(
  "do",
  ACTION_ROWS.map((row) =>
    keys({
      at: duration.describe("When it happens, from the start of the run"),
      do: z.literal(row.kinds).describe(row.about),
      ...row.keys,
    }),
  ),
);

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
  hosts_on: release.optional().describe("Hosts that run this OS release"),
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
