/** `build-ahead.ts FOLDER` builds the package of the tests once for all steps of CI. */
import { buildAhead } from "./build.js";

await buildAhead(process.argv[2] ?? "");
