/** A unit's state as systemd reports it, with the hash of its file ("" if unknown). */
export interface UnitReport {
  readonly load: string;
  readonly active: string;
  readonly sub: string;
  readonly hash: string;
}
