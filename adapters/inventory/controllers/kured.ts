import { SECOND } from "../../../core/kernel/index.js";
import { CONTROLLERS, ONE_POOL } from "../../../core/models/drain-controller/index.js";
import { KUBECTL_DRAIN, NODE_NAME, type Selector } from "../../../core/models/kubernetes/index.js";
import { type Field, isObject } from "../field.js";
import { Flags } from "./flags.js";
import { type FoundController, type Program, sourceOf } from "./found.js";
import { readCount, readDuration, readSelectorText, readSwitch, readWindow } from "./values.js";

const SWITCHES = /^(force-reboot|annotate-nodes|alert-firing-only|alert-filter-match-only)$/;

/** @param without - nodes on which its pod doesn't run */
export function readKured(
  { container, object }: Program,
  without: readonly string[],
): FoundController {
  const flags = new Flags(container, "KURED_", SWITCHES);
  const preset = CONTROLLERS.kured;
  const podSelector = flags.all("drain-pod-selector").slice(-1).flatMap(readSelectorText);
  const lock = flags.get("lock-annotation")?.text ?? "weave.works/kured-node-lock";
  const selector: Selector =
    without.length === 0 ? [] : [{ key: NODE_NAME, operator: "NotIn", values: without }];
  const max = { value: readCount(flags.get("concurrency")) ?? 1, isPercent: false };
  const settings = {
    ...preset,
    period: readDuration(flags.get("period")) || preset.period,
    pools: [{ ...ONE_POOL, selector, max }],
    holders: holdersIn(object.get("metadata", "annotations", lock)),
    blockingPods: flags.all("blocking-pod-selector").map(readSelectorText),
    window: readWindow(flags.all("reboot-days"), flags.get("start-time"), flags.get("end-time")),
    drainDelay: readDuration(flags.get("drain-delay")) ?? 0,
    drain: {
      ...(preset.drain ?? KUBECTL_DRAIN),
      podSelector,
      skipsStuckPods: (readCount(flags.get("skip-wait-for-delete-timeout")) ?? 0) > 0,
    },
    // Up to 1.21 its library paused between evictions.
    evictionRetry: /:v?1\.(\d|1\d|2[01])\./.test(container.get("image").text())
      ? 5 * SECOND
      : preset.evictionRetry,
    drainTimeout: readDuration(flags.get("drain-timeout")) || null,
    afterTimeout: readSwitch(flags.get("force-reboot")) ? ("reboot" as const) : preset.afterTimeout,
    rebootDelay: readDuration(flags.get("reboot-delay")) ?? 0,
    releaseDelay: readDuration(flags.get("lock-release-delay")) ?? 0,
    lockTtl: readDuration(flags.get("lock-ttl")) || null,
  };
  const alerts = flags.get("prometheus-url") === undefined ? [] : ["it waits while alerts fire"];
  return {
    source: sourceOf(object, "DaemonSet"),
    settings,
    timeZones: { "": flags.get("time-zone")?.text ?? "UTC" },
    doubts: [...flags.doubts, ...alerts],
  };
}

/** The annotation is one lock, or with a higher concurrency a list of them. kured can't take a lock that it can't read. */
function holdersIn(annotation: Field): string[] {
  if (annotation.isMissing) return [];
  try {
    const value: unknown = JSON.parse(annotation.text());
    const locks: unknown[] = isObject(value) && Array.isArray(value.locks) ? value.locks : [value];
    return locks.flatMap((each) =>
      isObject(each) && typeof each.nodeID === "string" ? [each.nodeID] : [],
    );
  } catch {
    annotation.refuse("kured's lock as JSON", "Remove the annotation, or save the object again.");
    return [];
  }
}
