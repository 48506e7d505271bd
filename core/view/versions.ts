import { type Fields, textOf } from "./fields.js";

/** A unit has started with another program than the last time. */
export interface VersionChange {
  readonly from: string;
  readonly to: string;
  /** Whether the unit has run that program on this host before. */
  readonly isRollback: boolean;
}

/** The programs that a unit of a host has run. */
export interface UnitVersions {
  readonly host: string;
  readonly unit: string;
  /** In order, so the last is the present one. A restart adds nothing. */
  readonly programs: readonly string[];
}

/** Follows which program each unit runs. It goes by the processes that started, because an order to upgrade may have no effect. */
export class Versions {
  readonly #units = new Map<string, UnitVersions>();

  /** Takes the next fact `program.started`. Returns null if it changes no version. */
  started(host: string, fields: Fields): VersionChange | null {
    const [unit, to] = [textOf(fields, "unit"), textOf(fields, "module")];
    const key = `${host} ${unit}`;
    const earlier = this.#units.get(key)?.programs ?? [];
    const from = earlier.at(-1);
    if (from === to) return null;
    this.#units.set(key, { host, unit, programs: [...earlier, to] });
    return from === undefined ? null : { from, to, isRollback: earlier.includes(to) };
  }

  /** All copies of the units whose version has changed on any host. */
  get changed(): readonly UnitVersions[] {
    const all = [...this.#units.values()];
    const units = new Set(all.flatMap(({ unit, programs }) => (programs.length > 1 ? unit : [])));
    return all.filter(({ unit }) => units.has(unit));
  }
}
