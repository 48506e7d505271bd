import {
  type AgentStatus,
  downloadedSlot,
  type HostReading,
  type HostStatus,
  unreadUpdates,
} from "../../../core/operate/status/index.js";
import { type RemoteShell, SshLoginError } from "../../clients/ssh/index.js";
import { agentsOf } from "./agents.js";
import { baselineOf } from "./baseline/index.js";
import { lockOf, memberOf } from "./etcd.js";
import { inhibitorsOf } from "./inhibitors.js";
import { Look, quotableMessage } from "./look.js";
import { bootRisksOf } from "./next-boot/index.js";
import { type ScriptOptions, statusScript } from "./script.js";
import { traceOf } from "./state-folder.js";
import { SYSTEMS, type SystemStatus } from "./systems/index.js";
import { isOtherTimer, unknownTimersOf } from "./timers.js";
import { GUARD_UNIT, isInUse, unitStatus, unitsOf } from "./units.js";

export interface ReadOptions extends Omit<ScriptOptions, "knownBoot" | "knownPackages"> {
  /** The last status of the host. It fills in what doesn't change and cannot always be read. */
  readonly last?: HostStatus | null | undefined;
}

/** Looks at a host, in one round trip and without changing it. Never throws. */
export async function readStatus(
  shell: Pick<RemoteShell, "run">,
  name: string,
  options: ReadOptions = {},
): Promise<HostReading> {
  const { timeoutMs = 10_000, last = null } = options;
  try {
    const script = statusScript({
      ...options,
      knownBoot: last?.bootId,
      knownPackages: last?.packages?.stamp,
    });
    const { code, stdout, stderr } = await shell.run(script, { timeoutMs });
    const status = parseStatus(name, stdout);
    if (status !== null) return { name, status: completed(status, last) };
    const said = (stderr.trim() || stdout.trim()).split("\n").at(-1) ?? "";
    const reason = stdout.includes("@orrery") ? "its output was cut off" : quotableMessage(said);
    return { name, status: null, error: `the script gave no status: ${reason || `exit ${code}`}` };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return {
      name,
      status: null,
      error: message,
      ...(error instanceof SshLoginError && { isLoginError: true }),
    };
  }
}

/** The status in the output of `statusScript`; null if the output is not whole. */
export function parseStatus(name: string, output: string): HostStatus | null {
  const look = new Look(output);
  if (!look.has("end") || look.text("boot") === "") return null;
  const os = look.settings("os");
  const release = os.get("IMAGE_VERSION") ?? os.get("VERSION_ID") ?? os.get("BUILD_ID") ?? "";
  const system = SYSTEMS.find((row) => row.name === look.text("system"));
  if (system === undefined) look.doubt("updates", "no known update system");
  const [own, chosen] = [unitsOf(look, "units"), unitsOf(look, "chosen")];
  if (look.text("units") === "") look.miss("units", "units");
  const inUse = [...own].filter(
    ([name, unit]) => name !== GUARD_UNIT && !isOtherTimer(name) && isInUse(unit),
  );
  const units = [...new Map([...inUse, ...chosen]).values()].map(unitStatus);
  const agents = agentsOf(look, own);
  const lock = lockOf(look);
  const needsLock = agents.some(({ strategy }) => strategy === "etcd-lock");
  if (needsLock && lock === null && !/Key not found/.test(look.output("lock"))) {
    look.miss("lock", "lock");
  }
  const inhibitors = inhibitorsOf(look);
  const rollout = traceOf(look);
  const baseline = baselineOf(look);
  const read = system?.read(look, release);
  const needsReboot = isRebootDue(look, system?.name ?? "unknown", read, agents);
  const rebootDoubt = needsReboot ? undefined : unreadUpdates(look);
  const unknownTimers = unknownTimersOf(own);
  const state = look.output("state");
  const shutdown = look.text("shutdown");
  return {
    name,
    machineId: look.text("machine"),
    bootId: look.text("boot"),
    uptime: look.uptime,
    os: os.get("ID") ?? "",
    version: release,
    system: system?.name ?? "unknown",
    slots: [],
    isInstalling: false,
    installError: "",
    ...read,
    needsReboot,
    ...(rebootDoubt !== undefined && { rebootDoubt }),
    agents,
    ...(unknownTimers.length > 0 && { unknownTimers }),
    etcd: memberOf(
      look,
      inUse.map(([unit]) => unit),
    ),
    failedUnits: [...look.text("failed").matchAll(/^\W*(\S+\.\w+) /gm)]
      .map(([, unit = ""]) => unit)
      .sort(),
    ...baseline,
    ...bootRisksOf(look),
    units: units.sort((a, b) => (a.name < b.name ? -1 : 1)),
    ...(lock !== null && { lock }),
    ...(own.get(GUARD_UNIT)?.get("ActiveState") === "active" && { hasGuard: true }),
    ...(inhibitors.length > 0 && { inhibitors }),
    ...(rollout !== null && { rollout }),
    ...(state === "stopping" && { phase: state }),
    ...((state === "starting" || state === "initializing") && { phase: "starting" }),
    ...(Object.keys(look.unread).length > 0 && { unread: look.unread }),
    // Without root, the journal has only the user's own lines.
    ...(shutdown !== "" &&
      look.isRoot && { lastShutdown: shutdown.includes("orderly") ? "orderly" : "crash" }),
  };
}

function isRebootDue(
  look: Look,
  system: HostStatus["system"],
  read: SystemStatus | undefined,
  agents: readonly AgentStatus[],
): boolean {
  if (read?.needsReboot) return true;
  // bootc writes reboot-required for a download too, but a reboot discards that. Zincati unlocks its download before it reboots.
  if (downloadedSlot({ system, slots: read?.slots ?? [] }) !== undefined)
    return agents.some(({ name, reboots }) => name === "zincati" && reboots);
  // kured and unattended-upgrades go by this file, whatever the update system is.
  return look.has("reboot-required");
}

/** RAUC gives no slots while it installs, and during a shutdown the services that are asked have gone. */
function completed(status: HostStatus, last: HostStatus | null): HostStatus {
  if (last?.bootId !== status.bootId) return status;
  const { uptime, etcd, phase, units = [] } = status;
  if (phase === "stopping") return { ...last, uptime, etcd, phase, units };
  const { lastShutdown, slots, version, isUnmarked } = last;
  const isBusy = status.isInstalling && status.slots.length === 0;
  // A member that is behind need not apply an entry during each look.
  const isBehind = etcd?.trouble !== undefined && last.etcd?.trouble === "behind";
  return {
    ...status,
    ...(isBehind && { etcd: { ...etcd, trouble: "behind" } }),
    ...(isBusy && { slots, version, ...(isUnmarked && { isUnmarked }) }),
    ...(lastShutdown !== undefined && { lastShutdown }),
  };
}
