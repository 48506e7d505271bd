/**
 * Finds Flatcar's releases at another Omaha server, and can copy their files.
 *
 *     const upstream = followUpstream(port, { url, intervalMs: 3_600_000, mode: "wait", mirror: { payloads, extras: [] } });
 *     upstream.close();
 */
export { loadUndici, ProxiedClient } from "./client.js";
export { Copier } from "./copy.js";
export { followUpstream } from "./follow.js";
export { verifyDownloads } from "./verify.js";
