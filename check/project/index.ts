/** Looks at the folder of a project: which file says how it starts, and what its source code suggests about its requests. */
export { hintsIn } from "./hints.js";
export { migrationFor, migrationForEntries, migrationOnDemand } from "./migrations.js";
export { shellVariablesIn } from "./shell-variables.js";
export {
  composeFileIn,
  exampleBeside,
  lacksPackages,
  startFileIn,
} from "./start-files.js";
export { urlsInFiles, urlsInSettings } from "./urls.js";
export { entriesIn, readStart, type StartOptions } from "./without-containers.js";
