import { MINUTE, type Micros } from "../kernel/index.js";

/** Hours ahead of UTC. CST, IST, BST, AST and others are missing because several zones have each of these names. */
const ZONES = new Map(
  Object.entries({
    Z: 0,
    UTC: 0,
    GMT: 0,
    WET: 0,
    WEST: 1,
    CET: 1,
    CEST: 2,
    EET: 2,
    EEST: 3,
    MSK: 3,
    SAST: 2,
    HKT: 8,
    JST: 9,
    KST: 9,
    AWST: 8,
    AEST: 10,
    AEDT: 11,
    NZST: 12,
    NZDT: 13,
    EST: -5,
    EDT: -4,
    CDT: -5,
    MST: -7,
    MDT: -6,
    PST: -8,
    PDT: -7,
  }),
);

/** Reads a zone such as `Z`, `CET`, `+01:00` or `UTC-5`, as the time that it is ahead of UTC. */
export function offsetOfZone(zone: string): Micros | null {
  const named = ZONES.get(zone);
  if (named !== undefined) return named * 60 * MINUTE;
  const [, sign, hours, minutes = "0"] = /^(?:UTC)?([+-])(\d\d?)(?::?([0-5]\d))?$/.exec(zone) ?? [];
  if (sign === undefined || Number(hours) > 14) return null;
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE + 0;
}
