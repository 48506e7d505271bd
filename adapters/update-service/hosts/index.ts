/** What hosts ask of the service, without a token: Omaha, the update graph, FleetLock and payloads. */
export { PayloadFolder } from "./payload-folder.js";
export { type HostRouteOptions, hostRoutes } from "./routes.js";
