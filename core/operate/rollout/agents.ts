import { type AgentStatus, type HostStatus, LOGIND } from "../status/index.js";

/** A mask also holds against an image that pulls the unit in, which `systemctl disable` doesn't. */
const mask = (unit: string): string => `systemctl mask --now ${unit}`;

/** The command that switches an agent off, also for later boots. */
const SWITCHES: Readonly<Record<string, string>> = {
  "update-engine": "printf '\\nSERVER=disabled\\n' >>/etc/flatcar/update.conf",
  locksmithd: mask("locksmithd.service"),
  zincati: mask("zincati.service"),
  "bootc-timer": mask("bootc-fetch-apply-updates.timer"),
  "rpm-ostree-timer": mask("rpm-ostreed-automatic.timer"),
  "sysupdate-reboot": mask("systemd-sysupdate-reboot.timer"),
  "unattended-upgrades": mask("apt-daily-upgrade.timer"),
  "dnf-automatic": mask("dnf-automatic.timer"),
  "dnf-automatic-install": mask("dnf-automatic-install.timer"),
  "dnf5-automatic": mask("dnf5-automatic.timer"),
  "transactional-update": mask("transactional-update.timer"),
  rebootmgr: mask("rebootmgr.service"),
  // The units of NixOS are read-only.
  "nixos-upgrade": "system.autoUpgrade.enable = false",
  // Its file is in /etc, where a mask would have to go.
  "orrery-reboot": "systemctl disable --now orrery-reboot.timer",
  hawkbit: mask("rauc-hawkbit-updater.service"),
  kured: `kubectl -n kube-system patch daemonset kured -p '{"spec":{"template":{"spec":{"nodeSelector":{"kured":"off"}}}}}'`,
  fluo: "kubectl annotate node NODE flatcar-linux-update.v1.flatcar-linux.net/reboot-paused=true",
};

/** These fetch the release into which they reboot. */
const UPDATERS: readonly string[] = ["zincati", "bootc-timer", "rpm-ostree-timer", "hawkbit"];

/** Says that a host will go down at a time that the driver has not chosen; "" if it won't. */
export function scheduledShutdown(status: HostStatus | null): string {
  const logind = status?.agents.find(({ name }) => name === LOGIND);
  return logind === undefined ? "" : hindrance(logind, "");
}

function harmOf(agent: AgentStatus, version: string): string {
  const { name, state, reboots, rebootsAfterBoot, installs } = agent;
  if (name === LOGIND) return `has ${state}`;
  if (reboots) return "reboots it by itself";
  if (rebootsAfterBoot) return "starts again with the next boot, and then reboots it by itself";
  return installs && version !== ""
    ? "installs releases by itself, which would replace the kept slot"
    : "";
}

/** Says how an agent would disturb the rollout of `version`, and how to switch it off; "" if it wouldn't. */
export function hindrance(agent: AgentStatus, version: string): string {
  const harm = harmOf(agent, version);
  return harm && `${agent.name} ${harm}; ${adviceOn(agent)}`;
}

/** Says that an agent may undo a way back; "" if it can't. Where `/etc` belongs to the slot, a switch is lost with the reboot. */
export function threatToWayBack(agent: AgentStatus): string {
  if (agent.name === LOGIND) return hindrance(agent, "");
  if (!agent.installs && !agent.reboots && !agent.rebootsAfterBoot) return "";
  const harm =
    UPDATERS.includes(agent.name) || agent.installs
      ? "bring the release back"
      : "reboot it out of turn";
  return `${agent.name} may ${harm}; ${adviceOn(agent)}, and again on the old slot`;
}

function adviceOn({ name }: AgentStatus): string {
  if (name === LOGIND) return "cancel it with `shutdown -c`";
  const command = SWITCHES[name];
  return command === undefined ? "switch it off" : `switch it off with \`${command}\``;
}
