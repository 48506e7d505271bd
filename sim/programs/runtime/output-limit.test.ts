import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { runLine } from "../native/testing/run.js";

const { folder, file } = scratch();

test("beyond the limit, a log keeps the lines that judges read, and the last ones", async () => {
  file(
    "loud.mjs",
    `for (let i = 1; i <= 60_007; i++) console.log(i === 55_000 ? '{"antithesis_assert":{}}' : i);`,
  );
  const lines = (await runLine(folder, "node loud.mjs")).lives[0]?.printed.trim().split("\n");
  const last = Array.from({ length: 20 }, (_, i) => String(59_988 + i));
  expect(lines?.slice(49_999)).toEqual(["50000", '{"antithesis_assert":{}}', ...last]);
});
