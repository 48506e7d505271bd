import { writeFileSync } from "node:fs";
import { scenarioJsonSchema } from "./json-schema.js";

/** The build runs this, so that editors find the JSON Schema beside the scenarios. */
const file = new URL("../../../scenarios/schema.json", import.meta.url);
// Indentation would double its size in the package.
writeFileSync(file, `${JSON.stringify(scenarioJsonSchema())}\n`);
