import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { LogWriter } from "../adapters/files/orlog/index.js";
import { DAY, HOUR, MINUTE, SECOND } from "../core/kernel/index.js";
import { createSimulation, NO_FAULTS, parseScenario, type Scenario } from "../sim/index.js";
import { runHeader } from "../sim/runs/index.js";
import { tuneEngine } from "../sim/threads/index.js";
import { figure, print } from "./report.js";

const root = fileURLToPath(new URL("..", import.meta.url));

/** Runs the built program in a new process, so that earlier benchmarks and the TypeScript loader do not influence it. */
export const ALONE: Readonly<Record<string, (scenarioFile: string) => unknown>> = {
  programs: async (file) =>
    (await import("./programs.js")).measurePrograms(join(file, "../../bench/lock-holder.mjs")),
  fleet: (file) => simulate(firstLight(file, 2 * HOUR), 5),
  etcd: (file) => simulate(withoutFleet(firstLight(file, 6 * HOUR)), 5),
  thousand: (file) => simulate(thousandHosts(file), 1),
  day: simulateDay,
};

/** Measures simulated seconds per CPU second, because other work on the machine changes CPU time little. */
export function benchSimulation(): void {
  console.log("simulation: every heartbeat, in place, invariants on; simulated s per CPU s");
  console.log(" first-light, five hosts");
  runAlone("fleet");
  console.log(" its hosts with etcd alone");
  runAlone("etcd");
  console.log(" 1,000 of its hosts, for 10 minutes from power-on");
  runAlone("thousand");
}

export function benchPrograms(): void {
  console.log(
    "programs: 70 s of three members and three copies, with the default faults; runs per CPU s",
  );
  runAlone("programs");
}

/** Measures the peak memory of one simulated day with its log streamed to disk. */
export function benchDay(): void {
  console.log("memory: one simulated day of first-light, log streamed to disk");
  runAlone("day");
}

export function runAlone(name: string): void {
  const words = [join(root, "dist/bench/alone.js"), name, join(root, "scenarios/first-light.yaml")];
  const child = spawnSync(process.execPath, words, { encoding: "utf8" });
  if (child.status !== 0) throw new Error(child.stderr);
  process.stdout.write(child.stdout);
}

function firstLight(file: string, duration: number, hosts = 5): Scenario {
  const text = readFileSync(file, "utf8").replace("    count: 5\n", `    count: ${hosts}\n`);
  const parsed = parseScenario(text, { file });
  if (!parsed.ok || parsed.value.hosts.length !== hosts) throw new Error(`${file} is not valid`);
  return { ...parsed.value, duration, expect: [] };
}

function withoutFleet(scenario: Scenario): Scenario {
  const hosts = scenario.hosts.map((host) => {
    const cloudConfig = host.cloudConfig.replace(
      / *- name: fleet\.service\n *command: start\n/,
      "",
    );
    if (cloudConfig === host.cloudConfig) throw new Error("fleet.service is not started");
    return { ...host, cloudConfig };
  });
  return { ...scenario, hosts, timeline: [] };
}

/** Five of the hosts become etcd members, the others proxies. All run fleet with the units of the first minutes. */
function thousandHosts(file: string): Scenario {
  const scenario = firstLight(file, 10 * MINUTE, 1_000);
  const timeline = scenario.timeline.filter(({ action }) => action.kind === "fleet-start");
  return { ...scenario, timeline };
}

/** Repeats a run, because the first ones include the time in which V8 compiles the program. */
function simulate(scenario: Scenario, runs: number): void {
  tuneEngine(true);
  const timed = Array.from({ length: runs }, () => {
    const before = process.cpuUsage();
    const simulation = createSimulation({ scenario, seed: 1, plan: NO_FAULTS });
    simulation.advance(scenario.duration);
    const { user, system } = process.cpuUsage(before);
    return { events: simulation.events, seconds: (user + system) / 1e6 };
  });
  const median = timed.toSorted((left, right) => left.seconds - right.seconds)[runs >> 1];
  const shown = { "first run": timed[0], [`median of ${runs}`]: runs > 1 ? median : undefined };
  for (const [name, run] of Object.entries(shown)) {
    if (run === undefined) continue;
    const speed = Math.round(scenario.duration / SECOND / run.seconds);
    print(
      `${name}: ${run.events} events in ${run.seconds.toFixed(1)} CPU s`,
      `${speed} simulated s/s, ${figure(run.events / run.seconds)} events/s`,
    );
  }
  print("peak resident memory", `${Math.round(process.resourceUsage().maxRSS / 1024)} MB`);
}

function simulateDay(file: string): void {
  tuneEngine(true);
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-day-"));
  const path = join(folder.path, "day.orlog");
  const scenario = firstLight(file, DAY);
  const origin = { scenario, seed: 1, plan: NO_FAULTS };
  const created = LogWriter.create(path, runHeader(origin), { sync: "close" });
  if (!created.ok) throw new Error("the log cannot be created");
  const writer = created.value;
  const simulation = createSimulation(origin, { record: (record) => void writer.write(record) });
  const start = process.hrtime.bigint();
  simulation.advance(scenario.duration);
  const summary = simulation.finish();
  const problem = writer.close();
  if (problem !== null) throw new Error(problem.found);
  const seconds = Number(process.hrtime.bigint() - start) / 1e9;
  const peak = Math.round(process.resourceUsage().maxRSS / 1024);
  print("peak resident memory", `${peak} MB`);
  print("log", `${writer.records} records, ${figure(statSync(path).size)}B`);
  print(
    `${summary.events} events in ${seconds.toFixed(1)} s`,
    `${Math.round(86_400 / seconds)} simulated s/s`,
  );
}
