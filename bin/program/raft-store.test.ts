import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { warmOrrery } from "../testing/reused.js";

const { at, file } = scratch();

// About a third of the outages bring this about, and independent faults did not in 100 seeds. The search takes minutes.
test("a Raft store in which the longest log wins loses a write within 40 seeds", async () => {
  cpSync(new URL("../../bench/consensus/raft.mjs", import.meta.url), at("raft.mjs"));
  file("Procfile", [1, 2, 3].map((id) => `m${id}: node raft.mjs ${id}`).join("\n"));
  const { code, out } = await warmOrrery(
    ...["check", "--procfile", at("Procfile"), "--env", "BUG=longest-log-wins"],
    ...["--ports", "6001-6003", "--write", "SET {key} {value}", "--read", "GET {key}"],
    ...["--workers", "1", "--seeds", "40", "--no-shrink"],
  );
  expect([code, out]).toEqual([1, expect.stringMatching(/was lost.*kind: moving-outage/s)]);
});
