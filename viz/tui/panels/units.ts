import {
  compareNames,
  counted,
  downtimeAt,
  formatDuration,
  printable,
  type UnitView,
} from "../../../core/view/index.js";
import { type Line, lineOf, type Span, type Style, span, toWidth } from "../cells.js";
import { rule, type Scene } from "./scene.js";

/** Few units have room for their whole downtime. */
const FEW_UNITS = 8;
const CELL_WIDTH_FEW = 38;
const CELL_WIDTH_MIN = 26;
const CELL_WIDTH_MAX = 40;
const TABLE_WIDTH_MIN = 70;

/** Number of columns for units in a panel of this width. */
function unitColumns(names: Iterable<string>, width: number): number {
  let longest = 0;
  let count = 0;
  for (const name of names) {
    longest = Math.max(longest, shortName(name).length);
    count++;
  }
  const least = count <= FEW_UNITS ? CELL_WIDTH_FEW : CELL_WIDTH_MIN;
  const cell = Math.min(CELL_WIDTH_MAX, Math.max(least, longest + 13));
  return Math.max(1, Math.floor(width / cell));
}

/** The rows that the units need in columns, with their title; 0 without any. */
export function unitRows({ view: { units } }: Scene, width: number): number {
  return units.size === 0 ? 0 : Math.ceil(units.size / unitColumns(units.keys(), width)) + 1;
}

function shortName(name: string): string {
  return printable(name.replace(/\.service$/, ""));
}

/**
 * The fleet units. If there is room, each has a row with its host and downtime. Otherwise they are shown in
 * columns, those that are down first.
 */
export function unitLines(scene: Scene, width: number, height: number): Line[] {
  const at = scene.ui.clock;
  const units = [...scene.view.units.values()].sort(downFirst);
  const down = units.filter((unit) => unit.downSince !== null).length;
  const note = units.length === 0 ? "" : `${units.length} units, ${down} down`;
  const title = rule(scene, "units", "units", note, width);
  if (height < 2) return [title];
  if (units.length === 0)
    return [title, lineOf([span(" no unit was scheduled yet", "dim")], width)];
  const columns =
    width < TABLE_WIDTH_MIN || units.length > height - 1
      ? unitColumns(scene.view.units.keys(), width)
      : 1;
  const skipped = Math.min(scene.ui.unitScroll, Math.max(0, units.length - (height - 1) * columns));
  const rows: Line[] = [title];
  const longest = units.reduce((most, { name }) => Math.max(most, shortName(name).length), 0);
  for (let row = 0; row < height - 1; row++) {
    const from = skipped + row * columns;
    const shown = units.slice(from, from + columns);
    if (shown.length === 0) break;
    const cell = Math.floor(width / columns);
    rows.push(
      lineOf(
        shown.flatMap((unit) => unitCell(unit, at, cell, longest, columns === 1)),
        width,
      ),
    );
  }
  return rows;
}

function downFirst(a: UnitView, b: UnitView): number {
  const left = a.downSince === null ? 1 : 0;
  const right = b.downSince === null ? 1 : 0;
  return left - right || compareNames(a.name, b.name);
}

/** Cuts a name in its middle, because the instances of a template differ only at the end. */
function fitName(name: string, width: number): string {
  const end = /@.{0,6}$/.exec(name)?.[0] ?? "";
  if (name.length <= width || end === "") return toWidth(name, width);
  return `${toWidth(name.slice(0, -end.length), width - end.length)}${end}`;
}

/** @param longest - length of the longest name of all units */
function unitCell(
  unit: UnitView,
  at: number,
  width: number,
  longest: number,
  whole: boolean,
): Span[] {
  const [sign, style] = state(unit);
  const name = shortName(unit.name);
  const where =
    unit.activeOn.length > 2 ? `${unit.activeOn.length} hosts` : unit.activeOn.join(",");
  const place = where || (unit.machine === "" ? "unscheduled" : `→${unit.machine}`);
  const runs = unit.activeOn.length > 0;
  const total = downtimeAt(unit, at);
  const downFor = unit.downSince === null ? null : at - unit.downSince;
  const down = downFor === null ? "" : downFor === 0 ? "just now" : formatDuration(downFor);
  if (!whole) {
    const nameWidth = Math.min(longest, width - 12);
    const tail = toWidth(`${printable(place)} ${down}`, width - 4 - nameWidth);
    return [span(` ${sign} `, style), span(fitName(name, nameWidth)), span(` ${tail}`, style)];
  }
  const outages =
    unit.outages === 0
      ? ""
      : `${counted(unit.outages, "outage")}${total === 0 ? "" : ` ${formatDuration(total)}`}`;
  return [
    span(` ${sign} `, style),
    span(fitName(name, Math.min(Math.max(20, longest), Math.max(20, width - 50)))),
    span(` ${toWidth(printable(place), 12)}`, style),
    span(
      ` ${toWidth(down === "" ? `${runs ? "up" : "waits"} ${formatDuration(at - unit.since)}` : `down ${down}`, 14)}`,
      style,
    ),
    span(` ${outages}${unit.moves === 0 ? "" : `  ${counted(unit.moves, "move")}`}`, "dim"),
  ];
}

function state(unit: UnitView): readonly [string, Style] {
  if (unit.activeOn.length > 0) return ["●", "good"];
  if (unit.downSince !== null) return ["✗", "bad"];
  return unit.wanted ? ["◌", "warn"] : ["○", "dim"];
}
