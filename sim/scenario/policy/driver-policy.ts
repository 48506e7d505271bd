import { DAY, MINUTE, type Micros } from "../../../core/kernel/index.js";
import {
  DEFAULT_DRIVER_POLICY,
  type DrainPolicy,
  type DriverPolicy,
  type Gate,
  type Hook,
  type PolicyGate,
} from "../../../core/operate/rollout/index.js";
import { type Group, UTC_TABLE } from "../../../core/rules/policy/index.js";
import { counted } from "../../../core/text/words/index.js";
import { MaskedCommands } from "../../secrets/index.js";
import { writeDuration } from "../values/quantity.js";
import { checkZone, zoneTable } from "../values/time-zone.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { haltRules } from "./core-policy.js";
import type { DriverRules } from "./schema.js";
import { resolveWindow } from "./window.js";

const USUAL_SOAK: Micros = 10 * MINUTE;

/** The rollout to which rules apply, and where they are written. */
export interface RulesContext {
  readonly source: SourceDocument;
  pathOf(key: keyof DriverRules): Path;
  readonly hosts: readonly string[];
  /** How many of them may be changed, if not all. */
  readonly limit?: number | undefined;
  /** The groups that have a minimum and a canary by default, by their names. Absent without an inventory. */
  readonly inventory?: ReadonlyMap<string, readonly string[]> | undefined;
  /** Returns the hosts with these names, globs or groups, and reports those that match none. */
  named(patterns: readonly string[], path: Path): readonly string[];
  /** UTC in µs since 1970. */
  readonly start: Micros;
  /** Keeps the originals of commands and URLs, for a driver that executes them. */
  readonly masked?: MaskedCommands;
}

/** Gives rules their meaning for a driver, whether a policy file or a scenario has them. The secrets of its commands and URLs are masked. */
export function resolveDriverPolicy(rules: DriverRules, context: RulesContext): DriverPolicy {
  const { source, pathOf, hosts, named, start, masked = new MaskedCommands() } = context;
  const hookOf = (written: string | { readonly local: string }): Hook =>
    typeof written === "string"
      ? { command: masked.mask(written), where: "host" }
      : { command: masked.mask(written.local), where: "local" };
  const usual = DEFAULT_DRIVER_POLICY;
  const { healthy, timezone, confirm_within: confirmWithin } = rules;
  for (const key of ["max_reboots", "max_updates_per_period"] as const) {
    if (rules[key] !== 0) continue;
    source.report(
      pathOf(key),
      "E_SCENARIO_VALUE",
      "0",
      "a limit that lets a host update",
      "Allow at least 1.",
    );
  }
  const { max_reboots: max = usual.maxReboots } = rules;
  const atOnce =
    typeof max === "number"
      ? max
      : Math.max(1, Math.floor(((context.limit ?? hosts.length) * max.ppm) / 1e6));
  const hasZone = checkZone(source, pathOf("timezone"), timezone);
  const halt = haltRules(rules.safe_mode ? { ...rules.halt, failures: 1 } : (rules.halt ?? {}));
  const healthyFor = (healthy?.for ?? 0) + (rules.wait ?? 0);
  if (confirmWithin !== undefined && confirmWithin <= healthyFor) {
    const expected = `more than the ${writeDuration(healthyFor)} for which a host must be healthy`;
    const advice = "Allow more time, or every host boots its old slot again.";
    source.report(
      pathOf("confirm_within"),
      "E_SCENARIO_VALUE",
      writeDuration(confirmWithin),
      expected,
      advice,
    );
  }
  const { groups, gates } = resolveGroups(rules.groups ?? {}, context);
  return {
    waves: (rules.waves ?? []).map(({ at, share, hosts: only }, index) => ({
      at,
      share,
      ...(only && { machines: named(only, [...pathOf("waves"), index, "hosts"]) }),
    })),
    throttle: rules.throttle ?? null,
    maxPerPeriod: rules.max_updates_per_period ?? null,
    period: rules.period ?? MINUTE,
    maxReboots: rules.safe_mode ? 1 : atOnce,
    window: resolveWindow(
      source,
      pathOf(rules.window_start ? "window_start" : "window_length").slice(0, -1),
      rules,
    ),
    zone: (hasZone && timezone ? zoneTable(timezone, start, 366 * DAY) : null) ?? UTC_TABLE,
    keepsQuorum: rules.quorum_gate ?? usual.keepsQuorum,
    gates: [...gatesOf(source, pathOf("healthy"), healthy), ...gates].map((gate) =>
      maskGate(gate, masked),
    ),
    healthyFor,
    healthyWithin: healthy?.within ?? usual.healthyWithin,
    ...(healthy?.tries !== undefined && { healthyTries: healthy.tries }),
    otherwise: healthy?.otherwise ?? usual.otherwise,
    // A rate replaces the limit of one failure.
    halt: { ...("rate" in halt ? { silent: 1 } : usual.halt), ...halt },
    silentAfter: rules.update_timeout ?? usual.silentAfter,
    blockedAfter: rules.blocked_after ?? usual.blockedAfter,
    claimExpires: rules.lock_expires ?? usual.claimExpires,
    poll: usual.poll,
    ...soakOf(rules, context),
    ...(healthy?.ignore && { ignored: healthy.ignore.map(baselineName) }),
    ...(rules.last !== undefined && { last: masked.mask(rules.last) }),
    ...(groups.length > 0 && { groups }),
    ...(rules.before && { before: rules.before.map(hookOf) }),
    ...(rules.booted && { booted: rules.booted.map(hookOf) }),
    ...(rules.after && { after: rules.after.map(hookOf) }),
    ...(confirmWithin !== undefined && { confirmWithin }),
  };
}

