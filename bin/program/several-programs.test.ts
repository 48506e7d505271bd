import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cluster } from "../../check/cluster/index.js";
import { orrery, scratch } from "../testing/program.js";

const { at, file } = scratch();

const server = file(
  "server.mjs",
  `import { createServer } from "node:http";
createServer((_, reply) => reply.end(process.env.REPLY)).listen(Number(process.argv[3]));`,
);
const client = file(
  "client.mjs",
  `const ask = async () => console.log("say issued", await (await fetch(process.argv[2])).text());
setInterval(() => ask().catch(() => {}), 3000);`,
);
const ticks = file("ticks.mjs", 'setInterval(() => console.log("say tick 1"), 5000);');

const withFaults = (name: string, faults: string) =>
  file(
    `${name}.mjs`,
    `export const sometimes = { ${name}: (now) => now.seconds > 1 };
export const faults = { ${faults} };`,
  );
const pauses = withFaults("pauses", 'pause: { count: 1, for: "1s" }');
const crashes = withFaults("crashes", 'crash: { count: 1, for: "1s" }');

const repeated = (option: string, ...values: string[]) =>
  values.flatMap((value) => [option, value]);

function hostsIn(log: string): string[] {
  const [header = ""] = readFileSync(log, "utf8").split("\n", 1);
  return JSON.parse(header).origin.scenario.hosts.map(({ name }: { name: string }) => name);
}

test("each program gets its own options, in threads, in the log and in the reproduction", async () => {
  const { code, out } = await orrery(
    ...["check", "--no-etcd", "--seeds", "2", "--workers", "2", "--json", "--out", at("out")],
    ...[
      "--program",
      server,
      "--copies",
      "1",
      "--arg=--port",
      "--arg",
      "81",
      "--env",
      "REPLY=a=b,c",
    ],
    ...["--program", client, "--arg", "http://server-1:81", "--copies", "2"],
    ...repeated("--properties", pauses, "unique:issued", crashes),
  );
  expect(code).toBe(1);
  const { log, findings } = JSON.parse(out);
  expect(findings[0].sentence).toContain("a=b,c");
  expect(hostsIn(log)).toEqual(["server-1", "client-1", "client-2"]);
  const words: string[] = findings[0].reproduce.replace(/['"]/g, "").split(" ");
  const again = await orrery(...words.slice(words.indexOf("run")));
  expect(again).toMatchObject({ code: 1, out: expect.stringContaining("a=b,c") });
});

test("the properties and faults of all modules are tested, each once", async () => {
  const check = [
    "check",
    "--no-etcd",
    "--program",
    ticks,
    "--seeds",
    "2",
    "--workers",
    "1",
    "--json",
  ];
  const { out } = await orrery(...check, ...repeated("--properties", pauses, crashes, pauses));
  const { properties, faults } = JSON.parse(out).tested;
  expect(properties).toMatchObject([{ name: "pauses" }, { name: "crashes" }]);
  expect(faults.map(({ kind }: { kind: string }) => kind).sort()).toEqual(["crash", "pause"]);
  const longer = withFaults("longer", 'pause: { count: 1, for: "2s" }');
  const refused = await orrery(...check, ...repeated("--properties", pauses, longer));
  expect(refused).toMatchObject({
    code: 2,
    err: expect.stringContaining("different values for pause"),
  });
});

test("any file name gives hosts of their own, and a replaced option gets a warning", async () => {
  const names = [
    "peer.mjs",
    "peer.mjs",
    "peer-1.mjs",
    "host.mjs",
    "2_Phase.mjs",
    "leader.mjs",
    "all.mjs",
  ];
  const programs = names.flatMap((name) => [
    "--program",
    file(name, "setInterval(() => {}, 9000);"),
    "--copies",
    "1",
  ]);
  const log = at("names.orlog");
  const { err } = await orrery(
    "run",
    "-q",
    "--no-etcd",
    "--copies",
    "2",
    ...programs,
    "--out",
    log,
  );
  expect(err.replace(/^note: to repeat.*\n/m, "")).toBe(
    "warning: --copies takes one value, so '1' replaces '2'\n",
  );
  expect(hostsIn(log).join(" ")).toBe(
    "peer-1 peer2-1 peer1-1 host-app-1 app2-phase-1 leader-1 all-app-1",
  );
});

test("properties may be TypeScript, as programs may", async () => {
  mkdirSync(at("typed"));
  const program = file("typed/app.ts", 'const n: number = 7; console.log("say issued", n);');
  const properties = file(
    "typed/properties.ts",
    `import { unique } from "orrery";
export const always: object = { once: unique("issued") };`,
  );
  const words = [
    "--program",
    program,
    "--properties",
    properties,
    "--seeds",
    "2",
    "--workers",
    "2",
  ];
  const ended = await orrery("check", "--no-etcd", "--no-shrink", ...words);
  expect(ended).toMatchObject({
    code: 1,
    err: "",
    out: expect.stringContaining("7 was issued twice"),
  });
});

test("a failed test leaves a log, and a folder that cannot be written hides no failure", async () => {
  const passing = cluster({ etcd: false, faults: "none" }).program("app.service", ticks);
  const failing = passing.never("it ticks", (now) => now.said("tick").length > 0);
  const options = { seeds: 1, out: at("of/test") };
  const log = at("of/test/failure.orlog");
  await passing.check(options);
  expect(existsSync(options.out)).toBe(false);
  await expect(failing.check(options)).rejects.toThrow(/orrery replay .*failure\.orlog/);
  await expect(failing.check({ ...options, from: 2 })).rejects.toThrow("Replay it");
  expect((await orrery("explain", log)).out).toContain("it ticks");
  await expect(failing.check({ seeds: 1, out: ticks })).rejects.toThrow(
    /it ticks.*could not be written/s,
  );
});
