import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { Timeout } from "./api.js";
import { clusters, prepare } from "./clusters.js";
import { KubernetesLab, whyNoKubernetes } from "./lab.js";
import { compareLoss, failingClusters } from "./losses.js";
import { type Count, Difference, Questions } from "./questions.js";
import { compareRollout } from "./rollouts.js";
import { runningClusters } from "./workloads.js";

interface Options {
  readonly clusters: number;
  readonly rollouts: number;
  readonly losses: number;
  readonly seed: number;
}

/** The report of a run. */
export interface KubernetesReport {
  readonly seed: number;
  /** By question and answer, how often both agreed. */
  readonly equal: Record<string, Record<string, number>>;
  /** One text for each cluster that differs or timed out; null if there is none. */
  readonly difference: readonly string[] | null;
  readonly skipped: string | null;
}

/** Creates generated clusters in a real control plane, and compares its decisions with Orrery's. */
export async function kubernetesOracle(
  options: Options,
  tell: (line: string) => void,
): Promise<KubernetesReport> {
  const { seed } = options;
  const equal: KubernetesReport["equal"] = {};
  const skipped = whyNoKubernetes();
  if (skipped !== null) return { seed, equal, difference: null, skipped };
  const count: Count = (question, answer) => {
    equal[question] = { ...equal[question], [answer]: (equal[question]?.[answer] ?? 0) + 1 };
  };
  const differences: string[] = [];

  /** Case `i` is case 0 of the seed `seed + i`. */
  async function compare<Case>(
    flag: "clusters" | "rollouts" | "losses",
    cases: fc.Arbitrary<Case>,
    ask: (lab: KubernetesLab, generated: Case, id: string) => Promise<void>,
  ): Promise<void> {
    let lab: KubernetesLab | null = null;
    try {
      for (let i = 0; i < options[flag]; i++) {
        const [generated] = await fc.sample(fc.noBias(cases), { seed: seed + i, numRuns: 1 });
        if (lab === null) {
          lab = await KubernetesLab.start({ hasPriorityClasses: flag !== "clusters" });
          await prepare(lab);
          if (flag !== "clusters") lab.startOwners({ evictsByTaints: flag === "losses" });
        }
        try {
          await ask(lab, generated as Case, `${flag[0]}${i}`);
        } catch (error) {
          if (!(error instanceof Difference || error instanceof Timeout)) throw error;
          const detail = error instanceof Difference ? save(error) : "Nothing was compared.";
          differences.push(`--${flag} 1 --seed ${seed + i}: ${error.message}\n  ${detail}`);
          tell(differences.at(-1) ?? "");
          if (error instanceof Timeout) {
            // Its state is unknown, so the next cluster gets a new control plane.
            await lab.stop();
            lab = null;
          }
        }
        if (i % 10 === 9) tell(`${i + 1} ${flag}: ${JSON.stringify(equal)}`);
      }
    } finally {
      await lab?.stop();
    }
  }

  await compare("clusters", clusters, (lab, each, id) =>
    new Questions(lab, each, id, count).askAll(),
  );
  await compare("rollouts", runningClusters, (lab, each, id) =>
    compareRollout(lab, each, id, count),
  );
  await compare("losses", failingClusters, (lab, each, id) => compareLoss(lab, each, id, count));
  return { seed, equal, difference: differences.length > 0 ? differences : null, skipped };
}

/** Writes the cluster as an inventory, and returns its path. */
function save({ objects }: Difference): string {
  const path = join(mkdtempSync(join(tmpdir(), "orrery-difference-")), "cluster.json");
  writeFileSync(path, JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }));
  return path;
}

export function describeKubernetes({ seed, equal, difference, skipped }: KubernetesReport): string {
  if (skipped !== null) return `skipped: ${skipped}`;
  const lines = Object.entries(equal).map(([question, answers]) => {
    const total = Object.values(answers).reduce((sum, each) => sum + each);
    const parts = Object.entries(answers).map(([answer, times]) => `${answer}: ${times}`);
    return `${question}: ${total} equal (${parts.sort().join("; ")})`;
  });
  const verdict =
    difference === null
      ? "no difference"
      : `clusters that differ or timed out: ${difference.length}`;
  return [...(difference ?? []), ...lines, `${verdict}; seed ${seed}`].join("\n");
}
