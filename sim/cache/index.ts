/** What is kept between commands. Several processes may use it at once, so a file appears whole and never changes. */
export { cacheFolder, cacheRoot, keepAs, pruneFolder, sha256 } from "./folders.js";
export { replaceFile } from "./replace-file.js";
export {
  forgetTemporary,
  releaseSignals,
  removeTemporary,
  temporary,
  temporaryFolder,
} from "./temporary.js";
