export { describeMetrics } from "../metrics.js";
