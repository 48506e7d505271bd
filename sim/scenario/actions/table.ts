import type { Micros } from "../../../core/kernel/index.js";
import * as json from "../schema/json-fields.js";
import { setCloudConfig } from "./cloud-config.js";
import type { ActionRow } from "./define.js";
import { disturbRollout } from "./disturb.js";
import { endRollout, rollout } from "./driver.js";
import { etcdDowngrade, etcdMaintenance, etcdVersion } from "./etcd-maintenance.js";
import {
  etcdForceNewCluster,
  etcdRejoin,
  etcdRestore,
  etcdSnapshot,
  etcdWipe,
} from "./etcd-recovery.js";
import { fleetCommand, fleetMetadata } from "./fleet.js";
import { cancelUpdate, hostCommand, login, powerOff } from "./hosts.js";
import { etcdDelete, etcdSet } from "./keys.js";
import { mark } from "./mark.js";
import { defragment, member, moveLeader } from "./members.js";
import { publishPackage } from "./packages.js";
import { heal, partition } from "./partition.js";
import { lock, setMax } from "./reboot-lock.js";
import { replaceHost } from "./replace-host.js";
import { request } from "./request.js";
import { pin, publish, setPolicy, skip, unpin } from "./rollout.js";
import { systemctl, systemctlEdit } from "./systemctl.js";
import { upgradeProgram } from "./upgrade-program.js";

/** Messages and editors list the actions in this order. */
const TABLE = [
  fleetCommand,
  lock,
  setMax,
  powerOff,
  hostCommand,
  login,
  member,
  moveLeader,
  defragment,
  systemctl,
  fleetMetadata,
  etcdSet,
  etcdDelete,
  replaceHost,
  publish,
  setPolicy,
  pin,
  unpin,
  skip,
  setCloudConfig,
  systemctlEdit,
  partition,
  heal,
  mark,
  rollout,
  endRollout,
  disturbRollout,
  etcdSnapshot,
  etcdRestore,
  etcdForceNewCluster,
  etcdWipe,
  etcdRejoin,
  etcdMaintenance,
  etcdVersion,
  etcdDowngrade,
  cancelUpdate,
  publishPackage,
  upgradeProgram,
  request,
] as const;

type TypesOf<Row> =
  Row extends ActionRow<infer A, infer Entry> ? { action: A; entry: Entry } : never;

/** An action of an operator. `via` is the host that receives the request; null for any that replies. */
export type Action = TypesOf<(typeof TABLE)[number]>["action"];

/** An entry of the timeline, as a scenario writes it. */
export type RawTimelineEntry = TypesOf<(typeof TABLE)[number]>["entry"];

/** An action and its time, in µs from the start of the run. */
export interface TimelineEntry {
  readonly at: Micros;
  readonly action: Action;
}

type Row = ActionRow<Action, RawTimelineEntry>;

/** All actions. A row must be given only actions of its own kinds. */
export const ACTION_ROWS = TABLE as readonly Row[];

const BY_KIND = new Map(ACTION_ROWS.flatMap((row) => row.kinds.map((kind) => [kind, row])));

/** Returns the row of a kind of action. */
export function actionRow(kind: string): Row {
  const row = BY_KIND.get(kind);
  if (row === undefined) throw new RangeError(`no action is named ${kind}`);
  return row;
}

/** Whether a field of an action holds nodes: one, a list, or null. */
export function holdsNodes({ kind }: Action, field: string): boolean {
  const schema = actionRow(kind).fields[field];
  return [json.node, json.nodes, json.someNodes, json.via].some((each) => each === schema);
}
