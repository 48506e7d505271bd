/**
 * Ignition, which sets up a Flatcar or Fedora CoreOS host at its first boot: specifications 3.0 to 3.6.
 *
 * `parseIgnition` reads and checks a config as `ignition-validate` does. `provision` returns what Ignition leaves on a
 * new host, or why the host doesn't boot.
 *
 * ```ts
 * const { config, messages } = parseIgnition(text);
 * if (config !== null) provision(config, flatcarImage(), network).firstBoot.files["/etc/hostname"];
 * ```
 *
 * Source: coreos/ignition, a5d574a8.
 */
export {
  type Clevis,
  type Disk,
  type File,
  type Filesystem,
  formatPath,
  type IgnitionConfig,
  isRefusal,
  type KeyPath,
  type Link,
  type Luks,
  type Message,
  type Node,
  type Owner,
  type Resource,
  type Unit,
} from "./config.js";
export { bootDoubts } from "./doubts.js";
export type { Network } from "./fetch.js";
export { type FirstBoot, isVolatile, provision, UNKNOWN_CONTENTS } from "./first-boot.js";
export { fedoraImage, flatcarImage, type Image } from "./image.js";
export { follow, locate } from "./locate.js";
export { findDuplicates, mergeConfigs } from "./merge.js";
export {
  isIgnition,
  isOldIgnition,
  isSemver,
  parseIgnition,
  type ReadConfig,
  UNSUPPORTED,
} from "./parse.js";
export {
  applyRules,
  type Field,
  IGNITION_SHAPES,
  ignitionShapes,
  type Reporter,
  type Rules,
  readShapes,
  type Shapes,
  type Struct,
} from "./shapes.js";
export { cleanPath, dataUrl, decodeDataUrl } from "./url.js";
export { UNITS, validateConfig } from "./validate.js";
