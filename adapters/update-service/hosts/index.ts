/** What hosts ask of the service, without a token: Omaha, the update graph, FleetLock and payloads. */
export { type Downloads, filesOf, type Measured, mismatchOf, offeredName } from "./files.js";
export { codebaseOf, HOSTED_FOLDER, ownFolderOf, PayloadFolder } from "./payload-folder.js";
export { hostRoutes } from "./routes.js";
export { flawOf, refusingUnusable } from "./usable.js";
export { watchPayloads } from "./watch-payloads.js";
