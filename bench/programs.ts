import { cluster } from "../check/cluster/index.js";
import { judge, loadPlugins, type Scenario } from "../sim/index.js";
import { type RunOrigin, type RunVerdict, verdictFromThread } from "../sim/runs/index.js";
import { print } from "./report.js";

const ROUNDS = 4;
const SEEDS = 25;

/** As `orrery check` does. */
function judgeInThread(origin: RunOrigin): RunVerdict {
  const verdict = verdictFromThread(origin, { modules: undefined }, () => {});
  if (verdict === null)
    throw new Error(`the programs' thread gave no verdict on seed ${origin.seed}`);
  return verdict;
}

/** Counts the CPU time of all threads. The first rounds include the time in which V8 compiles the code. */
function measure(label: string, scenario: Scenario, run: (origin: RunOrigin) => RunVerdict): void {
  const rates = Array.from({ length: ROUNDS }, (_, round) => {
    const before = process.cpuUsage();
    for (let seed = round * SEEDS + 1; seed <= (round + 1) * SEEDS; seed++) {
      const { crash } = run({ scenario, seed });
      if (crash !== null) throw new Error(crash);
    }
    const { user, system } = process.cpuUsage(before);
    return (SEEDS / ((user + system) / 1e6)).toFixed(1);
  });
  print(label, rates.join(", "));
}

/** Runs a program that takes a lock with the package `etcd3`, and the same hosts and faults without it. */
export async function measurePrograms(file: string): Promise<void> {
  const { scenario } = cluster().program("app.service", file);
  const loaded = await loadPlugins(scenario);
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.found);
  measure(`with the programs, in ${ROUNDS} rounds of ${SEEDS} seeds`, scenario, judgeInThread);
  measure("without them", { ...scenario, programs: undefined }, judge);
  print("peak resident memory", `${Math.round(process.resourceUsage().maxRSS / 1024)} MB`);
}
