import { posix } from "node:path";
import type { ActiveState, LoadState, UnitStatus } from "../../../core/models/systemd/index.js";

const ACTIVE: readonly ActiveState[] = [
  "active",
  "reloading",
  "inactive",
  "failed",
  "activating",
  "deactivating",
];
const LOAD: readonly LoadState[] = ["loaded", "not-found", "bad-setting", "error", "masked"];

/**
 * Reads a row of `ListUnits`. States that the model lacks become the nearest one: `maintenance` (systemd
 * 250) becomes `inactive`, `refreshing` (257) `reloading`, and the load states `merged` and `stub` become
 * `loaded`.
 *
 * @throws TypeError if it is not such a row
 */
export function readStatus(row: unknown): UnitStatus {
  if (!Array.isArray(row)) throw new TypeError("systemd's list of units has an invalid row");
  const [name, description, load, active, sub] = row.map(String);
  if (name === undefined || description === undefined || sub === undefined) {
    throw new TypeError("systemd's list of units has an incomplete row");
  }
  const near = active === "refreshing" ? "reloading" : "inactive";
  return {
    name,
    description,
    loadState: LOAD.find((state) => state === load) ?? "loaded",
    activeState: ACTIVE.find((state) => state === active) ?? near,
    subState: sub,
  };
}

/** The unit of a D-Bus object path, in which bytes are escaped as `_xx`; null for other paths. */
export function unitOfPath(path: string): string | null {
  if (posix.dirname(path) !== "/org/freedesktop/systemd1/unit") return null;
  const escaped = posix.basename(path);
  const bytes = escaped.replace(/_([0-9a-f]{2})/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return Buffer.from(bytes, "latin1").toString("utf8");
}
