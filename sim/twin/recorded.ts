import { durationsIn } from "../../core/checks/compare/index.js";
import type { LogHeader, LogRecord, Micros } from "../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../core/view/index.js";
import { statusJson } from "../scenario/index.js";
import { durationsOfRollout, type KnownDurations, observed } from "./durations.js";
import type { KnownHost } from "./layout.js";

/** The hosts of a recording at one moment. */
export interface RecordedHosts {
  readonly readings: readonly KnownHost[];
  /** UTC of the last reading, in µs since 1970; undefined if the log doesn't say. */
  readonly date: Micros | undefined;
}

/** Returns the last reading of each host up to a time, in a log of `observe --hosts` or `rollout`. */
export function hostsIn(records: Iterable<LogRecord>, until: Micros = Infinity): RecordedHosts {
  const found = new Map<string, { status: unknown; last: unknown }>();
  let epoch = Number.NaN;
  let latest: Micros = 0;
  for (const { at, host, kind, data } of records) {
    if (at > until) break;
    const fields = fieldsOf(data);
    if (kind === "world.started") epoch = Date.parse(textOf(fields, "time")) * 1_000 - at;
    if (kind !== "rollout.looked" && kind !== "status.seen" && kind !== "status.missing") continue;
    const reading = kind === "rollout.looked" ? fieldsOf(fields.reading) : fields;
    const name = textOf(reading, "name") || host || textOf(fields, "host");
    const status = reading.status ?? null;
    found.set(name, { status, last: status ?? found.get(name)?.last });
    latest = at;
  }
  const readings = [...found].map(([name, { status, last }]): KnownHost => {
    const known = statusJson.safeParse(last).data;
    if (status !== null && known !== undefined) return { name, status: known };
    return { name, status: null, error: "no answer", last: known };
  });
  const byName = new Intl.Collator("en", { numeric: true });
  readings.sort((left, right) => byName.compare(left.name, right.name));
  return { readings, date: Number.isNaN(epoch) ? undefined : epoch + latest };
}

/** Measures what takes time in a rollout: by its driver's own figures, or else by what was observed of the hosts. */
export function durationsOfLog(
  header: LogHeader,
  records: () => Iterable<LogRecord>,
): KnownDurations {
  const own = durationsOfRollout(records());
  const seen = durationsIn(header, records());
  const of = (wanted: string) =>
    observed(
      seen.flatMap(({ kind, min, max }) => (kind === wanted && max !== null ? [min, max] : [])),
    );
  return {
    install: own.install ?? of("install"),
    reboot: own.reboot ?? of("boot"),
    health: own.health ?? of("rejoin"),
    command: own.command,
  };
}
