/**
 * fleet's HTTP API, with the responses of fleet 1.0 down to the wording of its errors.
 *
 * A request needs the registry, so it takes several steps. `beginRequest` checks it and returns either
 * the response or a run. `nextStep` then returns the next call to etcd, or the response:
 *
 * ```ts
 * const { run, response } = beginRequest(request, true);
 * if (run !== null) nextStep({ keyPrefix: "/_coreos.com/fleet", profile: "faithful" }, run).call;
 * ```
 *
 * The caller appends each reply to `run.replies` and calls `nextStep` again. A run is plain data, so it can
 * be part of a machine's state.
 */

export {
  type ApiRun,
  beginRequest,
  nextCall,
  nextStep,
} from "./api.js";
export { DROPPED, type FleetHttpRequest, type FleetHttpResponse } from "./http.js";
export { etcdCreate, rpcJobState } from "./units.js";
