import type { Micros } from "../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../core/view/index.js";
import type { Scenario } from "../../sim/index.js";
import { runToEnd, simulateHosts } from "../../sim/runs/index.js";

/** What a run has shown. */
export interface Outcome {
  /** The verdict, with the violated invariants and failed expectations. */
  readonly verdict: string;
  readonly sleeps: number;
  readonly events: number;
  /** What the audit has found. */
  readonly missed: readonly string[];
}

/** Executes a run. An audit changes nothing in a run, so it stands for the full mode too. */
export function outcomeOf(scenario: Scenario, quietTime: "skip" | "audit", seed: number): Outcome {
  const broken = new Set<string>();
  const missed: string[] = [];
  let sleeps = 0;
  const { events } = runToEnd(
    { scenario: { ...scenario, quietTime }, seed },
    {
      skipsHosts: true,
      record({ kind, data, at }) {
        const text = (field: string) => textOf(fieldsOf(data), field);
        if (kind === "quiet.began") sleeps++;
        else if (kind === "expectation.failed") broken.add(text("expectation"));
        else if (text("invariant") === "sleep-misses-nothing")
          missed.push(`${text("detail")} at ${at} µs`);
        else if (kind === "invariant.violated") broken.add(text("invariant"));
      },
    },
    false,
  );
  return { verdict: [...broken].sort().join(", ") || "held", sleeps, events, missed };
}

/** Returns when the last host has come up with `version`; Infinity if one never does. */
export function finishOf(scenario: Scenario, version: string, seed: number): Micros {
  const updated = new Set<string>();
  const simulation = simulateHosts(
    { scenario, seed },
    {
      record({ kind, host, data }) {
        if (kind === "host.up" && fieldsOf(data).version === version) updated.add(host);
        if (updated.size === scenario.hosts.length) simulation.stop();
      },
    },
  );
  simulation.advance(scenario.duration);
  return simulation.isStopped ? simulation.at : Number.POSITIVE_INFINITY;
}
