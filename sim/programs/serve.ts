import { syncBuiltinESMExports } from "node:module";
import { getHeapStatistics } from "node:v8";
import { formatDiagnostic } from "../../core/kernel/index.js";
import type { WholeRun } from "../runs/index.js";
import { loadDotenvs } from "../scenario/index.js";
import {
  loadPlugins,
  type ProgramReply,
  type ProgramRequest,
  type ProgramSetup,
  type ProgramThreadData,
  SHARED,
} from "../simulation/index.js";
import {
  disableStorages,
  forgetSources,
  importFrom,
  installRequire,
  Modules,
} from "./node/process/index.js";
import type { Part, SimulatedProcess } from "./runtime/index.js";
import {
  installGlobals,
  installWatchdog,
  Run,
  runWhole,
  strays,
  switchGlobals,
  turn,
  whileLoading,
} from "./runtime/index.js";
import { Visit } from "./visit.js";
import { prepareStart } from "./warm-start.js";

/** Packages may keep something of each run. A thread whose heap has grown to this size is replaced. */
const HEAP_BYTES_MAX = 400_000_000;

const isWorn = (): boolean => getHeapStatistics().used_heap_size > HEAP_BYTES_MAX;

async function loadCode({ scenario, paths }: ProgramSetup): Promise<void> {
  // The secrets of the programs and of the client must be read before the files of this thread are simulated.
  const secrets = loadDotenvs(scenario, ({ module }) => [paths[module] ?? module]);
  const loaded = secrets.ok
    ? await loadPlugins(
        { ...scenario, programs: undefined, workload: undefined },
        ({ module }) => ({
          ok: true,
          value: paths[module] ?? module,
          warnings: [],
        }),
      )
    : secrets;
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(formatDiagnostic).join("\n"));
}

/** Answers the requests of the thread that has the simulations. */
export function serve({ port, shared }: ProgramThreadData, parts: readonly Part[]): void {
  for (const part of parts) part.install?.();
  syncBuiltinESMExports();
  installRequire({
    importFrom,
    loaded(file, exports) {
      for (const part of parts) part.loaded?.(file, exports);
    },
  });
  installWatchdog(shared);
  installGlobals();
  const reply = (message: ProgramReply): void => {
    // As text, thousands of small objects take less time than as a structured clone. But a verdict may hold Infinity.
    port.postMessage(message.result === undefined ? JSON.stringify(message) : message);
    Atomics.store(shared, SHARED.replied, 1);
    Atomics.notify(shared, SHARED.replied);
  };
  for (const origin of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(origin, (error: unknown) => {
      const own = turn.process as SimulatedProcess | null;
      if (own !== null && origin === "uncaughtException") turn.isInterrupted = true;
      if (own !== null) own.fail(error, origin);
      else if (!strays.wasRefused)
        reply({ acts: [], error: String(Object(error).stack ?? error), isStuck: true });
    });
  }
  let run: Run | null = null;
  const visit = new Visit(shared);
  const abandon = (): void => {
    run?.abandon();
    run = null;
    switchGlobals(null);
    disableStorages();
  };
  const prepare = async (
    wanted: ProgramSetup,
    ...further: Part[]
  ): ReturnType<typeof prepareStart> => {
    abandon();
    await whileLoading(() => loadCode(wanted));
    return prepareStart(wanted, (setup, checks) => {
      if (run !== null) abandon();
      run = new Run(setup, [...parts, ...further], shared, checks);
      return run;
    });
  };
  port.on("message", async (request: ProgramRequest) => {
    if (request.kind === "ping") return reply({ acts: [] });
    if (request.kind === "load" && request.program?.engine !== undefined) {
      const { engine } =
        parts.find((part) => part.engine?.runs(request.path, request.program)) ?? {};
      const error = engine?.whyNotHere?.() ?? null;
      return reply(error === null ? { acts: [] } : { acts: [], error });
    }
    if (request.kind === "load") {
      forgetSources();
      const failure = await new Modules(request.path, null).link().then(() => null, String);
      return reply(failure === null ? { acts: [] } : { acts: [], error: failure });
    }
    if (request.kind === "reach" || request.kind === "visit") {
      const result = await (request.kind === "reach"
        ? visit.reach(request.reach, await prepare(request.setup, visit.part))
        : visit.attend(request.visit));
      return reply(result === null ? { acts: [], isStuck: true } : { acts: [], result });
    }
    if (request.kind === "whole-run") {
      const result = await runWhole(request.task as WholeRun, shared, await prepare(request.setup));
      return reply(
        result === null ? { acts: [], isStuck: true } : { acts: [], result, isWorn: isWorn() },
      );
    }
    if (request.setup !== null) {
      const begin = await prepare(request.setup);
      begin();
    }
    const { until, steps = [], lastsUntil, newsAfter } = request;
    if (lastsUntil !== undefined) run?.simulation.prolong(lastsUntil);
    for (const step of steps) run?.simulation.addStep(step);
    run?.advance(
      until,
      (acts, isStuck) => {
        // The size of the heap takes longer to read than many a step of a test.
        if (newsAfter === undefined) reply({ acts, isStuck, isWorn: isWorn() });
        else reply({ acts, isStuck, at: run?.at });
      },
      newsAfter,
    );
  });
}
