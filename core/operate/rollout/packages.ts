/** What a patch did to the packages of a host. */
import type { PackageChange } from "./events.js";
import { isOfRollout, isPatched } from "./progress.js";
import type { Context } from "./state.js";
import type { Tracked } from "./tracked.js";

/** Takes lines `NAME VERSION ARCHITECTURE`. */
function versionsByName(lines: readonly string[]): Map<string, Set<string>> {
  const versions = new Map<string, Set<string>>();
  for (const line of lines) {
    const [name = "", version = ""] = line.split(" ");
    versions.set(name, (versions.get(name) ?? new Set<string>()).add(version));
  }
  return versions;
}

function changesBetween(before: readonly string[], after: readonly string[]): PackageChange[] {
  const [old, now] = [new Set(before), new Set(after)];
  const gone = versionsByName([...old.difference(now)]);
  const added = versionsByName([...now.difference(old)]);
  return [...new Set([...gone.keys(), ...added.keys()])].sort().map((name) => ({
    name,
    from: [...(gone.get(name) ?? [])].join(", "),
    to: [...(added.get(name) ?? [])].join(", "),
  }));
}

/** The changed packages that the hosts patched so far have only in other versions. Other distributions don't count. */
function untriedOf({ state }: Context, host: Tracked, changes: readonly PackageChange[]): string[] {
  const earlier = state.hosts.filter(
    ({ name, note, status }) =>
      name !== host.name &&
      note !== null &&
      isOfRollout(state, note) &&
      isPatched(note) &&
      status?.os === host.status?.os &&
      status?.version === host.status?.version,
  );
  const tried = versionsByName(earlier.flatMap(({ status }) => status?.packages?.installed ?? []));
  return changes
    .filter(
      ({ name, to }) => to !== "" && to.split(", ").some((v) => tried.get(name)?.has(v) === false),
    )
    .map(({ name }) => name);
}

/** Reports the changes once the command has ended, also if it has failed. They are unknown if another driver began it. */
export function tellPackages(context: Context, host: Tracked): void {
  const { packagesBefore } = host.update;
  const installed = host.status?.packages?.installed;
  const isRunning = /^(?:prepared|installing)$/.test(host.note?.phase ?? "");
  if (packagesBefore === undefined || installed === undefined || isRunning) return;
  delete host.update.packagesBefore;
  const changes = changesBetween(packagesBefore, installed);
  const untried = untriedOf(context, host, changes);
  context.out.facts.push({ kind: "rollout.packages", host: host.name, changes, untried });
}
