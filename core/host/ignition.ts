import { UNITS } from "../models/ignition/index.js";
import type { Boot } from "../models/systemd/index.js";
import type { HostStep } from "./context.js";
import { familyOf } from "./family.js";
import { filesFor, stockUnitsAtBoot, type UnitText } from "./image.js";
import type { HostState } from "./state.js";
import { agentUnit } from "./vendor.js";

/** Ignition's record of its run. A host that has it is past its first boot. */
const RESULT = "/etc/.ignition-result.json";

/**
 * Runs Ignition in the initramfs, at the first boot of a new disk. After a failure the host stays in an emergency shell,
 * which counts as down. While Ignition waits for a source, the host is still booting.
 *
 * @returns `applied` at the first boot, `stopped` if the boot ends here, and `skipped` otherwise
 */
export function runIgnition({ host, out }: HostStep): "applied" | "stopped" | "skipped" {
  const { ignition } = host.config;
  if (ignition === undefined || host.files.has(RESULT)) return "skipped";
  const { stop, files, links } = ignition;
  out.facts.push({
    kind: "host.ignition",
    result: stop?.result ?? "applied",
    detail: stop?.detail ?? "",
  });
  if (stop?.result === "failed") {
    host.power = "off";
    host.running = null;
    out.facts.push({ kind: "host.down", reason: "ignition-failed" });
  }
  if (stop !== undefined) return "stopped";
  for (const [path, text] of Object.entries(files)) {
    host.files.set(path, text);
    host.systemd.files.set(path, text);
  }
  for (const [path, target] of Object.entries(links)) host.systemd.links.set(path, target);
  host.files.set(RESULT, "");
  const hostname = /^[\w.-]+/m.exec(files["/etc/hostname"] ?? "")?.[0];
  if (hostname !== undefined) host.systemd.hostname = hostname;
  return "applied";
}

/** A cloud-config starts its units itself. Enabled units rely on these targets instead. */
const BOOT_TARGETS: UnitText = {
  name: "basic.target.d/10-boot.conf",
  text: `[Unit]
Wants=sysinit.target local-fs.target remote-fs.target swap.target network.target
Wants=sockets.target timers.target paths.target
`,
};

/**
 * Returns how systemd boots on a host with an Ignition config.
 *
 * @param vendor - the units that every host of its kind has
 */
export function bootAfterIgnition(
  host: HostState,
  vendor: readonly UnitText[],
  isFirstBoot: boolean,
): Pick<Boot, "defaultTarget" | "vendorUnits" | "files" | "presets"> {
  const all = Object.entries(host.config.ignition?.presets ?? {});
  const presets = isFirstBoot ? all.map(([unit, isEnabled]) => ({ unit, isEnabled })) : [];
  const assumed = host.config.ignition?.assumedUnits ?? [];
  const own = [...withoutDisabledAgent(host, vendor), BOOT_TARGETS, ...assumed];
  const defaultTarget = "default.target";
  const mentioned = [defaultTarget, BOOT_TARGETS.text, ...presets.map(({ unit }) => unit)].join(
    " ",
  );
  const texts = [...host.systemd.files].flatMap(([path, text]) =>
    path.startsWith(UNITS) ? text : [],
  );
  return {
    defaultTarget,
    vendorUnits: [...own, ...stockUnitsAtBoot(host, own, mentioned)],
    files: filesFor(host, texts.join("\n")),
    presets,
  };
}

/** Fedora CoreOS enables Zincati by a preset, which a config can override. Flatcar's links are in /usr, so they stay. */
function withoutDisabledAgent(
  { config }: HostState,
  vendor: readonly UnitText[],
): readonly UnitText[] {
  const agent = agentUnit("fedora-coreos");
  if (familyOf(config) !== "fedora-coreos" || config.ignition?.presets[agent] !== false)
    return vendor;
  return vendor.map(({ name, text }) => ({ name, text: text.replace(` ${agent}`, "") }));
}
