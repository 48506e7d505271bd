/**
 * Serves the web interface, and decides who may read and change what is behind it.
 *
 *     const tokens = memoryToken({ name: "me", role: "admin" });
 *     const listen = { host: "127.0.0.1", port: 0 };
 *     const server = await serveWeb({ source, assets, listen, tokens, onError: console.error });
 *     console.log(`${server.url}/#token=${tokens.token}`);
 */
export { sendError } from "./app.js";
export { readIds, sendCsv, timeText } from "./every-host.js";
export * as fields from "./fields.js";
export { HttpProblem, problemOf } from "./problem.js";
export { clientAddress, Networks, type TrustedProxy } from "./proxy.js";
export { read } from "./read.js";
export { forecastOf, verifyRelease } from "./routes.js";
export { hostConditions, OPERATOR_CHANGES, rebootGroup } from "./schemas.js";
export { type Certificate, serveWeb, type WebOptions, type WebServer } from "./server.js";
export type { DashboardSource } from "./source.js";
export {
  addToken,
  memoryToken,
  ownerOf,
  type StoredToken,
  TOKEN_NAME,
  TokenFolder,
  type TokenList,
  type TokenStore,
} from "./tokens.js";
export { foreignName, foreignOrigin } from "./trust.js";
