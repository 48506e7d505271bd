/**
 * The API for scripts: that of Nebraska 30a488d8, and routes for all else that the web interface can do.
 *
 *     await serveWeb({ ...options, api: adminApi(port) });
 *     // curl -H "Authorization: Bearer $TOKEN" http://127.0.0.1:8000/api/apps
 *
 * A failure has the status 400 (invalid), 401 (no token), 403 (a viewer, or another origin), 404, 409 (not possible now), 415 (no
 * JSON) or 503. The API differs from Nebraska's in these ways:
 * - Where Nebraska sends null against its own description, a text is "", a status 0, a list empty, and a time
 *   0001-01-01T00:00:00Z.
 * - Where the two spell a field differently, such as `version` and `verison`, both are sent.
 * - `status_timeline` counts the hosts that had a status, and timelines name only the eight most common versions.
 * - The activity has no entries of class 1, and `/config`, `/login` and the metrics of Nebraska don't exist.
 */

export { appFrom } from "./apps.js";
export { channelFrom, reasonFrom } from "./channels.js";
export { groupFrom } from "./groups.js";
export { releaseFrom } from "./packages.js";
export { ROLLOUT_STATUSES, rolloutJson } from "./rollouts.js";
export { adminApi } from "./router.js";
