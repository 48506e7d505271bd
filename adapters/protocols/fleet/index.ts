/**
 * fleet's HTTP API: a client, and a server for a simulated fleetd.
 *
 *     const endpoint = readFleetEndpoint("http://127.0.0.1:49153");
 *     if (endpoint === null) throw new Error("not a fleet endpoint");
 *     const fleet = new FleetClient(httpTransport("local", endpoint, { timeoutMs: 5_000 }));
 *     for (const unit of await fleet.units()) console.log(unit.name, unit.currentState);
 *
 * `etcdTransport` does the same through the fleet's etcd, without an API server. `FleetServer` serves a `FleetPort`
 * on a loopback port.
 */
export {
  FleetApiError,
  FleetClient,
  type HostUnitStatus,
  MACHINES_PATH,
  type UnitMessage,
} from "./client.js";
export { FleetServer } from "./server.js";
export {
  etcdTransport,
  type FleetEndpoint,
  type FleetTransport,
  httpTransport,
  readFleetEndpoint,
  Unreachable,
} from "./transport.js";
