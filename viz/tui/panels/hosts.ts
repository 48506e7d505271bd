import {
  type HostView,
  isTerminated,
  printable,
  roleLabel,
  stagedSlot,
} from "../../../core/view/index.js";
import type { Style } from "../cells.js";
import type { HostColumn, HostTable } from "./host-table.js";
import type { Scene } from "./scene.js";

export const hostsTable: HostTable = {
  columns: hostColumns,
  leastImportant: ["GROUP", "ZONE", "COMMIT", "SLOT", "TERM"],
  rows: ({ view }) => view.hosts,
};

function hostColumns(scene: Scene, width: number): HostColumn[] {
  const roomy = width >= 110;
  const { hosts } = scene.view;
  const longest = (text: (host: HostView) => string, min: number, max: number): number =>
    hosts.reduce((most, host) => Math.min(max, Math.max(most, text(host).length)), min);
  return [
    { title: "HOST", width: longest((h) => h.name, 4, roomy ? 24 : 14), cell: nameCell },
    { title: "ZONE", width: longest((h) => h.zone, 4, roomy ? 10 : 4), cell: zoneCell },
    { title: "GROUP", width: longest((h) => h.group, 5, roomy ? 10 : 5), cell: groupCell },
    { title: "UP", width: 4, cell: powerCell },
    { title: "OS", width: longest((h) => h.version, 8, roomy ? 14 : 10), cell: osCell },
    { title: "SLOT", width: 7, cell: slotCell },
    { title: "ETCD", width: 9, cell: roleCell },
    {
      title: "TERM",
      width: 4,
      align: "right",
      cell: (host) => [etcdNumber(host, "term"), "plain"],
    },
    { title: "COMMIT", width: roomy ? 9 : 6, align: "right", cell: commitCell },
    { title: "UPDATE", width: roomy ? 18 : 11, cell: (host) => updateCell(host, roomy) },
    { title: "REBOOT", width: 8, cell: rebootCell },
    { title: "UNITS", width: 9, align: "right", cell: unitsCell },
  ];
}

export function nameCell(host: HostView): readonly [string, Style] {
  return [printable(host.name), "bold"];
}

function zoneCell(host: HostView): readonly [string, Style] {
  return [printable(host.zone), "dim"];
}

function groupCell(host: HostView): readonly [string, Style] {
  return [printable(host.group), "dim"];
}

export function powerCell(host: HostView): readonly [string, Style] {
  if (isTerminated(host)) return ["gone", "dim"];
  switch (host.power) {
    case "up":
      return ["up", "good"];
    case "rebooting":
      return ["boot", "warn"];
    case "down":
      return ["DOWN", "bad"];
  }
}

function osCell(host: HostView): readonly [string, Style] {
  return [host.version || "–", host.power === "up" ? "plain" : "dim"];
}

/** The letter of the slot that runs, and `trial` until its boot is marked good. */
function slotCell({ slot, slots }: HostView): readonly [string, Style] {
  const letter = printable(slot.slice(-1));
  const isTrial = slots.some(({ name, successful }) => name === slot && !successful);
  return isTrial ? [`${letter} trial`, "warn"] : [letter, "plain"];
}

const ROLE_STYLE: Readonly<Record<string, readonly [string, Style]>> = {
  leader: ["leader", "good"],
  follower: ["follower", "plain"],
  "pre-candidate": ["pre-cand", "warn"],
  candidate: ["candidate", "warn"],
  learner: ["learner", "info"],
  stopped: ["stopped", "bad"],
  down: ["–", "dim"],
  none: ["", "dim"],
};

export function roleCell(host: HostView): readonly [string, Style] {
  return ROLE_STYLE[roleLabel(host)] ?? ["", "dim"];
}

function etcdNumber(host: HostView, which: "term" | "commit"): string {
  return host.etcd === null ? "" : String(host.etcd[which]);
}

function commitCell(host: HostView): readonly [string, Style] {
  return [etcdNumber(host, "commit"), host.power === "up" ? "plain" : "dim"];
}

const STATUS_SHORT: Readonly<Record<string, string>> = {
  CHECKING_FOR_UPDATE: "checking",
  UPDATE_AVAILABLE: "available",
  DOWNLOADING: "downloads",
  VERIFYING: "verifies",
  FINALIZING: "finalizes",
  UPDATED_NEED_REBOOT: "reboot!",
  REPORTING_ERROR_EVENT: "error",
  IDLE: "idle",
};

/** Shows the staged version, else an error, else what the update engine is doing. */
export function updateCell(host: HostView, roomy: boolean): readonly [string, Style] {
  const staged = stagedSlot(host);
  if (staged !== null) return [`to ${printable(staged.version)}`, "accent"];
  if (host.updateError !== "") return [`✗ ${printable(host.updateError)}`, "bad"];
  const short =
    STATUS_SHORT[host.updateStatus] ?? host.updateStatus.toLowerCase().replaceAll("_", " ");
  if (short === "idle" || short === "") return [short, "dim"];
  return [
    printable(roomy && host.updateVersion !== "" ? `${short} ${host.updateVersion}` : short),
    "info",
  ];
}

/** Whether a host has the reboot lock, else what its locksmithd does. */
export function rebootCell(host: HostView, scene: Scene): readonly [string, Style] {
  const hasLock = scene.view.lock.holders.includes(host.name);
  return hasLock ? ["has lock", "accent"] : [printable(host.locksmith), "dim"];
}

function unitsCell(host: HostView): readonly [string, Style] {
  const { unitsActive, unitsFailed } = host;
  if (unitsFailed > 0) return [`${unitsFailed} failed`, "bad"];
  return [host.units.size === 0 ? "" : `${unitsActive} active`, "plain"];
}
