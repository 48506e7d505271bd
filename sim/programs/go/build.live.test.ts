import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { cluster } from "../../../check/cluster/index.js";
import { buildsOf } from "../../../check/queue/builds.js";
import { Crew } from "../../../check/queue/index.js";
import { sampled } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildGo } from "../../go/index.js";

const { at } = scratch();
afterEach(() => vi.unstubAllEnvs());

function project(name: string, files: Record<string, string>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(`${name}/${path}`)), { recursive: true });
    writeFileSync(at(`${name}/${path}`), text, { mode: 0o755 });
  }
  return at(name);
}

const go = (cwd: string, line: string) =>
  execFileSync("go", line.split(" "), { cwd, stdio: "pipe" });
const moduleOf = (name: string) => `module example.com/${name}\n\ngo 1.23\n`;

/** A command, and a local module that it needs. */
const withLibrary = (code: string, required = "") => ({
  "app/go.mod": `${moduleOf("app")}require example.com/lib v0.0.0\nreplace example.com/lib => ../lib\n`,
  "app/main.go": 'package main\n\nimport "example.com/lib"\n\nfunc main() { lib.Sync() }\n',
  "lib/go.mod": moduleOf("lib") + required,
  "lib/sync_linux.go": `package lib\n\n${code}\n`,
});

test("without Go, or with an old one, the message says what to install", async () => {
  const folder = project("no-go", { "bin/go": `#!/bin/sh\necho '{"GOVERSION":"go1.20.0"}'` });
  for (const [path, found] of [
    [folder, /no `go` on the PATH/],
    [join(folder, "bin"), /go1.20.0/],
  ] as const) {
    vi.stubEnv("PATH", path);
    await expect(buildGo(folder)).rejects.toMatchObject({
      found: expect.stringMatching(found),
      advice: expect.stringMatching(/^Install Go 1\.\d+/),
    });
  }
});

test("a newer Go is tried, with a warning", async () => {
  const folder = project("new-go", {
    "bin/go": `#!/bin/sh\necho '{"GOVERSION":"go1.99.0","GOROOT":"/none","GOFLAGS":""}'; test $1 = env`,
  });
  vi.stubEnv("PATH", join(folder, "bin"));
  const warn = vi.spyOn(console, "error").mockImplementation(() => {});
  await expect(buildGo(folder)).rejects.toMatchObject({ found: "that `go list` fails" });
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("go1.99.0 is untested"));
  warn.mockRestore();
});

describe.skipIf(whyNot("go") !== null)("a build", () => {
  test.each(
    sampled([
      ["replace", "app", "mod tidy"],
      ["vendor", "app", "mod vendor"],
      ["workspace", ".", "work init app lib"],
    ]),
  )(
    "with %s takes files for Linux, changes none, and is the same elsewhere",
    async (name, cwd, line) => {
      const code = 'import "golang.org/x/sys/unix"\n\nfunc Sync() { unix.Fdatasync(3) }';
      const root = project(name, withLibrary(code, "require golang.org/x/sys v0.29.0\n"));
      go(join(root, "app"), "mod tidy");
      go(join(root, cwd), line);
      const state = () => [
        readdirSync(root, { recursive: true }),
        readFileSync(join(root, "app/go.mod")),
      ];
      const before = state();
      const built = await buildGo(join(root, "app"));
      expect(state()).toEqual(before);
      cpSync(root, `${root} elsewhere`, { recursive: true });
      expect(await buildGo(`${root} elsewhere/app`)).toBe(built);
    },
  );

  test.each(sampled(["js", "!unix", "!linux"]))(
    "takes the files for Linux in place of a stub for %s",
    async (system) => {
      // Two stubs compile, and the last lacks a field.
      const field = system === "!linux" ? "" : "Fd int";
      const call = system === "!unix" ? "Sync" : "Name";
      const root = project(`stub-${system}`, {
        ...withLibrary(
          `import "os"\n\ntype Options struct{ Fd int }\n\nfunc Sync(Options) { os.Stdout.${call}(); println("really synced") }`,
        ),
        "lib/stub.go": `//go:build ${system}\n\npackage lib\n\ntype Options struct{ ${field} }\n\nfunc Sync(Options) {}\n`,
        "app/main.go":
          'package main\n\nimport "example.com/lib"\n\nfunc main() { lib.Sync(lib.Options{Fd: 1}) }\n',
      });
      const built = await buildGo(join(root, "app"));
      expect(readFileSync(join(built, "../program.wasm")).includes("really synced")).toBe(true);
    },
  );

  test("that differs from the check's is refused by a worker, with both hashes", async () => {
    const app = join(project("queued", withLibrary("func Sync() {}")), "app");
    const { scenario } = cluster({ etcd: false }).program("app.service", app);
    const crew = new Crew({
      threads: 1,
      programs: scenario.programs ?? [],
      properties: [],
      scenarios: [],
      onGivenBack() {},
    });
    const judge = (builds: string[]) =>
      crew.judge(
        { id: "1", name: "it", task: { scenario, ends: "failure", builds } } as never,
        { from: 1, seeds: 0 } as never,
      );
    await judge(await buildsOf(scenario));
    await expect(judge(["app built by go1.23.0 with SHA-256 0"])).rejects.toThrow(
      /go1.23.0 .* but this worker has app built by go1/,
    );
  });

  test("names a package that needs cgo, and who imports it", async () => {
    const root = project("cgo", withLibrary('import "C"\n\nfunc Sync() {}'));
    await expect(buildGo(join(root, "app"))).rejects.toMatchObject({
      found: "that the package example.com/lib needs cgo",
      advice: expect.stringMatching(/^It is imported by example.com\/app\. .*--exec/),
    });
  });

  test("gives the line of a mistake, and refuses a library", async () => {
    const root = project("mistake", {
      "go.mod": moduleOf("mistake"),
      "main_linux.go": "package main\n\nfunc main() { missing() }\n",
      "lib/lib.go": "package lib\n",
    });
    const position = { file: expect.stringMatching(/mistake.main_linux\.go$/), line: 3 };
    await expect(buildGo(root)).rejects.toMatchObject({
      mistakes: [{ position, text: "undefined: missing" }],
    });
    await expect(buildGo(join(root, "lib"))).rejects.toMatchObject({ expected: "package main" });
  });

  test("of a single file works with a Go that lies in the module cache", async () => {
    const root = project("single", { "main.go": "package main\n\nfunc main() {}\n" });
    const built = await buildGo(join(root, "main.go"));
    vi.stubEnv("GOMODCACHE", dirname(String(go(root, "env GOROOT")).trim()));
    expect(await buildGo(join(root, "main.go"))).toBe(built);
  });
});
