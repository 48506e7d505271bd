import { z } from "zod";
import { MINUTE } from "../../../core/kernel/index.js";
import {
  DEFAULT_DRIVER_POLICY,
  type DriverPolicy,
  type Gate,
} from "../../../core/rollout/index.js";
import { parseWindow } from "../../../core/update/index.js";
import {
  duration,
  durationSpan,
  hosts,
  keys,
  oneOrMore,
  positiveCount,
  positiveCountSpan,
  positiveDuration,
  positiveDurationSpan,
  release,
  share,
  text,
} from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { policyFields } from "../schema/update.js";
import { defineAction, type EntryContext } from "./define.js";

const healthy = keys({
  unit: oneOrMore(text).default([]).describe("Units that must be active, by name or glob"),
  port: z.int().min(1).max(65_535).optional().describe("Port on which a container must reply"),
  for: duration.optional().describe("How long this must be so without a break. Default: 0"),
  within: positiveDuration
    .optional()
    .describe("Time from the boot after which the update has failed. Default: 5m"),
  otherwise: z
    .enum(["rollback", "halt"])
    .optional()
    .describe("What happens to the host then. Default: rollback"),
});

const { max_updates_per_period, waves, throttle, halt } = policyFields;

const policyKeys = {
  max_updates_per_period,
  period: positiveDuration.optional().describe("Length of that period. Default: 1m"),
  update_timeout: positiveDuration
    .optional()
    .describe("When a host that doesn't answer counts as silent. Default: 15m"),
  waves,
  throttle,
  halt,
  max_reboots: positiveCount.optional().describe("Hosts that may update at once. Default: 1"),
  window_start: text.optional().describe("Start of the reboot window in UTC, such as Sat 22:00"),
  window_length: text.optional().describe("Length of the reboot window, such as 8h"),
  healthy: healthy.prefault({}).describe("What must work on a host before its slot is marked good"),
};

type RawPolicy = z.output<z.ZodObject<typeof policyKeys>>;

const gateJson: z.ZodType<Gate> = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("unit"), unit: json.text }),
  z.strictObject({ kind: z.literal("port"), port: json.count }),
  z.strictObject({ kind: z.literal("url"), url: json.text }),
  z.strictObject({ kind: z.literal("command"), command: json.text }),
]);

const count = json.count.exactOptional();

const policyJson: z.ZodType<DriverPolicy> = z.strictObject({
  waves: z.array(
    z.strictObject({ at: json.micros, share: json.ppm, machines: json.texts.exactOptional() }),
  ),
  throttle: z.strictObject({ over: json.duration, from: json.ppm }).nullable(),
  maxPerPeriod: json.count.nullable(),
  period: json.duration,
  maxReboots: json.count,
  window: z
    .strictObject({ dayOfWeek: z.int(), hour: z.int(), minute: z.int(), lengthNs: z.number() })
    .nullable(),
  zone: json.zoneTable,
  keepsQuorum: z.boolean(),
  gates: z.array(gateJson),
  healthyFor: json.micros,
  healthyWithin: json.micros,
  otherwise: z.enum(["rollback", "halt"]),
  halt: z.strictObject({ failures: count, rate: count, silent: count }),
  silentAfter: json.duration,
  blockedAfter: json.duration,
  claimExpires: json.duration,
  poll: json.duration,
});

/** `orrery rollout --apply`. */
export const rollout = defineAction({
  kinds: ["rollout"],
  about: "Start a driver with the controller of `orrery rollout`",
  keys: {
    to: release.optional().describe("Release to install. Default: only reboot hosts that need it"),
    hosts: hosts.default(["*"]).describe("Hosts of the rollout. Default: all"),
    retry: z.boolean().default(false).describe("Try again where the release has failed before"),
    ...policyKeys,
    delay: durationSpan.prefault("20ms..200ms").describe("Time that a command on a host takes"),
    lose: share.prefault("0%").describe("Share of the commands that are lost, or whose reply is"),
    killed_after: positiveCountSpan
      .optional()
      .describe("Number of steps after which the driver is killed, or a range. Default: never"),
    again_after: positiveDurationSpan
      .optional()
      .describe("Time until a driver that was killed or met another one is run again"),
  },
  fields: {
    /** "" to only reboot. */
    to: json.text,
    hosts: json.nodes,
    retry: z.boolean(),
    policy: policyJson,
    delay: json.positiveSpan,
    losePpm: json.ppm,
    killedAfter: json.positiveSpan.optional(),
    againAfter: json.positiveSpan.optional(),
    skipsWaits: z.literal(true).optional(),
  },
  resolve: (entry, context) => ({
    to: entry.to === undefined ? "" : context.names.release([...context.path, "to"], entry.to),
    policy: resolvePolicy(entry, context),
    losePpm: entry.lose,
    killedAfter: entry.killed_after,
    againAfter: entry.again_after,
  }),
  perform: (action, _, operator) => operator.drivers.start(action),
});

/** Ctrl-C, or the end of the operator's computer. */
export const endRollout = defineAction({
  kinds: ["stop-rollout", "kill-rollout"],
  about: "Stop the drivers of all rollouts as Ctrl-C does, or kill them",
  keys: {},
  fields: {},
  perform: ({ kind }, _, { drivers }) => drivers.end(kind === "kill-rollout" ? "kill" : "stop"),
});

function resolvePolicy(raw: RawPolicy, context: EntryContext): DriverPolicy {
  const usual = DEFAULT_DRIVER_POLICY;
  const { names, path } = context;
  const { unit, port, ...health } = raw.healthy;
  const halts = Object.entries(raw.halt ?? {}).filter(([, value]) => value !== undefined);
  return {
    ...usual,
    waves: (raw.waves ?? []).map(({ at, share: part, hosts: only }, i) => {
      if (only === undefined) return { at, share: part };
      const nodes = names.hostList([...path, "waves", i, "hosts"], only);
      return { at, share: part, machines: nodes.map((node) => names.hosts[node]?.name ?? "") };
    }),
    throttle: raw.throttle ?? null,
    maxPerPeriod: raw.max_updates_per_period ?? null,
    period: raw.period ?? MINUTE,
    maxReboots: raw.max_reboots ?? usual.maxReboots,
    window: resolveWindow(raw, context),
    gates: [
      ...unit.map((name) => ({ kind: "unit", unit: name }) as const),
      ...(port === undefined ? [] : [{ kind: "port", port } as const]),
    ],
    healthyFor: health.for ?? usual.healthyFor,
    healthyWithin: health.within ?? usual.healthyWithin,
    otherwise: health.otherwise ?? usual.otherwise,
    // A rate replaces the limit of one failure.
    halt: {
      ...(raw.halt?.rate === undefined ? usual.halt : { silent: 1 }),
      ...Object.fromEntries(halts),
    },
    silentAfter: raw.update_timeout ?? usual.silentAfter,
  };
}

function resolveWindow(raw: RawPolicy, { source, path }: EntryContext): DriverPolicy["window"] {
  const { window_start: start, window_length: length } = raw;
  if (start === undefined && length === undefined) return null;
  const parsed = parseWindow(start ?? "", length ?? "");
  if (parsed.ok) return parsed.window;
  const expected = "window_start such as 04:00 or Sat 22:00, and window_length such as 8h";
  source.report(path, "E_SCENARIO_VALUE", parsed.error, expected, "Correct the window.");
  return null;
}
