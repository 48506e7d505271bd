/** Follows docs/guides/manifests.md. The image is made of this machine's Node, in place of the one that Docker would get. */

import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";

const { folder, at, file } = scratch();

const guide = readFileSync("docs/guides/manifests.md", "utf8");
const blocksOf = (kind: string) =>
  [...guide.matchAll(new RegExp(`\`\`\`${kind}\n(.*?)\`\`\``, "gs"))].map(([, text = ""]) => text);
const [manifests = "", hook = ""] = blocksOf("yaml");
const [failure = "", pass = ""] = blocksOf("text");

/** Runs the command of a block, and compares the output with the rest. */
async function follow(block: string, code: number): Promise<void> {
  const [command = "", ...shown] = block.slice("$ ".length).split("\n");
  const result = await shellIn(folder, `${command} --image web=node.tar --seeds 1 --workers 1`);
  const parts = shown
    .flatMap((line) => line.split("…"))
    .map((part) => part.trim().replace(/\W/g, "\\$&"));
  expect([result.code, result.out]).toEqual([
    code,
    expect.stringMatching(new RegExp(parts.filter(Boolean).join(".*"), "s")),
  ]);
}

describe.skipIf(whyNot("databases"))("the guide on manifests", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const settings = { Env: [`PATH=${dirname(process.execPath)}`] };
    await buildImage(at("node.tar"), { layers: [layerOfMachine(process.execPath)], settings });
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("a drain fails requests, and the check finds the hook that helps", async () => {
    file("app.yaml", manifests);
    await follow(failure, 1);
  });

  test.runIf(IS_FULL)("with that hook none fails", async () => {
    file("app.yaml", manifests.replace("---\n", `${hook}---\n`));
    await follow(pass, 0);
  });
});
