/**
 * Reads a Compose file. Each key is applied, named as untested, or refused with its line.
 *
 * `--compose FILE` reads only that file, so that a saved command keeps its meaning. With `build` alone, the image's name is
 * PROJECT-SERVICE. A `tmpfs` has no options. Sockets and devices are unsupported as volumes, except /dev/null. Replicas are the
 * hosts `web-1`, `web-2` and so on, and `web` resolves to all of them. A restart ignores `depends_on`, as in Docker.
 *
 * The time for the first start is the sum along the longest chain of `depends_on`: each health check's `start_period` and retries,
 * and 10 s for each job. In that time a container that fails is always restarted, because code takes no simulated time, and so
 * races end differently. With `on-failure:N`, the restarts count as Docker's doubling delays would have allowed them.
 */
export { type ComposeEntrances, entrancesOf } from "./entrances.js";
export type { ComposeOptions } from "./file.js";
export { ComposeFile } from "./file.js";
export { DEFAULT_NAMES } from "./overrides.js";
export { type ComposeProject, type Container, readCompose } from "./project.js";
export { roleOf } from "./roles.js";
export { isJob, type Service, servicesBehind, servicesOf } from "./services.js";
export { surveyCompose } from "./survey.js";
export { type ComposeVersions, readComposeVersions, warningsOnWithout } from "./upgrade.js";
