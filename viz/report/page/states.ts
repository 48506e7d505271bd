import type { Micros } from "../../../core/kernel/index.js";
import type { Incident, Lane } from "./incident.js";

/** What a host, a unit or a part of the cluster does at a moment. */
export interface LaneState {
  readonly name: string;
  readonly group: Lane["group"];
  /** "" if the log says nothing about it. */
  readonly text: string;
  readonly isBad: boolean;
}

const BAD: ReadonlySet<string> = new Set(["bad", "failed", "down", "rebooting", "stopped"]);

/** Says in words what the lanes show at a moment. Parts of the cluster that have nothing to say are left out. */
export function statesAt(incident: Incident, at: Micros, isUnfolded: boolean): LaneState[] {
  const lanes = incident.lanes.filter(({ isPlain }) => isUnfolded || !isPlain);
  return named(lanes).flatMap(({ group, name, parts }) => {
    const text = parts.flatMap((lane) => wordsOf(lane, incident.versions, at)).join(", ");
    if (text === "" && (group === "cluster" || group === "work")) return [];
    const isBad = parts.some(({ bars }) => bars.some((bar) => isIn(bar, at) && BAD.has(bar[2])));
    return [{ name, group, text, isBad }];
  });
}

interface NamedLanes extends Pick<Lane, "name" | "group"> {
  readonly parts: Lane[];
}

/** Joins the lanes that continue another one. */
function named(lanes: readonly Lane[]): NamedLanes[] {
  const found: NamedLanes[] = [];
  for (const lane of lanes) {
    const { group, name } = lane;
    if (name === "") found.at(-1)?.parts.push(lane);
    else found.push({ name, group, parts: [lane] });
  }
  return found;
}

function wordsOf({ bars, members, versions }: Lane, all: readonly string[], at: Micros): string[] {
  const count = members?.findLast(([from]) => from <= at);
  const version = versions?.find((span) => isIn(span, at));
  return [
    ...bars.filter((bar) => isIn(bar, at)).map(([, , , text]) => text),
    ...(count === undefined ? [] : [`${count[1]} of ${count[3]} run, ${count[2]} needed`]),
    ...(version === undefined ? [] : [`OS ${all[version[2]] ?? ""}`]),
  ];
}

/** A period begins with its first moment. One without length is that moment. */
function isIn([from, to]: readonly [Micros, Micros, ...unknown[]], at: Micros): boolean {
  return from === at || (from < at && at < to);
}
