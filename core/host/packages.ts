import { nameMatches, nextBetween } from "../kernel/index.js";
import type { SystemdFact } from "../models/systemd/index.js";
import { armTimer, type DaemonKind, daemonNamed, type HostStep } from "./context.js";
import type { UnitText } from "./image.js";
import { REBOOT_REASONS } from "./reboot-reason.js";
import type { HostConfig } from "./state.js";
import { stockUnit } from "./stock-units.js";

const SERVICE = "package-updates.service";
const TIMER = "package-updates.timer";

/** The host's timer for the random delay. */
export const PACKAGES_TIMER = "packages";

/** Returns the units that the image has for package updates, and the stock units on which a setup depends. */
export function packageUnits({ packageUpdates, bootSetup = [] }: HostConfig): UnitText[] {
  const units = bootSetup.flatMap(({ lostWith: name }) => {
    const text = stockUnit(name);
    return text === null ? [] : [{ name, text }];
  });
  const wanted = units.map(({ name }) => name);
  if (packageUpdates !== undefined) {
    wanted.push(TIMER);
    // The service waits out the random delay. PartOf= lets a stop of the timer cancel that, as with RandomizedDelaySec=.
    units.push(
      { name: TIMER, text: `[Timer]\nOnCalendar=${packageUpdates.onCalendar}\nPersistent=true\n` },
      { name: SERVICE, text: `[Unit]\nPartOf=${TIMER}\n[Service]\nExecStart=/usr/bin/upgrade\n` },
    );
  }
  if (wanted.length === 0) return [];
  const text = `[Unit]\nWants=${wanted.join(" ")}\n`;
  return [...units, { name: "multi-user.target.d/10-packages.conf", text }];
}

/** The program that the timer starts. */
export const packageDaemon: DaemonKind = {
  name: "package-updates",
  matches: (_program, { config }, { unit }) =>
    unit === SERVICE && config.packageUpdates !== undefined,
  start(step) {
    const { config, generator } = step.host;
    const most = config.packageUpdates?.randomDelay ?? 0;
    const delay = most === 0 ? 0 : nextBetween(generator, 0, most);
    armTimer(step, "host", { kind: "arm-timer", timer: PACKAGES_TIMER, delay });
  },
  stop: (step) => armTimer(step, "host", { kind: "cancel-timer", timer: PACKAGES_TIMER }),
};

/** Installs the packages that have been published, and restarts their units. It asks no lock and no other host. */
export function installPackages(step: HostStep): void {
  const { host, inbox, out } = step;
  const { packageUpdates } = host.config;
  const daemon = daemonNamed(step, packageDaemon.name);
  if (daemon === null || packageUpdates === undefined) return;
  inbox.push({ to: "exit", pid: daemon.pid, code: 0 });
  const { packages } = host;
  if (packages === undefined) return;
  delete host.packages;
  const restarts = [...new Set(packages.flatMap(({ restarts }) => restarts))].filter(
    (unit) => !packageUpdates.neverRestart.some((glob) => nameMatches(glob, unit)),
  );
  const names = packages.map(({ name }) => name);
  out.facts.push({ kind: "host.packages-updated", packages: names, restarts });
  for (const unit of restarts) {
    const request = { call: "try-restart", unit, mode: "replace" } as const;
    inbox.push({
      to: "systemd",
      stimulus: { kind: "systemd-call", id: -host.nextCall++, request },
    });
  }
  if (!packages.some(({ needsReboot }) => needsReboot)) return;
  host.needsReboot = true;
  if (packageUpdates.reboots)
    inbox.push({ to: "reboot", reason: REBOOT_REASONS.packages.write({}) });
}

/** Notes what a fact of systemd means for the things that the boot has set up. */
export function followSetup({ host, out }: HostStep, fact: SystemdFact): void {
  if (host.halting !== null) return;
  for (const { name, lostWith, by, cuts } of host.config.bootSetup ?? []) {
    const lost = host.lostSetup ?? [];
    if (fact.kind === "systemd.unit" && fact.unit === lostWith && !lost.includes(name)) {
      if (!/^(?:deactivating|inactive|failed)$/.test(fact.active)) continue;
      host.lostSetup = [...lost, name];
      out.facts.push({ kind: "host.setup-lost", name, unit: lostWith, cuts });
    } else if (fact.kind === "systemd.job" && fact.unit === by && lost.includes(name)) {
      if (fact.job !== "start" || fact.result !== "done") continue;
      host.lostSetup = lost.filter((other) => other !== name);
      out.facts.push({ kind: "host.setup-restored", name, unit: by });
    }
  }
}
