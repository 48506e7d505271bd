import { fromBytes, goJson, quote, toBytes } from "../../../text/go/index.js";
import type { V2Request } from "../../etcd/index.js";
import type { FleetProfile } from "../profile.js";
import type { RegistryCall, RegistryReply } from "../registry/index.js";
import {
  type ApiMachine,
  type ApiUnit,
  afterReplies,
  apiMachines,
  BROKEN,
  inEtcd,
  isJobState,
  isNotFound,
  jsonFields,
  type RegisteredState,
  type RegistryRead,
  type RegistrySession,
  readMachines,
} from "../registry/index.js";
import type { UnitOption } from "../unit/index.js";
import { unitFromOptions, unitNameInfo, validateOptions } from "../unit/index.js";
import {
  DROPPED,
  emptyAnswer,
  errorAnswer,
  type FleetHttpRequest,
  type FleetHttpResponse,
  joinPath,
  jsonAnswer,
  unavailableAnswer,
} from "./http.js";
import { type Page, type PageToken, pageOf, pageTokenText } from "./page.js";
import { type ApiPlan, type MetadataWrite, planRequest } from "./plan.js";
import {
  allStates,
  allUnits,
  create,
  destroy,
  oneState,
  oneUnit,
  setTargetState,
} from "./units.js";

/** Settings of the API: the root of fleet's keys in etcd, and the profile. */
export interface ApiConfig {
  /** Root of fleet's keys; no trailing slash. */
  readonly keyPrefix: string;
  readonly profile: FleetProfile;
}

/** A request in progress: its plan and the registry's replies so far. Plain data. */
export interface ApiRun {
  readonly plan: ApiPlan;
  replies: RegistryReply[];
}

/** The next call to the registry, or the final response. */
export type ApiStep<Call = V2Request> =
  | { readonly call: Call; readonly response: null }
  | { readonly call: null; readonly response: FleetHttpResponse };

/**
 * Starts a request. Responses that need no registry are returned immediately.
 *
 * @param metrics - content of `/metrics`; "" if no fleetd counts anything
 */
export function beginRequest(
  request: FleetHttpRequest,
  available: boolean,
  metrics: () => string = () => "",
):
  | { readonly run: ApiRun; readonly response: null }
  | { readonly run: null; readonly response: FleetHttpResponse } {
  if (!available) return { run: null, response: unavailableAnswer() };
  const { plan, response } = planRequest(request, metrics);
  return plan === null ? { run: null, response } : { run: { plan, replies: [] }, response: null };
}

/** The next step of a request after the replies so far, for a registry in etcd. */
export function nextStep(config: ApiConfig, run: ApiRun): ApiStep {
  const step = nextCall(config, run);
  if (step.call === null) return step;
  return { call: "rpc" in step.call ? step.call.etcd : step.call, response: null };
}

/** The next step of a request for either kind of registry. */
export function nextCall(
  config: ApiConfig,
  { plan, replies }: ApiRun,
): ApiStep<V2Request | RegistryCall> {
  // The only session that can be long needs just the last reply.
  if (plan.kind === "patch-machines") return patchStep(config, plan.writes, replies);
  const step = afterReplies(sessionOf(config, plan), replies);
  return step.done ? { call: null, response: step.result } : { call: step.request, response: null };
}

type Session = RegistrySession<FleetHttpResponse>;

function sessionOf(config: ApiConfig, plan: Exclude<ApiPlan, { kind: "patch-machines" }>): Session {
  switch (plan.kind) {
    case "list-units":
      return listUnits(config, plan.token);
    case "get-unit":
      return getUnit(config, plan.unit);
    case "set-unit":
      return setUnit(config, plan);
    case "destroy-unit":
      return destroyUnit(config, plan.unit);
    case "list-states":
      return listStates(config, plan);
    case "get-state":
      return getState(config, plan.unit);
    case "list-machines":
      return listMachines(config, plan.token);
  }
}

/** Internal errors carry no message. */
const INTERNAL = errorAnswer(500);

function pageAnswer<Item>(
  { profile }: ApiConfig,
  all: readonly Item[],
  token: PageToken,
  json: (page: Page<Item>, next: string) => string,
): FleetHttpResponse {
  const page = pageOf(all, token, profile === "faithful");
  if (page === null) return DROPPED;
  const next = page.next === null ? "" : pageTokenText(page.next);
  return jsonAnswer(200, json(page, next));
}

function* listUnits(config: ApiConfig, token: PageToken): Session {
  const all = yield* allUnits(config);
  if (all === BROKEN) return INTERNAL;
  return pageAnswer(config, all, token, ({ items }, next) =>
    jsonFields([
      ["nextPageToken", next],
      ["units", items.map(unitJson)],
    ]),
  );
}

function* getUnit(config: ApiConfig, name: string): Session {
  const unit = yield* oneUnit(config, name);
  if (unit === BROKEN) return INTERNAL;
  if (unit === null) return errorAnswer(404, "unit does not exist");
  return jsonAnswer(200, unitJson(unit));
}

