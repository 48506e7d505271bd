import {
  formatDuration,
  type HostView,
  isTerminated,
  printable,
  roleLabel,
  stagedSlot,
  type UnitInstance,
} from "../../../core/view/index.js";
import { isImported } from "../../analysis/incident/index.js";
import { isPowerUnknown, ServiceHistory } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Style, span, wrapText } from "../cells.js";
import type { Scene } from "./scene.js";
import { servedDetails } from "./service.js";

/** Everything that is known about the selected host, for columns that a narrow table lacks. */
export function hostDetails(scene: Scene, width: number): Line[] {
  const history = ServiceHistory.of(scene.timeline);
  if (history !== null) return servedDetails(history, scene, width);
  const host = scene.view.hosts[scene.ui.host];
  if (host === undefined) return [lineOf([span(" no host", "dim")], width)];
  const lines: Line[] = [];
  const add = (name: string, text: string, style: Style = "plain"): void => {
    wrapText(printable(text), width - 11).forEach((part, row) => {
      lines.push(
        lineOf([span(` ${(row === 0 ? name : "").padEnd(9)} `, "dim"), span(part, style)], width),
      );
    });
  };
  const age = formatDuration(scene.ui.clock - host.since);
  if (isPowerUnknown(scene.timeline, host, scene.view.index))
    add(host.name, "the logs do not show whether it is up", "dim");
  else add(host.name, powerText(host, age), host.power === "up" ? "good" : "warn");
  const place = [host.zone && `zone ${host.zone}`, host.group && `group ${host.group}`];
  if (place.some(Boolean)) add("place", place.filter(Boolean).join(", "));
  add("OS", `${host.version || "unknown"}${host.slot === "" ? "" : ` from slot ${host.slot}`}`);
  for (const slot of host.slots) {
    const state = slot.complete ? (slot.successful ? ", good" : "") : ", partly written";
    const version = slot.version || "empty";
    add("slot", `${slot.name}: ${version}, priority ${slot.priority}, ${slot.tries} tries${state}`);
  }
  if (host.etcd?.running && host.etcd.term === 0 && isImported(scene.timeline)) {
    add("etcd", "the logs have not shown its term yet", "dim");
  } else if (host.etcd !== null) {
    const { term, lead, commit, applied } = host.etcd;
    const leader = lead === "" ? "knows no leader" : `leader ${lead}`;
    add(
      "etcd",
      `${roleLabel(host)} in term ${term}, ${leader}, commit ${commit}, applied ${applied}`,
    );
  }
  const staged = stagedSlot(host);
  const update = [
    host.updateStatus.toLowerCase().replaceAll("_", " "),
    host.updateVersion,
    staged === null ? "" : `${staged.version} waits for a reboot`,
    host.updateError && `error ${host.updateError}`,
  ].filter(Boolean);
  if (update.length > 0)
    add("update", update.join(", "), host.updateError === "" ? "plain" : "bad");
  if (host.locksmith !== "") add("locksmith", host.locksmith);
  const units = [...host.units].sort(([, a], [, b]) => weight(a) - weight(b));
  for (const [name, unit] of units) {
    const failed = unit.result === "" || unit.result === "success" ? "" : `, ${unit.result}`;
    const since = formatDuration(scene.ui.clock - unit.since);
    const style = unit.active === "failed" ? "bad" : unit.active === "active" ? "plain" : "dim";
    add("unit", `${name} ${unit.active} (${unit.sub}${failed}) for ${since}`, style);
  }
  return lines;
}

function powerText(host: HostView, age: string): string {
  if (isTerminated(host)) return `removed, ${age} ago`;
  return host.power === "up"
    ? `up for ${age}, boot ${host.boots}`
    : `${host.power} for ${age}: ${host.reason || "not booted yet"}`;
}

/** Failed units come first, then those that change, then the others. */
function weight({ active }: UnitInstance): number {
  return active === "failed" ? 0 : active === "active" ? 2 : active === "inactive" ? 3 : 1;
}
