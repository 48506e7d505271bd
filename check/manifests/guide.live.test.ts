/** Follows docs/guides/manifests.md. The image is made of this machine's Node, in place of the one that Docker would get. */

import { readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";

const { folder, at, file } = scratch();

const GUIDE = "docs/guides/manifests.md";
const guide = readFileSync(GUIDE, "utf8");
const blocksOf = (kind: string) =>
  [...guide.matchAll(new RegExp(`\`\`\`${kind}\n(.*?)\`\`\``, "gs"))].map(([, text = ""]) => text);
const [manifests = "", hook = ""] = blocksOf("yaml");
const [example = ""] = blocksOf("console");
const command = example.slice("$ ".length, example.indexOf("\n"));

/** The image differs between machines, and so do the counts and times. */
const withoutNumbers = (text: string): string => text.replace(/\(\w{12}\)|\d[\d.,]*/g, "N");

describe.skipIf(whyNot("databases"))("the guide on manifests", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const settings = { Env: [`PATH=${dirname(process.execPath)}`] };
    await buildImage(at("node.tar"), { layers: [layerOfMachine(process.execPath)], settings });
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("a drain fails requests, and the check finds the hook that helps", async () => {
    file("app.yaml", manifests);
    const { code, out } = await shellIn(folder, command);
    const shown = example.slice(example.indexOf("\n") + 1);
    const printed = out.replace(/^ {2}.* run --manifests/m, "  npx orrery run --manifests");
    expect(code).toBe(1);
    // npm run docs:examples
    if (process.env.ORRERY_REWRITE)
      writeFileSync(
        GUIDE,
        guide.replace(shown, () => printed),
      );
    else expect(withoutNumbers(printed)).toBe(withoutNumbers(shown));
  });

  test.runIf(IS_FULL)("with that hook none fails", async () => {
    file("app.yaml", manifests.replace("---\n", `${hook}---\n`));
    expect(await shellIn(folder, command)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/\b0 of \d+ requests failed/),
    });
  });
});
