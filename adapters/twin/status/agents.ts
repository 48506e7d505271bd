import { HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import { type AgentStatus, LOGIND } from "../../../core/operate/status/index.js";
import { type Look, quotableMessage, settingsOf } from "./look.js";
import { isInUse, spanOf, type Unit } from "./units.js";

/** A program that installs updates or reboots, and how to read what it does whenever its unit is active. */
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
  { unit: "rpm-ostreed-automatic.timer", name: "rpm-ostree-timer", read: rpmOstreeTimer },
  timer("systemd-sysupdate.timer", "sysupdate-timer", false, 6 * HOUR),
  timer("systemd-sysupdate-reboot.timer", "sysupdate-reboot", true),
  { unit: "apt-daily-upgrade.timer", name: "unattended-upgrades", read: unattendedUpgrades },
  { unit: "dnf-automatic.timer", name: "dnf-automatic", read: dnfAutomatic },
  { unit: "dnf-automatic-install.timer", name: "dnf-automatic-install", read: dnfAutomatic },
  { unit: "dnf5-automatic.timer", name: "dnf5-automatic", read: dnfAutomatic },
  { unit: "transactional-update.timer", name: "transactional-update", read: transactionalUpdate },
  { unit: "rebootmgr.service", name: "rebootmgr", read: rebootmgr },
  { unit: "nixos-upgrade.timer", name: "nixos-upgrade", read: nixosUpgrade },
  timer("orrery-reboot.timer", "orrery-reboot", true),
  // Whether it reboots is in a file with its token, which is not read.
  { unit: "rauc-hawkbit-updater.service", name: "hawkbit", read: () => ({ reboots: true }) },
];

const CHECKS_MISSED_MAX = 3;

export const AGENT_UNITS: readonly string[] = AGENTS.map(({ unit }) => unit);

/** Zincati's socket sends its metrics to whoever connects. Of its settings, each file gives its name and `updates.enabled`. */
export const AGENT_SCRIPT = `[ -n "$(pids kured)" ] && part kured true
any "$R"/run/systemd/shutdown/scheduled && part scheduled cat "$R/run/systemd/shutdown/scheduled"
s=$R/run/zincati/public/metrics.promsock
if any "$s"; then
  if have socat; then part zincati socat -u "UNIX-CONNECT:$s" -; else part zincati nc -U "$s" </dev/null; fi
fi
for f in "$R"/usr/lib/zincati/config.d/*.toml "$R"/etc/zincati/config.d/*.toml "$R"/run/zincati/config.d/*.toml; do
  [ -e "$f" ] && echo "\${f#"$R"}=$(sed -n -e '/^ *\\[updates\\]/,/^ *\\[/s/^ *enabled *= *\\([a-z]*\\).*/\\1/p' -e 's/^ *updates\\.enabled *= *\\([a-z]*\\).*/\\1/p' "$f")"
done 2>/dev/null | part zincati-conf cat
any "$R"/etc/rpm-ostreed.conf && part rpm-ostreed-conf grep ^AutomaticUpdatePolicy= "$R/etc/rpm-ostreed.conf"
any "$R"/etc/dnf && part dnf-conf grep -hs '^ *reboot *=' "$R"/usr/share/dnf5/dnf5-plugins/automatic.conf "$R"/usr/share/dnf5/dnf5-plugins/automatic.conf.d/*.conf "$R"/etc/dnf/dnf5-plugins/automatic.conf "$R"/etc/dnf/automatic.conf "$R"/etc/dnf/automatic.conf.d/*.conf
have transactional-update && part transactional-conf grep -hs ^REBOOT_METHOD= "$R"/usr/etc/transactional-update.conf "$R"/etc/transactional-update.conf "$R"/etc/transactional-update.conf.d/*.conf
have rebootmgrctl && part rebootmgr rebootmgrctl status
f=$R/etc/systemd/system/nixos-upgrade.service
any "$f" && part nixos-upgrade grep -c shutdown "$R$(sed -n 's/^ExecStart=\\([^ ]*\\).*/\\1/p' "$f")"`;

