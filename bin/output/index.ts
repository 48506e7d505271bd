/**
 * The one way in which commands write files. A command declares the options that name its outputs, and saves them:
 *
 *     declareOutputs(command, { html: "page" }); // also adds --overwrite
 *     saveOutput({ path: flags.html, kind: "page", content: page });
 *
 * An output never replaces an input. It replaces an empty file or an earlier output of its kind, and any other file only
 * with `--overwrite`. Logs that grow while a command runs are written by `LogWriter`, after the same check for inputs.
 */
export {
  declareOutputs,
  failAfterResult,
  keepInput,
  refuseUnwritable,
  replaceEarlier,
  saveOutput,
  writeOutputs,
} from "./command.js";
export { isSameFile, isStream, standardStream, statusOf, writeFiles } from "./file.js";
export type { Output } from "./kinds.js";
