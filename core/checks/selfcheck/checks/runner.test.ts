import { expect, test } from "vitest";
import { defineCheck } from "./check.js";
import { CheckRunner } from "./runner.js";

const counts = defineCheck({
  invariants: { "two-stops": "no member stops twice" },
  situations: { stopped: "a member stopped" },
  create(_hosts, { violate, reach }) {
    const stops = new Map<number, number>();
    return {
      on: {
        "etcd.stopped"({ reason }, { node }) {
          reach("stopped");
          const count = (stops.get(node) ?? 0) + 1;
          stops.set(node, count);
          if (count > 1) violate("two-stops", reason, [node]);
        },
      },
      finish: (at) => violate("two-stops", `finished at ${at}`, []),
    };
  },
});

test("a check gets only facts of its kinds, and reports with its own names", () => {
  const found: unknown[] = [];
  const runner = new CheckRunner([counts], [], {
    violate: (...violation) => found.push(violation),
    reach: (situation) => found.push(situation),
  });
  expect(runner.needs("etcd.stopped")).toBe(true);
  expect(runner.needs("etcd.started")).toBe(false);
  runner.observe({ kind: "etcd.stopped", reason: "a" }, 1, 10);
  runner.observe({ kind: "etcd.stopped", reason: "b" }, 2, 20);
  runner.observe({ kind: "etcd.stopped", reason: "c" }, 1, 30);
  runner.finish(40);
  expect(found).toEqual([
    "stopped",
    "stopped",
    "stopped",
    ["two-stops", "c", [1]],
    ["two-stops", "finished at 40", []],
  ]);
});
