/**
 * What is kept between commands, and files that are open or exist only for a time. Several processes may use the cache at once,
 * so a file appears whole and never changes.
 */
export { cacheFolder, cacheRoot, keepAs, pruneFolder, sha256 } from "./folders.js";
export { openFile } from "./open-file.js";
export { replaceFile } from "./replace-file.js";
export {
  forgetTemporary,
  releaseSignals,
  removeTemporary,
  temporary,
  temporaryFolder,
} from "./temporary.js";
