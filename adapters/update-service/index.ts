/**
 * The update service for real hosts: its log, its routes for hosts and scripts, and its upstream server.
 *
 *     const port = await StoredService.open(new FolderStorage("./updates"), options);
 *     await serveWeb({ ...web, before: hostRoutes(port), api: adminApi(port), open: monitoring(port) });
 */
export { adminApi } from "./admin/index.js";
export { hostRoutes, PayloadFolder, refusingUnusable, watchPayloads } from "./hosts/index.js";
export {
  importAll,
  importRoutes,
  isWhole,
  readNebraska,
  remoteTaker,
  reportOf,
  type Taker,
  takerOf,
  Unreadable,
} from "./import/index.js";
export { monitoring } from "./metrics.js";
export { forgetNodes, keepDraining, type ServedCluster } from "./nodes/index.js";
export { keepBands, ownChange, type Service, sourceOf, troublesOf } from "./page-source.js";
export type { ServicePort } from "./port.js";
export {
  copyData,
  DatabaseStorage,
  DataProblem,
  FolderStorage,
  rederiverFor,
  SERVICE_PROGRAM,
  ServiceLogReader,
  type Storage,
  StoredService,
} from "./store/index.js";
export { followUpstream, ProxiedClient } from "./upstream/index.js";
export { keepWatchingReboots } from "./watch-reboots.js";
export { notifyWebhook } from "./webhook.js";
