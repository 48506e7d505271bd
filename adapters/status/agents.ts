import { HOUR, MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import type { AgentStatus } from "../../core/status/index.js";
import { type Look, withoutSecrets } from "./look.js";
import { isInUse, spanOf, type Unit } from "./units.js";

/** A program that installs updates or reboots, and how to read it while its unit is active. */
interface Agent {
  readonly unit: string;
  readonly name: string;
  /** Null if it is switched off. */
  read(look: Look, unit: Unit): Partial<AgentStatus> | null;
}

/** An agent that a timer starts. */
const timer = (unit: string, name: string, reboots: boolean, asksEvery?: Micros): Agent => ({
  unit,
  name,
  read(look, properties) {
    const now = Math.round(Number.parseFloat(look.text("uptime")) * SECOND);
    const last = spanOf(properties, "LastTriggerUSecMonotonic");
    const askedAgo = last !== null && last > 0 && now >= last ? now - last : null;
    return { reboots, askedAgo, ...(asksEvery !== undefined && { asksEvery }) };
  },
});

const AGENTS: readonly Agent[] = [
  { unit: "update-engine.service", name: "update-engine", read: updateEngine },
  { unit: "locksmithd.service", name: "locksmithd", read: locksmithd },
  { unit: "zincati.service", name: "zincati", read: zincati },
  timer("bootc-fetch-apply-updates.timer", "bootc-timer", true, 10 * HOUR),
  timer("rpm-ostreed-automatic.timer", "rpm-ostree-timer", false, 24 * HOUR),
  timer("systemd-sysupdate.timer", "sysupdate-timer", false, 6 * HOUR),
  timer("systemd-sysupdate-reboot.timer", "sysupdate-reboot", true),
  { unit: "apt-daily-upgrade.timer", name: "unattended-upgrades", read: unattendedUpgrades },
  // Whether it reboots is in a file with its token, which is not read.
  { unit: "rauc-hawkbit-updater.service", name: "hawkbit", read: () => ({ reboots: true }) },
];

const CHECKS_MISSED_MAX = 3;

export const AGENT_UNITS: readonly string[] = AGENTS.map(({ unit }) => unit);

/** Zincati's socket sends its metrics to whoever connects. */
export const AGENT_SCRIPT = `[ -n "$(pids kured)" ] && part kured true
s=$R/run/zincati/public/metrics.promsock
if any "$s"; then
  if have socat; then part zincati socat -u "UNIX-CONNECT:$s" -; else part zincati nc -U "$s" </dev/null; fi
fi`;

export function agentsOf(look: Look, units: ReadonlyMap<string, Unit>): AgentStatus[] {
  const agents = AGENTS.flatMap(({ unit: unitName, name, read }): AgentStatus[] => {
    const unit = units.get(unitName);
    const own = unit !== undefined && isInUse(unit) ? read(look, unit) : null;
    if (unit === undefined || own === null) return [];
    const state = unit.get("ActiveState") ?? "";
    const usual = { name, state, reboots: false, askedAgo: null };
    const { askedAgo, asksEvery = Infinity } = own;
    const isLate = (askedAgo ?? 0) > CHECKS_MISSED_MAX * asksEvery;
    const late = isLate && { trouble: "it has stopped asking for updates" };
    if (state === "active" || state === "activating") return [{ ...usual, ...late, ...own }];
    return [{ ...usual, trouble: state === "failed" ? "its unit has failed" : "it is stopped" }];
  });
  const kured = { name: "kured", state: "active", reboots: true, askedAgo: null };
  return look.has("kured") ? [...agents, kured] : agents;
}

function updateEngine(look: Look): Partial<AgentStatus> {
  const status = look.settings("update-engine");
  const state = status.get("CURRENT_OP")?.replace("UPDATE_STATUS_", "");
  if (state === undefined && look.has("update-engine")) look.miss("update-engine", "update-engine");
  if (look.settings("update-conf").get("SERVER") === "disabled") return { state: "disabled" };
  const askedAgo = look.ago(Number(status.get("LAST_CHECKED_TIME")));
  // It stops asking once an update waits for its reboot.
  const asks = state === "IDLE" && { asksEvery: HOUR };
  return { state: state ?? "unknown", askedAgo, ...asks };
}

function locksmithd(look: Look): Partial<AgentStatus> | null {
  const settings = look.settings("update-conf");
  const strategy = settings.get("REBOOT_STRATEGY") || "reboot";
  if (strategy === "off") return null;
  const [start, length] = ["START", "LENGTH"].map(
    (end) =>
      settings.get(`LOCKSMITHD_REBOOT_WINDOW_${end}`) ?? settings.get(`REBOOT_WINDOW_${end}`),
  );
  return { reboots: true, strategy, ...(start && length && { window: `${start} for ${length}` }) };
}

function zincati(look: Look, unit: Unit): Partial<AgentStatus> {
  const metrics = look.text("zincati");
  const metric = (name: string) =>
    Number(new RegExp(`^zincati_${name} (\\S+)`, "m").exec(metrics)?.[1]);
  // The time of the last check would make every status differ.
  const text = (unit.get("StatusText") ?? "").replace(/ *\(last checked[^)]*\)/, "");
  const isOff = metric("update_agent_updates_enabled") === 0 || /logic disabled/.test(text);
  if (isOff) return { state: "disabled" };
  const strategy = /^zincati_updates_strategy_mode\{strategy="(\w+)"\} 1/m.exec(metrics)?.[1];
  const isDeadEnd = metric("cincinnati_booted_release_is_deadend") === 1;
  return {
    state: withoutSecrets(text) || "active",
    reboots: true,
    asksEvery: 10 * MINUTE,
    askedAgo: look.ago(metric("update_agent_last_refresh_timestamp")),
    ...(strategy !== undefined && { strategy }),
    ...(isDeadEnd && { trouble: "the running release is a dead end, from which no update leads" }),
  };
}

function unattendedUpgrades(look: Look, unit: Unit): Partial<AgentStatus> | null {
  const apt = look.settings("apt");
  if (["", "0"].includes(apt.get("on") ?? "")) return null;
  return timer("", "", apt.get("reboots") === "true", 25 * HOUR).read(look, unit);
}
