import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, scratch } from "../testing/program.js";
import { shellIn, warmShellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
const CHECK = "orrery check . --seeds 3 --workers 1 --failures kept --junit j.xml";

test("a team accepts the known bug of its service, and still learns of the next one", async () => {
  cpSync(join(ROOT, "samples/notes"), folder, { recursive: true });
  const first = await warmShellIn(folder, CHECK);
  expect([first.code, first.out]).toEqual([1, expect.stringMatching(/^Failed 4 of 6 drills/)]);
  expect((first.out + first.err).match(/^FAIL +db is killed|db was killed/gm)).toHaveLength(2);
  expect(first.out).not.toMatch(/server.service was|seeds\/s/);

  const printed = first.out.slice(first.out.indexOf("  procfile:")).match(/(?<=^ {2}).*/gm);
  file("orrery.yaml", printed?.join("\n") ?? "");
  const known = await warmShellIn(folder, CHECK);
  expect([known.code, known.out]).toEqual([
    0,
    expect.stringMatching(
      /^Passed. Nothing failed except 4 .*: db is killed; db loses power.*Not tested: /s,
    ),
  ]);
  expect(known.out).not.toContain("To go on despite");
  expect(readFileSync(at("j.xml"), "utf8")).toContain('failures="0"');
  expect(readdirSync(at("kept"))).toHaveLength(1);

  const fixed = await warmShellIn(folder, `${CHECK} --env RECONNECT=1`);
  expect([fixed.code, fixed.out]).toEqual([
    0,
    expect.stringMatching(/^Passed.*"db is killed" passes now/s),
  ]);

  file("db.mjs", readFileSync(at("db.mjs"), "utf8").replaceAll("fs.fsyncSync(file);", ""));
  const second = await shellIn(folder, CHECK);
  expect([second.code, second.out]).toEqual([
    1,
    expect.stringMatching(
      /^Failed .* When db loses power and web restarts, a confirmed write was lost/,
    ),
  ]);
});
