import { readFileSync, writeFileSync } from "node:fs";
import { policyPage } from "./testing/page.js";

/** `npm run docs:policy` writes the tables of docs/reference/policy.md. */
const file = new URL("../../../docs/reference/policy.md", import.meta.url);
writeFileSync(file, policyPage(readFileSync(file, "utf8")));
