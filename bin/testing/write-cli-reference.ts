import { readFileSync, writeFileSync } from "node:fs";
import { withApiTables } from "./api-tables.js";
import { catalogue } from "./catalogue.js";
import { checksReference } from "./checks-reference.js";
import { cliReference } from "./cli-reference.js";
import { jsonReference } from "./json-reference.js";
import { KEY_PAGES, withKeyTables } from "./key-tables.js";

// npm run docs:cli
const fileOf = (name: string): URL => new URL(`../../docs/reference/${name}`, import.meta.url);
const rewrite = (name: string, change: (page: string) => string): void =>
  writeFileSync(fileOf(name), change(readFileSync(fileOf(name), "utf8")));

writeFileSync(fileOf("cli.md"), await cliReference());
writeFileSync(fileOf("json.md"), jsonReference());
writeFileSync(fileOf("catalogue.md"), catalogue());
writeFileSync(fileOf("invariants-and-facts.md"), checksReference());
rewrite("update-service-api.md", withApiTables);
for (const name of KEY_PAGES) rewrite(name, withKeyTables);