/**
 * Whether the next boot starts a unit. An image pulls its units in by links in /usr, which systemd doesn't call "enabled". A mask
 * in /run ends with the boot.
 */
function startsAtBoot(unit: Unit): boolean {
  const state = unit.get("UnitFileState") ?? "";
  const wantedBy = unit.get("WantedBy");
  const isSkipped =
    unit.get("ConditionResult") === "no" && Number(unit.get("ConditionTimestampMonotonic")) > 0;
  if (state === "masked" || isSkipped) return false;
  if (state.startsWith("enabled")) return true;
  return wantedBy === undefined ? ["static", "masked-runtime"].includes(state) : wantedBy !== "";
}

export function agentsOf(look: Look, units: ReadonlyMap<string, Unit>): AgentStatus[] {
  const agents = AGENTS.flatMap(({ unit: unitName, name, read }): AgentStatus[] => {
    const unit = units.get(unitName);
    const own =
      unit !== undefined && (isInUse(unit) || startsAtBoot(unit)) ? read(look, unit) : null;
    if (unit === undefined || own === null) return [];
    const state = unit.get("ActiveState") ?? "";
    const usual = { name, state, reboots: false, askedAgo: null };
    const { askedAgo, asksEvery = Infinity } = own;
    const isLate = (askedAgo ?? 0) > CHECKS_MISSED_MAX * asksEvery;
    const late = isLate && { trouble: "it has stopped asking for updates" };
    if (state === "active" || state === "activating") return [{ ...usual, ...late, ...own }];
    const trouble = state === "failed" ? "its unit has failed" : "it is stopped";
    if (!startsAtBoot(unit)) return [{ ...usual, trouble }];
    const rebootsAfterBoot = own.reboots || own.rebootsAfterBoot;
    const { installs } = own;
    return [
      {
        ...usual,
        trouble,
        ...(rebootsAfterBoot && { rebootsAfterBoot }),
        ...(installs && { installs }),
      },
    ];
  });
  const kured = { name: "kured", state: "active", reboots: true, askedAgo: null };
  return [...scheduledShutdown(look), ...agents, ...(look.has("kured") ? [kured] : [])];
}

/**
 * `shutdown -r TIME` leaves a reboot with logind, and so does unattended-upgrades. The file is logind's copy of its property
 * `ScheduledShutdown`, and can be read without a bus. One that cannot be read still means a shutdown.
 */
function scheduledShutdown(look: Look): AgentStatus[] {
  const settings = look.settings("scheduled");
  const mode = settings.get("MODE") ?? "shutdown";
  // `shutdown -k` only warns the users.
  if (!look.has("scheduled") || mode.startsWith("dry-")) return [];
  const at = new Date(Number(settings.get("USEC")) / 1_000).toJSON();
  const when = at === null ? "an unknown time" : `${at.slice(0, 16).replace("T", " ")} UTC`;
  return [
    { name: LOGIND, state: `scheduled a ${mode} for ${when}`, reboots: true, askedAgo: null },
  ];
}

