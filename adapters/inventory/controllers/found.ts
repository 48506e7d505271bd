import type {
  ControllerSettings,
  WeeklyWindow,
} from "../../../core/models/drain-controller/index.js";
import type { ZoneTable } from "../../../core/models/update/index.js";
import type { Field } from "../field.js";

/** A controller as its objects configure it. Its windows are in UTC until {@link settingsIn} applies `timeZones`. */
export interface FoundController {
  /** Such as "DaemonSet kube-system/kured". */
  readonly source: string;
  readonly settings: ControllerSettings;
  /** The time zone of each window, by the name of its pool; "" for that of the controller. */
  readonly timeZones: Readonly<Record<string, string>>;
  /** Settings that can delay it and aren't modelled, as clauses. */
  readonly doubts: readonly string[];
}

/** Returns the settings with their windows in their time zones. */
export function settingsIn(
  { settings, timeZones }: FoundController,
  zoneOf: (name: string) => ZoneTable,
): ControllerSettings {
  const zoned = (window: WeeklyWindow | null, pool: string): WeeklyWindow | null =>
    window && { ...window, zone: zoneOf(timeZones[pool] ?? "UTC") };
  const pools = settings.pools.map((pool) => {
    const { name, procedure } = pool;
    if (procedure?.window === undefined) return pool;
    return { ...pool, procedure: { ...procedure, window: zoned(procedure.window, name) } };
  });
  return { ...settings, pools, window: zoned(settings.window, "") };
}

/** What controllers note on a node. */
export interface NodeNotes {
  readonly name: string;
  readonly uid: string;
  readonly created: string;
  /** The labels and annotations of controllers. */
  readonly marks: ReadonlyMap<string, string>;
}

/** The container of a controller, and the workload or pod that has it. */
export interface Program {
  readonly object: Field;
  readonly container: Field;
}

export function sourceOf(object: Field, kind: string): string {
  const [namespace, name] = ["namespace", "name"].map((key) => object.get("metadata", key).text());
  return `${object.get("kind").text() || kind} ${namespace === "" ? "" : `${namespace}/`}${name}`;
}
