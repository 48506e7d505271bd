import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { PROGRAM, scratch, spawned } from "../../../bin/testing/program.js";
import { sampled } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile } from "./testing/run.js";

const { folder, at, file } = scratch();
const CLIENT = ["--ports", "5000", "--write", "POST / {value}", "--read", "GET /"];
const ONE_SEED = ["--seeds", "1", "--workers", "1", "--no-shrink"];

async function orrery(command: string, line: string, ...options: string[]) {
  file("Procfile", `web: ${line}`);
  const { code, out, err } = await spawned(
    PROGRAM[0],
    [PROGRAM[1], command, "--procfile", "Procfile", ...CLIENT, ...options],
    folder,
  ).ended;
  return { code, text: out + err };
}

describe.skipIf(whyNot("cc") ?? whyNot("go"))("the engine of a line", () => {
  test("is native if an addon keeps files, and the reproduction says so", async () => {
    renameSync(compile("addon", folder, "-shared", "-fPIC"), at("addon.node"));
    file(
      "store.cjs",
      `let all = "";
      require("http").createServer((request, reply) => {
        require("./addon.node");
        request.on("data", (bytes) => (all += bytes)).on("end", () => reply.end(all));
      }).listen(5000);`,
    );
    const { code, text } = await orrery("check", "node store.cjs", ...ONE_SEED);
    expect(text).toMatch(/was lost.*store.cjs ran natively, because its addon addon.node/s);
    expect(code).toBe(1);
    const command = /reproduce:\n(.*)/.exec(text)?.[1];
    expect(String(execFileSync("sh", ["-c", `${command} 2>&1; true`], { cwd: folder }))).toMatch(
      /was lost.*ran natively/s,
    );
    expect(existsSync(at("written-by-addon"))).toBe(false);
  });

  test.each(
    sampled([
      ["process.dlopen", 'process.dlopen({ exports: {} }, __dirname + "/addon.node")'],
      ["a package that all processes share", 'require("long")'],
      ...("require_module" in process.features
        ? [["a required ES module", 'require("esm/index.mjs")']]
        : []),
    ]),
  )("is native in a single run that loads an addon through %s", async (_, code) => {
    renameSync(compile("addon", folder, "-shared", "-fPIC"), at("addon.node"));
    mkdirSync(at("node_modules/long"), { recursive: true });
    file("node_modules/long/index.js", 'require("../../addon.node")');
    mkdirSync(at("node_modules/esm"), { recursive: true });
    file("node_modules/esm/index.mjs", 'import "long";');
    file(
      "early.cjs",
      `try { ${code}; } catch {}
      let all = "";
      require("http").createServer((request, reply) => {
        request.on("data", (bytes) => (all += bytes)).on("end", () => reply.end(all));
      }).listen(5000);`,
    );
    const { text } = await orrery("run", "node early.cjs", "--faults", "none");
    expect(text).toMatch(/no write was lost.*early.cjs ran natively, because its addon/s);
    expect(existsSync(at("written-by-addon"))).toBe(false);
  });

  test("does not matter to the addon of a client, which is only stopped", async () => {
    renameSync(compile("addon", folder, "-shared", "-fPIC"), at("addon.node"));
    file("client.cjs", 'require("./addon.node"); exports.write = exports.read = () => {};');
    file("Procfile", "web: sleep 99");
    const words = "check --procfile Procfile --ports 5000 --client client.cjs".split(" ");
    const { out } = await spawned(PROGRAM[0], [PROGRAM[1], ...words, ...ONE_SEED], folder).ended;
    expect(out).toMatch(/Could not tell.*addon.node, which could reach .* through fopen/s);
    expect(existsSync(at("written-by-addon"))).toBe(false);
  });

  test.each(
    sampled([
      ["needs", "", /ran natively, because the package needs needs cgo/],
      [
        "stub",
        "func works() bool { return false }",
        /ran natively, because its first run failed without the C code of stub/,
      ],
    ]),
  )("is native for Go with cgo: %s", async (name, stub, reason) => {
    mkdirSync(at(name));
    file(`${name}/go.mod`, `module ${name}\ngo 1.23\n`);
    file(
      `${name}/c.go`,
      'package main\n// static int one() { return 1; }\nimport "C"\nfunc works() bool { return C.one() == 1 }\n',
    );
    file(`${name}/stub.go`, `//go:build !cgo\n\npackage main\n${stub}\n`);
    file(
      `${name}/main.go`,
      `package main
      import ("io"; "net"; "time")
      func main() {
        all := []byte("HTTP/1.0 200 OK\\r\\n\\r\\n")
        if !works() { panic("built without cgo") }
        server, _ := net.Listen("tcp", ":5000")
        for {
          client, _ := server.Accept()
          client.SetReadDeadline(time.Now().Add(time.Millisecond))
          request, _ := io.ReadAll(client)
          if len(request) > 8 && request[0] == 'P' {
            all = append(all, request[len(request)-8:]...)
          }
          client.Write(all)
          client.Close()
        }
      }`,
    );
    const { text } = await orrery("check", `go run ./${name}`, ...ONE_SEED);
    expect(text).toMatch(reason);
    expect(text).toMatch(new RegExp(`was lost.*--native ./${name}`, "s"));
  });

  test("is not chosen for a name that no line has", async () => {
    expect(await orrery("check", "sleep 9", "--native", "db")).toMatchObject({
      code: 2,
      text: expect.stringContaining("no entry db"),
    });
  });

  test.each(["check", "run"])("%s shows why a native line does not start", async (command) => {
    const { text } = await orrery(
      command,
      "sh -c 'cat /proc/vmstat; echo FATAL: no stats; seq 9; exit 1'",
    );
    expect(text).toMatch(/FATAL: no stats.*simulation lacks: \/proc\/vmstat/s);
  });
});
