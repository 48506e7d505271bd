/**
 * Finds Flatcar's releases at another Omaha server. Payloads are not copied.
 *
 *     const upstream = followUpstream(port, { url, intervalMs: 3_600_000, mode: "wait" });
 *     upstream.close();
 */
export { followUpstream } from "./follow.js";
