import { describe, expect, test } from "vitest";
import { FAILS, HOLDS, scratch, smallScenario } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { file } = scratch();

const small = file("small.yaml", smallScenario(HOLDS));

describe.concurrent("check", () => {
  test("over seeds that hold exits with 0", async () => {
    const { code, out } = await orrery("check", small, "--seeds", "3", "--workers", "2");
    expect(out).toContain("3 seeds checked, 0 failed");
    expect(code).toBe(0);
  });

  test("that passes counts the faults of all threads, in the text and in JSON", async () => {
    const budget = "faults: { budget: { from: 6s, until: 9s, pause: { count: 1, for: 1s } } }\n";
    const args = [
      "check",
      file("paused.yaml", smallScenario(budget, "10s")),
      "--seeds",
      "3",
      "--workers",
      "2",
    ];
    expect((await orrery(...args)).out).toContain("\n  faults that struck: 3 pause\n");
    const { tested } = JSON.parse((await orrery(...args, "--json")).out);
    expect(tested.faults).toEqual([{ kind: "pause", wanted: 3, planned: 3, struck: 3 }]);
  });

  test("makes the first failure small, and its last line brings it back", async () => {
    const budget = `faults: { budget: { crash: { count: 3..5, for: 1s..5s } } }\n`;
    const path = file("budget.yaml", smallScenario(budget + FAILS));
    const checked = await orrery("check", path, "--seeds", "2", "--workers", "1");
    expect(checked.code).toBe(1);
    expect(checked.out).toContain("It needs no fault.");
    const line = /reproduce:\n {2}node \S+ (.*)\n/.exec(checked.out)?.[1] ?? "";
    expect(line).toContain(path);
    const again = await orrery(...line.split(" "));
    expect(again.code).toBe(1);
    expect(again.out).toContain("NOT AS EXPECTED");
  });

  test("has no verdict if the scenario names a bug that is gone", async () => {
    const path = file("retired.yaml", smallScenario("bugs: [raft-half-elects]\n", "1s"));
    expect(await orrery("check", path, "--seeds", "1")).toMatchObject({
      code: 3,
      out: expect.stringContaining("raft-half-elects is no longer checked"),
      err: expect.stringContaining("warning E_RETIRED"),
    });
  });

  test("has no verdict if no seed reaches a situation that some must reach, once there were enough", async () => {
    const sometimes = "sometimes: [raft-transfer]\n";
    const path = file("sometimes.yaml", smallScenario(sometimes, "1s"));
    const some = await orrery("check", path, "--seeds", "2");
    expect(some).toMatchObject({
      code: 0,
      out: expect.stringContaining("raft-transfer: in no run"),
    });
    expect(await orrery("check", path, "--seeds", "100")).toMatchObject({ code: 3 });
  });
});
