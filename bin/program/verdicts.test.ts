/** One table: each command that judges, on a healthy, a harmful and an unreadable input. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { cluster, type PropertyViolation } from "../../check/index.js";
import { LogDecoder, LogEncoder, VERDICT_WORDS } from "../../core/kernel/index.js";
import { budget, list, nodes, pods } from "../commands/plan/testing/cluster.js";
import { scratch } from "../testing/program.js";
import { warmOrrery as orrery } from "../testing/reused.js";

const { at, file } = scratch();

const scenario = (name: string, rest: string) =>
  file(
    `${name}.yaml`,
    `orrery: 1\nname: ${name}\nduration: 1m\nhosts: [{ group: h, count: 3, os: { version: 1.0.0 } }]\n${rest}`,
  );
const UNIT = 'units: { web.service: "[Service]\\nExecStart=/bin/web" }\n';
const SCENARIOS = [
  scenario("healthy", "expect: [{ hosts_on: 1.0.0, count: all }]"),
  scenario("harmful", `${UNIT}expect: [{ unit: web.service, active: 1 }]`),
  // The name is misspelt, so no host has that unit.
  scenario("unreadable", `${UNIT}expect: [{ unit: wbe.service, active: 0 }]`),
];

const SERVER = [
  "--procfile",
  "sample:server",
  "--write",
  "PUT /{key} {value}",
  "--read",
  "GET /{key}",
];
const SERVERS = [
  [...SERVER, "--ports", "5000", "--env", "SYNC=1"],
  [...SERVER, "--ports", "5000"],
  [...SERVER, "--ports", "5001"],
];

const dump = (name: string, ...items: object[]) =>
  file(`${name}.json`, JSON.stringify(list(...nodes(3), ...items)));
const DUMPS = [
  dump("healthy", ...pods("web", [1, 2]), budget("web", { minAvailable: 1 })),
  dump("harmful", ...pods("web", [1, 2]), budget("web", { minAvailable: 2 })),
  dump("unreadable", ...pods("web", [1, 2], { finalizers: ["example.com/hold"] })),
];

const CASES = [
  ["healthy", 0, "passed"],
  ["harmful", 1, "failed"],
  ["unreadable", 3, "unknown"],
] as const;
const STATES = { passed: "held", failed: "broken", unknown: "open" };
const ONE_SEED = ["-n", "1", "-w", "1"];
const LOSS = "[{at: 5s, for: 1s, kind: crash, host: store, lose_unsynced: 100%}]";

describe.each<[string, string[], (string | string[])[]]>([
  ["check of a scenario", ["check", ...ONE_SEED], SCENARIOS],
  ["check of servers", ["check", "-n", "2", "-w", "1", "--no-shrink"], SERVERS],
  ["run of a scenario", ["run", "-q"], SCENARIOS],
  ["run of servers", ["run", "-q", "--fault-plan", LOSS, "--audit-at", "8s"], SERVERS],
  ["plan rollout", ["plan", "rollout", "-n", "2", "-w", "1"], DUMPS],
  ["plan capacity", ["plan", "capacity", "--down", "1"], DUMPS],
  ["plan drain", ["plan", "drain"], DUMPS],
])("%s", (_, command, inputs) => {
  test.each(CASES.map((row, i) => [...row, inputs[i] ?? []] as const))(
    "on %s input exits with %i, and each output says %s",
    async (_, code, verdict, input) => {
      const words = [command, input].flat();
      const junit = command[0] === "check" ? ["--junit", at("junit.xml")] : [];
      const text = await orrery(...words, ...junit);
      const data = await orrery(...words, "--json");
      const json = JSON.parse(data.out);
      const { verdict: said, properties } = json.judgement ?? json;
      expect([text.code, data.code, said], text.out + text.err).toEqual([code, code, verdict]);
      expect(text.out).toMatch(new RegExp(`^${VERDICT_WORDS[verdict]}\\b`));
      const deciding = properties.find(({ state }: { state: string }) => state === STATES[verdict]);
      expect(text.out.split("\n")[0]).toContain(code === 0 ? "Passed" : deciding.name);
      if (junit.length === 0) return;
      const xml = readFileSync(at("junit.xml"), "utf8");
      expect([xml.includes("<failure"), xml.includes("<error")]).toEqual([code === 1, code === 3]);
    },
  );
});

test.each([
  ...CASES.map(([name, , verdict], i) => [name, verdict, SCENARIOS[i] ?? ""]),
  ["untested", "unknown", scenario("untested", "sometimes: [raft-snapshot-sent]")],
])(
  "the library gives a scenario that is %s the verdict of the command, %s",
  async (_, verdict, path) => {
    const { out } = await orrery("check", path, "-n", "100", "-w", "1", "--json");
    const { judgement } = await cluster(path)
      .check({ seeds: 100 })
      .then(
        () => ({ judgement: { verdict: "passed" } }),
        (error: PropertyViolation) => error.report,
      );
    expect([JSON.parse(out).verdict, judgement.verdict]).toEqual([verdict, verdict]);
  },
);

test.each(["check", "run"])(
  "each reader of the log of %s begins with the violated property",
  async (verb) => {
    const properties = file(
      "down.mjs",
      'export const never = { "all are up": (now) => now.hosts.every(({ up }) => up) };',
    );
    const log = verb === "run" ? at("property.orlog") : at("property/failure.orlog");
    const out = verb === "run" ? ["-q", "--out", log] : [...ONE_SEED, "--out", at("property")];
    expect((await orrery(verb, SCENARIOS[0] ?? "", "--properties", properties, ...out)).code).toBe(
      1,
    );
    const answer = /^\**Failed \(all are up\): "all are up" was true at 0:00:/;
    for (const reader of [["explain"], ["report"], ["report", "--markdown"], ["replay"]])
      expect((await orrery(...reader, log)).out.replaceAll("\\", ""), reader.join(" ")).toMatch(
        answer,
      );
    await orrery("report", log, "--html", at("property.html"));
    expect(readFileSync(at("property.html"), "utf8")).toMatch(
      /class="sentence">Failed \(all are up\)/,
    );
    expect(JSON.parse((await orrery("explain", log, "--json")).out)[0].judgement.verdict).toBe(
      "failed",
    );
    expect((await orrery("explain", `${log}@1s`)).out).not.toContain("all are up");
    expect((await orrery("verify", log)).code).toBe(0);
  },
);

test("explain gives no all-clear for a run without a verdict", async () => {
  const { out } = await orrery("explain", await logOf(SCENARIOS[2]));
  expect(out).toMatch(/^Could not tell \(wbe.service\)/);
  expect(out).not.toContain("Nothing went wrong");
});

test.each(["check", "run"])("%s passes once its open property is accepted", async (verb) => {
  const words = [verb, SCENARIOS[2] ?? "", ...(verb === "check" ? ONE_SEED : ["-q"])];
  expect(await orrery(...words, "--accept", "wbe.service")).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^Passed \(accepted: wbe.service\)/),
  });
  expect((await orrery(...words, "--accept", "web.service")).code).toBe(3);
});

async function logOf(path = ""): Promise<string> {
  const log = `${path}.orlog`;
  await orrery("run", "-q", path, "--out", log, "--overwrite");
  return log;
}

/** A log whose checksums are right, but in which one record is not that of the run. */
function forged(log: string, creator?: { version: string; build: string }): string {
  const [decoder, encoder] = [new LogDecoder(), new LogEncoder()];
  const lines = readFileSync(log, "utf8").trimEnd().split("\n");
  const changed = lines.map((line, i) => {
    const decoded = Object(decoder.line(line));
    if (i === 0) return encoder.header(decoded.header, creator ?? decoded.creator);
    return encoder.record(i === 5 ? { ...decoded.record, host: "other" } : decoded.record);
  });
  return file(`forged-${creator?.version}.orlog`, changed.join(""));
}

