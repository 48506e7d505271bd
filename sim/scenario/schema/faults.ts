import * as z from "zod";
import { FAULT_ROWS, type FaultKind, type FaultRow } from "../fault-kinds/index.js";
import {
  countSpan,
  duration,
  hosts,
  keys,
  oneOrMore,
  positiveDuration,
  positiveDurationSpan,
  share,
  text,
  unionOf,
} from "./fields.js";

const timed = {
  id: z
    .int()
    .min(0)
    .max(1_000_000)
    .optional()
    .describe("Number of the fault for --faults. Default: its place in the list"),
  at: duration.describe("When the fault begins, from the start of the run"),
  for: positiveDuration.describe("How long the fault lasts"),
};

const AIMS = ["leader", "candidate", "writer", "follower"] as const;
const aimed = {
  aim: z
    .enum(AIMS)
    .optional()
    .describe("Affect this etcd member instead, if there is one when the fault begins"),
  when: text
    .optional()
    .describe(
      "Begin at the first such fact of the host from `at` on, such as lock.acquired or update.status FINALIZING",
    ),
  wait: duration.optional().describe("Time from that fact to the fault. Default: 0"),
};

/** Returns the keys of parameters with their schemas, for a plan or a budget. */
function keysOf(parameters: FaultRow<FaultKind>["parameters"], form: "plan" | "budget") {
  return Object.fromEntries(
    Object.values(parameters).map((each) => [
      form === "plan" ? each.key : (each.budgetKey ?? each.key),
      each[form],
    ]),
  );
}

/** A fault of a plan, with the keys of its kind. */
export type RawFault = z.output<z.ZodObject<typeof timed & typeof aimed>> & {
  readonly kind: string;
  readonly [key: string]: unknown;
};

/** One fault of an explicit plan. */
export const faultSchema = unionOf<RawFault>(
  "kind",
  FAULT_ROWS.map((row) =>
    keys({
      ...timed,
      kind: z.literal(row.kind).describe(row.about),
      ...row.on.keys,
      ...keysOf(row.on.parameters, "plan"),
      ...(row.aims ? aimed : {}),
      ...keysOf(row.parameters, "plan"),
    }),
  ),
);

const allowance = {
  count: countSpan.describe("How many faults of this kind a plan contains"),
  for: positiveDurationSpan.describe("How long each fault lasts"),
};
const onHosts = {
  hosts: hosts.optional().describe("Hosts that may be affected. Default: all"),
};
const aims = {
  aim: oneOrMore(z.enum([...AIMS, "any"]))
    .optional()
    .describe("Etcd members of which each fault looks for one when it begins; any: the drawn host"),
};

/** The entry of a budget for one kind, with the keys of that kind. */
export type RawAllowance = z.output<z.ZodObject<typeof allowance & typeof onHosts & typeof aims>> &
  Readonly<Record<string, unknown>>;

const allowances: Record<never, never> = Object.fromEntries(
  FAULT_ROWS.map((row) => [
    row.kind,
    keys({
      ...allowance,
      ...(row.on.draw === undefined ? {} : onHosts),
      ...(row.aims ? aims : {}),
      ...keysOf({ ...row.on.parameters, ...row.parameters }, "budget"),
    })
      .optional()
      .describe(row.aboutBudget ?? row.about),
  ]),
);

/** Limits from which each seed draws a fault plan. */
export const budgetSchema = keys({
  from: duration.prefault("0").describe("Earliest start of a fault"),
  until: duration.optional().describe("Latest end of a fault. Default: the end of the run"),
  keep: z
    .enum(["quorum", "nothing"])
    .default("quorum")
    .describe("quorum: never affect so many of the first etcd members that they lose their quorum"),
  swarm: z
    .boolean()
    .default(false)
    .describe("Each seed leaves out a random half of the kinds, so that runs differ more"),
  lasting: share
    .prefault("0%")
    .describe(
      "Probability that a crash, pause, kill, hang, disk failure or partition lasts to the end",
    ),
  hosts_at_once: z
    .int()
    .min(0)
    .max(10_000)
    .optional()
    .describe("Maximum number of hosts that may be unavailable at the same time"),
  ...allowances,
  // The message about an unknown key names only the first keys, and the kinds matter more.
  early: share
    .prefault("0%")
    .describe(
      "Probability that all faults of a seed begin soon after from, for a protocol that does its work at its start",
    ),
  except: oneOrMore(z.enum(FAULT_ROWS.map(({ kind }) => kind)))
    .optional()
    .describe("Kinds of faults that no seed has, and that no nemesis or moving outage makes"),
  optional: z
    .boolean()
    .default(false)
    .describe("A check may pass although some of the kinds never strike"),
});

export const faultsSchema = keys({
  plan: z.array(faultSchema).max(10_000).optional().describe("The faults of every run"),
  budget: budgetSchema.optional().describe("Limits within which each seed draws its own faults"),
});

export type RawBudget = z.output<typeof budgetSchema>;
