/**
 * coreos-cloudinit 1.14: what it does with user data, and what its validator reports.
 *
 * `userDataSteps` returns the steps for user data of any kind: files to write, units to place and
 * start. The caller performs them in order. `parseCloudConfig` returns the values of a cloud-config,
 * `validateCloudConfig` the report of `coreos-cloudinit -validate`, and `findTraps` what goes wrong
 * although the validator accepts it.
 *
 * ```ts
 * const [text = ""] = substitute(userData, { metadata: { private_ipv4: "10.0.0.1" }, env: {} });
 * for (const step of userDataSteps(text, { hostname: "core-1" }, "000000001")) {
 *   if (step.step === "fail") console.error(step.error);
 * }
 * ```
 */

export { applySteps } from "./apply.js";
export { decodeContent } from "./content.js";
export { lineBeyondDepth } from "./depth.js";
export { foreignFormat, formerFormat, otherFormat } from "./format.js";
export { gunzip } from "./gzip.js";
export { CLOUD_CONFIG_MAX_CHARS, parseCloudConfig } from "./parse.js";
export { resolvePlain } from "./scalar.js";
export type { FileToWrite, Step } from "./step.js";
export { substitute, VARIABLES, type Variable } from "./substitute.js";
export {
  embeddedUnits,
  findTraps,
} from "./traps.js";
export { checkUpdate, renderUpdateConf } from "./update-conf.js";
export { userDataSteps } from "./userdata.js";
export { fromUtf8, utf8 } from "./utf8.js";
export { classifyUserData, validateCloudConfig } from "./validate.js";
export { readYaml, YamlError, type YamlNode, type YamlTree } from "./yaml.js";
