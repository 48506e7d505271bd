import { SECOND } from "../../../kernel/index.js";
import {
  type CalendarField,
  type CalendarSpec,
  type CalendarTerm,
  DAYS,
} from "../unitfile/calendar.js";

/** Formats an event as `systemd-analyze calendar` prints it (calendar_spec_to_string). */
export function formatCalendar(spec: CalendarSpec): string {
  const { weekdays, lastDays, zone } = spec;
  const days = weekdays === null ? "" : `${formatWeekdays(weekdays)} `;
  const [year, month, day] = [
    formatField(spec.year, 4),
    formatField(spec.month),
    formatField(spec.day),
  ];
  const time = [formatField(spec.hour), formatField(spec.minute), formatSeconds(spec.microsecond)];
  const date = `${year}-${month}${lastDays ? "~" : "-"}${day}`;
  return `${days}${date} ${time.join(":")}${zone === "" ? "" : ` ${zone}`}`;
}

/** Joins consecutive weekdays: two with a comma, more as a range. */
function formatWeekdays(weekdays: number): string {
  const runs: string[] = [];
  for (let from = 0; from < DAYS.length; from++) {
    if ((weekdays & (1 << from)) === 0) continue;
    let to = from;
    while ((weekdays & (1 << (to + 1))) !== 0) to++;
    if (to === from) runs.push(DAYS[from] ?? "");
    else runs.push(`${DAYS[from]}${to > from + 1 ? ".." : ","}${DAYS[to]}`);
    from = to;
  }
  return runs.join(",");
}

const digits = (value: number, width: number): string => String(value).padStart(width, "0");

function formatField(field: CalendarField, width = 2): string {
  if (field === null) return "*";
  return formatTerms(field, 1, (value) => digits(value, width), String);
}

function formatSeconds(field: CalendarField): string {
  if (field === null) return "*";
  const [first] = field;
  if (field.length === 1 && first?.start === 0 && first.stop === null && first.repeat === SECOND) {
    return "*";
  }
  const fraction = (value: number) => (value % SECOND === 0 ? "" : `.${digits(value % SECOND, 6)}`);
  return formatTerms(
    field,
    SECOND,
    (value) => digits(Math.floor(value / SECOND), 2) + fraction(value),
    (value) => String(Math.floor(value / SECOND)) + fraction(value),
  );
}

/** @param unit - the repetition that a range has by default */
function formatTerms(
  field: readonly CalendarTerm[],
  unit: number,
  value: (value: number) => string,
  span: (value: number) => string,
): string {
  const terms = field.map(({ start, stop, repeat }) => {
    const range = stop === null ? "" : `..${value(stop)}`;
    const told = repeat > 0 && !(stop !== null && repeat === unit);
    return `${value(start)}${range}${told ? `/${span(repeat)}` : ""}`;
  });
  return terms.join(",");
}
