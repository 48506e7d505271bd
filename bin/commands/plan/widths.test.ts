import { expect, onTestFinished, test, vi } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

test.each(["drain", "rollout -n 2 -w 1", "capacity --lose host --down 1"])(
  "only the commands of plan %s are wider than the terminal",
  async (words) => {
    vi.stubEnv("COLUMNS", "60");
    onTestFinished(() => void vi.unstubAllEnvs());
    const a = list(...nodes(3), ...pods("db", [1]), budget("db", { minAvailable: 1 }));
    const lines = (await plan(words, { a })).text.split("\n");
    expect(lines.length).toBeGreaterThan(10);
    expect(
      lines.filter((line) => line.length > 60 && !/kubectl \w|plan capacity/.test(line)),
    ).toEqual([]);
  },
);