function* setUnit(config: ApiConfig, plan: ApiPlan & { readonly kind: "set-unit" }): Session {
  const { profile } = config;
  const { unit: name, desiredState } = plan;
  const found = yield* oneUnit(config, name);
  if (found === BROKEN) return INTERNAL;
  if (found === null && plan.options.length === 0) {
    return errorAnswer(409, "unit does not exist and options field empty");
  }
  const options = withoutNulls(plan.options);
  if (options === null) {
    // fleet's server dereferences a null pointer here.
    return profile === "faithful" ? DROPPED : errorAnswer(400, "options must not be null");
  }
  const file = unitFromOptions(options);
  // Options are only checked if no unit of that name exists.
  const [invalid] = found === null ? validateOptions(file) : [];
  if (invalid !== undefined) return errorAnswer(400, invalid);
  if (found === null || (options.length > 0 && file.hash !== found.file.hash)) {
    // This is checked before anything is written, unlike a change of state alone.
    if (desiredState !== "" && !isJobState(desiredState)) return INTERNAL;
    const state = isJobState(desiredState) ? desiredState : "inactive";
    return (yield* create(config, { name, file, state })) ? emptyAnswer(201) : INTERNAL;
  }
  if (desiredState === "") {
    return errorAnswer(409, "must provide DesiredState to update existing unit");
  }
  if (unitNameInfo(name)?.isTemplate === true && desiredState !== "inactive") {
    return errorAnswer(400, `cannot activate template ${quote(toBytes(name))}`);
  }
  if (profile === "fixed" && !isJobState(desiredState)) {
    return errorAnswer(400, `invalid value ${quote(toBytes(desiredState))} for JobState`);
  }
  return (yield* setTargetState(config, name, desiredState)) ? emptyAnswer(204) : INTERNAL;
}

function withoutNulls(options: readonly (UnitOption | null)[]): UnitOption[] | null {
  const present = options.filter((option) => option !== null);
  return present.length === options.length ? present : null;
}

function* destroyUnit(config: ApiConfig, name: string): Session {
  const unit = yield* oneUnit(config, name);
  // Profile `fixed` removes an unreadable unit, so that it can be created again.
  if (unit === BROKEN && config.profile === "faithful") return INTERNAL;
  if (unit === null) return errorAnswer(404, "unit does not exist");
  return (yield* destroy(config, name)) ? emptyAnswer(204) : INTERNAL;
}

function* listStates(config: ApiConfig, plan: ApiPlan & { readonly kind: "list-states" }): Session {
  const all = yield* allStates(config);
  if (all === BROKEN) return INTERNAL;
  const chosen = all.filter(
    ({ machine, unit }) =>
      (plan.machine === "" || plan.machine === machine) && (plan.unit === "" || plan.unit === unit),
  );
  return pageAnswer(config, chosen, plan.token, ({ items }, next) =>
    jsonFields([
      ["nextPageToken", next],
      ["states", items.map(stateJson)],
    ]),
  );
}

function* getState(config: ApiConfig, name: string): Session {
  const state = yield* oneState(config, name);
  if (state === BROKEN) return INTERNAL;
  if (state !== null) return jsonAnswer(200, stateJson(state));
  // fleet converts the missing state to its schema before it checks whether it exists.
  return config.profile === "faithful" ? DROPPED : errorAnswer(404, "unit state does not exist");
}

function* listMachines(config: ApiConfig, token: PageToken): Session {
  const all = yield* inEtcd(etcdMachines(config.keyPrefix));
  if (all === BROKEN) return INTERNAL;
  return pageAnswer(config, all, token, ({ items }, next) =>
    jsonFields([
      ["machines", items.map(machineJson)],
      ["nextPageToken", next],
    ]),
  );
}

function* etcdMachines(prefix: string): RegistryRead<ApiMachine[] | typeof BROKEN> {
  const reply = yield readMachines(prefix);
  if (!reply.ok && !isNotFound(reply)) return BROKEN;
  return (reply.ok ? apiMachines(reply.node) : []) ?? BROKEN;
}

/** Writes one key after the other. If a write fails, the earlier ones remain. */
function patchStep(
  { keyPrefix }: ApiConfig,
  writes: readonly MetadataWrite[],
  replies: readonly RegistryReply[],
): ApiStep {
  const last = replies.at(-1);
  if (last !== undefined && !last.ok) {
    return { call: null, response: errorAnswer(500, etcdError(last)) };
  }
  const write = writes[replies.length];
  if (write === undefined) return { call: null, response: jsonAnswer(204, "null") };
  const { machine, key, value } = write;
  const path = joinPath(keyPrefix, "machines", machine, "metadata", key);
  return { call: { op: "put", key: path, value }, response: null };
}

/** The message of an error of etcd's Go client. */
function etcdError(reply: RegistryReply & { readonly ok: false }): string {
  if (!("errorCode" in reply)) return "client: etcd cluster is unavailable or misconfigured";
  return `${reply.errorCode}: ${reply.message} (${reply.cause}) [${reply.index}]`;
}

function unitJson({ name, file, desiredState, currentState, machine }: ApiUnit): string {
  const options = file.options.map((option) =>
    jsonFields([
      ["name", fromBytes(option.name)],
      ["section", fromBytes(option.section)],
      ["value", fromBytes(option.value)],
    ]),
  );
  return jsonFields([
    ["currentState", currentState],
    ["desiredState", desiredState],
    ["machineID", machine],
    ["name", name],
    ["options", options],
  ]);
}

function stateJson({ unit, machine, load, active, sub, hash }: RegisteredState): string {
  return jsonFields([
    ["hash", hash],
    ["machineID", machine],
    ["name", unit],
    ["systemdActiveState", active],
    ["systemdLoadState", load],
    ["systemdSubState", sub],
  ]);
}

function machineJson({ id, publicIp, metadata }: ApiMachine): string {
  const keys = Object.keys(metadata).sort();
  const pairs = keys.map((key) => `${goJson(key)}:${goJson(metadata[key])}`);
  const fields = [`"id":${goJson(id)}`];
  if (pairs.length > 0) fields.push(`"metadata":{${pairs.join(",")}}`);
  if (publicIp !== "") fields.push(`"primaryIP":${goJson(publicIp)}`);
  return `{${fields.join(",")}}`;
}
