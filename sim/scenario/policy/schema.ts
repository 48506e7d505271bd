import * as z from "zod";
import type { Micros } from "../../../core/kernel/index.js";
import {
  count,
  countOrShare,
  duration,
  durationSpan,
  hosts,
  keys,
  longText,
  oneOrMore,
  positiveDuration,
  share,
  text,
} from "../schema/fields.js";
import { healthySchema, rebootSchema } from "../schema/reboot.js";
import { policyFields } from "../schema/update.js";
import { controllerFields } from "./controller.js";

const command = longText.regex(/\S/, "a command");

const gateFields = {
  unit: oneOrMore(text).optional().describe("Units that must be active"),
  port: oneOrMore(z.int().min(1).max(65_535)).optional().describe("TCP ports that must listen"),
  url: oneOrMore(text).optional().describe("URLs that must reply without an error"),
  command: oneOrMore(text).optional().describe("Commands that must succeed"),
};

const healthFields = {
  ...gateFields,
  ignore: oneOrMore(z.union([z.int().min(1).max(65_535), text]))
    .optional()
    .describe(
      "Units, programs, ports, addresses, routes and mounts that may be gone after the update",
    ),
  for: duration.optional().describe("How long this must be so without a break. Default: 0"),
  tries: z
    .int()
    .min(1)
    .max(30)
    .optional()
    .describe("Probes of a gate that must fail in a row, a second apart. Default: 3"),
  within: positiveDuration
    .optional()
    .describe("Time from the boot after which the update has failed. Default: 5m"),
  otherwise: z
    .enum(["rollback", "halt"])
    .optional()
    .describe("What happens to the host then. Default: rollback"),
};

const hooks = oneOrMore(
  z.union([command, keys({ local: command.describe("Runs where the driver runs") })]),
).optional();

/** Keys of `reboot` for the controller of `orrery rollout`. */
const driverFields = {
  max_reboots: countOrShare.optional().describe("Hosts that may update at once. Default: 1"),
  quorum_gate: z.boolean().optional().describe("Whether etcd must keep its quorum. Default: true"),
  blocked_after: positiveDuration
    .optional()
    .describe("How long the rollout waits for the quorum or a group before it halts. Default: 10m"),
  groups: z
    .record(
      text,
      keys({
        hosts: hosts.optional().describe("Names, globs or groups. Default: the group of that name"),
        min: countOrShare.optional().describe("Hosts that must stay healthy and in service"),
        healthy: keys(gateFields).optional().describe("Gates for these hosts only"),
      }),
    )
    .optional()
    .describe("Groups of hosts with a minimum, or with gates of their own"),
  last: command.optional().describe("A command that succeeds on the hosts that go last"),
  before: hooks.describe("Commands that take a host out of service"),
  booted: hooks.describe("Commands between the boot of a host and its gates"),
  after: hooks.describe("Commands that take a host back into service"),
  confirm_within: positiveDuration
    .optional()
    .describe(
      "How long a host with the guard unit waits for a driver before it boots the old slot",
    ),
};

const soak = duration
  .optional()
  .describe(
    "How long a wave runs the release before the next opens. Default: the time between them",
  );

/** Keys that may be at the top of the file or under `update`. */
const paceFields = { ...policyFields, max_updates_per_period: count.optional(), soak };

export type Pace = z.output<z.ZodObject<typeof paceFields>>;

/** Everything that a policy can say. */
export const policySchema = keys({
  family: z.enum(["coreos", "flatcar", "fedora-coreos", "bottlerocket"]).default("coreos"),
  ...paceFields,
  update: keys({ ...paceFields, groups: z.record(text, keys(paceFields)).prefault({}) }).prefault(
    {},
  ),
  install: command.optional(),
  back: command.optional(),
  confirm: command.optional(),
  version: command.optional(),
  reboot: keys({
    ...rebootSchema.shape,
    strategy: z.enum(["reboot", "etcd-lock", "rolling", "driver"]).optional(),
    ...controllerFields,
    ...driverFields,
    healthy: keys({ ...healthFields, key: healthySchema.shape.key }).optional(),
  }).prefault({}),
  times: keys({
    download: durationSpan.optional(),
    install: durationSpan.optional(),
    drain: durationSpan.optional(),
    reboot: durationSpan.optional(),
    pod_start: durationSpan.optional(),
    pod_stop: durationSpan.optional(),
    warm_up: durationSpan.optional(),
    endpoints: durationSpan.optional(),
  }).prefault({}),
  fails: keys({ rollback: share.optional(), no_boot: share.optional() }).optional(),
});

export type WrittenPolicy = z.output<typeof policySchema>;

const { max_updates_per_period, period, waves, throttle, halt, safe_mode } = policyFields;
const { window_start, window_length, timezone, wait, lock_expires } = rebootSchema.shape;

/** The keys that a driver obeys, without `reboot:` around them. The action `rollout` of scenarios has them so. */
export const driverKeys = {
  max_updates_per_period,
  period,
  update_timeout: positiveDuration
    .optional()
    .describe("When a host that doesn't answer counts as silent. Default: 15m"),
  waves,
  throttle,
  soak,
  halt,
  safe_mode,
  window_start,
  window_length,
  timezone,
  healthy: keys(healthFields)
    .optional()
    .describe("What must work on a host before its slot is marked good"),
  wait: wait.describe("How much longer a host must be healthy"),
  lock_expires: lock_expires.describe(
    "When the claim of a driver that is gone expires. Default: 30s",
  ),
  ...driverFields,
  drain: controllerFields.drain.describe("How the nodes of Kubernetes are drained"),
};

export type DriverRules = z.output<z.ZodObject<typeof driverKeys>>;

/** How long things take, as far as the file says. */
export interface PolicyTimes {
  readonly download?: { readonly low: Micros; readonly high: Micros } | undefined;
  readonly install?: { readonly low: Micros; readonly high: Micros } | undefined;
  readonly drain?: { readonly low: Micros; readonly high: Micros } | undefined;
  readonly reboot?: { readonly low: Micros; readonly high: Micros } | undefined;
  readonly pod_start?: { readonly low: Micros; readonly high: Micros } | undefined;
  readonly pod_stop?: { readonly low: Micros; readonly high: Micros } | undefined;
  /** What an application needs after the boot, unless it is restored from a checkpoint. */
  readonly warm_up?: { readonly low: Micros; readonly high: Micros } | undefined;
  /** Until each node knows of a change of the pods of a Service. */
  readonly endpoints?: { readonly low: Micros; readonly high: Micros } | undefined;
}
