/** Classes what Node offers to programs, and refuses all that is neither simulated nor known to be harmless. */
export { builtIns } from "./part.js";
