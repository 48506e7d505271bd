import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { cluster } from "../../check/cluster/index.js";
import { endingWhenKept } from "../../check/programs/index.js";
import { THIS_THREAD } from "../../sim/runs/index.js";
import { NO_FAULTS } from "../../sim/scenario/index.js";
import { scratch } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { folder, at, file } = scratch();
const HTTP = { ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" };
cpSync(new URL("../../samples/server/server.mjs", import.meta.url), at("server.mjs"));
const servers = (lines: string) => cluster().procfile(file("Procfile", lines)).workload(HTTP);
const orrery = (command: string, ...words: string[]) =>
  orreryIn(
    folder,
    command,
    "--procfile",
    // Two equal servers get no drill, which would find the loss before the seeds.
    file("Lazy", "a: node server.mjs\nb: node server.mjs"),
    "--ports",
    "5000,5100",
    "--write",
    HTTP.write,
    "--read",
    HTTP.read,
    ...words,
  );

test("a failure is announced, and its short run repeats from its command, its log and its file", async () => {
  const { out, err } = await orrery("check", "--out", "out", "--failures", "kept");
  expect(err).toMatch(/^seed \d+ fails: the write .* was lost\n/m);
  const [, plan = "", rest = ""] = /--fault-plan '(.*)' (.*--audit-at \d+s)\n/.exec(out) ?? [];
  const proof = /^ +0:00:.*"GET .*/m.exec(out)?.[0];
  expect((await orrery("run", "--fault-plan", plan, ...rest.split(" "))).out).toContain(proof);
  expect(
    await orreryIn(folder, "verify", "out/failure.orlog", "--plugin", "server.mjs"),
  ).toMatchObject({ code: 0 });
  expect((await orrery("check", "--failures", "kept")).out).toContain(rest);
  expect((await orrery("run", "--audit-at", "9s")).err).toContain("needs faults that have ended");
});

test("a test repeats it too", async () => {
  const subject = servers("db: node server.mjs");
  const message = await subject.check().catch((error) => error.message);
  const options = new Function(`return ${/\.check\((.*auditAt.*)\)/.exec(message)?.[1]}`)();
  await expect(subject.check(options)).rejects.toThrow(
    /^ +0:00:.*"GET .*/m.exec(message)?.[0] ?? "no proof",
  );
});

test("a run ends early only if all writes are back and every server stays up", async () => {
  const run = (lines: string) =>
    THIS_THREAD.run({
      ...endingWhenKept({ scenario: servers(lines).scenario }),
      seed: 1,
      plan: NO_FAULTS,
      ends: "failure",
    });
  const healthy = await run("db: node server.mjs");
  expect(healthy).toMatchObject({ failed: false, tested: { workload: { audited: 1 } } });
  expect(healthy.at).toBeLessThan(50e6);
  file("worker.mjs", "process.exit(1)");
  expect((await run("db: node server.mjs\nworker: node worker.mjs")).first?.name).toBe(
    "no program stays down",
  );
});

test.each([
  [{ auditAt: "soon" }, /auditAt: found soon/],
  [{ auditAt: "18s" }, /auditAt needs a workload/],
  [{ spinAt: ["main.go:12"] }, /spinAt: found \["main.go:12"\]/],
])("a test refuses %j, which could have no effect", async (options, message) => {
  await expect(cluster().check({ seed: 1, ...options })).rejects.toThrow(message);
});
