/** User Timing, and the time stamps of events and files. Node takes these from its own clocks, and not from `performance.now` or `Date`. */
import { type Process, swap, turn } from "../../runtime/index.js";

interface Entry {
  readonly name: string;
  readonly entryType: "mark" | "measure";
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

type Point = string | number | undefined;

interface Span {
  readonly start?: Point;
  readonly end?: Point;
  readonly duration?: number;
  readonly detail?: unknown;
}

/** Node has one list for all processes and runs. */
const entries = new WeakMap<Process, Entry[]>();

const entriesOf = (process: Process): Entry[] => entries.getOrInsert(process, []);

function add(process: Process, entry: Entry): Entry {
  entriesOf(process).push(entry);
  return entry;
}

function timeOf(process: Process, point: Point): number | undefined {
  if (typeof point !== "string") return point;
  const mark = entriesOf(process).findLast(
    (each) => each.entryType === "mark" && each.name === point,
  );
  if (mark !== undefined) return mark.startTime;
  throw new DOMException(`The "${point}" performance mark has not been set`, "SyntaxError");
}

function measure(process: Process, name: string, first?: Span | string, last?: string): Entry {
  const span: Span = typeof first === "object" ? first : { start: first, end: last };
  const [start, end] = [timeOf(process, span.start), timeOf(process, span.end)];
  const { duration, detail = null } = span;
  const endTime =
    end ?? (start !== undefined && duration !== undefined ? start + duration : performance.now());
  const startTime = start ?? (duration === undefined ? 0 : endTime - duration);
  return add(process, {
    name,
    entryType: "measure",
    startTime,
    duration: endTime - startTime,
    detail,
  });
}

function find(process: Process, name?: string, type?: string): Entry[] {
  return entriesOf(process)
    .filter(
      (each) => each.name === (name ?? each.name) && each.entryType === (type ?? each.entryType),
    )
    .sort((a, b) => a.startTime - b.startTime);
}

function clear(process: Process, name: string | undefined, type: string): void {
  const cleared = new Set(find(process, name, type));
  entries.set(
    process,
    entriesOf(process).filter((each) => !cleared.has(each)),
  );
}

export function installMarks(): void {
  swap(performance, "mark", (process, name: string, options?: Partial<Entry>) => {
    const { startTime = performance.now(), detail = null } = options ?? {};
    return add(process, { name, entryType: "mark", startTime, duration: 0, detail });
  });
  swap(performance, "measure", measure);
  swap(performance, "getEntries", (process) => find(process));
  swap(performance, "getEntriesByName", find);
  swap(performance, "getEntriesByType", (process, type: string) => find(process, undefined, type));
  swap(performance, "clearMarks", (process, name?: string) => clear(process, name, "mark"));
  swap(performance, "clearMeasures", (process, name?: string) => clear(process, name, "measure"));
  // Node creates most events itself. One is nearly always read in the turn that made it, in which no time passes.
  const stamps = new WeakMap<Event, number>();
  Object.defineProperty(Event.prototype, "timeStamp", {
    get(this: Event): number {
      return stamps.getOrInsertComputed(this, () => performance.now());
    },
  });
  globalThis.File = new Proxy(File, {
    construct: (real, [parts, name, options], target) =>
      Reflect.construct(
        real,
        [parts, name, { lastModified: turn.process ? Date.now() : undefined, ...options }],
        target,
      ),
  });
}