const hosts = (name: string, rows: string) => [
  "--simulate",
  "--hosts",
  file(`${name}.csv`, `name,member,status\n${rows}`),
];

/** These commands have words of their own for the three answers. */
test.each<[string, string[], () => Promise<string[][]>]>([
  [
    "verify",
    ["same", "differs", "other-version"],
    async () => {
      const log = await logOf(SCENARIOS[0]);
      return [[log], [forged(log)], [forged(log, { version: "0.0.9", build: "0ldbu11d" })]];
    },
  ],
  [
    "compare",
    ["same", "different", "unknown"],
    async () => {
      const crash = "faults: { plan: [{ at: 20s, for: 1s, kind: crash, host: h-1 }] }";
      const log = await logOf(
        scenario("reboots", `${crash}\ntimeline: [{ at: 25s, do: reboot, hosts: h-2 }]`),
      );
      const slow = file(
        "slow.yaml",
        readFileSync(at("reboots.yaml"), "utf8").replace("count: 3", "count: 3, boot: 5m"),
      );
      return [[log], [log, "--scenario", slow], [await logOf(SCENARIOS[0])]];
    },
  ],
  [
    "status",
    ["ok", "warning", "unknown"],
    async () => [
      hosts("up", "a,yes,up\nb,yes,up\nc,yes,up"),
      hosts("member", "a,yes,up\nb,yes,up\nc,yes,down"),
      hosts("worker", "a,no,up\nb,no,down"),
    ],
  ],
])("%s exits with 0, 1 and 3, and its JSON says %j", async (command, verdicts, inputs) => {
  const found = [];
  for (const words of await inputs()) {
    const { code, out } = await orrery(command, ...words, "--json");
    found.push([code, JSON.parse(out).verdict]);
  }
  expect(found).toEqual(CASES.map(([, code], i) => [code, verdicts[i]]));
});

