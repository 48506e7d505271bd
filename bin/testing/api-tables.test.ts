import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ROUTES } from "../../adapters/update-service/testing/routes.js";
import { withApiTables } from "./api-tables.js";

test("the tables of update-service-api.md are current; `npm run docs:cli` writes them", () => {
  const file = new URL("../../docs/reference/update-service-api.md", import.meta.url);
  const page = readFileSync(file, "utf8");
  for (const mark of [...Object.keys(ROUTES).map((section) => `routes ${section}`), "metrics"])
    expect(page).toContain(`<!-- npm run docs:cli writes ${mark} -->`);
  expect(page).toBe(withApiTables(page));
});
