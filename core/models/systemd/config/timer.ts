import type { Micros } from "../../../kernel/index.js";
import type { Assignment, Reader, Values } from "../unitfile/index.js";
import {
  type CalendarSpec,
  isUtc,
  parseCalendar,
  parseUnitName,
  type UnitName,
} from "../unitfile/index.js";

/** The event that a monotonic timer counts from. */
export type TimerBase =
  "OnActiveSec" | "OnBootSec" | "OnStartupSec" | "OnUnitActiveSec" | "OnUnitInactiveSec";

/** One trigger of a timer: a delay after an event, or a calendar event. */
export type TimerSpec =
  | { readonly base: TimerBase; readonly delay: Micros }
  | { readonly base: "OnCalendar"; readonly calendar: CalendarSpec };

/** The [Timer] section. */
export interface TimerConfig {
  readonly unit: string;
  readonly specs: readonly TimerSpec[];
  /** OnClockChange=: the unit starts when the clock is set. */
  readonly onClockChange: boolean;
  /**
   * OnTimezoneChange=: the unit starts when the time zone is set. No host here changes its time
   * zone.
   */
  readonly onTimezoneChange: boolean;
  /** Persistent=: the last trigger time survives a reboot. */
  readonly persistent: boolean;
  readonly remainAfterElapse: boolean;
}

/** The defaults of a [Timer] section. */
export function zeroTimer(name: UnitName): TimerConfig {
  return {
    unit: name.name.replace(/\.timer$/, ".service"),
    specs: [],
    onClockChange: false,
    onTimezoneChange: false,
    persistent: false,
    remainAfterElapse: true,
  };
}

const BASES: readonly TimerBase[] = [
  "OnActiveSec",
  "OnBootSec",
  "OnStartupSec",
  "OnUnitActiveSec",
  "OnUnitInactiveSec",
];

/** Settings without effect here, because simulated timers are never late and hosts never sleep. */
const HARMLESS: ReadonlySet<string> = new Set(["AccuracySec", "FixedRandomDelay", "WakeSystem"]);

/** Reads a [Timer] section. `bad` is the reason why systemd refuses the unit, or "". */
export function readTimer(
  before: TimerConfig,
  assignments: readonly Assignment[],
  values: Values,
  reader: Reader,
): { timer: TimerConfig; bad: string } {
  let { unit, onClockChange, onTimezoneChange, persistent, remainAfterElapse } = before;
  const specs = [...before.specs];
  for (const at of assignments) {
    const base = BASES.find((candidate) => candidate === at.key);
    if (base !== undefined || at.key === "OnCalendar") {
      // An empty assignment clears all triggers, not only those of the same setting.
      if (at.value === "") specs.length = 0;
      else {
        const spec =
          base === undefined ? readCalendar(at, values, reader) : readSpan(at, base, values);
        if (spec !== null) specs.push(spec);
      }
    } else if (at.key === "Unit") {
      const text = values.text(at);
      if (parseUnitName(text) !== null && text !== reader.name.name) unit = text;
      else values.ignore(at);
    } else if (at.key === "RemainAfterElapse") {
      remainAfterElapse = values.boolean(at, remainAfterElapse);
    } else if (at.key === "Persistent") persistent = values.boolean(at, persistent);
    else if (at.key === "OnClockChange") onClockChange = values.boolean(at, onClockChange);
    else if (at.key === "OnTimezoneChange") onTimezoneChange = values.boolean(at, onTimezoneChange);
    else if (!HARMLESS.has(at.key)) reader.unsupported.push(`${at.key}=`);
  }
  const ever = specs.length > 0 || onClockChange || onTimezoneChange;
  const timer = { unit, specs, onClockChange, onTimezoneChange, persistent, remainAfterElapse };
  return { timer, bad: ever ? "" : "Timer unit lacks value setting." };
}

function readSpan(at: Assignment, base: TimerBase, values: Values): TimerSpec | null {
  const delay = values.span(at, -1);
  return delay < 0 ? null : { base, delay };
}

function readCalendar(at: Assignment, values: Values, reader: Reader): TimerSpec | null {
  const calendar = parseCalendar(values.text(at));
  if (calendar === null) values.ignore(at);
  else if (!isUtc(calendar))
    reader.unsupported.push(`OnCalendar= in the time zone ${calendar.zone}`);
  return calendar === null ? null : { base: "OnCalendar", calendar };
}
