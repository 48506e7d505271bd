import { configDefaults, defineConfig } from "vitest/config";
import "./bin/testing/environment.js";

/** Runs tests on the sources, without a build. That starts sooner, but long simulations take twice the time. */
export default defineConfig({
  test: {
    // These need the built program.
    exclude: [...configDefaults.exclude, "**/*.live.test.ts", "bin/program/**"],
    setupFiles: ["property-tests/testing/seed.ts"],
    isolate: false,
    maxWorkers: 1,
    testTimeout: 0,
    hookTimeout: 0,
  },
});
