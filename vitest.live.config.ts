import { defineConfig } from "vitest/config";
import { BUILT_FILES, importBuilt } from "./bin/testing/built.js";
import "./bin/testing/environment.js";

/** Tests against real servers and real hosts: one file at a time, as they share the machine. */
export default defineConfig({
  plugins: [importBuilt(import.meta.dirname)],
  test: {
    name: "live",
    globalSetup: ["bin/testing/build.ts"],
    setupFiles: ["bin/testing/leave-to-soak.ts"],
    server: { deps: { external: [BUILT_FILES] } },
    include: ["{adapters,property-tests,bin}/**/*.live.test.ts"],
    environment: "node",
    fileParallelism: false,
    maxWorkers: 1,
    testTimeout: 1_800_000,
    hookTimeout: 1_800_000,
  },
});
