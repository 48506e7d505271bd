import { byVersion } from "../../../core/rules/policy/index.js";
import {
  counted,
  type HostView,
  isTerminated,
  printable,
  stagedSlot,
} from "../../../core/view/index.js";
import { eventSentence } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Style, span } from "../cells.js";
import { lockState } from "./header.js";
import type { HostColumn, HostTable } from "./host-table.js";
import { nameCell, powerCell, updateColumns } from "./hosts.js";
import { rule, type Scene } from "./scene.js";

/** For each host, its slots, what its update engine does and whether it waits for the reboot lock. */
export const updatesTable: HostTable = {
  columns: slotColumns,
  leastImportant: ["GROUP"],
  rows: ({ view }) => view.hosts,
};

function slotColumns(scene: Scene, width: number): HostColumn[] {
  const { hosts } = scene.view;
  const longest = (text: (host: HostView) => string, least: number): number =>
    hosts.reduce((most, host) => Math.max(most, text(host).length), least);
  const slots = hosts.reduce((most, host) => Math.max(most, host.slots.length), 0);
  const ofSlots = Array.from({ length: slots }, (_, i): HostColumn => {
    const width = longest((host) => slotText(host, i)[0], 6);
    return { title: `SLOT ${"ABCDEFGH"[i] ?? ""}`, width, cell: (host) => slotText(host, i) };
  });
  return [
    {
      title: "HOST",
      width: Math.min(
        longest((h) => h.name, 4),
        width < 100 ? 12 : 24,
      ),
      cell: nameCell,
    },
    { title: "UP", width: 4, cell: powerCell },
    {
      title: "GROUP",
      width: Math.min(
        10,
        longest((h) => h.group, 5),
      ),
      cell: (h) => [printable(h.group), "dim"],
    },
    ...ofSlots,
    ...updateColumns(scene, width),
  ];
}

/** `▸1010.0.0 good`, or how often an untested slot is tried. `▸` runs. */
function slotText(host: HostView, place: number): readonly [string, Style] {
  const slot = host.slots[place];
  if (slot === undefined) return ["", "dim"];
  const runs = slot.name === host.slot;
  const version = printable(slot.version) || "empty";
  const state = !slot.complete
    ? "partial"
    : slot.successful
      ? "good"
      : slot.tries > 0
        ? counted(slot.tries, "try", "tries")
        : "";
  const isNext = stagedSlot(host) === slot;
  const sign = runs ? "▸" : isNext ? "»" : " ";
  return [`${sign}${version} ${state}`.trimEnd(), runs ? "plain" : isNext ? "accent" : "dim"];
}

const BAR_CELLS = 10;

/** How far each version is, who has the lock, and the last decisions of the update service and the lock. */
export function rolloutLines(scene: Scene, width: number, height: number): Line[] {
  const { timeline, view, clock, findings } = scene;
  const lines = [...versionLines(scene, width), ...lockLines(scene, width)];
  const records = findings.rollout;
  const last = records.countUpTo(view.index) - 1;
  for (let place = last; place >= 0 && lines.length < 200 && place > last - 200; place--) {
    const index = records.at(place);
    const text = eventSentence(timeline, index);
    const time = clock.format(timeline.store.at(index));
    lines.push(lineOf([span(` ${time} `, "dim"), span(text)], width));
  }
  const first = Math.min(scene.ui.unitScroll, Math.max(0, lines.length - height + 1));
  const title = rule(scene, "units", "rollout", "versions, lock, latest decisions", width);
  return [title, ...lines.slice(first, first + height - 1)];
}

function versionLines({ view }: Scene, width: number): Line[] {
  const hosts = view.hosts.filter((host) => !isTerminated(host) && host.version !== "");
  const versions = new Map<string, { running: number; ready: number }>();
  const countOf = (version: string) => versions.getOrInsert(version, { running: 0, ready: 0 });
  for (const host of hosts) {
    countOf(host.version).running++;
    const staged = stagedSlot(host);
    if (staged !== null) countOf(staged.version).ready++;
  }
  const sorted = [...versions].sort(([a], [b]) => byVersion(a, b));
  return sorted.map(([version, { running, ready }]) => {
    const cells = Math.round((running / hosts.length) * BAR_CELLS);
    const waiting = ready === 0 ? "" : `, ready on ${ready}`;
    return lineOf(
      [
        span(` ${printable(version).padEnd(12)} `, "bold"),
        span("█".repeat(cells), "good"),
        span("░".repeat(BAR_CELLS - cells), "dim"),
        span(` runs on ${running} of ${hosts.length}`),
        span(waiting, "accent"),
      ],
      width,
    );
  });
}

function lockLines(scene: Scene, width: number): Line[] {
  const lock = lockState(scene);
  return lock === null ? [] : [lineOf([span(" reboot lock  ", "bold"), span(lock)], width)];
}
