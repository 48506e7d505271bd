import { posix } from "node:path";
import { configDefaults, defineConfig } from "vitest/config";
import { BaseSequencer, parseCLI, type TestSpecification } from "vitest/node";
import { BUILT_FILES, importBuilt } from "./bin/testing/built.js";
import { LEFT_OUT, SLOW_TESTS } from "./bin/testing/levels.js";
import { IS_FULL } from "./core/kernel/testing/sample.js";
import "./bin/testing/environment.js";

/** Whether this is the quick level. Other tools read this file too, and their arguments are not Vitest's. */
const IS_QUICK =
  !IS_FULL &&
  process.env.VITEST === "true" &&
  parseCLI(["vitest", ...process.argv.slice(2)], { allowUnknownOptions: true }).filter.length === 0;
// Vitest loads this file again for each project.
if (IS_QUICK && !process.listeners("exit").some(({ name }) => name === "sayLeftOut"))
  process.once("exit", function sayLeftOut() {
    console.error(LEFT_OUT);
  });

const EXCLUDED = [...configDefaults.exclude, "**/*.live.test.ts", ...(IS_QUICK ? SLOW_TESTS : [])];
const PROGRAM_TESTS = "bin/program/**/*.test.ts";

const SETUP = ["property-tests/testing/seed.ts"];
const SHARING = {
  isolate: false,
  setupFiles: SETUP,
};

/**
 * - `program`: the program as users have it, built once and started.
 * - `shared`: all others. They share a few processes, so that code is loaded and compiled only once in each. A test
 *   must undo what it changes in its process.
 */
const KINDS = {
  program: { include: [PROGRAM_TESTS] },
  shared: {
    include: ["{core,sim,adapters,viz,check,property-tests,bench,bin}/**/*.test.{ts,tsx}"],
    exclude: [...EXCLUDED, PROGRAM_TESTS],
    ...SHARING,
  },
};

/**
 * The order of the files. The longest come first, so that no long file is left over at the end. Those that run
 * machines under immer come late, because simulations in the same process then take half as long again.
 */
const ORDER = [
  /^bin\/program\//,
  /^(sim|property-tests)\/(?!determinism|containers)/,
  /^bin\//,
  /^property-tests\//,
  /^/,
];

/** Only a test that hangs takes so long: the longest takes a minute on an idle machine, or a day in a campaign. */
const HANGS_MS = process.env.ORRERY_RUNS === undefined ? 900_000 : 86_400_000;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => {
      const file = posix.relative(this.ctx.config.root, moduleId);
      return ORDER.findIndex((pattern) => pattern.test(file));
    };
    return (await super.sort(files)).sort((left, right) => rank(left) - rank(right));
  }
}

const COMMON = {
  environment: "node",
  globalSetup: ["bin/testing/build.ts"],
  // A cached module would import the build of an earlier run, if a killed run has left its folder behind.
  fsModuleCache: false,
  server: { deps: { external: [BUILT_FILES] } },
  exclude: EXCLUDED,
  setupFiles: SETUP,
  // Tests have no limits of their own, since a slow or busy machine is no reason to fail.
  testTimeout: HANGS_MS,
  hookTimeout: HANGS_MS,
};

export default defineConfig({
  test: {
    // Each worker compiles the simulator. At the full level a third one pays, because many tests wait for real programs.
    maxWorkers: IS_FULL ? 3 : 2,
    // What the code that is tested prints is shown for tests that fail.
    silent: "passed-only",
    sequence: { sequencer: LongestFirst },
    // Projects that extended this configuration would ignore `--maxWorkers`.
    projects: Object.entries(KINDS).map(([name, kind]) => ({
      plugins: [importBuilt(import.meta.dirname)],
      test: { ...COMMON, name, ...kind },
    })),
  },
});
