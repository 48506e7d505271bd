/** The packages that a patch would install. */
import { type DrivenHost, type Pending, readPending } from "../../../adapters/twin/steps/index.js";
import type { HostLook, RolloutConfig } from "../../../core/operate/rollout/index.js";
import { counted, groupBy, printable } from "../../../core/view/index.js";
import { nameRanges } from "../../../viz/status/index.js";
import { printJson } from "./text.js";

export type PendingByHost = ReadonlyMap<string, Pending>;

/** Asks the hosts that answer and are at rest. Empty unless the rollout is a patch whose command has a dry run. */
export async function pendingOn(
  hosts: readonly DrivenHost[],
  looks: readonly HostLook[],
  { patch }: RolloutConfig,
): Promise<PendingByHost> {
  if (patch === undefined) return new Map();
  const asked = new Set(
    looks.flatMap(({ reading, note }) =>
      reading.status === null || note?.phase === "installing" ? [] : reading.name,
    ),
  );
  const answers = hosts.map(async (host) => {
    const pending = asked.has(host.name) ? await readPending(host, patch) : undefined;
    return pending === undefined ? [] : [[host.name, pending] as const];
  });
  return new Map((await Promise.all(answers)).flat());
}

export function withUpToDate(config: RolloutConfig, pending: PendingByHost): RolloutConfig {
  const upToDate = [...pending].flatMap(([host, each]) =>
    "packages" in each && each.packages.length === 0 ? host : [],
  );
  return upToDate.length === 0 ? config : { ...config, upToDate };
}

const PACKAGES_MAX = 20;
const GROUPS_MAX = 5;

/** Hosts with the same packages share a list. */
export function printPending(pending: PendingByHost, json: boolean): void {
  if (json) {
    const hosts = [...pending].map(([host, each]) => ({ host, ...each }));
    if (hosts.length > 0) printJson({ kind: "pending", hosts });
    return;
  }
  const open = [...pending].filter(([, each]) => "unknown" in each || each.packages.length > 0);
  const groups = [...groupBy(open, ([, each]) => JSON.stringify(each)).values()];
  for (const same of groups.slice(0, GROUPS_MAX)) {
    const names = nameRanges(
      same.map(([host]) => host),
      3,
    );
    const each = same[0]?.[1] ?? { packages: [] };
    const lines =
      "unknown" in each
        ? [`What ${names} would install is not known: ${each.unknown}`]
        : [
            `${counted(each.packages.length, "package")} pending on ${names}:`,
            ...some(each.packages),
          ];
    console.log(`\n${lines.map(printable).join("\n  ")}`);
  }
  const rest = groups.slice(GROUPS_MAX).flat().length;
  if (rest > 0)
    console.log(`\nOther packages are pending on ${counted(rest, "more host")}; --json lists all.`);
}

function some(packages: readonly string[]): readonly string[] {
  const more = packages.length - PACKAGES_MAX;
  return more > 1
    ? [...packages.slice(0, PACKAGES_MAX), `${more} more; --json lists all`]
    : packages;
}
