/** What works only because its pods have not restarted: their images, their references, and templates that never ran. */
export { StartRisks } from "./start-risks.js";
