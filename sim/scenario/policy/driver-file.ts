import {
  type Diagnostic,
  globMatches,
  type Micros,
  type Parsed,
} from "../../../core/kernel/index.js";
import type { DrainPolicy, DriverPolicy } from "../../../core/operate/rollout/index.js";
import { MaskedCommands } from "../../secrets/index.js";
import { excerpt, type Path, type SourceDocument } from "../yaml/document.js";
import { nearest } from "../yaml/issues.js";
import { inventoryGroups, resolveDrain, resolveDriverPolicy } from "./driver-policy.js";
import { enforce, objectionsOf, type PolicyDocument, paceOf, pathOf, readPolicy } from "./read.js";
import type { PolicyTimes, WrittenPolicy } from "./schema.js";

/** Ansible's name for them. */
const UNGROUPED = "ungrouped";

/** The rollout to which a policy applies. */
export interface Setting {
  readonly hosts: readonly { readonly name: string; readonly groups: readonly string[] }[];
  /** Whether they come from an inventory, whose groups get a minimum and a canary by default. */
  readonly isInventory?: boolean;
  /** How many of them may be changed, if not all. */
  readonly limit?: number;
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
  /** An `install` without `back`, which patches hosts in place. */
  readonly patch?: string;
  readonly times: PolicyTimes;
  /** Has the originals of `patch` and of the commands and URLs in `policy`, which are masked there. `commands` are never printed or stored. */
  readonly masked: MaskedCommands;
}

export function ignoredKey(source: SourceDocument, path: Path, reason: string): Diagnostic {
  return {
    code: "E_SCENARIO_VALUE",
    severity: "warning",
    position: source.position(path, "key"),
    found: path.join("."),
    expected: "a rule that has an effect",
    advice: `It is ignored, because ${reason}.`,
  };
}

/** Parses a policy file for the controller of `orrery rollout`. Rules that it can't obey are errors. */
export function parseDriverPolicy(
  written: string,
  file: string,
  setting: Setting,
): Parsed<DriverPolicyFile> {
  return readPolicy(written, file, (document, warnings) => {
    const { source } = document;
    const reading = {
      strategy: "driver",
      drains: setting.drains ?? false,
      isStaged: false,
    } as const;
    for (const { path, clause } of enforce(
      document,
      "rollout",
      objectionsOf(document, "rollout", reading),
    )) {
      warnings.push(ignoredKey(source, path, clause.text));
    }
    return driverRulesOf(document, setting);
  });
}

export function drainOf({ source, written }: PolicyDocument): DrainPolicy {
  const released = written.reboot.budgets?.map(({ name, released_after }) => ({
    name,
    after: released_after,
  }));
  return {
    ...resolveDrain(source, ["reboot", "drain"], written.reboot.drain),
    ...(released && { released }),
  };
}

/** What a file means to a driver, also to one that a plan predicts. */
export function driverRulesOf(document: PolicyDocument, setting: Setting): DriverPolicyFile {
  const { source, written } = document;
  const masked = new MaskedCommands();
  const commands = commandsOf(source, written);
  // Their output may repeat their secrets.
  for (const command of Object.values(commands ?? {})) masked.mask(command);
  return {
    policy: driverPolicyOf(document, setting, masked),
    drain: drainOf(document),
    commands,
    ...(written.install !== undefined &&
      written.back === undefined && { patch: masked.mask(written.install) }),
    masked,
    times: written.times,
  };
}

/** The hosts that share no group with another host form one, so that they have a minimum and a canary too. */
function withUngrouped(hosts: Setting["hosts"]): Setting["hosts"] {
  const shared = inventoryGroups(hosts);
  return hosts.map((host) =>
    host.groups.some((group) => shared.has(group))
      ? host
      : { ...host, groups: [...host.groups, UNGROUPED] },
  );
}

/** The groups of an inventory that the driver keeps in service by default, each with its hosts. */
export const protectedGroups = (hosts: Setting["hosts"]): Map<string, string[]> =>
  inventoryGroups(withUngrouped(hosts));

function driverPolicyOf(
  document: PolicyDocument,
  setting: Setting,
  masked: MaskedCommands,
): DriverPolicy {
  const { isInventory, limit, start } = setting;
  const hosts = isInventory ? withUngrouped(setting.hosts) : setting.hosts;
  const { source, written } = document;
  // The pace has a period and a time zone too.
  const { period: _, timezone, ...reboot } = written.reboot;
  const rules = { ...paceOf(written), ...reboot, timezone };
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
    pathOf: (key) =>
      key in written.reboot && key !== "period" ? ["reboot", key] : pathOf(document, key),
    hosts: hosts.map(({ name }) => name),
    limit,
    inventory: isInventory ? inventoryGroups(hosts) : undefined,
    named,
    start,
    masked,
  });
}

function commandsOf(source: SourceDocument, raw: WrittenPolicy): Commands | null {
  const { install, back, confirm, version } = raw;
  if (install !== undefined && back !== undefined) {
    return { install, back, ...(confirm && { confirm }), ...(version && { version }) };
  }
  const key = (["back", "confirm", "version"] as const).find((each) => raw[each]);
  if (key === undefined) return null;
  const [missing, advice] =
    install === undefined
      ? ["install", "Add the command that installs a release, or remove this one."]
      : ["back", "Add the command that makes the host boot its old release again."];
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
