/**
 * The elements of SVG, and the picture of a history.
 *
 *     writeFileSync("history.svg", clientsPicture(historyOfRecords(records))); // operations of etcd's clients
 */
export { clientsPicture } from "./clients.js";
export { registersPicture } from "./registers.js";
export { element, label, type Svg, text, tooltip } from "./svg.js";
