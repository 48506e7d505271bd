import { appendFileSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { PROGRAM, scratch, spawned } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { folder, at, file } = scratch();
const [node] = PROGRAM;

const FAULTS = `faults:
  plan:
    - { at: 2s, for: 8s, kind: link, between: [[voter-1], [voter-3]], loss: 100% }
    - { at: 2s, for: 10s, kind: slow-disk, host: voter-2, delay: 2629ms }
    - { at: 5s, for: 1ms, kind: crash, host: voter-3, lose_unsynced: 0% }
    - { at: 9115ms, for: 414ms, kind: crash, host: voter-2, lose_unsynced: 100% }
`;

test("check tells how two leaders were elected, and writes a test that fails with the bug only", async () => {
  const voteTwice = readFileSync("scenarios/vote-twice.yaml", "utf8");
  const planned = voteTwice
    .replace(/^faults:.*?^(?=expect:)/ms, FAULTS)
    .replace("duration: 2m", "duration: 20s")
    .replace("at: 2m", "at: 20s");
  const out = at("failure");
  const bug = ["--bug", "raft-vote-not-persisted"];
  const path = file("planned.yaml", planned);
  const seed = ["--first-seed", "2", "--seeds", "1", "--workers", "1"];
  const checked = await orrery("check", path, ...seed, ...bug, "--out", out);
  expect(checked.out).toMatch(
    /^Failed \(.* breaks "raft-election-safety"\): two leaders in term 2: voter-2 voted for voter-1, lost power before the vote was synced, then voted for voter-3\n/,
  );
  expect(checked.out).toContain("3 of 3 hosts, 12s");
  expect(checked.code).toBe(1);

  mkdirSync(at("node_modules"));
  symlinkSync(inject("built"), at("node_modules/orrery"), "junction");
  const run = () => spawned(node, ["--test", join(out, "failure.test.mjs")], folder).ended;
  const failed = await run();
  expect(failed.out).toContain("raft-election-safety");
  expect(failed.code).toBe(1);
  process.env.ORRERY_BUGS = "";
  const passed = await run();
  delete process.env.ORRERY_BUGS;
  expect(passed).toMatchObject({ code: 0 });

  appendFileSync(join(out, "failure.yaml"), "# seen on Monday\n");
  const again = await orrery("check", path, ...bug, "--out", out);
  expect(again.err).toContain("replace it with --overwrite");
  expect(again.code).toBe(2);
});
