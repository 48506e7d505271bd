import { configDefaults, defineConfig } from "vitest/config";
import { BUILT_FILES, importBuilt } from "./bin/testing/built.js";
import "./bin/testing/environment.js";

/** These share a process, and with it the thread of the programs. So they start no real server, and change no variable. */
const SHARING = [
  "sim/programs/go/go.live.test.ts",
  "sim/programs/native/{clocks,crashes,lines,linux,spins,starts}.live.test.ts",
  "sim/programs/native/{sockets,stacks}/*.live.test.ts",
];

const KINDS = {
  live: {
    include: ["{sim,adapters,check,property-tests,bin}/**/*.live.test.ts"],
    exclude: [...configDefaults.exclude, ...SHARING],
  },
  "live-shared": { include: SHARING, isolate: false },
};

/** Tests against real servers and real hosts: one file at a time, as they share the machine. */
export default defineConfig({
  test: {
    maxWorkers: 1,
    projects: Object.entries(KINDS).map(([name, kind], groupOrder) => ({
      plugins: [importBuilt(import.meta.dirname)],
      test: {
        name,
        globalSetup: ["bin/testing/build.ts"],
        // As in vitest.config.ts, a cached module could import an earlier build.
        fsModuleCache: false,
        server: { deps: { external: [BUILT_FILES] } },
        environment: "node",
        setupFiles: ["property-tests/testing/seed.ts"],
        sequence: { groupOrder: groupOrder + 1 },
        testTimeout: 1_800_000,
        hookTimeout: 1_800_000,
        ...kind,
      },
    })),
  },
});
