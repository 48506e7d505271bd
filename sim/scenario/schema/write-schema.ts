import { writeFileSync } from "node:fs";
import { scenarioJsonSchema } from "./json-schema.js";

/** `npm run schema` writes the JSON Schema of scenario files. */
const file = new URL("../../../scenarios/schema.json", import.meta.url);
writeFileSync(file, `${JSON.stringify(scenarioJsonSchema(), null, 2)}\n`);
