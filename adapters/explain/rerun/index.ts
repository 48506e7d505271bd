/**
 * Executes the run of a log again, and compares the records.
 *
 *     const origin = originOf(reader, path);
 *     if (origin.ok) console.log(rerun(reader, path, origin.value).divergence ?? "the same");
 */
export { locateModule } from "./modules.js";
export {
  describeVersions,
  isOfOtherVersion,
  originOf,
  type Rerun,
  type RerunOptions,
  rerun,
} from "./rerun.js";
