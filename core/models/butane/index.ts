/**
 * Butane 0.29, which translates YAML into Ignition configs: all stable versions of the variants flatcar and fcos.
 *
 * ```ts
 * const { config, messages } = translateButane("variant: flatcar\nversion: 1.1.0\nsytemd: {}\n");
 * messages[0]?.text; // "unused key sytemd"
 * ```
 *
 * Source: coreos/butane, v0.29.0.
 */
export type { FilesDir, TreeEntry } from "./config.js";
export { isButane } from "./detect.js";
export { translateButane } from "./translate.js";
