import { CONTROLLERS } from "../../../core/drain-controller/index.js";
import type { Diagnostic, Micros, Parsed } from "../../../core/kernel/index.js";
import type { MethodSettings } from "../../../core/update/index.js";
import { SourceDocument } from "../document.js";
import { reportIssues } from "../issues.js";
import { checkText } from "../text.js";
import { checkZone } from "../time-zone.js";
import { CONTROLLER_KEYS, type ControllerPolicy } from "./controller.js";
import { methodSettingsOf } from "./reboot-method.js";
import type { RolloutPolicy } from "./rollout-policy.js";
import { policySchema, type WrittenPolicy } from "./schema.js";
import { resolveWindow } from "./window.js";

/** A rollout policy in a file of its own, in the words of scenarios. */
export interface PolicyFile {
  /** Whose programs update the hosts. */
  readonly family: "coreos" | "fedora-coreos" | "bottlerocket";
  /** The policy of groups that have none of their own. */
  readonly policy: RolloutPolicy;
  readonly groups: Readonly<Record<string, RolloutPolicy>>;
  readonly reboot: {
    readonly strategy: "reboot" | "etcd-lock" | "rolling";
    readonly max: number;
    /** A share of the hosts, in place of `max`. */
    readonly maxPpm?: number;
    /** Absent if the file has none of these keys. */
    readonly controller?: ControllerPolicy;
    readonly lockExpires?: Micros;
    /** Both "" without a window. */
    readonly windowStart: string;
    readonly windowLength: string;
    readonly timezone: string;
    /** Time after a reboot until the next host may reboot; null for the strategy's own. */
    readonly settle: Micros | null;
    /** Absent if the file has none of these keys. */
    readonly method?: MethodSettings;
  };
  readonly times: PolicyTimes;
  /** Shares of the updates after which a host is back with its old version, or not at all. */
  readonly fails?: { readonly rollbackPpm: number; readonly noBootPpm: number };
  /** The file has no keys. */
  readonly isEmpty?: true;
  /** What the file says and a plan doesn't consider. */
  readonly leftOut: readonly string[];
}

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
}

type RawPolicy = Omit<WrittenPolicy["update"], "groups">;

/** Parses a policy file. Problems are returned with their positions. */
export function parsePolicyFile(written: string, file: string): Parsed<PolicyFile> {
  return parsePolicy(written, file, resolvePlan);
}

/** Reads the keys of a policy file. `resolve` gives them their meaning for a plan or for a driver. */
export function parsePolicy<Policy>(
  written: string,
  file: string,
  resolve: (source: SourceDocument, raw: WrittenPolicy) => Policy,
): Parsed<Policy> {
  const checked = checkText(written, file);
  if (!checked.ok) return checked;
  const source = new SourceDocument(written, file);
  const values = source.values() ?? {};
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  const raw = policySchema.safeParse(values);
  if (!raw.success) {
    reportIssues(source, values, raw.error.issues);
    return { ok: false, diagnostics: source.problems };
  }
  const value = resolve(source, raw.data);
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  return { ok: true, value, warnings: [] as readonly Diagnostic[] };
}

