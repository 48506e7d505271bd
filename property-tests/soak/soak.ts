import type { Campaign } from "./campaigns.js";
import type { CampaignRecord } from "./records.js";

/** More than a campaign uses in one round. */
const SEEDS_PER_ROUND = 100_000;

/** What to run. */
export interface Soak {
  readonly campaigns: readonly (readonly [name: string, campaign: Campaign])[];
  /** Of the first round. */
  readonly seed: number;
  /** No campaign starts after this time. Null for one round. */
  readonly budgetMs: number | null;
}

/** What a soak needs of the machine. */
export interface Machine {
  /** Runs a campaign's command. Returns whether it has succeeded. */
  run(command: string, seed: number): boolean;
  nowMs(): number;
  print(line: string): void;
  readRecord(campaign: string): CampaignRecord | undefined;
  writeRecord(campaign: string, record: CampaignRecord): void;
}

/** Runs campaigns in turn, beginning with the one that has waited longest, and goes on after a failure. Returns whether some have run and all of those have passed. */
export function soak({ campaigns, seed: first, budgetMs }: Soak, machine: Machine): boolean {
  const reasons = new Map(campaigns.map(([name, { whyNot }]) => [name, whyNot?.() ?? null]));
  const lastRunOf = (name: string): number => machine.readRecord(`soak/${name}`)?.endedAtMs ?? 0;
  const possible = campaigns
    .filter(([name]) => reasons.get(name) === null)
    .sort(([a], [b]) => lastRunOf(a) - lastRunOf(b));
  const deadline = machine.nowMs() + (budgetMs ?? Number.POSITIVE_INFINITY);
  const repeats: string[] = [];
  let turns = 0;
  for (; machine.nowMs() < deadline; turns++) {
    const round = Math.floor(turns / possible.length);
    const next = possible[turns % possible.length];
    if (next === undefined || (budgetMs === null && round > 0)) break;
    const [name, { command }] = next;
    const seed = first + round * SEEDS_PER_ROUND;
    const repeat = `npm run soak -- --only ${name} --seed ${seed}`;
    machine.print(`=== ${repeat}`);
    const beganMs = machine.nowMs();
    const hasFailed = !machine.run(command, seed);
    if (hasFailed) repeats.push(repeat);
    const endedAtMs = machine.nowMs();
    machine.writeRecord(`soak/${name}`, {
      hasFailed,
      endedAtMs,
      seconds: (endedAtMs - beganMs) / 1_000,
    });
  }
  for (const [name] of possible.slice(turns)) {
    const before = machine.readRecord(`soak/${name}`)?.hasFailed ? ", and its last run FAILED" : "";
    reasons.set(name, `no time was left${before}`);
  }
  for (const [name, why] of reasons) if (why !== null) machine.print(`skipped ${name}: ${why}`);
  for (const repeat of repeats) machine.print(`FAILED: ${repeat}`);
  machine.print(`${turns - repeats.length} passed, ${repeats.length} failed`);
  return turns > 0 && repeats.length === 0;
}
