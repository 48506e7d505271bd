import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { cluster } from "../../../check/cluster/index.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { drawFaultPlan } from "../../faults/index.js";
import { loadPlugins, Simulation } from "../../index.js";

const PROBE = fileURLToPath(new URL("testing/probe", import.meta.url));
const { at } = scratch();

const calm = () => cluster({ etcd: false, faults: "none", duration: "10s" });
const ONCE = { copies: 1, restart: "no" } as const;

const simulate = (name: string, seed = 1) =>
  run(calm().program("app.service", PROBE, { ...ONCE, args: [name] }), seed);

async function run({ scenario }: ReturnType<typeof cluster>, seed = 1) {
  expect(await loadPlugins(scenario)).not.toHaveProperty("diagnostics");
  const result = { out: "", err: "", ending: {} as Record<string, unknown> };
  const simulation = new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    observer: {
      record({ kind, data }) {
        const fields = Object(data);
        if (kind === "program.printed" && fields.stream === "out") result.out += `${fields.text}\n`;
        if (kind === "program.printed" && fields.stream === "err") result.err += fields.text;
        if (kind === "program.ended") result.ending = fields;
      },
    },
  });
  simulation.advance(scenario.duration);
  return { ...result, violations: simulation.finish(false).violations.map(({ detail }) => detail) };
}

function placeOf(code: string) {
  const lines = readFileSync(`${PROBE}/process.go`, "utf8").split("\n");
  return `process.go:${lines.findIndex((line) => line.includes(code)) + 1}`;
}

describe.skipIf(whyNot("go") !== null || process.platform !== "linux")("a Go program", () => {
  beforeAll(() => {
    const env = { ...process.env, CGO_ENABLED: "0" };
    execFileSync("go", ["build", "-buildvcs=false", "-o", at("probe")], { cwd: PROBE, env });
  });

  test.each(["files", "sockets", "deadlines", "https", "signals", "exit", "panic", "deadlock"])(
    "prints and ends as on Linux: %s",
    async (name) => {
      const native = spawnSync(at("probe"), [name], { encoding: "utf8" });
      expect(native.stdout).not.toBe("");
      for (const seed of name === "https" ? [1] : [1, 2, 3, 4]) {
        const { out, ending, violations } = await simulate(name, seed);
        expect(violations).toEqual([]);
        expect(out, JSON.stringify(ending)).toBe(native.stdout);
        expect(ending.code ?? ending.signal).toBe(native.status ?? native.signal);
      }
    },
  );

  test.each([
    ["panic", "panic: assignment to entry in nil map", "(nil)[1]"],
    ["deadlock", "fatal error: all goroutines are asleep - deadlock!", "<-make"],
  ])("ends with the line of its %s", async (name, text, code) => {
    expect((await simulate(name)).ending.error).toBe(`${text} (${placeOf(code)})`);
  });

  test.each([
    ["exec", "os/exec (true)", "exec.Command"],
    ["unix", "the unix socket probe.sock", "probe.sock"],
    ["name", "the host name db.invalid", "db.invalid"],
    ["address", "the address 192.0.2.1:80", "192.0.2.1"],
    ["function", "syscall.Setsid", "Setsid"],
    ["number", "the system call epoll_create1", "SYS_EPOLL"],
    ["datagram", "the address 192.0.2.2:53", "192.0.2.2"],
  ])("gets an error that is noted by name and line: %s", async (name, what, code) => {
    const { violations, err, ending } = await simulate(name);
    expect(err).toContain(`does not simulate: ${what} at ${placeOf(code)}`);
    expect([violations, ending.code]).toEqual([[], 0]);
  });

  test.each([
    ["writable", "more than 4 GB of memory, with an mmap of 5120 MB", "PROT_WRITE"],
    ["outgrown", "an mmap of a file of over 64 MB", "65 << 20"],
  ])("is refused by name and line: %s", async (name, what, code) => {
    const { violations } = await simulate(name);
    expect(violations).toEqual([
      `app-1 used ${what} at ${placeOf(code)}, which is beyond the limits of the simulation`,
    ]);
  });

  test("has no race in the maps of the overlay", async () => {
    expect((await simulate("crowd")).ending).toMatchObject({ code: 0 });
  });

  test("that hangs has the line at which it waits in its report", async () => {
    const hangs = calm()
      .program("app.service", PROBE, { ...ONCE, args: ["hang"] })
      .eventually("it ends", (now) => now.programs.length === 0);
    await expect(hangs.check({ seed: 1 })).rejects.toThrow(
      `sync.Mutex.Lock at ${placeOf("It waits here")}`,
    );
  });

  test.each([
    [{ kind: "kill-process", unit: "app.service" }, ["1 1 1"]],
    [{ kind: "crash" }, ["1 0 0", "1 0 1", "1 1 0", "1 1 1"]],
  ])("finds after %j these pages of its mapping: %j", async (fault, possible) => {
    const faults = { plan: [{ at: "4s", for: "1s", host: "app-1", ...fault }] };
    const subject = cluster({ etcd: false, faults, duration: "10s" }).program(
      "app.service",
      PROBE,
      { copies: 1, args: ["mapped-pages"] },
    );
    const found = new Set();
    for (let seed = 1; seed <= 8 * possible.length; seed++)
      found.add((await run(subject, seed)).out.slice(-6, -1));
    expect([...found].sort()).toEqual(possible);
  });

  test("calls a server of grpc-js", async () => {
    const client = `${PROBE}/../lock/health`;
    const both = calm()
      .program("app.service", client, ONCE)
      .program("server.service", `${client}/server.mjs`, ONCE);
    expect((await run(both)).out).toBe(
      "SERVING <nil>\nUNKNOWN rpc error: code = NotFound desc = no such service\n",
    );
  });

  test("takes maps, goroutines, random numbers and the time from the seed", async () => {
    const { out } = await simulate("chance");
    expect((await simulate("chance", 2)).out).not.toBe(out);
    expect((await simulate("chance")).out).toBe(out);
  });

  test("survives its first garbage collection, however often goroutines switch", async () => {
    const { programs } = await cluster({ etcd: false, faults: "none" })
      .program("app.service", `${PROBE}/../collects/main.go`, { copies: 1 })
      .check({ seeds: 8, tested: true });
    expect(programs[0]?.endings).toMatchObject([{ reason: "exit" }]);
  });

  test("loses an update between two locked sections in some seeds, and again in the same ones", async () => {
    const counts = [];
    for (let seed = 1; seed <= 30; seed++) counts.push((await simulate("lost-update", seed)).out);
    expect(counts).toContain("count: 4\n");
    const lost = counts.findIndex((out) => /^count: [1-3]/.test(out));
    expect((await simulate("lost-update", lost + 1)).out).toBe(counts[lost]);
  });
});