test("a safeguard of etcd is refused for servers that run without it", async () => {
  const { code, err } = await orrery("run", ...(SERVERS[0] ?? []), "--safeguard", "pre_vote=off");
  expect([code, err]).toEqual([2, expect.stringMatching(/pre_vote=off, which changes nothing/)]);
});

test("a check replaces its earlier failure, and removes it after a pass", async () => {
  const check = (i: number, ...more: string[]) =>
    orrery("check", SCENARIOS[i] ?? "", ...ONE_SEED, "--out", at("again"), ...more);
  const wrong = file(
    "wrong.mjs",
    "export const always = { wrong: (now) => now.hosts.length === 0 };",
  );
  expect([(await check(1)).code, (await check(1)).code]).toEqual([1, 1]);
  expect(readdirSync(at("again"))).toContain("failure.yaml");
  expect((await check(0, "--properties", wrong)).code).toBe(1);
  expect(readdirSync(at("again"))).toEqual(["failure.orlog"]);
  expect((await check(2)).code).toBe(3);
  expect(readdirSync(at("again"))).toEqual(["failure.orlog"]);
  expect((await check(0)).code).toBe(0);
  expect(readdirSync(at("again"))).toEqual([]);
});

test.each([
  ["--junit", "report.xml"],
  ["--out", "failure"],
])("a check that cannot write %s says so before its search", async (option, name) => {
  const path = `${file("plain-file", "")}/${name}`;
  const { code, out, err } = await orrery("check", SCENARIOS[0] ?? "", ...ONE_SEED, option, path);
  expect([code, out, err]).toEqual([2, "", expect.stringContaining("a file in place of a folder")]);
});

test("a plan fails if all hosts of a group, or all replicas of a workload, are down at once", async () => {
  const plan = async (...words: string[]) =>
    (await orrery("plan", "rollout", "-n", "10", "-w", "1", ...words)).out.split("\n")[0];
  const groups = file("groups.ini", "[web]\nweb-1\nweb-2\n[db]\ndb-1\n");
  const careful = ["--policy", file("careful.yaml", "reboot: { max_reboots: 1 }")];
  expect(await plan(groups)).toMatch(/^Failed \(in-service\): all hosts of the group web are down/);
  expect(await plan(groups, ...careful)).toMatch(/^Passed.*each group keeps a host/);
  const lame = file("lame.csv", "name,group,status\nweb-1,web,up\nweb-2,web,down\n");
  expect(await plan(lame, ...careful)).toMatch(/^Failed \(.*in-service/);
  const crowded = dump("crowded", ...pods("web", [1, 1]), ...pods("job", [2]));
  expect(await plan(crowded)).toMatch(
    /^Failed \(in-service\): all replicas of Deployment shop\/web are down/,
  );
  expect(await plan(crowded, "--require", "outages=2")).toMatch(/^Passed/);
});

test.each([
  [
    "fails one write in five",
    "if (++writes % 5 === 0) return reply.writeHead(500).end();",
    3,
    /\d+ of 48 writes failed/,
  ],
  [
    "fails all writes after its first ones",
    "if (++writes > 3) return reply.writeHead(500).end();",
    3,
    /of 48 writes failed/,
  ],
  ["exits at its 21st write", "if (++writes === 21) process.exit(1);", 3, /ended with status 1/],
  [
    "dies of a TypeError at its 21st write",
    "if (++writes === 21) reply.missing.end();",
    1,
    /no fault had struck it: TypeError/,
  ],
  ["fails one write", "if (++writes === 9) return reply.writeHead(500).end();", 0, /^Passed/],
])("a server that %s without any fault", async (name, line, code, words) => {
  const server = file(
    `${name.replaceAll(" ", "-")}.mjs`,
    `import fs from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const log = fs.openSync("store.log", "a");
fs.fsyncSync(fs.openSync(".", "r"));
const values = new Map([...fs.readFileSync("store.log", "utf8").matchAll(/^(\\S+) (\\S*);/gm)].map(([, key, value]) => [key, value]));
let writes = 0;
createServer(async (request, reply) => {
  const { method, url } = request;
  if (method === "GET") return reply.writeHead(values.has(url) ? 200 : 404).end(values.get(url));
  const value = await text(request).catch(() => null);
  if (value === null) return reply.writeHead(400).end();
  ${line}
  fs.appendFileSync(log, "\\n" + url + " " + value + ";");
  fs.fsyncSync(log);
  values.set(url, value);
  reply.writeHead(204).end();
}).listen(process.env.PORT);`,
  );
  const procfile = file("Procfile", `store: node ${server}\n`);
  const ended = await orrery(
    "check",
    "--procfile",
    procfile,
    ...SERVER.slice(2),
    "--ports",
    "5000",
    "-n",
    "2",
    "-w",
    "1",
    "--no-shrink",
  );
  expect([ended.code, ended.out]).toEqual([code, expect.stringMatching(words)]);
});
