/** What is kept between commands. Several processes may use it at once, so a file appears whole and never changes. */
export { cacheFolder, keepAs, pruneFolder, sha256 } from "./folders.js";
