/** The real API of Kubernetes, for pods that dial it. Read `bridge.ts` first. */
export { Bridge } from "./bridge.js";
export { AUTHORITY, tokenOf } from "./keys.js";
