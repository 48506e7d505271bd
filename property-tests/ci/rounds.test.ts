import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { beforeAll, describe, expect, test } from "vitest";
import { ROOT, scratch } from "../../bin/testing/program.js";

const { folder, at, file } = scratch();
const [PLAN, LOGS] = ["sim/plan/a.test.ts", "viz/b.test.ts"];

/** The real queue, scheduler and reporter, in a checkout with two test files. */
const FILES = {
  ".gitignore": "node_modules\nrecords",
  "package.json": '{ "type": "module" }',
  "vitest.config.ts": `import { skipLateFiles } from "./vitest.js";
    export default { plugins: [skipLateFiles], test: { globals: true, cache: false } };`,
  [PLAN]: 'test("a", () => expect(process.env.BUG).toBeUndefined());',
  [LOGS]: 'test("b", () => {});',
  run: `set -u; . "$ROOT/.ci/queue.sh"; . "$ROOT/.ci/rounds.sh"
    scheduler() { node main.js "$outputs" "$@"; }
    describe_machine() { :; }
    files() { eval "$BEFORE"; node_modules/.bin/vitest run --reporter=./vitest.js $(jobs_of tests); }
    step build 1 - true; step kubernetes 1 - true; step tests 1 build files
    group install; group always build
    run_rounds "$@"`,
};

function ci(words: string, variables = {}) {
  const { PATH } = process.env;
  const env = {
    PATH,
    ROOT,
    BEFORE: "",
    ORRERY_TESTS: "ci",
    ORRERY_CI_RECORDS: "records",
    ...variables,
  };
  return spawnSync("bash", ["run", ...words.split(" ").filter(Boolean)], {
    cwd: folder,
    env,
    encoding: "utf8",
  });
}

/** Which of the three jobs a run without any time would name as due. */
function due(): string[] {
  const { stdout } = ci("--minutes 0");
  return [PLAN, LOGS, "kubernetes"].filter((job) => stdout.includes(`it is due: ${job}\n`));
}

describe.skipIf(process.platform !== "linux")("one run of CI after the other", () => {
  beforeAll(() => {
    for (const [path, text] of Object.entries(FILES)) {
      mkdirSync(dirname(at(path)), { recursive: true });
      file(path, text);
    }
    symlinkSync(join(ROOT, "node_modules"), at("node_modules"));
    const entryPoints = ["main.ts", "vitest.ts"].map((name) => join(import.meta.dirname, name));
    buildSync({ entryPoints, outdir: folder, bundle: true, platform: "node", format: "esm" });
    const commit = "git init -q && git add . && git -c user.name=a -c user.email=a@a commit -qm a";
    execFileSync("sh", ["-c", commit], { cwd: folder });
  });

  test("a file that would begin too late is named, fails the run and stays due", () => {
    const { status, stdout } = ci("tests", { BEFORE: "ORRERY_CI_DEADLINE=1" });
    expect(stdout).toMatch(/NOT RUN.*a.test.ts\n.*0 passed, 0 failed, 2 skipped\n$/s);
    expect(status).toBe(1);
    expect(due()).toEqual([PLAN, LOGS]);
  });

  test.each([
    ["the tree changes", { BEFORE: "touch package.json" }],
    ["it is a sample", { ORRERY_TESTS: "sample" }],
  ])("no pass is recorded if %s", (_, variables) => {
    expect(ci("tests", variables).stdout).toMatch(/not recorded.*\n2 passed, 0 failed/);
    expect(due()).toEqual([PLAN, LOGS]);
  });

  test("a pass is remembered, until the job fails", () => {
    expect(ci("tests kubernetes").status).toBe(0);
    expect(due()).toEqual([]);
    const { status, stdout } = ci("tests", { BUG: "1" });
    expect(stdout).toContain(`FAILED: ${PLAN}, which last passed at`);
    expect(status).toBe(1);
    expect(due()).toEqual([PLAN]);
  });

  test("a new source makes its area due, and the others wait until there is time", () => {
    file("sim/plan/new.ts", "");
    expect(due()).toEqual([PLAN, "kubernetes"]);
    expect(ci("--due").stdout).toContain(`left for later: ${LOGS}`);
    expect(due()).toEqual([]);
    expect(ci("--all").stdout).toMatch(/ s {2}viz\/b.test.ts\n.*2 jobs had passed/s);
  });

  test.each([
    ["only names a late job if it has no records", "records/none", 0, "left for later"],
    ["fails for a late job that its records make due", "records", 1, "NOT RUN, although it is due"],
  ])("the gate %s", (_, ORRERY_CI_RECORDS, code, words) => {
    file(PLAN, `${FILES[PLAN]} // changed`);
    const { status, stdout } = ci("", {
      CI: "true",
      ORRERY_CI_RECORDS,
      BEFORE: "ORRERY_CI_DEADLINE=1",
    });
    expect(stdout).toContain(`${words}: ${PLAN}`);
    expect(status).toBe(code);
  });

  test("a damaged record counts as missing", () => {
    file("records/kubernetes.json", '{ "hasFailed": fal');
    expect(due()).toContain("kubernetes");
  });
});