/** Unless the rules have waves, the first host of each group of the inventory soaks. */
function soakOf(
  { waves = [], soak }: DriverRules,
  { inventory = new Map() }: RulesContext,
): Pick<DriverPolicy, "soak" | "canaries"> {
  if (waves.length > 0 || inventory.size === 0) return soak === undefined ? {} : { soak };
  if (soak === 0) return { soak };
  return { soak: soak ?? USUAL_SOAK, canaries: [...inventory.values()] };
}

/** The name that a baseline has for a port, a path or a unit. Its own names stay as they are. */
function baselineName(written: string | number): string {
  const text = String(written);
  if (/^\d+(?:\/(?:tcp|udp))?$/.test(text)) return `port ${text}`;
  if (text.startsWith("/")) return `mount ${text.replace(/(?<=.)\/$/, "")}`;
  return /\.(?:service|timer|socket)$|\*$|^(?:port|mount|program|address|route) /.test(text)
    ? text
    : `${text}.service`;
}

/** The groups of two or more hosts. Those of one host could never spare it. */
export function inventoryGroups(
  hosts: readonly { readonly name: string; readonly groups: readonly string[] }[],
): Map<string, string[]> {
  const members = hosts.flatMap(({ name, groups }) =>
    [...new Set(groups)].map((group) => ({ name, group })),
  );
  return new Map(
    [...Map.groupBy(members, ({ group }) => group)]
      .filter(([, same]) => same.length > 1)
      .map(([group, same]) => [group, same.map(({ name }) => name)]),
  );
}

export function resolveDrain(
  source: SourceDocument,
  path: Path,
  drain: DriverRules["drain"],
): DrainPolicy {
  const { timeout = null, then: afterTimeout = "retry" } = drain ?? {};
  if (timeout === null && afterTimeout !== "retry") {
    const found = `"${afterTimeout}" without a timeout`;
    source.report(
      [...path, "then"],
      "E_SCENARIO_VALUE",
      found,
      "a timeout such as 10m",
      "Add a timeout.",
    );
  }
  return {
    timeout,
    afterTimeout,
    force: drain?.force ?? false,
    deleteEmptyDirData: drain?.delete_emptydir_data ?? false,
  };
}

function maskGate(gate: PolicyGate, masked: MaskedCommands): PolicyGate {
  if (gate.kind === "command") return { ...gate, command: masked.mask(gate.command) };
  return gate.kind === "url" ? { ...gate, url: masked.mask(gate.url) } : gate;
}

/** Returns the groups that have a minimum, and the gates of all. */
function resolveGroups(
  written: NonNullable<DriverRules["groups"]>,
  { source, pathOf, hosts, named, inventory = new Map() }: RulesContext,
): { groups: Group[]; gates: PolicyGate[] } {
  const groups: Group[] = [];
  const gates: PolicyGate[] = [];
  const known = new Set(hosts);
  for (const [name, { hosts: patterns, min: least, healthy }] of Object.entries(written)) {
    const path = [...pathOf("groups"), name];
    const report = (at: Path, found: string, expected: string, advice: string): void =>
      source.report(at, "E_SCENARIO_VALUE", found, expected, advice);
    const matching = named(patterns ?? [name], patterns ? [...path, "hosts"] : path);
    const machines = matching.filter((host) => known.has(host));
    const own = gatesOf(source, [...path, "healthy"], healthy);
    const min =
      typeof least === "object" ? Math.ceil((least.ppm * machines.length) / 1e6) : (least ?? 0);
    if (matching.length === 0) continue;
    if (machines.length === 0) {
      report(
        path,
        `the group "${name}"`,
        "a group with hosts of the rollout",
        "Add them to hosts.",
      );
    } else if (least === undefined && own.length === 0) {
      report(
        path,
        `the group "${name}" without a rule`,
        "min or healthy",
        "Add one, such as min: 1.",
      );
    } else if (min >= machines.length) {
      const found = `a minimum of ${min} for the ${counted(machines.length, "host")} of "${name}"`;
      const advice = `Write at most ${machines.length - 1}, or add hosts to the group.`;
      report([...path, "min"], found, "a minimum that leaves one host free to reboot", advice);
    }
    if (min > 0) groups.push({ name, machines, min });
    gates.push(...own.map((gate) => ({ ...gate, machines })));
  }
  for (const [name, machines] of inventory)
    if (written[name]?.min === undefined) groups.push({ name, machines, min: 1 });
  return { groups, gates };
}

function gatesOf(source: SourceDocument, path: Path, healthy: DriverRules["healthy"]): Gate[] {
  const { unit = [], port = [], url = [], command = [] } = healthy ?? {};
  for (const wrong of url.filter((each) => !/^https?:\/\//.test(each) || !URL.canParse(each))) {
    const advice = "Write it as http://localhost:8080/health. The host itself asks for it.";
    source.report([...path, "url"], "E_SCENARIO_VALUE", `"${wrong}"`, "a URL", advice);
  }
  return [
    ...unit.map((each): Gate => ({ kind: "unit", unit: each })),
    ...port.map((each): Gate => ({ kind: "port", port: each })),
    ...url.map((each): Gate => ({ kind: "url", url: each })),
    ...command.map((each): Gate => ({ kind: "command", command: each })),
  ];
}
