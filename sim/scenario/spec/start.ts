import * as z from "zod";
import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { SlotHealth } from "../../../core/models/update/index.js";
import type { Claim, Note } from "../../../core/operate/rollout/index.js";
import { hosts, keys, oneOrMore, positiveDuration, release, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";

/** The state in which a run begins. A hidden warm-up reaches it. */
export interface StartSpec {
  /** Length of the warm-up. */
  readonly warmUp: Micros;
  /** Hosts whose members lead their etcd clusters. */
  readonly leaders: readonly NodeIndex[];
  readonly down: readonly NodeIndex[];
  /** Hosts that run, but that operators and rollouts cannot reach. */
  readonly unreachable: readonly NodeIndex[];
  /** Machine IDs that hold a reboot lock, by the lock's group. */
  readonly locks: readonly { readonly group: string; readonly holders: readonly string[] }[];
  /** Units of fleet that run, and where. */
  readonly units: readonly { readonly unit: string; readonly host: NodeIndex }[];
  readonly hosts: readonly HostStart[];
}

/** The state in which one host begins. */
export interface HostStart {
  readonly host: NodeIndex;
  /** In the order of the disk. One of them is booted. */
  readonly slots: readonly SlotStart[];
  readonly needsReboot: boolean;
  readonly isEtcdStopped: boolean;
  /** What an earlier rollout has left on the host. Only rehearsals set them. */
  readonly note?: Note | undefined;
  readonly claim?: Claim | undefined;
}

export interface SlotStart {
  /** Null for the usual name. */
  readonly name: string | null;
  /** Null if the slot is empty. */
  readonly version: string | null;
  readonly state: SlotHealth;
  readonly isBooted: boolean;
  readonly isNext: boolean;
}

const health = z.enum(["good", "trying", "bad"]);

const slotSchema = keys({
  name: text.optional().describe("What commands on the host call it, such as rootfs.0"),
  version: release.optional().describe("Its release. Default: os.version if it is booted"),
  state: health
    .optional()
    .describe("trying: no boot was marked good. bad: never booted. Default: good, unless empty"),
  booted: z.boolean().default(false).describe("Whether the host runs it"),
  next: z.boolean().default(false).describe("Whether it boots next. Default: the booted one"),
});

const hostSchema = keys({
  slots: z.array(slotSchema).min(1).max(2).optional().describe("The slots, in their order"),
  staged: release.optional().describe("Instead of slots: a release that waits for the reboot"),
  needs_reboot: z.boolean().default(false).describe("Whether /run/reboot-required exists"),
  etcd: z.enum(["running", "stopped"]).default("running").describe("The host's etcd"),
});

/** The section `start` of a scenario file. */
export const startSchema = keys({
  leader: oneOrMore(text).default([]).describe("Host whose etcd member leads; one per cluster"),
  down: hosts.default([]).describe("Hosts that are switched off, until power-on"),
  unreachable: hosts.default([]).describe("Hosts that run, but that operators cannot reach"),
  lock_holders: oneOrMore(text)
    .default([])
    .describe("Hosts that hold their reboot lock, or machine IDs of hosts that are gone"),
  units: z.record(text, text).default({}).describe("Units of fleet, each with its host"),
  hosts: z.record(text, hostSchema).default({}).describe("Slots and more, by host, group or glob"),
  warm_up: positiveDuration
    .optional()
    .describe("Simulated time in which this state must be reached. Default: about 30s"),
});

export type RawStart = z.output<typeof startSchema>;

/** Schema for log headers. */
export const startJson: z.ZodType<StartSpec> = z.strictObject({
  warmUp: json.duration,
  leaders: json.nodes,
  down: json.nodes,
  unreachable: json.nodes,
  locks: z.array(z.strictObject({ group: json.text, holders: json.texts })),
  units: z.array(z.strictObject({ unit: json.text, host: json.node })),
  hosts: z.array(
    z.strictObject({
      host: json.node,
      slots: z.array(
        z.strictObject({
          name: json.text.nullable(),
          version: json.text.nullable(),
          state: health,
          isBooted: z.boolean(),
          isNext: z.boolean(),
        }),
      ),
      needsReboot: z.boolean(),
      isEtcdStopped: z.boolean(),
      // Only the controller reads it.
      note: z.custom<Note>((value) => typeof value === "object" && value !== null).optional(),
    }),
  ),
});

/** Returns all hosts that a start names. */
export function hostsOfStart(start: StartSpec): readonly NodeIndex[] {
  const placed = [...start.units, ...start.hosts].map(({ host }) => host);
  return [...start.leaders, ...start.down, ...start.unreachable, ...placed];
}
