/** The mounts that no boot would make, and the entries of fstab that a boot could not mount. */
import { unescapeName } from "../../../../core/models/systemd/index.js";
import type { BootRisk } from "../../../../core/operate/status/index.js";
import { mountName } from "../baseline/index.js";
import type { Look } from "../look.js";
import type { Unit } from "../units.js";
import { type Startup, startersOf, startOf } from "./startup.js";

/** findmnt exits with 1 for a table without entries. libblkid would write its cache while it searches for a UUID. */
export const FSTAB_SCRIPT = `if grep -qs '^[[:space:]]*[^#[:space:]]' "$R/etc/fstab"; then
part fstab findmnt --fstab --tab-file "$R/etc/fstab" -rn -o TARGET,SOURCE,OPTIONS
part fstab-faults env BLKID_FILE=/dev/null findmnt --verify --tab-file "$R/etc/fstab"
fi`;

interface Entry {
  /** As in a baseline. */
  readonly name: string;
  readonly source: string;
  readonly options: readonly string[];
}

/** findmnt escapes bytes as systemd does, but keeps a dash. */
const unescaped = (text: string): string => unescapeName(text.replaceAll("-", "\\x2d"));

function entriesOf(look: Look): Entry[] {
  const lines = look.text("fstab").matchAll(/^(\S+) (\S+) (\S*)$/gm);
  return [...lines].map(([, target = "", source = "", options = ""]) => ({
    name: target.startsWith("/")
      ? `mount ${unescaped(target).replace(/(?<=.)\/+$/, "")}`
      : `swap ${unescaped(source)}`,
    source: unescaped(source),
    options: options.split(","),
  }));
}

/** Most findings of `findmnt --verify` don't stop a boot. systemd creates a missing target, for example. */
function fstabRisks(look: Look, entries: readonly Entry[], mounted: readonly string[]): BootRisk[] {
  const faults = look.output("fstab-faults");
  const hasEnded = look.hasSucceeded("fstab-faults") || /\d+ parse errors?, /.test(faults);
  if (look.hasSucceeded("fstab") && !hasEnded) look.miss("nextBoot", "fstab-faults");
  const unreachable = faults.matchAll(
    /unreachable (?:on boot required )?source: (\/[^/].*(?=: No such)|[A-Z]+=.*)/g,
  );
  const missing = new Set([...unreachable].map(([, source]) => source));
  const isOptional = ({ options }: Entry): boolean =>
    options.some((option) => /^(?:noauto|nofail|x-systemd\.automount)$/.test(option));
  return entries
    .filter(({ source }) => missing.has(source.replaceAll('"', "")))
    .filter((entry) => !isOptional(entry) || mounted.includes(entry.name))
    .map(({ name, source }) => ({ name, reason: `is in /etc/fstab, but ${source} is missing` }));
}

/** ZFS, daemons of FUSE, Ceph and volumes of containers have their own lists of what to mount. */
const isOfProgram = (name: string, unit: Unit): boolean =>
  /^(?:zfs|fuse\b)/.test(unit.get("Type") ?? "") || /^mount \/var\/lib\/ceph\/|\/_data$/.test(name);

/** @param required - the names in the host's baseline */
export function mountRisks(look: Look, startup: Startup, required: readonly string[]): BootRisk[] {
  if (look.has("fstab") && !look.hasSucceeded("fstab")) return [];
  const entries = entriesOf(look);
  const serviceStarts = [...startup.units]
    .filter(([id, unit]) => id.endsWith(".service") && startersOf(unit).length > 0)
    .map(([, unit]) => startOf(unit));

  function reasonFor(name: string, unit: Unit): string | undefined {
    const entry = entries.find((each) => each.name === name);
    if (entry !== undefined && !entry.options.includes("noauto")) return undefined;
    const file = unit.get("FragmentPath") ?? "";
    const isFromFstab = unit.get("SourcePath") === "/etc/fstab";
    const hasFile = file !== "" && !isFromFstab && unit.get("UnitFileState") !== "transient";
    // Each service that uses a path asks for its mount, but can get it only from a configuration.
    const starters = startersOf(unit).filter((each) => hasFile || !each.endsWith("-fs.target"));
    if ((hasFile || entry !== undefined) && starters.length > 0) return undefined;
    const { from, to } = startOf(unit);
    // systemd has mounted it, because a mount that it only notices is active at once.
    const wasMounted = file === "" && startup.beganAt < from && from < to;
    const isStale = isFromFstab && unit.get("NeedDaemonReload") === "yes";
    const wasConfigured = entry === undefined && (wasMounted || isStale);
    const isByService = serviceStarts.some((start) => start.from <= to && to <= start.to);
    const isByHand = to > startup.finishedAt && !isByService && !isOfProgram(name, unit);
    if (!isByHand && !wasConfigured) return undefined;
    if (entry !== undefined) return "has the option noauto in /etc/fstab";
    return hasFile ? "has a unit that nothing starts at boot" : "is not in /etc/fstab";
  }

  const risks = fstabRisks(look, entries, required);
  for (const [id, unit] of startup.units) {
    const name = id.endsWith(".mount") ? mountName(id) : "";
    const reason = required.includes(name) && id !== "-.mount" ? reasonFor(name, unit) : undefined;
    if (reason !== undefined) risks.push({ name, reason });
  }
  return risks;
}
