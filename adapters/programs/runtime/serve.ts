import { syncBuiltinESMExports } from "node:module";
import { getHeapStatistics } from "node:v8";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import {
  loadPlugins,
  loadTrials,
  type ProgramReply,
  type ProgramRequest,
  type ProgramSetup,
  type ProgramThreadData,
  SHARED,
} from "../../../sim/simulation/index.js";
import { installRequire } from "./commonjs.js";
import type { Part } from "./interfaces.js";
import { forgetSources, importFrom, Modules } from "./modules.js";
import type { SimulatedProcess } from "./process.js";
import { Run } from "./run.js";
import { disableStorages } from "./storages.js";
import { strays, whileLoading } from "./strays.js";
import { turn } from "./turn.js";

/** Packages may keep something of each run. A thread whose heap has grown to this size is replaced. */
const HEAP_BYTES_MAX = 400_000_000;

async function loadCode({ scenario, paths }: ProgramSetup): Promise<void> {
  await loadTrials(scenario, "cluster");
  const loaded = await loadPlugins({ ...scenario, programs: undefined }, ({ module }) => ({
    ok: true,
    value: paths[module] ?? module,
    warnings: [],
  }));
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(formatDiagnostic).join("\n"));
}

/** Hides the turn from the caller's watchdog, because a turn that loads a large package is in no endless loop. */
function unwatched(shared: Int32Array, load: () => void): void {
  const number = Atomics.exchange(shared, SHARED.turn, 0);
  try {
    load();
    Atomics.add(shared, SHARED.progress, 1);
  } finally {
    Atomics.store(shared, SHARED.turn, number);
  }
}

/** Answers the requests of the thread that has the simulations. */
export function serve({ port, shared }: ProgramThreadData, parts: readonly Part[]): void {
  for (const part of parts) part.install?.();
  syncBuiltinESMExports();
  installRequire({
    importFrom,
    unwatched: (load) => unwatched(shared, load),
    loaded(file, exports) {
      for (const part of parts) part.loaded?.(file, exports);
    },
  });
  const reply = (message: ProgramReply): void => {
    // As text, thousands of small objects take less time than as a structured clone.
    port.postMessage(JSON.stringify(message));
    Atomics.store(shared, SHARED.replied, 1);
    Atomics.notify(shared, SHARED.replied);
  };
  for (const origin of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(origin, (error: unknown) => {
      const own = turn.process as SimulatedProcess | null;
      if (own !== null) own.fail(error, origin);
      else if (!strays.wasRefused)
        reply({ acts: [], error: String(Object(error).stack ?? error), isStuck: true });
    });
  }
  let run: Run | null = null;
  port.on("message", async (request: ProgramRequest) => {
    if (request.kind === "load") {
      forgetSources();
      const failure = await new Modules(request.path, null).link().then(() => null, String);
      return reply(failure === null ? { acts: [] } : { acts: [], error: failure });
    }
    if (request.setup !== null) {
      run?.abandon();
      disableStorages();
      const { setup } = request;
      await whileLoading(() => loadCode(setup));
      run = new Run(setup, parts, shared);
    }
    run?.advance(request.until, (acts, isStuck) =>
      reply({ acts, isStuck, isWorn: getHeapStatistics().used_heap_size > HEAP_BYTES_MAX }),
    );
  });
}
