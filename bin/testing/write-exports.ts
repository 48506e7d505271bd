/** Adds today's exports to the list of released ones. It removes none, so that the test still notices a loss. */
import { writeFileSync } from "node:fs";
import { packageExports, RELEASED_EXPORTS, releasedNames } from "../build/public-api.js";

const names = [...new Set([...releasedNames(), ...packageExports().keys()])].sort();
const heading = "# The exports of all releases. `npm run exports` adds to this list.";
writeFileSync(RELEASED_EXPORTS, [heading, ...names, ""].join("\n"));
