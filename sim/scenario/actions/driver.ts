import * as z from "zod";
import { drainJson, driverPolicyJson } from "../policy/driver-json.js";
import { resolveDrain, resolveDriverPolicy } from "../policy/driver-policy.js";
import { driverKeys } from "../policy/schema.js";
import {
  durationSpan,
  hosts,
  positiveCountSpan,
  positiveDurationSpan,
  release,
  share,
} from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

/** Nothing branches on it. The log records the whole action, so without it the hash of each run with a rollout would change. */
const REVISION = 4;

/** Absent unless it is set, so that older logs keep their headers. */
const flag = z.literal(true).optional();

/** `orrery rollout --apply`. */
export const rollout = defineAction({
  kinds: ["rollout"],
  about: "Start a driver with the controller of `orrery rollout`",
  keys: {
    to: release.optional().describe("Release to install. Default: only reboot hosts that need it"),
    hosts: hosts.default(["*"]).describe("Hosts of the rollout. Default: all"),
    retry: z.boolean().default(false).describe("Try again where the release has failed before"),
    limit: hosts
      .optional()
      .describe("Hosts that may change. The others are only looked at. Default: all"),
    back: z
      .boolean()
      .optional()
      .describe("Hosts that run `to`, or else the last release, boot the slot that they have kept"),
    allow_downgrade: z
      .boolean()
      .optional()
      .describe("Also install it on hosts with a newer release"),
    guard: z
      .boolean()
      .optional()
      .describe("The images boot the old slot if no driver confirms in time"),
    forecast: z
      .boolean()
      .optional()
      .describe("Drain nodes, and cordon none whose drain would hang, as with `--context`"),
    ...driverKeys,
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
    policy: driverPolicyJson,
    delay: json.positiveSpan,
    losePpm: json.ppm,
    revision: z.int().optional(),
    killedAfter: json.positiveSpan.optional(),
    againAfter: json.positiveSpan.optional(),
    skipsWaits: flag,
    simulatesWaitsFor: json.micros.optional(),
    limit: json.someNodes,
    back: flag,
    allowsDowngrade: flag,
    guard: flag,
    drain: drainJson.optional(),
  },
  resolve(entry, { source, path, names, date }, { hosts: nodes = [], limit = [] }) {
    const namesOf = (some: readonly number[]) => some.map((node) => names.hosts[node]?.name ?? "");
    const [outside] = namesOf(limit.filter((node) => !nodes.includes(node)));
    if (outside !== undefined) {
      source.report(
        [...path, "limit"],
        "E_SCENARIO_VALUE",
        `"${outside}"`,
        "hosts of the rollout",
        "Add it to hosts.",
      );
    }
    const drain = resolveDrain(source, [...path, "drain"], entry.drain);
    return {
      to: entry.to === undefined ? "" : names.release([...path, "to"], entry.to),
      policy: resolveDriverPolicy(entry, {
        source,
        pathOf: (key) => [...path, key],
        hosts: namesOf(nodes),
        limit: limit.length || undefined,
        named: (patterns, at) => namesOf(names.hostList(at, patterns)),
        start: date,
      }),
      losePpm: entry.lose,
      revision: REVISION,
      killedAfter: entry.killed_after,
      againAfter: entry.again_after,
      back: entry.back || undefined,
      allowsDowngrade: entry.allow_downgrade || undefined,
      guard: entry.guard || undefined,
      drain: entry.forecast ? { ...drain, forecasts: true as const } : entry.drain && drain,
    };
  },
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
