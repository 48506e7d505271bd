/**
 * Reads what a scenario assumes about its hosts, as the model that `core/checks/compare` compares a recording with.
 *
 *     const model = modelOf(scenario);
 */
export { modelOf } from "./model.js";
