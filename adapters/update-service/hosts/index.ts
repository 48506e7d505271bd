/** What hosts ask of the service, without a token: Omaha, the update graph, FleetLock and payloads. */
export { PayloadFolder } from "./payload-folder.js";
export { hostRoutes } from "./routes.js";
