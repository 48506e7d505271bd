/**
 * Finds a write and a read by trying them. Sources propose writes, and a pair is kept only if new values are read back. So a wrong
 * guess costs a request to a simulated host, and never a verdict.
 */
export { discover, tryOtherPorts } from "./discover.js";
export { walkApi } from "./walk.js";
