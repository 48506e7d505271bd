/** The gates and hooks of a rollout, on hosts that run a user's program. */

export { gates } from "./part.js";