function resolvePlan(source: SourceDocument, raw: WrittenPolicy): PolicyFile {
  const { fails, family, reboot, times, update, ...top } = raw;
  const { groups, ...common } = update;
  const own = { ...given(top), ...given(common) };
  const leftOut: string[] = [];
  const controller = controllerOf(source, reboot);
  const locking = reboot.max_reboots === undefined ? "reboot" : "etcd-lock";
  const { max_reboots: max = 1, strategy = controller === null ? locking : "rolling" } = reboot;
  resolveWindow(source, ["reboot"], reboot);
  checkZone(source, ["reboot", "timezone"], reboot.timezone);
  checkZone(source, ["update", "timezone"], own.timezone);
  for (const [name, group] of Object.entries(groups)) {
    checkZone(source, ["update", "groups", name, "timezone"], group.timezone);
  }
  const all = [own, ...Object.values(groups)];
  if (fails === undefined && all.some(({ halt }) => halt !== undefined)) {
    leftOut.push("halt: without `fails` no update fails, so nothing stops the rollout");
  }
  if (fails?.no_boot && reboot.lock_expires !== undefined && reboot.controller === undefined) {
    leftOut.push("reboot.lock_expires: a host that doesn't boot keeps its place");
  }
  if (all.some(({ waves }) => waves?.some(({ hosts }) => hosts !== undefined))) {
    const expected = "waves for all hosts of a group";
    const advice = "Use a group for these hosts.";
    source.report(["waves"], "E_SCENARIO_VALUE", "a wave with hosts", expected, advice);
  }
  const { healthy } = reboot;
  if (healthy?.unit ?? healthy?.port ?? healthy?.key ?? healthy?.url ?? healthy?.command) {
    leftOut.push(
      "reboot.healthy: hosts are healthy when they have booted, and stay so for its time",
    );
  }
  const method = methodSettingsOf(reboot);
  const settle = (healthy?.for ?? 0) + (reboot.wait ?? 0);
  return {
    // Both have update_engine and locksmithd, and a plan doesn't consider how they report a rollback.
    family: family === "flatcar" ? "coreos" : family,
    policy: policyOf(own),
    groups: Object.fromEntries(
      Object.entries(groups).map(([name, group]) => [name, policyOf({ ...own, ...given(group) })]),
    ),
    reboot: {
      strategy,
      ...(typeof max === "number" ? { max } : { max: 1, maxPpm: max.ppm }),
      ...(controller && { controller }),
      ...(reboot.lock_expires !== undefined && { lockExpires: reboot.lock_expires }),
      windowStart: reboot.window_start ?? "",
      windowLength: reboot.window_length ?? "",
      timezone: reboot.timezone ?? "UTC",
      settle: settle === 0 ? null : settle,
      ...(method && { method }),
    },
    times,
    ...(Object.keys(source.values() ?? {}).length === 0 && { isEmpty: true }),
    ...(fails && { fails: { rollbackPpm: fails.rollback ?? 0, noBootPpm: fails.no_boot ?? 0 } }),
    leftOut,
  };
}

/** Null if the file says nothing about a controller. */
function controllerOf(
  source: SourceDocument,
  reboot: WrittenPolicy["reboot"],
): ControllerPolicy | null {
  const { controller = "rolling", days, drain, strategy = "rolling", window_start } = reboot;
  const used = CONTROLLER_KEYS.filter((key) => reboot[key] !== undefined);
  const report = (key: string, found: string, expected: string, advice: string): void =>
    source.report(["reboot", key], "E_SCENARIO_VALUE", found, expected, advice);
  if (used.length === 0) return null;
  if (strategy !== "rolling") {
    report("strategy", `"${strategy}"`, `rolling, which ${used[0]} needs`, "Remove the strategy.");
  }
  if (days !== undefined && /^[a-z]/i.test(window_start ?? "")) {
    report("window_start", `"${window_start}"`, "a time of day beside days", "Remove its weekday.");
  }
  const timeout = drain?.timeout ?? CONTROLLERS[controller].drainTimeout;
  if (timeout === null && (drain?.then ?? "retry") !== "retry") {
    report("drain", `"${drain?.then}" without a timeout`, "a timeout such as 10m", "Add it.");
  }
  return Object.fromEntries(used.map((key) => [key, reboot[key]]));
}

export function given<T extends object>(values: T): Partial<T> {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Partial<T>;
}

/** Defaults are those of scenarios. */
function policyOf(raw: Partial<RawPolicy>): RolloutPolicy {
  const { halt, throttle, timezone, waves } = raw;
  return {
    enabled: raw.enabled ?? true,
    maxUpdatesPerPeriod: raw.max_updates_per_period ?? 999_999,
    period: raw.period ?? 60_000_000,
    updateTimeout: raw.update_timeout ?? 3_600_000_000,
    safeMode: raw.safe_mode ?? false,
    officeHours: raw.office_hours ?? false,
    ...(timezone === undefined ? {} : { timezone }),
    ...(waves === undefined
      ? {}
      : { waves: waves.map(({ at, share }) => ({ at, sharePpm: share })) }),
    ...(throttle === undefined
      ? {}
      : { throttle: { over: throttle.over, fromPpm: throttle.from } }),
    ...(halt === undefined
      ? {}
      : { halt: { failures: halt.failures, ratePpm: halt.rate, silent: halt.silent } }),
  };
}
