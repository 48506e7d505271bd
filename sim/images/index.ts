/**
 * Images of containers, without an engine and without root. No name of an archive reaches the real disk: contents are numbered files
 * in the cache, and names, owners, modes and links are an index. So `..`, links and set-ID bits do no harm.
 */
export { type Healthcheck, healthcheckOf } from "./healthcheck.js";
export { type ImageEntry, openImage, type UnpackedImage } from "./image.js";
export { ImageError } from "./refusals.js";
export { type ImageSource, imageIdOf, imageSettingsOf } from "./sources.js";
export { unpackImage } from "./unpack.js";
