import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { cluster } from "../../../check/cluster/index.js";
import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import {
  createSimulation,
  importProperties,
  type JudgeOptions,
  judge,
  verdictFromThread,
} from "../../runs/index.js";
import { factsFromThread } from "../../runs/runners/whole-run.js";
import { pluginSpecOf } from "../../scenario/index.js";
import {
  adoptProgramThread,
  handOverProgramThread,
  loadPlugins,
  programThread,
} from "../../simulation/index.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;

function file(text: string): string {
  const path = join(folder, `file-${++files}.mjs`);
  writeFileSync(path, text);
  return path;
}

const LOCK = "scenarios/programs/lock/wrong.mjs";
const TICKS = file(
  `globalThis.mine = 1; setInterval(() => console.log("say tick", typeof theirs), 700);`,
);
const SMALL = cluster({ hosts: 1, duration: "9s500ms", faults: { plan: [] } });

/** Returns the two ways to judge a program. */
async function paths(program: string, text: string, hosts = SMALL) {
  const { scenario } = hosts.program("app.service", program);
  expect(await loadPlugins(scenario)).toMatchObject({ ok: true });
  const module = pluginSpecOf(file(text), text);
  const { properties } = await importProperties(module);
  return {
    scenario,
    once: (seed = 1, options: JudgeOptions = {}) =>
      verdictFromThread({ scenario, seed }, { ...options, modules: [module] }, () => {}),
    twice: (seed = 1, options: JudgeOptions = {}) =>
      judge({ scenario, seed }, false, { ...options, properties }),
  };
}

test("one simulation gives the same verdicts, counts and facts as two, with faults", async () => {
  const { scenario, once, twice } = await paths(
    LOCK,
    `export const always = { few: (now) => now.said("issued").length < 1000 };
    export const sometimes = { sold: (now) => now.said("issued").length > 2 };`,
    cluster(),
  );
  expect(once()).toEqual(twice());
  const options = { until: 20.5 * SECOND, tracedWord: "issued" };
  const traced = once(2, options);
  expect(traced?.traced?.length).toBeGreaterThan(0);
  expect(traced).toEqual(twice(2, options));
  const origin = { scenario, seed: 3 };
  const records: LogRecord[] = [];
  createSimulation(origin, { record: (each) => void records.push(each) }).advance(
    scenario.duration,
  );
  expect(factsFromThread(origin, () => {}).facts).toEqual(
    records.filter(({ type }) => type === "fact"),
  );
});

test.each([
  ["always", TICKS, `always = { p: (now) => now.said("tick").length < 5 }`],
  ["never", TICKS, `never = { p: { within: "2s", holds: (now) => now.said("tick").length > 0 } }`],
  [
    "always",
    TICKS,
    `always = { p: { within: "75s", holds: (now) => now.said("tick").length < 5 } }`,
  ],
  ["eventually", TICKS, "eventually = { p: () => false }"],
  [
    "invariant",
    file(`import { execSync } from "node:child_process"; execSync("true");`),
    "always = {}",
  ],
])("both paths end a run alike at a violated %s", async (kind, program, text) => {
  const { once, twice } = await paths(program, `export const ${text};`);
  const verdict = once(1, { ends: "failure" });
  expect(verdict?.first?.kind).toBe(kind);
  expect(verdict).toEqual(twice(1, { ends: "failure" }));
});

test("properties have their own globals and the real clock, and print to standard error", async () => {
  const { once } = await paths(
    TICKS,
    `export const always = { p(now) {
      globalThis.theirs = 1;
      return typeof mine === "undefined" && new Date().getFullYear() > 2017 && now.said("tick").every(({ value }) => value === "undefined");
    } };
    export const eventually = { q(now) { console.log("end"); return now.said("tick").length > 0; } };`,
  );
  const write = vi.spyOn(process.stderr, "write").mockReturnValueOnce(true);
  expect(once()).toMatchObject({ failed: false });
  expect(write).toHaveBeenCalledWith("end\n");
  write.mockRestore();
});

test("a mistake in a property reaches the caller", async () => {
  const { once } = await paths(TICKS, "export const always = { p: () => 7 };");
  expect(once).toThrow('"p" returned 7');
});

test("the watchdog leaves an endless loop to the caller's simulation", async () => {
  const { once } = await paths(file("setTimeout(() => { for (;;); }, 100);"), "");
  expect(once()).toBeNull();
});

test("a thread that has only loaded a program serves its next caller, and ends with the lease", async () => {
  programThread(null).close();
  const { once, twice } = await paths(
    file(`console.log("say here");`),
    `export const sometimes = { here: (now) => now.said("here").length > 0 };`,
  );
  const handed = handOverProgramThread();
  if (handed === null) throw new Error("the thread was not spare");
  adoptProgramThread(handed);
  expect(once()).toEqual(twice());
  expect(handOverProgramThread()).toBeNull();
  const ended = new Promise((resolve) => handed.port.once("close", resolve));
  handed.lease.close();
  await ended;
  programThread(null).close();
});