function updateEngine(look: Look): Partial<AgentStatus> {
  const status = look.settings("update-engine");
  const state = status.get("CURRENT_OP")?.replace("UPDATE_STATUS_", "");
  if (state === undefined && look.has("update-engine")) look.miss("updateEngine", "update-engine");
  if (look.settings("update-conf").get("SERVER") === "disabled") return { state: "disabled" };
  const askedAgo = look.ago(Number(status.get("LAST_CHECKED_TIME")));
  // It stops asking once an update waits for its reboot.
  const asks = state === "IDLE" && { asksEvery: HOUR };
  return { state: state ?? "unknown", askedAgo, installs: true, ...asks };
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

/** The files count in the order of their names, and one in a later folder replaces its namesake (Zincati's configuration.md). */
function isZincatiOn(look: Look, folders: RegExp): boolean {
  const files = [...look.text("zincati-conf").matchAll(/^(.*\/)(.*)=(\w*)$/gm)]
    .filter(([, folder = ""]) => folders.test(folder))
    .map(([, , name = "", enabled = ""]) => [name, enabled] as const);
  const ordered = [...new Map(files)].sort(([a], [b]) => (a < b ? -1 : 1));
  return ordered.findLast(([, enabled]) => enabled !== "")?.[1] !== "false";
}

function zincati(look: Look, unit: Unit): Partial<AgentStatus> {
  const metrics = look.text("zincati");
  const metric = (name: string) =>
    Number(new RegExp(`^zincati_${name} (\\S+)`, "m").exec(metrics)?.[1]);
  // The time of the last check would make every status differ.
  const text = (unit.get("StatusText") ?? "").replace(/ *\(last checked[^)]*\)/, "");
  const isOff = metric("update_agent_updates_enabled") === 0 || /logic disabled/.test(text);
  const isOnAfterBoot = isZincatiOn(look, /^\/(?:usr|etc)\//);
  if (unit.get("ActiveState") !== "active" && !isOnAfterBoot) return { state: "disabled" };
  if (isOff) {
    const isOffForNow = isOnAfterBoot && !isZincatiOn(look, /^\//) && startsAtBoot(unit);
    return { state: "disabled", ...(isOffForNow && { rebootsAfterBoot: true }) };
  }
  const strategy = /^zincati_updates_strategy_mode\{strategy="(\w+)"\} 1/m.exec(metrics)?.[1];
  const isDeadEnd = metric("cincinnati_booted_release_is_deadend") === 1;
  return {
    state: quotableMessage(text) || "active",
    reboots: true,
    asksEvery: 10 * MINUTE,
    askedAgo: look.ago(metric("update_agent_last_refresh_timestamp")),
    ...(strategy !== undefined && { strategy }),
    ...(isDeadEnd && { trouble: "the running release is a dead end, from which no update leads" }),
  };
}

/** `stage` installs, and `apply` also reboots (rpm-ostreed.conf(5)). */
function rpmOstreeTimer(look: Look, unit: Unit): Partial<AgentStatus> {
  const policy = look.settings("rpm-ostreed-conf").get("AutomaticUpdatePolicy");
  const own = timer("", "", policy === "apply", 24 * HOUR).read(look, unit);
  return { ...own, ...(policy === "stage" && { installs: true }) };
}

function unattendedUpgrades(look: Look, unit: Unit): Partial<AgentStatus> | null {
  const apt = look.settings("apt");
  if (["", "0"].includes(apt.get("on") ?? "")) return null;
  return timer("", "", apt.get("reboots") === "true", 25 * HOUR).read(look, unit);
}

/** `reboot` is `never`, `when-changed` or `when-needed` (dnf-automatic(8)). Any file counts, because dnf 4 and 5 read different ones. */
function dnfAutomatic(look: Look, unit: Unit): Partial<AgentStatus> | null {
  return timer("", "", /= *when-/.test(look.output("dnf-conf"))).read(look, unit);
}

/** By default it reboots, through rebootmgr if that runs. The three methods below leave the reboot to somebody else. */
function transactionalUpdate(look: Look, unit: Unit): Partial<AgentStatus> {
  const method = settingsOf(look.output("transactional-conf")).get("REBOOT_METHOD") ?? "auto";
  const reboots = !["none", "notify", "kured"].includes(method);
  return { ...timer("", "", reboots).read(look, unit), installs: true };
}

/** It reboots only on request. If it cannot be asked, a reboot that is needed counts as requested. */
function rebootmgr(look: Look): Partial<AgentStatus> | null {
  const status = look.text("rebootmgr");
  const reboots = status === "" ? look.has("reboot-required") : !/not requested/i.test(status);
  return reboots ? { reboots } : null;
}

/** Only with `allowReboot` does its script call `shutdown`. A script that cannot be read may do so. */
function nixosUpgrade(look: Look, unit: Unit): Partial<AgentStatus> {
  const reboots = look.output("nixos-upgrade") !== "0";
  return { ...timer("", "", reboots).read(look, unit), installs: true };
}
