import {
  type Action,
  actionRow,
  type EntryContext,
  type RawTimelineEntry,
  type TimelineEntry,
} from "../actions/index.js";
import { type Scenario, START } from "../scenario.js";
import * as json from "../schema/json-fields.js";
import type { RawScenario } from "../schema/schema.js";
import { writeDuration } from "../values/quantity.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/** Resolves the timeline, sorted by time. Entries with the same time keep their order. */
export function resolveTimeline(
  source: SourceDocument,
  { timeline: entries, duration, date = START }: RawScenario,
  names: Names,
  update: Scenario["update"],
): TimelineEntry[] {
  const saves = entries.filter((entry) => entry.do === "etcd-snapshot");
  const timeline = entries.map((entry, i): TimelineEntry => {
    const path: Path = ["timeline", i];
    if (entry.at > duration) {
      source.report(
        [...path, "at"],
        "E_SCENARIO_VALUE",
        writeDuration(entry.at),
        `a time within the run, which lasts ${writeDuration(duration)}`,
        "Use an earlier time, or make the run longer.",
      );
    }
    const backups = saves.filter(({ at }) => at <= entry.at).map(({ name }) => name);
    return {
      at: entry.at,
      action: resolveAction(entry, { source, path, names, update, date, backups }),
    };
  });
  return timeline.sort((left, right) => left.at - right.at);
}

function resolveAction(entry: RawTimelineEntry, context: EntryContext): Action {
  const { fields, resolve } = actionRow(entry.do);
  const plain = Object.fromEntries(
    Object.entries(fields).map(([key, schema]) => [key, plainValue(entry, key, schema, context)]),
  );
  const values = Object.entries({ kind: entry.do, ...plain, ...resolve?.(entry, context, plain) });
  return Object.fromEntries(values.filter(([, value]) => value !== undefined)) as Action;
}

/** Returns the value of a key, with indexes for the names of hosts. */
function plainValue(
  entry: RawTimelineEntry,
  key: string,
  schema: unknown,
  { names, path }: EntryContext,
): unknown {
  const value = Reflect.get(entry, key);
  if (value === undefined) return schema === json.via ? null : undefined;
  if (schema === json.nodes || schema === json.someNodes)
    return names.hostList([...path, key], value);
  return schema === json.node || schema === json.via ? names.host([...path, key], value) : value;
}
