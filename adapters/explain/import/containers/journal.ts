import type { Fields } from "../../../../core/view/index.js";
import { type Collected, collected } from "./collected.js";
import { levelOfPriority } from "./level.js";
import { unixStamp } from "./stamp.js";

/** Reads an entry of the journal from its fields; null if they are not the journal's. */
export function journalEntry(fields: Fields): Collected | null {
  const time = fieldText(fields.__REALTIME_TIMESTAMP);
  if (time === "" && fields.MESSAGE === undefined) return null;
  const entry = collected(fieldText(fields.MESSAGE), time === "" ? null : unixStamp(Number(time)));
  entry.host = fieldText(fields._HOSTNAME);
  entry.program =
    fieldText(fields.SYSLOG_IDENTIFIER) ||
    fieldText(fields._COMM) ||
    (fields._TRANSPORT === "kernel" ? "kernel" : "");
  entry.pid = fieldText(fields._PID) || fieldText(fields.SYSLOG_PID);
  entry.unit = fieldText(fields._SYSTEMD_UNIT);
  entry.boot = fieldText(fields._BOOT_ID);
  const priority = Number.parseInt(fieldText(fields.PRIORITY), 10);
  // All output of a unit has the priority 6 by default, and docker and podman give 3 to all of standard error.
  const isOfStream =
    fields.CONTAINER_ID !== undefined || (fields._TRANSPORT === "stdout" && priority === 6);
  entry.level = isOfStream ? "" : levelOfPriority(priority);
  entry.fields = fields;
  return entry;
}

/** A field is a text, a list of bytes if it is not printable, or a list of these if the entry has it several times. */
function fieldText(value: unknown): string {
  if (typeof value === "string") return value;
  if (!Array.isArray(value)) return typeof value === "number" ? String(value) : "";
  const [first] = value as readonly unknown[];
  if (typeof first === "string") return first;
  const bytes: readonly unknown[] = Array.isArray(first) ? first : value;
  return Buffer.from(bytes.filter((byte) => typeof byte === "number")).toString();
}
