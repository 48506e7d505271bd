import type { Micros } from "../../../core/kernel/index.js";
import type {
  ControllerSettings,
  WeeklyWindow,
} from "../../../core/models/drain-controller/index.js";
import {
  NODE_NAME,
  type Selector,
  type Toleration,
} from "../../../core/models/kubernetes/index.js";
import type { ZoneTable } from "../../../core/models/update/index.js";
import type { Field } from "../field.js";
import { type CronWindow, windowOfCrons } from "./cron.js";

export const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

/** The start of a label of nodes, which ends with the name of a Plan. */
export const PLAN_LABEL = "plan.upgrade.cattle.io/";

/** The program that checks and installs a version. `k3s` is also the image of RKE2. */
export type Upgrader = "k3s" | "talos" | "upgrade-k8s";

/** The Job that an object starts for each of its nodes. */
export interface UpgradeJob {
  /** Of the object. */
  readonly name: string;
  /** Of a Plan; "" in a manifest without one. */
  readonly namespace?: string;
  readonly selector: Selector;
  /** Absent for an image whose checks aren't known. */
  readonly upgrader?: Upgrader;
  /** The version that the upgrader installs, if it is known. */
  readonly installs?: string | undefined;
  /** The version of a Plan. A tag of its image can install another. */
  readonly version?: string | undefined;
  /** The `version` or `channel` of a Plan, as written. */
  readonly versionSource?: string;
  /** The hash with which the controller labels each node on which the Job for `version` has succeeded. */
  readonly hash?: string | undefined;
  /** Absent if its pod tolerates every taint. */
  readonly tolerations?: readonly Toleration[];
  /** The Plan that `prepare` of k3s or RKE2 names; "" if it names none. */
  readonly waitsFor?: string;
  /** Why the controller starts no Job for this object. */
  readonly invalid?: string;
}

/** A controller as its objects configure it. Its windows are in UTC until {@link settingsIn} applies `timeZones`. */
export interface FoundController {
  /** Such as "DaemonSet kube-system/kured". */
  readonly source: string;
  readonly settings: ControllerSettings;
  /** The time zone of each window, by the name of its pool; "" for that of the controller. */
  readonly timeZones: Readonly<Record<string, string>>;
  /** Settings that can delay it and aren't modelled, as clauses. */
  readonly doubts: readonly string[];
  /** Its name, if `settings.name` is that of a program that it runs. */
  readonly program?: string;
  /** Windows that no week describes, by the name of their pool. */
  readonly crons?: Readonly<Record<string, readonly CronWindow[]>>;
  /** Those of `doubts` that are about keys which aren't read. They also shut a gate. */
  readonly unread?: readonly string[];
  /** A node gets the first Job that selects it. */
  readonly jobs?: readonly UpgradeJob[];
  /** It upgrades Kubernetes without a reboot. A `server` of k3s or RKE2 takes its member of etcd with it. */
  readonly restarts?: "kubelet" | "server";
  /** It uncordons a node as soon as one eviction is refused, and tries again later. The model keeps the cordon. */
  readonly uncordonsAtRefusal?: true;
  /** What it waits for, and what passes in a healthy cluster, such as "hooks noout". */
  readonly waits?: readonly string[];
}

/** What the objects say about upgrades, besides the settings of controllers. */
export interface UpgradeNotes {
  /** The version of each kubelet, by the name of its node. */
  readonly kubelets: ReadonlyMap<string, string>;
  /** The version of Talos, by the name of each node that runs it. */
  readonly talos: ReadonlyMap<string, string>;
  /** Whether all nodes run Talos, which has no update service. */
  readonly isTalos: boolean;
  /** Kinds that aren't read, and whose names sound as if they configure a controller. */
  readonly unknownKinds: readonly string[];
}

/** Returns the settings with their windows in their time zones. @param during - the UTC times for which `crons` are worked out */
export function settingsIn(
  { crons = {}, settings, timeZones }: FoundController,
  zoneOf: (name: string) => ZoneTable,
  during: readonly [from: Micros, to: Micros] = [0, 0],
): ControllerSettings {
  const zoned = (window: WeeklyWindow | null, pool: string): WeeklyWindow | null =>
    window && { ...window, zone: zoneOf(timeZones[pool] ?? "UTC") };
  const pools = settings.pools.map((pool) => {
    const { name, procedure } = pool;
    const own = crons[name] ?? [];
    if (own.length > 0) {
      return { ...pool, procedure: { ...procedure, window: windowOfCrons(own, zoneOf, during) } };
    }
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
  readonly kubelet: string;
  /** Such as "v1.13.0"; undefined for another OS. */
  readonly talos: string | undefined;
  /** The labels and annotations of controllers. */
  readonly marks: ReadonlyMap<string, string>;
}

/** The container of a controller, and the workload or pod that has it. */
export interface Program {
  readonly object: Field;
  readonly container: Field;
}

export const NO_NODE: Selector = [{ key: NODE_NAME, operator: "In", values: [] }];

export const nameOf = (object: Field): string => object.get("metadata", "name").text();

/** Undefined unless the text is a version, and not, say, a variable that Flux has yet to replace. */
export const versionIn = (text: string): string | undefined =>
  /^v?\d[\w.+-]*$/.test(text) ? text : undefined;

export function sourceOf(object: Field, kind: string): string {
  const [namespace, name] = ["namespace", "name"].map((key) => object.get("metadata", key).text());
  return `${object.get("kind").text() || kind} ${namespace === "" ? "" : `${namespace}/`}${name}`;
}
