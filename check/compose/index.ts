/** Reads a Compose file. Each key is applied, named as untested, or refused with its line. */
export { type ComposeEntrances, entrancesOf } from "./entrances.js";
export type { ComposeOptions } from "./file.js";
export { ComposeFile } from "./file.js";
export { DEFAULT_NAMES } from "./overrides.js";
export { type ComposeProject, type Container, readCompose } from "./project.js";
export { roleOf } from "./roles.js";
export { isJob, type Service, servicesBehind, servicesOf } from "./services.js";
export { surveyCompose } from "./survey.js";
export { type ComposeVersions, readComposeVersions, warningsOnWithout } from "./upgrade.js";
