import { DAY, globMatches, MINUTE, type Micros, type Parsed } from "../../../core/kernel/index.js";
import {
  DEFAULT_DRIVER_POLICY,
  type DrainPolicy,
  type DriverPolicy,
  type Gate,
} from "../../../core/rollout/index.js";
import { parseWindow, UTC_TABLE } from "../../../core/update/index.js";
import type { Path, SourceDocument } from "../document.js";
import { checkZone, zoneTable } from "../time-zone.js";
import { checkWindow, given, type PolicyTimes, parsePolicy, type Raw } from "./file.js";

/** The rollout to which a policy applies. */
interface Setting {
  readonly hosts: readonly { readonly name: string; readonly groups: readonly string[] }[];
  /** UTC in µs since 1970. */
  readonly start: Micros;
  /** Whether the driver drains nodes of Kubernetes. */
  readonly drains?: boolean;
}

interface DriverPolicyFile {
  readonly policy: DriverPolicy;
  readonly drain: DrainPolicy;
  readonly times: PolicyTimes;
}

/** Parses a policy file for the controller of `orrery rollout`. Rules that it can't obey are errors. */
export function parseDriverPolicy(
  written: string,
  file: string,
  setting: Setting,
): Parsed<DriverPolicyFile> {
  return parsePolicy(written, file, (source, raw) => ({
    policy: resolve(source, raw, setting),
    drain: drainOf(raw.reboot),
    times: raw.times,
  }));
}

/** Keys of `reboot` that only plans know. */
const PLAN_ONLY = [
  "controller",
  "pools",
  "days",
  "period",
  "replace",
  "method",
  "kexec_takes",
  "soft_reboot_takes",
  "checkpoint",
] as const;

const drainOf = ({ drain }: Raw["reboot"]): DrainPolicy => ({
  timeout: drain?.timeout ?? null,
  afterTimeout: drain?.then ?? "retry",
  force: drain?.force ?? false,
  deleteEmptyDirData: drain?.delete_emptydir_data ?? false,
});

function resolve(
  source: SourceDocument,
  raw: Raw,
  { hosts, start, drains }: Setting,
): DriverPolicy {
  const usual = DEFAULT_DRIVER_POLICY;
  const { reboot, update } = raw;
  const own = { ...raw, ...given(update) };
  const pathOf = (key: keyof Raw["update"]): Path =>
    update[key] === undefined ? [key] : ["update", key];
  const unknown: readonly (readonly [boolean, Path, string])[] = [
    [
      Object.keys(update.groups).length > 0,
      pathOf("groups"),
      "Roll out to each group with --limit.",
    ],
    [
      own.office_hours === true,
      pathOf("office_hours"),
      "Use reboot.window_start and window_length.",
    ],
    [own.enabled === false, pathOf("enabled"), "Remove it to roll out."],
    [reboot.max_reboots === 0, ["reboot", "max_reboots"], "Allow at least 1."],
    [own.max_updates_per_period === 0, pathOf("max_updates_per_period"), "Allow at least 1."],
    [reboot.healthy?.key !== undefined, ["reboot", "healthy", "key"], "Use command with etcdctl."],
    ...PLAN_ONLY.map(
      (key) => [reboot[key] !== undefined, ["reboot", key], "Only orrery plan knows it."] as const,
    ),
    [
      reboot.drain !== undefined && !drains,
      ["reboot", "drain"],
      "Name the cluster with --context.",
    ],
    [
      (reboot.drain?.then ?? "retry") !== "retry" && reboot.drain?.timeout === undefined,
      ["reboot", "drain", "then"],
      "Add a timeout.",
    ],
  ];
  for (const [isThere, path, advice] of unknown) {
    const expected = "a rule that orrery rollout can obey";
    if (isThere) source.report(path, "E_SCENARIO_VALUE", path.join("."), expected, advice, "key");
  }
  checkWindow(source, reboot.window_start, reboot.window_length);
  const window = parseWindow(reboot.window_start ?? "", reboot.window_length ?? "");
  const hasZone = checkZone(source, ["reboot", "timezone"], reboot.timezone);
  const zone = hasZone && reboot.timezone ? zoneTable(reboot.timezone, start, 366 * DAY) : null;
  const named = (patterns: readonly string[], path: Path): string[] => {
    const matching = (pattern: string) =>
      hosts.filter(({ name, groups }) => globMatches(pattern, name) || groups.includes(pattern));
    for (const pattern of patterns.filter((each) => matching(each).length === 0)) {
      const expected = "a name, a group or a glob of the hosts";
      source.report(
        path,
        "E_SCENARIO_REFERENCE",
        `"${pattern}"`,
        expected,
        "Compare it with --hosts.",
      );
    }
    return [...new Set(patterns.flatMap(matching).map(({ name }) => name))];
  };
  const { max_reboots: max = usual.maxReboots } = reboot;
  const atOnce =
    typeof max === "number" ? max : Math.max(1, Math.floor((hosts.length * max.ppm) / 1e6));
  const halt = given(own.safe_mode ? { ...own.halt, failures: 1 } : (own.halt ?? {}));
  return {
    waves: (own.waves ?? []).map(({ at, share, hosts: only }, index) => ({
      at,
      share,
      ...(only && { machines: named(only, [...pathOf("waves"), index, "hosts"]) }),
    })),
    throttle: own.throttle ?? null,
    maxPerPeriod: own.max_updates_per_period ?? null,
    period: own.period ?? MINUTE,
    maxReboots: own.safe_mode ? 1 : atOnce,
    window: window.ok ? window.window : null,
    zone: zone ?? UTC_TABLE,
    keepsQuorum: reboot.quorum_gate ?? usual.keepsQuorum,
    gates: gatesOf(source, reboot.healthy),
    healthyFor: (reboot.healthy?.for ?? 0) + (reboot.wait ?? 0),
    healthyWithin: reboot.healthy?.within ?? usual.healthyWithin,
    otherwise: reboot.healthy?.otherwise ?? usual.otherwise,
    // A rate replaces the limit of one failure.
    halt: { ...("rate" in halt ? { silent: 1 } : usual.halt), ...(halt as DriverPolicy["halt"]) },
    silentAfter: own.update_timeout ?? usual.silentAfter,
    blockedAfter: reboot.blocked_after ?? usual.blockedAfter,
    claimExpires: reboot.lock_expires ?? usual.claimExpires,
    poll: usual.poll,
  };
}

function gatesOf(source: SourceDocument, healthy: Raw["reboot"]["healthy"]): Gate[] {
  const { unit = [], port = [], url = [], command = [] } = healthy ?? {};
  for (const wrong of url.filter((each) => !/^https?:\/\//.test(each) || !URL.canParse(each))) {
    const advice = "Write it as http://localhost:8080/health. The host itself asks for it.";
    source.report(["reboot", "healthy", "url"], "E_SCENARIO_VALUE", `"${wrong}"`, "a URL", advice);
  }
  return [
    ...unit.map((each): Gate => ({ kind: "unit", unit: each })),
    ...port.map((each): Gate => ({ kind: "port", port: each })),
    ...url.map((each): Gate => ({ kind: "url", url: each })),
    ...command.map((each): Gate => ({ kind: "command", command: each })),
  ];
}
