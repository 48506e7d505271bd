/** The services, timers and sockets that run, and that the next boot would not start as they are. */
import { SECOND } from "../../../../core/kernel/index.js";
import type { BootRisk } from "../../../../core/operate/status/index.js";
import type { Units } from "../baseline/index.js";
import type { Look } from "../look.js";
import type { Unit } from "../units.js";
import { type Startup, startersOf, startOf } from "./startup.js";

/** `$out` has the properties of the units. A minus before a path, or `ignore_errors=yes` after it, makes it optional. */
export const UNIT_FILE_SCRIPT = `paths=$(printf '%s\\n' "$out" | sed -n -e 's,^ExecStart={ path=/,/,p' -e 's,^WorkingDirectory=/,/,p' \\
  -e 's,^EnvironmentFiles=\\(/[^*?]*\\) (ignore_errors=no)$,\\1,p' | sort -u)
part missing-files sh -c 'printf "%s\\n" "$1" | while read -r p; do [ -z "$p" ] || [ -e "$0$p" ] || echo "$p"; done' "$R" "$paths"
(cd "$R/run/systemd/system" && stat -c '%Y %n' -- * */*) 2>/dev/null | part runtime-files cat
printf '%s\\n' "$paths" | grep -E '^(/var)?/run/.' | while read -r p; do
  systemd-tmpfiles --cat-config | grep -qF "\${p#/var}" || echo "$(stat -c %W "$R$p") $p"
done 2>/dev/null | part passing-folders cat
part default-target systemctl get-default`;

/** Programs write the files of these into /run at each boot, and again whenever their settings change. */
const WRITTEN_AT_RUNTIME = /^(?:netplan-|systemd-networkd|ceph-)/;

/** The properties with a path that must exist. Of several programs or files, only the last is known. */
const NEEDS = ["ExecStart", "EnvironmentFiles", "WorkingDirectory"];

/** A boot into one of these starts no sshd. */
const DEAD_ENDS = /^(?:rescue|emergency|poweroff|halt|reboot)\.target$/;

/** The paths in lines `SECONDS PATH` whose time is after the boot. */
function latePaths(look: Look, part: string, { now, finishedAt }: Startup): string[] {
  return [...look.text(part).matchAll(/^(\d+) (.+)$/gm)]
    .filter(([, time]) => now - (look.ago(Number(time)) ?? now) > finishedAt + SECOND)
    .map(([, , path = ""]) => path);
}

/** Whether a unit starts although no other active unit asks for it. */
function startsByItself(unit: Unit, { finishedAt }: Startup): boolean {
  if (unit.get("BusName")) return true;
  const state = unit.get("UnitFileState") ?? "";
  // udev, scripts and other programs start the static units of packages.
  if (state === "static") return !unit.get("FragmentPath")?.startsWith("/etc/");
  if (state === "generated") return startOf(unit).from < finishedAt;
  return !/^(?:disabled|indirect|linked)$/.test(state);
}

/** Those of the units that no boot reaches. Two that only ask for each other, as a socket and its service may, are both among them. */
function unreached(units: ReadonlyMap<string, Unit>, startup: Startup): ReadonlySet<string> {
  const left = new Map([...units].filter(([, unit]) => !startsByItself(unit, startup)));
  const waitsFor = (unit: Unit, starter: string): boolean =>
    unit.get("Triggers") === starter && !startup.units.has(starter);
  for (let size = Infinity; left.size < size;) {
    size = left.size;
    for (const [name, unit] of left) {
      const starters = startersOf(unit).filter((starter) => !waitsFor(unit, starter));
      if (starters.some((starter) => !left.has(starter))) left.delete(name);
    }
  }
  return new Set(left.keys());
}

/** A baseline has no units whose file is gone. A transient unit that has ended since the listing is not found either. */
const isOrphaned = (name: string, unit: Unit): boolean =>
  unit.get("LoadState") === "not-found" &&
  unit.get("ActiveState") === "active" &&
  /\.(?:service|timer|socket)$/.test(name);

export function unitRisks(look: Look, startup: Startup, { lasting }: Units): BootRisk[] {
  const units = new Map(
    [...startup.units].filter(([name, unit]) => lasting.includes(name) || isOrphaned(name, unit)),
  );
  const lost = unreached(units, startup);
  const runtimeFiles = latePaths(look, "runtime-files", startup);
  const passingFolders = latePaths(look, "passing-folders", startup);
  // Without root, a file in a closed folder seems to be missing.
  const missing = look.isRoot ? look.text("missing-files").split("\n").filter(Boolean) : [];
  // After `enable --no-reload`, newer releases of systemd say this of every unit.
  const knowsChanges = [...startup.units.values()].some((u) => u.get("NeedDaemonReload") === "no");

  function reasonFor(name: string, unit: Unit): string | undefined {
    const load = unit.get("LoadState") ?? "loaded";
    const file = unit.get("FragmentPath") ?? "";
    if (load === "not-found") return "runs, but its unit file is gone";
    if (load === "masked" || unit.get("UnitFileState") === "masked") return "runs, but is masked";
    if (load !== "loaded") return "runs, but its unit file is invalid; see systemctl status";
    const isLinkOf = (path: string): boolean =>
      unit.get("UnitFileState") === "enabled-runtime" && path.endsWith(`/${name}`);
    const inRun = runtimeFiles.find(
      (path) =>
        file === `/run/systemd/system/${path}` || path.startsWith(`${name}.d/`) || isLinkOf(path),
    );
    const isRewritten =
      WRITTEN_AT_RUNTIME.test(name) || unit.get("UnitFileState") === "linked-runtime";
    if (inRun !== undefined && !isRewritten)
      return `depends on /run/systemd/system/${inRun}, which a reboot removes`;
    if (lost.has(name)) return "runs, but nothing starts it at boot; see systemctl enable";
    const needed = NEEDS.map((key) =>
      unit.get(key)?.replace(/^\{ path=| \(ignore_errors=no\)$/, ""),
    );
    const path = missing.find((each) => needed.includes(each));
    if (path !== undefined && !unit.get("RootDirectory") && !unit.get("RootImage"))
      return `needs ${path}, which is gone`;
    // A service can create its other files in /run by itself, but systemd enters this folder first.
    const folder = unit.get("WorkingDirectory") ?? "";
    if (passingFolders.includes(folder) && !unit.get("RuntimeDirectory"))
      return `works in ${folder}, which no boot creates; see RuntimeDirectory=`;
    // A package replaces its own files, and has tested them.
    if (knowsChanges && unit.get("NeedDaemonReload") === "yes" && !/^\/(?:usr\/)?lib\//.test(file))
      return "has a unit file that was changed or removed, and never loaded; see systemctl daemon-reload";
    return undefined;
  }

  const target = look.text("default-target");
  const risks = DEAD_ENDS.test(target) ? [{ name: target, reason: "is the default target" }] : [];
  for (const [name, unit] of units) {
    const reason = reasonFor(name, unit);
    if (reason !== undefined) risks.push({ name, reason });
  }
  return risks;
}
