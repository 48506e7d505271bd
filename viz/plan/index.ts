/** Reports of `orrery plan`. */
export { capacityText } from "./capacity-text.js";
export type { InputRemarks } from "./drain-text.js";
export { drainText } from "./drain-text.js";
export { fitted } from "./fitted.js";
export { capacityPage, drainPage, rolloutPage } from "./page/index.js";
export { rolloutText } from "./rollout-text.js";
export type { Verification, VerifiedDrain } from "./verification-text.js";
