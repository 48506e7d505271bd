import { formatDiagnostic, HOUR, type LogRecord, MINUTE } from "../../core/kernel/index.js";
import {
  drainForecast,
  KUBECTL_DRAIN,
  type NodeDrain,
  type Snapshot,
} from "../../core/models/kubernetes/index.js";
import type { DrainPolicy, RolloutFact } from "../../core/operate/rollout/index.js";
import { createSimulation } from "../../sim/runs/index.js";
import { parseScenario, storeCluster } from "../../sim/scenario/index.js";
import { snapshotOf } from "./kubernetes.js";
import type { Report, Suite } from "./suite.js";
import { witnessFile } from "./witness.js";

type Flags = Pick<DrainPolicy, "force" | "deleteEmptyDirData">;

const FLAGS: readonly Flags[] = [false, true].flatMap((force) =>
  [false, true].map((deleteEmptyDirData) => ({ force, deleteEmptyDirData })),
);

/** Without `--full`, it takes every nth cluster of each file. */
const SAMPLE = { drain: 1, evict: 10, count: 10, fit: 10 } as const;

const NO_ANSWER = "halted: it does not answer: no answer";

/** The controller of `orrery rollout` in the simulator, against `plan drain`, on each node of the recorded clusters. */
export const driverDrain: Suite = {
  name: "driver-drain",
  about: "where the drain of a simulated rollout hangs, against plan drain on recorded clusters",
  run(dataDir, report, isFull) {
    const counts = new Map<string, number>();
    for (const [part, step] of Object.entries(SAMPLE)) {
      const lines = witnessFile(dataDir, `kubernetes/${part}.jsonl`, report)?.trim().split("\n");
      for (const line of lines?.filter((_, index) => isFull || index % step === 0) ?? []) {
        const { id, objects } = JSON.parse(line) as { id: string; objects: object[] };
        for (const row of compareCluster(id, snapshotOf(objects), report)) {
          counts.set(row, (counts.get(row) ?? 0) + 1);
        }
      }
    }
    for (const [row, count] of [...counts].sort()) report.note(`${count} × ${row}`);
  },
};

/** Compares each node with each choice of flags. Returns a row for each, also for those that can't be compared. */
function compareCluster(id: string, snapshot: Snapshot, report: Report): string[] {
  return snapshot.nodes.flatMap(({ name, isReady }, node) =>
    FLAGS.flatMap((flags) =>
      drainForecast(snapshot, [[node]], { ...KUBECTL_DRAIN, ...flags }).drains.map((drain) => {
        const actual = rollOut(snapshot, name, flags);
        if (!isReady && actual === NO_ANSWER) {
          return `not compared: ${drain.verdict}, but the host is down, so the driver halts before any drain`;
        }
        const expected = expectedOf(drain);
        if (expected === null) return `not compared: ${drain.verdict}, and the driver ${actual}`;
        report.compare(`${id} ${name}`, () => JSON.stringify(flags), expected, actual);
        return `${drain.verdict}, and the driver ${actual}`;
      }),
    ),
  );
}

/** What the driver must do; null if `plan drain` doesn't say. Like kubectl, it evicts nothing while a flag is missing. */
function expectedOf({ verdict, objections }: NodeDrain): string | null {
  if (objections.length > 0) return "asks for a flag";
  if (verdict === "blocked") return "hangs";
  return verdict === "drains" ? "drains" : null;
}

/** Updates one host of the cluster, and says how that ends. */
function rollOut(snapshot: Snapshot, host: string, flags: Flags): string {
  const parsed = parseScenario(scenarioText(snapshot, host, flags), {
    file: "a recorded cluster",
    readFile: () => ({ ok: true, bytes: Buffer.from(JSON.stringify(storeCluster(snapshot))) }),
  });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(formatDiagnostic).join("\n"));
  const facts: RolloutFact[] = [];
  const observer = {
    record({ kind, data }: LogRecord): void {
      if (kind.startsWith("rollout.")) facts.push({ kind, ...(data as object) } as RolloutFact);
    },
  };
  const simulation = createSimulation({ scenario: parsed.value, seed: 1 }, observer);
  const ending = () => facts.find((fact) => fact.kind === "rollout.ended");
  while (ending() === undefined && simulation.at < HOUR) simulation.advance(simulation.at + MINUTE);
  const { outcome, detail } = ending() ?? { outcome: "no end", detail: "" };
  const steps = facts.flatMap((fact) => (fact.kind === "rollout.node" ? fact.step : []));
  if (outcome === "done" && steps.includes("drained")) return "drains";
  if (outcome !== "halted" || !steps.includes("timed-out")) return `${outcome}: ${detail}`;
  return detail.includes("needs reboot.drain.") ? "asks for a flag" : "hangs";
}

/**
 * The driver starts when the cluster is at rest, as `plan drain` does: a node that is down loses its pods after 5 minutes.
 * A drain hangs if it takes 10 minutes, in which a pod could stop and start 15 times.
 */
function scenarioText({ nodes }: Snapshot, host: string, flags: Flags): string {
  const os = { family: "rauc", version: "1" };
  const drain = `{ timeout: 10m, then: stop, force: ${flags.force}, delete_emptydir_data: ${flags.deleteEmptyDirData} }`;
  return `
orrery: 1
name: driver-drain
duration: 1h
hosts: ${JSON.stringify(nodes.map(({ name, isReady }) => ({ name, os, present: isReady })))}
releases: [{ version: "2" }]
kubernetes: { snapshot: cluster.json }
timeline:
  - { at: 10m, do: rollout, to: "2", hosts: ${host}, drain: ${drain} }
`;
}
