import { describe, expect, test } from "vitest";
import { type Cluster, PropertyViolation } from "../../check/cluster/index.js";
import { runs } from "../../core/kernel/testing/sample.js";
import { gossip } from "./gossip.js";
import { paxos } from "./paxos.js";
import { primaryBackup } from "./primary-backup.js";
import { twoPhaseCommit } from "./two-phase-commit.js";

function protocol<Mistake>(
  name: string,
  build: (mistake: Mistake | null) => Cluster,
  mistakes: Mistake[],
) {
  describe(name, { timeout: 300_000 }, () => {
    test("passes", () => build(null).check({ seeds: runs(500) }));

    test.each(mistakes)(
      "fails with the defaults if it %s, after at most three faults",
      async (mistake) => {
        const error = await build(mistake)
          .check()
          .catch((thrown: unknown) => thrown);
        expect(error).toBeInstanceOf(PropertyViolation);
        const { failure } = (error as PropertyViolation).report;
        expect(failure?.broken.kind).toMatch(/^(always|never|eventually)$/);
        expect(failure?.plan.faults.length).toBeLessThanOrEqual(3);
      },
    );
  });
}

protocol("Paxos", paxos, ["breaks its promise", "replies before its state is durable"]);
protocol("two-phase commit", twoPhaseCommit, ["gives up after its vote", "forgets its decision"]);
protocol("gossip", gossip, ["keeps no tombstones", "breaks no ties"]);
protocol("a primary with a backup", primaryBackup, [
  "appends whatever arrives",
  "replicates what it has not stored",
]);
