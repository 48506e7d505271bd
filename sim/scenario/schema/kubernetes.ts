import * as z from "zod";
import { CONTROLLER_NAMES } from "../../../core/models/drain-controller/index.js";
import {
  count,
  durationSpan,
  hosts,
  keys,
  name,
  oneOrMore,
  positiveDuration,
  size,
  text,
} from "./fields.js";

/** In the order of their numbers. */
export const WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] as const;

const cpu = z.union([
  z.number().min(0).max(100_000),
  z.string().regex(/^\d{1,8}m$/, "cores such as 2, 0.5 or 500m"),
]);

const amountFrom = (least: number) =>
  z.union([
    z.int().min(least).max(1_000_000),
    z.string().regex(/^(?:100|\d{1,2})%$/, "a number, or a share such as 25%"),
  ]);

const workloadSchema = keys({
  kind: z
    .enum(["deployment", "statefulset", "pod"])
    .default("deployment")
    .describe("What replaces its pods. Nothing replaces those of the kind pod"),
  replicas: count.prefault(1).describe("Number of pods"),
  failing: count.prefault(0).describe("How many of them never get ready"),
  cpu: cpu.default(0).describe("Cores that each pod requests"),
  memory: size.optional().describe("Memory that each pod requests"),
  hosts: hosts.optional().describe("Hosts on which its pods may run. Default: all nodes"),
  one_per: z.enum(["host", "zone"]).optional().describe("Required anti-affinity between its pods"),
  budget: keys({
    min_available: amountFrom(0).optional().describe("Pods that must stay ready, or their share"),
    max_unavailable: amountFrom(0).optional().describe("Pods that may be away, or their share"),
  })
    .optional()
    .describe("Its PodDisruptionBudget"),
});

export const kubernetesSchema = keys({
  nodes: hosts.optional().describe("Hosts that are nodes. Default: all, or those of the snapshot"),
  cpu: cpu.optional().describe("Allocatable cores of each node. Default: 4"),
  memory: size.optional().describe("Allocatable memory of each node. Default: 16GiB"),
  workloads: z.record(name, workloadSchema).default({}).describe("Workloads, by name"),
  snapshot: text
    .optional()
    .describe("File with nodes, pods and budgets, as `orrery scenario from` writes it"),
  pod_start: durationSpan.prefault("10s..30s").describe("Time until a new pod is ready"),
  pod_stop: durationSpan.prefault("1s..10s").describe("Time until an evicted pod is gone"),
  controller: z.enum(CONTROLLER_NAMES).default("kured").describe("What drains and reboots nodes"),
  max_reboots: amountFrom(1).optional().describe("Nodes of a pool at once, or their share"),
  period: positiveDuration.optional().describe("How often the controller looks for work"),
  lock_expires: positiveDuration
    .optional()
    .describe("Time after which a node loses its lock, as with --lock-ttl. Default: never"),
  days: oneOrMore(z.enum(WEEKDAYS)).optional().describe("Days on which the window opens"),
  window_start: z
    .string()
    .regex(/^(?:[01]?\d|2[0-3]):[0-5]\d$/, "a time of day such as 22:00")
    .optional()
    .describe("Time at which it opens. Default: 00:00"),
  window_length: positiveDuration.optional().describe("Its length. Default: until midnight"),
  timezone: text.optional().describe("Time zone of the window, such as Europe/Berlin"),
  drain: keys({
    timeout: positiveDuration.optional().describe("Time after which a drain has failed"),
    // biome-ignore lint/suspicious/noThenProperty: a key of the file, whose value is no function
    then: z
      .enum(["retry", "reboot", "skip", "stop"])
      .optional()
      .describe("What follows a drain that has failed"),
    force: z.boolean().optional().describe("Whether pods that nothing replaces are evicted"),
  })
    .default({})
    .describe("Where drains differ from the controller's defaults"),
  stuck_after: positiveDuration
    .prefault("1h")
    .describe("A drain or a lock that lasts longer violates an invariant"),
});

export type RawKubernetes = z.output<typeof kubernetesSchema>;
