/** Reports of `orrery plan`. */

export { nodeSizeText } from "./amount-text.js";
export { capacityText } from "./capacity-text.js";
export { capacityVerdict } from "./capacity-verdict.js";
export { drainAnswer, drainText, type InputRemarks } from "./drain-text.js";
export { fitted } from "./fitted.js";
export { changedPoolsText, foundText } from "./found-text.js";
export { growthClaim, growthText, periodText, poolTitle } from "./growth-text.js";
export { lostVolumesText } from "./loss-text.js";
export { capacityPage, drainPage, rolloutPage } from "./page/index.js";
export { mayNodesHelp } from "./remedy-text.js";
export { limitText, NO_MEMBERS, rolloutText } from "./rollout-text.js";
export {
  groupsDownClause,
  hangClause,
  quorumClause,
  replicasDownClause,
  shortfallClause,
} from "./verdict-text.js";
export type { Verification, VerifiedDrain } from "./verification-text.js";
