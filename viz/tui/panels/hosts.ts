import {
  type HostView,
  isTerminated,
  printable,
  roleLabel,
  stagedSlot,
} from "../../../core/view/index.js";
import { isImported } from "../../analysis/incident/index.js";
import {
  clientOf,
  drainHistoryOf,
  driverHistoryOf,
  isPowerUnknown,
  programHistoryOf,
  type States,
  subjectsOf,
} from "../../analysis/timeline/index.js";
import type { Style } from "../cells.js";
import type { HostColumn, HostTable } from "./host-table.js";
import type { Scene } from "./scene.js";

/** What real logs have not shown. */
const UNKNOWN = ["?", "dim"] as const;

export const hostsTable: HostTable = {
  columns: hostColumns,
  leastImportant: ["GROUP", "ZONE", "COMMIT", "SLOT", "TERM", "UNITS"],
  rows: ({ view }) => view.hosts,
};

/** A column is there if the log has something for it. */
function hostColumns(scene: Scene, width: number): HostColumn[] {
  const { timeline } = scene;
  const { hosts } = timeline.latest;
  const subjects = subjectsOf(timeline);
  const longest = (text: (host: HostView) => string, min: number, max: number): number =>
    hosts.reduce((most, host) => Math.min(max, Math.max(most, text(host).length)), min);
  const differ = (key: "zone" | "group" | "version"): boolean =>
    hosts.some((host) => host[key] !== hosts[0]?.[key]);
  const updates = subjects.has("updates");
  // Orrery has made the groups and units of these hosts, and the user knows neither.
  const isOfServers = clientOf(timeline.header) !== null;
  const programs = subjects.has("programs") && programHistoryOf(timeline);
  return present([
    { title: "HOST", width: longest((h) => h.name, 4, 14), cell: nameCell },
    differ("zone") && { title: "ZONE", width: 4, cell: zoneCell },
    differ("group") && !isOfServers && { title: "GROUP", width: 5, cell: groupCell },
    { title: "UP", width: 4, cell: powerCell },
    (differ("version") || (updates && hosts.some(({ version }) => version))) && {
      title: "OS",
      width: longest((h) => h.version, 2, 10),
      cell: osCell,
    },
    updates && hosts.some(({ slot }) => slot) && { title: "SLOT", width: 7, cell: slotCell },
    hosts.some(({ etcd }) => etcd) && { title: "ETCD", width: 9, cell: roleCell },
    hosts.some(({ etcd }) => etcd?.term) && {
      title: "TERM",
      width: 4,
      align: "right",
      cell: (host) =>
        host.etcd?.term === 0 && isImported(timeline)
          ? UNKNOWN
          : [etcdNumber(host, "term"), "plain"],
    },
    hosts.some(({ etcd }) => etcd?.commit) && {
      title: "COMMIT",
      width: 6,
      align: "right",
      cell: commitCell,
    },
    ...updateColumns(scene, width),
    programs && stateColumn("PROGRAM", 11, programs.copies),
    programs && stateColumn("CLAIMS", 24, programs.claims),
    hosts.some(({ units }) => units.size > 0) &&
      !isOfServers && {
        title: "UNITS",
        width: 9,
        align: "right",
        cell: unitsCell,
      },
  ]);
}

/** The columns of whoever updates and reboots the hosts: their own agents, a driver, or a controller of Kubernetes. */
export function updateColumns({ timeline }: Scene, width: number): HostColumn[] {
  const subjects = subjectsOf(timeline);
  const driver = subjects.has("driver") && driverHistoryOf(timeline);
  const drains = subjects.has("kubernetes") && drainHistoryOf(timeline);
  const hasAgents = subjects.has("updates") && !driver;
  const hasLocksmith =
    hasAgents && !drains && timeline.latest.hosts.some(({ locksmith }) => locksmith);
  const roomy = width >= 110;
  return present([
    hasAgents && {
      title: "UPDATE",
      width: roomy ? 20 : 11,
      cell: (host) => updateCell(host, roomy),
    },
    (subjects.has("lock") || hasLocksmith) && { title: "REBOOT", width: 14, cell: rebootCell },
    driver && stateColumn("WAVE", 4, driver.waves),
    driver && stateColumn("ROLLOUT", 11, driver.phases),
    drains && stateColumn("NODE", 17, drains.nodes),
  ]);
}

const present = (columns: readonly (HostColumn | false)[]): HostColumn[] =>
  columns.filter((column) => column !== false);

function stateColumn(title: string, width: number, states: States): HostColumn | false {
  const cell: HostColumn["cell"] = ({ name }, { ui }) => {
    const state = states.of(name, ui.cursor);
    return state === undefined ? ["–", "dim"] : [state.text, state.severity];
  };
  return !states.isEmpty && { title, width, cell };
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

export function powerCell(host: HostView, { timeline, view }: Scene): readonly [string, Style] {
  if (isPowerUnknown(timeline, host, view.index)) return UNKNOWN;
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

export function roleCell(host: HostView, { timeline }: Scene): readonly [string, Style] {
  if (isImported(timeline) && host.etcd?.running && host.etcd.role === "") return UNKNOWN;
  return ROLE_STYLE[roleLabel(host)] ?? ["", "dim"];
}

function etcdNumber(host: HostView, which: "term" | "commit"): string {
  return host.etcd === null ? "" : String(host.etcd[which]);
}

function commitCell(host: HostView, { timeline }: Scene): readonly [string, Style] {
  if (isImported(timeline) && host.etcd?.commit === 0) return UNKNOWN;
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
function updateCell(host: HostView, roomy: boolean): readonly [string, Style] {
  const staged = stagedSlot(host);
  if (staged !== null) return [`to ${printable(staged.version)}`, "accent"];
  if (host.updateError !== "") return [`✗ ${printable(host.updateError)}`, "bad"];
  const short =
    STATUS_SHORT[host.updateStatus] ?? host.updateStatus.toLowerCase().replaceAll("_", " ");
  if (short === "idle" || short === "") return [short || "–", "dim"];
  return [
    printable(roomy && host.updateVersion !== "" ? `${short} ${host.updateVersion}` : short),
    "info",
  ];
}

/** Whether a host has the reboot lock, else what its locksmithd does. */
function rebootCell(host: HostView, scene: Scene): readonly [string, Style] {
  const hasLock = scene.view.lock.holders.includes(host.name);
  if (hasLock) return ["has lock", "accent"];
  // locksmithd calls itself running while it has nothing to do.
  return [host.locksmith === "running" ? "–" : printable(host.locksmith) || "–", "dim"];
}

function unitsCell(host: HostView): readonly [string, Style] {
  const { unitsActive, unitsFailed } = host;
  if (unitsFailed > 0) return [`${unitsFailed} failed`, "bad"];
  return [host.units.size === 0 ? "" : `${unitsActive} active`, "plain"];
}
