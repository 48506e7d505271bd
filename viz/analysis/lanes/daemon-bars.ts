import type { Micros } from "../../../core/kernel/index.js";
import { DaemonStates, fieldsOf, printable } from "../../../core/view/index.js";
import { facts, type Timeline } from "../timeline/index.js";
import type { Bar } from "./lane.js";

/** A field of text or a number with more values is a counter or an id, and not a state that a reader can follow. */
const VALUES_MAX = 8;

/** A copy's plain fields from a moment on; null while it has no process. */
type Moment = readonly [at: Micros, fields: Readonly<Record<string, unknown>> | null];

const isPlain = (value: unknown): boolean => value === null || typeof value !== "object";

/** Returns a bar for each state of each copy of users' daemons. Its text has the flags that are set, and the fields with few values. */
export function daemonBars(timeline: Timeline): (readonly [name: string, Bar[]])[] {
  const states = new DaemonStates();
  const copies = new Map<string, { program: string; host: string; moments: Moment[] }>();
  /** By program and field. */
  const values = new Map<string, Set<unknown>>();
  for (const fact of facts(timeline, DaemonStates.KINDS)) {
    states.append(fact);
    const living = states.all.filter(({ host }) => host === fact.host);
    for (const { host, moments, program } of copies.values()) {
      if (host === fact.host && !living.some((each) => each.program === program))
        moments.push([fact.at, null]);
    }
    for (const { host, program, state } of living) {
      const key = `${program} ${host}`;
      const copy = copies.getOrInsert(key, { program, host, moments: [] });
      const fields = Object.entries(fieldsOf(state)).filter(([name, value]) => {
        if (!isPlain(value)) return false;
        const seen = values.getOrInsert(`${program} ${name}`, new Set());
        return seen.size <= VALUES_MAX && seen.add(value).size <= VALUES_MAX;
      });
      const before = copy.moments.at(-1)?.[1];
      if (!before || fields.some(([name, value]) => before[name] !== value))
        copy.moments.push([fact.at, Object.fromEntries(fields)]);
    }
  }
  const hasOneProgram = new Set([...copies.values()].map(({ program }) => program)).size === 1;
  return [...copies.values()].map(({ host, moments, program }) => {
    const isTold = (name: string): boolean => {
      const count = values.get(`${program} ${name}`)?.size ?? 0;
      return count > 1 && count <= VALUES_MAX;
    };
    const changes = moments
      .map(([at, fields]) => ({ at, ...lookOf(fields, isTold) }))
      .filter(({ text }, i, all) => text !== all[i - 1]?.text);
    const bars = changes.map(
      ({ at, text, tone }, i): Bar => [at, changes[i + 1]?.at ?? timeline.duration, tone, text],
    );
    return [printable(hasOneProgram ? host : `${program} on ${host}`), bars];
  });
}

function lookOf(
  fields: Moment[1],
  isTold: (name: string) => boolean,
): { tone: Bar[2]; text: string } {
  if (fields === null) return { tone: "stopped", text: "not running" };
  const told = Object.entries(fields).filter(([name]) => isTold(name));
  const flags = told.flatMap(([name, value]) => (value === true ? name : []));
  const others = told.flatMap(([name, value]) =>
    typeof value === "boolean" || value === null || value === undefined ? [] : `${name} ${value}`,
  );
  const text = printable([...flags, ...others].join(", ")) || "running";
  return {
    tone:
      flags.length > 0 || /\b(?:leader|primary)$/m.test(others.join("\n")) ? "leader" : "member",
    text,
  };
}
