import { RaftPanic } from "../../raft/index.js";
import type { Alarm, AlarmRequest, AlarmType, EtcdProfile } from "../api/index.js";

/** Active alarms by `TYPE/MEMBER`; replicated. Source: etcd etcdserver/api/v3alarm. */
export type AlarmStore = Map<string, Alarm>;

/** What is checked before a committed request is applied. Each member has its own. */
export interface Applier {
  /** Permissions and quota. */
  checks: boolean;
  /** Refuses requests that need space. */
  capped: boolean;
  /** Refuses all writes. */
  corrupt: boolean;
}

/** The part of a member that alarms change. */
interface Guarded {
  readonly stores: { readonly alarms: AlarmStore };
  applier: Applier;
}

/** Id 0, which no member has. */
const NO_MEMBER = "0000000000000000";

/** Alarms of a type, or ("none") of all types, ordered by type and member. etcd returns them in no order. */
export function listAlarms(alarms: AlarmStore, type: AlarmType): Alarm[] {
  return [...alarms.keys()]
    .sort()
    .map((key) => alarms.get(key))
    .filter((alarm) => alarm !== undefined)
    .filter(({ alarm }) => type === "none" || alarm === type);
}

/** The checks of a member that starts, or restores a snapshot, with these alarms. */
export function applierFor(alarms: AlarmStore): Applier {
  return {
    checks: true,
    capped: listAlarms(alarms, "nospace").length > 0,
    corrupt: listAlarms(alarms, "corrupt").length > 0,
  };
}

/**
 * Applies an alarm request and returns the alarms of the response.
 *
 * @throws RaftPanic for an alarm without type and member, which ends etcd 3.4, and again at every start
 */
export function applyAlarm(
  run: Guarded,
  profile: EtcdProfile,
  { action, member, alarm }: AlarmRequest,
): Alarm[] {
  const { alarms } = run.stores;
  if (action === "get") return listAlarms(alarms, alarm);
  if (alarm === "none" && action === "activate" && !profile.keepsAlarmNone) return [];
  const before = listAlarms(alarms, alarm).length;
  const key = `${alarm}/${member || NO_MEMBER}`;
  const known = alarms.get(key);
  if (action === "deactivate") {
    if (known === undefined) return [];
    alarms.delete(key);
  } else if (known === undefined) {
    if (alarm === "none" && key.endsWith(NO_MEMBER)) {
      // The database key would be empty, which bbolt refuses, and etcd panics on the error.
      throw new RaftPanic("cannot put key into bucket (key required)");
    }
    alarms.set(key, { member: member || NO_MEMBER, alarm });
  }
  const after = listAlarms(alarms, alarm).length;
  if (!profile.alarmDropsChecks) run.applier = applierFor(alarms);
  else if (alarm !== "none") switchApplier(run, alarm, before, after);
  return [known ?? { member: member || NO_MEMBER, alarm }];
}

/**
 * In etcd 3.4 the first alarm of a type replaces all checks with its own. When the last alarm of any type is
 * disarmed, all checks return, even if other alarms are active.
 */
function switchApplier(
  run: Guarded,
  alarm: Exclude<AlarmType, "none">,
  before: number,
  after: number,
): void {
  if (before === 0 && after === 1) {
    run.applier = { checks: false, capped: alarm === "nospace", corrupt: alarm === "corrupt" };
  } else if (before > 0 && after === 0) {
    run.applier = { checks: true, capped: false, corrupt: false };
  }
}

/** The text of an alarm in etcd's status response: protobuf's text format, with a decimal id. */
export function alarmText({ member, alarm }: Alarm): string {
  const id = member === NO_MEMBER ? "" : `memberID:${BigInt(`0x${member}`)} `;
  return alarm === "none" ? id : `${id}alarm:${alarm.toUpperCase()} `;
}
