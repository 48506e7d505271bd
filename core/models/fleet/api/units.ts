import type { V2Request } from "../../etcd/index.js";
import type { FleetProfile } from "../profile.js";
import type { JobState, RpcReply, RpcUnit, RpcUnitState } from "../registry/index.js";
import {
  type ApiUnit,
  BROKEN,
  createUnit,
  deleteJob,
  etcdSchedule,
  etcdScheduledUnit,
  etcdStates,
  etcdUnit,
  etcdUnits,
  inEither,
  isExisting,
  isJobState,
  NOWHERE,
  type RegisteredState,
  type RegistryRead,
  type RegistrySession,
  type Schedule,
  type StoredUnit,
  writeTargetState,
} from "../registry/index.js";
import { requirements } from "../unit/index.js";

/** The root of the registry in etcd, and the profile. */
interface UnitsConfig {
  readonly keyPrefix: string;
  readonly profile: FleetProfile;
}

/** One unit with its schedule, or null. Global units have no schedule. */
export function* oneUnit(
  { keyPrefix }: UnitsConfig,
  name: string,
): RegistrySession<ApiUnit | null | typeof BROKEN> {
  const unit = yield* inEither(
    { rpc: "GetUnit", unit: name },
    etcdUnit(keyPrefix, name),
    (reply) => (reply.rpc === "unit" ? reply.unit && storedUnit(reply.unit) : BROKEN),
  );
  if (unit === null || unit === BROKEN) return unit;
  if (requirements(unit.name, unit.file).global) return { ...unit, ...NOWHERE };
  const schedule = yield* inEither(
    { rpc: "GetScheduledUnit", unit: name },
    etcdScheduledUnit(keyPrefix, name),
    (reply) => scheduleIn(reply)?.get(name) ?? BROKEN,
  );
  return schedule === BROKEN ? BROKEN : { ...unit, ...schedule };
}

/** All units with their schedules, sorted by name. */
export function* allUnits({ keyPrefix }: UnitsConfig): RegistrySession<ApiUnit[] | typeof BROKEN> {
  const units = yield* inEither({ rpc: "GetUnits" }, etcdUnits(keyPrefix), (reply) =>
    reply.rpc === "units" ? reply.units.map(storedUnit) : BROKEN,
  );
  if (units === BROKEN) return BROKEN;
  const schedule = yield* inEither(
    { rpc: "GetScheduledUnits" },
    etcdSchedule(keyPrefix),
    (reply) => scheduleIn(reply) ?? BROKEN,
  );
  if (schedule === BROKEN) return BROKEN;
  return units.map((unit) => ({ ...unit, ...(schedule.get(unit.name) ?? NOWHERE) }));
}

function storedUnit({ name, file, state }: RpcUnit): StoredUnit {
  return { name, file, desiredState: state };
}

function scheduleIn(reply: RpcReply): Map<string, Schedule> | null {
  if (reply.rpc !== "schedule") return null;
  return new Map(
    reply.units.map(({ name, machine, state }) => [name, { currentState: state, machine }]),
  );
}

/** All states that machines have reported, by unit and machine. */
export function allStates({
  keyPrefix,
}: UnitsConfig): RegistrySession<RegisteredState[] | typeof BROKEN> {
  return inEither({ rpc: "GetUnitStates" }, etcdStates(keyPrefix), (reply) =>
    reply.rpc === "states" ? reply.states.map(registeredState) : BROKEN,
  );
}

/**
 * One state of a unit. If several machines reported one, the first. Over gRPC an empty state is
 * returned if there is none.
 */
export function oneState(
  { keyPrefix }: UnitsConfig,
  name: string,
): RegistrySession<RegisteredState | null | typeof BROKEN> {
  return inEither({ rpc: "GetUnitState", unit: name }, etcdState(keyPrefix, name), (reply) => {
    if (reply.rpc !== "states") return BROKEN;
    const nothing = { name: "", machine: "", load: "", active: "", sub: "", hash: "" };
    return registeredState(reply.states[0] ?? nothing);
  });
}

function* etcdState(
  prefix: string,
  name: string,
): RegistryRead<RegisteredState | null | typeof BROKEN> {
  const all = yield* etcdStates(prefix);
  return all === BROKEN ? BROKEN : (all.find(({ unit }) => unit === name) ?? null);
}

function registeredState({ name, ...state }: RpcUnitState): RegisteredState {
  return { unit: name, reporter: state.machine, ...state };
}

/** Creates a unit or replaces its file. Returns false if that failed. */
export function create(config: UnitsConfig, unit: RpcUnit): RegistrySession<boolean> {
  return inEither({ rpc: "CreateUnit", unit }, etcdCreate(config, unit), ({ ok }) => ok);
}

/** The writes that create a unit, in order. */
export function* etcdCreate(
  { keyPrefix, profile }: UnitsConfig,
  { name, file, state }: RpcUnit,
): RegistryRead<boolean> {
  for (const request of createUnit(keyPrefix, name, file, state, profile)) {
    const reply = yield request;
    const stored = request.key.startsWith(`${keyPrefix}/unit/`) && isExisting(reply);
    if (!reply.ok && !stored) return false;
  }
  return true;
}

/**
 * A target state as it is sent over gRPC. An invalid one becomes `loaded`. Source:
 * job/job_protobuf.go.
 */
export function rpcJobState(state: string): JobState {
  return isJobState(state) ? state : "loaded";
}

/** Sets a unit's target state. Returns false if that failed. */
export function setTargetState(
  { keyPrefix }: UnitsConfig,
  unit: string,
  state: string,
): RegistrySession<boolean> {
  return inEither(
    { rpc: "SetUnitTargetState", unit, state: rpcJobState(state) },
    etcdWrite(writeTargetState(keyPrefix, unit, state)),
    ({ ok }) => ok,
  );
}

/** Deletes a unit. Returns false if that failed. */
export function destroy({ keyPrefix }: UnitsConfig, unit: string): RegistrySession<boolean> {
  return inEither(
    { rpc: "DestroyUnit", unit },
    etcdWrite(deleteJob(keyPrefix, unit)),
    ({ ok }) => ok,
  );
}

function* etcdWrite(request: V2Request): RegistryRead<boolean> {
  return (yield request).ok;
}
