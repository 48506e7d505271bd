/**
 * Situations are cases that a search should have seen at least once, because bugs hide there. A scenario names those that
 * it must reach under `sometimes`. Each is a predicate over one kind of fact, and a row in `table.ts`.
 */
export { SituationMonitor } from "./monitor.js";
export type { SituationFact } from "./situation.js";
export { SITUATIONS, type SituationName } from "./table.js";
