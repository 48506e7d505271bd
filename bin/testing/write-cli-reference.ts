import { readFileSync, writeFileSync } from "node:fs";
import { withApiTables } from "./api-tables.js";
import { withCommands } from "./cli-reference.js";
import { withKeyIndex } from "./key-index.js";
import { outputSchemas } from "./output-schemas.js";

// npm run docs:cli
const fileOf = (path: string): URL => new URL(`../../${path}`, import.meta.url);

async function rewrite(name: string, change: (page: string) => string | Promise<string>) {
  const file = fileOf(`docs/reference/${name}`);
  writeFileSync(file, await change(readFileSync(file, "utf8")));
}

await rewrite("cli.md", withCommands);
await rewrite("scenarios.md", withKeyIndex);
await rewrite("update-service-api.md", withApiTables);
for (const [name, text] of outputSchemas()) writeFileSync(fileOf(`schemas/${name}`), text);
