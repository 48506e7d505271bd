import { z } from "zod";
import type { DrainPolicy, DriverPolicy } from "../../../core/rollout/index.js";
import * as json from "../schema/json-fields.js";

const machines = json.texts.exactOptional();
const count = json.count.exactOptional();

const gate = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("unit"), unit: json.text, machines }),
  z.strictObject({ kind: z.literal("port"), port: json.count, machines }),
  z.strictObject({ kind: z.literal("url"), url: json.text, machines }),
  z.strictObject({ kind: z.literal("command"), command: json.text, machines }),
]);

const hooks = z
  .array(z.strictObject({ command: json.text, where: z.enum(["host", "local"]) }))
  .exactOptional();

/** The policy of a driver, as log headers store it. */
export const driverPolicyJson: z.ZodType<DriverPolicy> = z.strictObject({
  waves: z.array(z.strictObject({ at: json.micros, share: json.ppm, machines })),
  throttle: z.strictObject({ over: json.duration, from: json.ppm }).nullable(),
  maxPerPeriod: json.count.nullable(),
  period: json.duration,
  maxReboots: json.count,
  window: z
    .strictObject({ dayOfWeek: z.int(), hour: z.int(), minute: z.int(), lengthNs: z.number() })
    .nullable(),
  zone: json.zoneTable,
  keepsQuorum: z.boolean(),
  gates: z.array(gate),
  healthyFor: json.micros,
  healthyWithin: json.micros,
  otherwise: z.enum(["rollback", "halt"]),
  halt: z.strictObject({ failures: count, rate: count, silent: count }),
  silentAfter: json.duration,
  blockedAfter: json.duration,
  claimExpires: json.duration,
  poll: json.duration,
  soak: json.micros.exactOptional(),
  groups: z
    .array(z.strictObject({ name: json.text, machines: json.texts, min: json.count }))
    .exactOptional(),
  before: hooks,
  after: hooks,
  confirmWithin: json.duration.exactOptional(),
});

export const drainJson: z.ZodType<DrainPolicy> = z.strictObject({
  timeout: json.duration.nullable(),
  afterTimeout: z.enum(["retry", "reboot", "skip", "stop"]),
  force: z.boolean(),
  deleteEmptyDirData: z.boolean(),
});
