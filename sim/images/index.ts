/**
 * Images of containers, without an engine and without root. No name of an archive reaches the real disk: contents are numbered files
 * in the cache, and names, owners, modes and links are an index. So `..`, links and set-ID bits do no harm.
 *
 * A layer is plain, gzip or zstd, and beyond 256 MB its compression ratio must not exceed 200. It may have 200 nested folders, and
 * no sparse files. A whole archive in gzip may have 1 GB of content.
 */
export { type Healthcheck, healthcheckOf } from "./healthcheck.js";
export { type ImageEntry, openImage, readCached, type UnpackedImage } from "./image.js";
export { ARCHITECTURE, HAS_NATIVE_ENGINE, PLATFORM } from "./platform.js";
export { ImageError } from "./refusals.js";
export {
  adviceOnMissing,
  describeImage,
  type ImageSource,
  imageIdOf,
  NotInEngine,
  needsArchive,
  otherNameOf,
  shortNameOf,
} from "./sources.js";
export { unpackImage } from "./unpack.js";
