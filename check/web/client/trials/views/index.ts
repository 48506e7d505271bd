/** Makes the replies of views comparable between executions. Nothing here sends a request or reads a clock. */
export { Comparer } from "./comparer.js";
export { differenceLines, shortPath, varyingName } from "./difference-lines.js";
export { type Look, lookOf, type State, VIEW_LENGTH_MAX } from "./state.js";
export { EXECUTIONS_MAX, executionsIn, keyOf, type Twin, valueFor } from "./words.js";
