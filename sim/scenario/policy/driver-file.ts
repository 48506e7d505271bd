import { globMatches, type Micros, type Parsed } from "../../../core/kernel/index.js";
import type { DrainPolicy, DriverPolicy } from "../../../core/rollout/index.js";
import { excerpt, type Path, type SourceDocument } from "../document.js";
import { nearest } from "../issues.js";
import { resolveDrain, resolveDriverPolicy } from "./driver-policy.js";
import { given, type PolicyTimes, parsePolicy } from "./file.js";
import type { WrittenPolicy } from "./schema.js";

/** The rollout to which a policy applies. */
interface Setting {
  readonly hosts: readonly { readonly name: string; readonly groups: readonly string[] }[];
  /** UTC in µs since 1970. */
  readonly start: Micros;
  /** Whether the driver drains nodes of Kubernetes. */
  readonly drains?: boolean;
}

/** The shell commands that describe an update system without a backend. */
interface Commands {
  readonly install: string;
  readonly back: string;
  readonly confirm?: string;
  readonly version?: string;
}

interface DriverPolicyFile {
  readonly policy: DriverPolicy;
  readonly drain: DrainPolicy;
  readonly commands: Commands | null;
  readonly times: PolicyTimes;
}

/** Parses a policy file for the controller of `orrery rollout`. Rules that it can't obey are errors. */
export function parseDriverPolicy(
  written: string,
  file: string,
  setting: Setting,
): Parsed<DriverPolicyFile> {
  return parsePolicy(written, file, (source, raw) => {
    refuse(source, raw, setting);
    return {
      policy: driverPolicyOf(source, raw, setting),
      drain: resolveDrain(source, ["reboot", "drain"], raw.reboot.drain),
      commands: commandsOf(source, raw),
      times: raw.times,
    };
  });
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

function refuse(source: SourceDocument, raw: WrittenPolicy, { drains }: Setting): void {
  const { reboot, update } = raw;
  const own = { ...raw, ...given(update) };
  const pathOf = (key: keyof WrittenPolicy["update"]): Path =>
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
    [reboot.healthy?.key !== undefined, ["reboot", "healthy", "key"], "Use command with etcdctl."],
    ...PLAN_ONLY.map(
      (key) => [reboot[key] !== undefined, ["reboot", key], "Only orrery plan knows it."] as const,
    ),
    [
      reboot.drain !== undefined && !drains,
      ["reboot", "drain"],
      "Name the cluster with --context.",
    ],
  ];
  for (const [isThere, path, advice] of unknown) {
    const expected = "a rule that orrery rollout can obey";
    if (isThere) source.report(path, "E_SCENARIO_VALUE", path.join("."), expected, advice, "key");
  }
}

function driverPolicyOf(
  source: SourceDocument,
  raw: WrittenPolicy,
  { hosts, start }: Setting,
): DriverPolicy {
  const { reboot, update } = raw;
  const { period: _, ...ofReboot } = reboot;
  const rules = {
    ...raw,
    ...given(update),
    ...ofReboot,
    timezone: reboot.timezone,
    groups: reboot.groups,
  };
  const pathOf = (key: string): Path =>
    key in ofReboot
      ? ["reboot", key]
      : key in update
        ? ["update", key]
        : key in raw
          ? [key]
          : ["reboot", key];
  const named = (patterns: readonly string[], path: Path): string[] => {
    const found = patterns.flatMap((pattern) => {
      const matching = hosts.filter(
        ({ name, groups }) => globMatches(pattern, name) || groups.includes(pattern),
      );
      if (matching.length === 0) {
        const meant = nearest(
          pattern,
          hosts.flatMap(({ name, groups }) => [name, ...groups]),
        );
        const compare =
          path.at(-1) === "hosts"
            ? "Compare it with --hosts."
            : 'Name its hosts, as in hosts: "web-*".';
        const advice = meant === null ? compare : `Did you mean "${meant}"?`;
        const expected = "a name, a group or a glob of the hosts";
        source.report(path, "E_SCENARIO_REFERENCE", `"${excerpt(pattern)}"`, expected, advice);
      }
      return matching.map(({ name }) => name);
    });
    return [...new Set(found)];
  };
  return resolveDriverPolicy(rules, {
    source,
    pathOf,
    hosts: hosts.map(({ name }) => name),
    named,
    start,
  });
}

function commandsOf(source: SourceDocument, raw: WrittenPolicy): Commands | null {
  const { install, back, confirm, version } = raw;
  if (install !== undefined && back !== undefined) {
    return { install, back, ...(confirm && { confirm }), ...(version && { version }) };
  }
  const key = (["install", "back", "confirm", "version"] as const).find((each) => raw[each]);
  if (key === undefined) return null;
  const [missing, advice] =
    key === "install"
      ? ["back", "Add the command that makes the host boot its old release again."]
      : ["install", "Add the command that installs a release, or remove this one."];
  const expected = "both install and back for an update system of your own";
  source.report(
    [key],
    "E_SCENARIO_MISSING_KEY",
    `${key} without ${missing}`,
    expected,
    advice,
    "key",
  );
  return null;
}
