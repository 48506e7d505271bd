import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { whyNot } from "../../../../property-tests/live/needs.js";
import type { Keys } from "../../known-keys.js";
import { FIELDS } from "./fields.js";

const NEWEST = "k8s.io/kubernetes@v1.38.0";

interface Schema {
  readonly $ref?: string;
  readonly items?: Schema;
  readonly properties?: Record<string, Schema>;
}

const KINDS = new Map([
  ["pod", "core.v1.Pod"],
  ["node", "core.v1.Node"],
  ["poddisruptionbudget", "policy.v1.PodDisruptionBudget"],
]);

test.skipIf(whyNot("go") !== null)(
  "the tables have each field of the newest OpenAPI document",
  { timeout: 600_000 },
  async () => {
    const words = ["mod", "download", "-json", NEWEST];
    const { stdout } = await promisify(execFile)("go", words, { cwd: tmpdir() });
    const file = join(JSON.parse(stdout).Dir, "api/openapi-spec/swagger.json");
    const definitions: Record<string, Schema> = JSON.parse(readFileSync(file, "utf8")).definitions;
    const missing: string[] = [];
    let compared = 0;
    const compare = (schema: Schema | undefined, keys: Keys, path: string): void => {
      const name = (schema?.items ?? schema)?.$ref?.replace("#/definitions/", "") ?? "";
      expect(definitions[name]?.properties, path).toBeDefined();
      for (const [key, inner] of Object.entries(definitions[name]?.properties ?? {})) {
        const known = keys[key];
        compared++;
        if (known === undefined) missing.push(`${path}.${key}`);
        else if (typeof known === "object") compare(inner, known, `${path}.${key}`);
      }
    };
    for (const [kind, parts] of FIELDS) {
      const { properties } = definitions[`io.k8s.api.${KINDS.get(kind)}`] ?? {};
      for (const [part, keys] of Object.entries(parts))
        compare(properties?.[part], keys, `${kind} ${part}`);
    }
    expect(missing).toEqual([]);
    expect(compared).toBeGreaterThan(150);
  },
);
