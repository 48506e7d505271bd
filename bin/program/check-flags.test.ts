import { once } from "node:events";
import { mkdirSync, readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { RULES } from "../../sim/scenario/index.js";
import { checkCommand } from "../commands/check/check.js";
import { orrery as inNewProcess, scratch } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { at, file } = scratch();

/**
 * Each thread that loads a module with this line leaves its number in the file that `THREADS` names. The threads of
 * programs load properties too, but they are no workers, and only they have the flag for modules.
 */
const NOTES_THREAD = `import { appendFileSync } from "node:fs";
import { threadId } from "node:worker_threads";
const runsPrograms = process.execArgv.includes("--experimental-vm-modules");
if (process.env.THREADS && !runsPrograms) appendFileSync(process.env.THREADS, threadId + "\\n");`;

file("plugin.mjs", `${NOTES_THREAD}\nexport default { invariants: {} };`);
const properties = file(
  "properties.mjs",
  `${NOTES_THREAD}
export const never = { late: (now) => now.seconds >= 12 || now.said("late").length > 0 };`,
);
const program = file("idle.mjs", "setInterval(() => {}, 1000);");

const scenario = (name: string, expected: string, more = "") =>
  file(
    `${name}.yaml`,
    `orrery: 1
name: ${name}
duration: 20s
hosts:
  - name: box
    os: { version: 1.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos: { units: [{ name: etcd2.service, command: start }] }
faults: { budget: { from: 6s, until: 11s, keep: nothing, pause: { count: 2, for: 1s } } }
counterfactual: { safeguards: { pre_vote: true }, expect: ${expected} }
variants: { other: { safeguards: { check_quorum: true }, expect: ${expected} } }
expect: ${expected}
${more}`,
  );
const FAILS = "[{ hosts_on: 1.0.0, count: 0, at: 12s }]";
const failing = scenario("failing", FAILS, "plugins: [plugin.mjs]");
const plain = scenario("plain", "[{ hosts_on: 1.0.0, count: 1, at: 20s }]");

/** A command line of each mode, in which every seed fails. */
const MODES: Readonly<Record<Mode, readonly string[]>> = {
  scenario: [failing],
  suite: [failing, failing],
  properties: [plain, "--properties", properties],
  program: ["--program", program, "--properties", properties],
  exec: [plain, "--exec", "echo say late; sleep 60", "--properties", properties],
};

type Mode = "scenario" | "suite" | "properties" | "program" | "exec";
type Json = ReturnType<typeof JSON.parse>;

/** What a check has left behind. */
interface Seen {
  readonly json: Json;
  /** The origin in the header of the log that it wrote. */
  readonly origin: Json;
  readonly threads: number;
}

interface Flag {
  readonly words: readonly string[];
  /** Modes that refuse it, with a part of the reason. */
  readonly refused?: Partial<Record<Mode, string>>;
  /** Asserts its effect. Without this, a test of its own does. */
  readonly works?: (seen: Seen) => void;
}

const NEEDS_PROGRAM = {
  scenario: "needs '--program <file>'",
  suite: "needs '--program <file>'",
  properties: "needs '--program <file>'",
  exec: "needs '--program <file>'",
};

const NEEDS_ROLLOUT = { ...NEEDS_PROGRAM, program: "needs '--rollout <policy>'" };

const OF_CLIENT = {
  scenario: "or '--procfile <file>'",
  suite: "or '--procfile <file>'",
  properties: "or '--procfile <file>'",
  program: "needs three options",
  exec: "or '--procfile <file>'",
};

const NEEDS_PORTS = { ...OF_CLIENT, program: "needs '--ports" };

const NEEDS_STEPS = Object.fromEntries(Object.keys(MODES).map((mode) => [mode, "found no steps"]));

const FLAGS: Readonly<Record<string, Flag>> = {
  "--seeds": { words: ["2"], works: ({ json }) => expect(json.failedSeeds).toHaveLength(2) },
  "--first-seed": { words: ["7"], works: ({ json }) => expect(json.violated.seed).toBe(7) },
  "--keep-going": { words: [], works: ({ json }) => expect(json.failedSeeds).toEqual([7, 8]) },
  "--whole-sweep": { words: [] },
  "--verbose": { words: [] },
  "--workers": {
    words: ["2"],
    refused: { exec: "one seed at a time" },
    // Two workers and the main thread.
    works: ({ threads }) => expect(threads).toBe(3),
  },
  "--no-shrink": {
    words: [],
    works({ json: { failure } }) {
      expect(failure.drawn.faults).not.toEqual([]);
      expect(failure.shrunk).toMatchObject({ runs: 0, plan: failure.drawn });
    },
  },
  "--json": { words: [], works: ({ json }) => expect(json.findings).toHaveLength(1) },
  "--out": {
    words: [at("out")],
    works: ({ json }) => expect(json.log).toBe(at("out/failure.orlog")),
  },
  "--reads": { words: ["one"], refused: OF_CLIENT },
  "--options": { words: [file("options.yaml", "seeds: 1")] },
  "--junit": {
    words: [at("junit.xml")],
    works: () => expect(readFileSync(at("junit.xml"), "utf8")).toContain("<failure "),
  },
  "--failures": { words: [at("old")], refused: { exec: "runs repeat", suite: "runs repeat" } },
  "--switches": {
    words: ["all"],
    refused: Object.fromEntries(Object.keys(MODES).map((mode) => [mode, "needs '--go-test"])),
  },
  "--overwrite": { words: [], works: ({ origin }) => expect(origin.seed).toBe(7) },
  "--variant": {
    words: ["other"],
    refused: { program: "a scenario that has variants" },
    works: ({ origin }) => expect(origin.scenario.safeguards.checkQuorum).toBe(true),
  },
  "--safeguard": {
    words: ["max_reboots=3"],
    works: ({ origin }) => expect(origin.scenario.safeguards.maxReboots).toBe(3),
  },
  "--bug": {
    words: ["etcd-14370"],
    works: ({ origin }) => expect(origin.scenario.bugs).toEqual(["etcd-14370"]),
  },
  "--accept": {
    words: ["raft-election-safety"],
    works: ({ origin }) => expect(origin.scenario.skipInvariants).toEqual(["raft-election-safety"]),
  },
  "--file-system": {
    words: ["xfs"],
    refused: { exec: "your real files" },
    works: ({ origin }) => expect(origin.scenario.fileSystem).toBe("xfs"),
  },
  "--rules": {
    words: [String(RULES)],
    works: ({ origin: { scenario } }) =>
      expect(scenario.programRules).toBe(scenario.programs && RULES),
  },
  "--date": {
    words: ["2030-05-06"],
    refused: {
      scenario: "the key date",
      suite: "the key date",
      properties: "the key date",
      exec: "real time",
    },
    works: ({ origin }) => expect(origin.scenario.date).toBe(Date.UTC(2030, 4, 6) * 1000),
  },
  "--spin-at": {
    words: ["app@0x10"],
    refused: { exec: "real time" },
    works: ({ origin }) => expect(origin.scenario.spins).toEqual(["app@0x10"]),
  },
  "--quiet-time": {
    words: ["skip"],
    refused: { exec: "nothing can be skipped" },
    works: ({ origin }) => expect(origin.scenario.quietTime).toBe("skip"),
  },
  "--counterfactual": { words: [], refused: { program: "a scenario that has a counterfactual" } },
  "--real-addons": { words: [] },
  "--for": { words: ["1ms"] },
  "--queue": {
    words: ["postgres://"],
    refused: { suite: "seeds of one scenario", exec: "on this machine" },
  },
  // These choose the mode.
  "--properties": { words: [properties], refused: { suite: "needs one scenario" } },
  "--program": {
    words: [program],
    refused: {
      scenario: "a program or a scenario",
      suite: "a program or a scenario",
      properties: "a program or a scenario",
      exec: "in place of a simulated program",
    },
  },
  "--upgrade-to": {
    words: [program],
    refused: {
      scenario: "needs '--program <file>'",
      suite: "needs '--program <file>'",
      properties: "needs '--program <file>'",
      program: "names the same file",
      exec: "only a simulated program",
    },
  },
  "--procfile": {
    words: [file("Procfile", "web: node idle.mjs\n")],
    refused: { exec: "in place of simulated servers" },
  },
  "--compose": { words: ["compose.yaml"], refused: { exec: "in place of simulated servers" } },
  "--manifests": {
    words: ["app.yaml"],
    refused: { exec: "in place of simulated servers", program: "runs only pods" },
  },
  "--context": {
    words: ["prod"],
    refused: { exec: "in place of simulated servers", program: "runs only pods" },
  },
  "--durations": { words: ["rollout.orlog"], refused: NEEDS_ROLLOUT },
  "--butane": {
    words: ["node.bu"],
    refused: { exec: "in place of simulated servers", program: "runs only its own units" },
  },
  "--files-dir": { words: ["files"], refused: { program: "needs '--butane <file>'" } },
  "--api": { words: [], refused: { program: "needs '--manifests <file>'" } },
  "--namespace": { words: ["shop"], refused: { program: "needs '--manifests <file>'" } },
  "--service": { words: ["web"], refused: { program: "needs '--manifests <file>'" } },
  "--image": { words: ["a=a.tar"], refused: { program: "needs '--compose <file>'" } },
  "--override": { words: ["a.yaml"], refused: { program: "or '--compose <file>'" } },
  "--publish": { words: ["a:80"], refused: { program: "needs '--compose <file>'" } },
  "--database": { words: ["redis"], refused: { program: "needs '--procfile <file>'" } },
  "--prepare": { words: ["true"], refused: { program: "needs '--procfile <file>' or '--compose" } },
  "--dotenv": { words: ["a.env"], refused: { program: "needs '--procfile <file>'" } },
  "--login": { words: ["a:b"], refused: { program: "needs '--procfile <file>' or '--compose" } },
  "--max-writes": { words: ["5"] },
  "--without": { words: ["a"], refused: { program: "or '--compose <file>'" } },
  "--go-test": { words: ["."], refused: { scenario: "or a scenario", suite: "or a scenario" } },
  "--ports": { words: ["80"], refused: OF_CLIENT },
  "--write": { words: ["PUT /{key} {value}"], refused: OF_CLIENT },
  "--read": { words: ["GET /{key}"], refused: OF_CLIENT },
  "--delete": { words: ["DELETE /{key}"], refused: OF_CLIENT },
  "--update": { words: ["PUT /{key} {value}"], refused: OF_CLIENT },
  "--client": { words: ["client.mjs"], refused: NEEDS_PORTS },
  "--step": { words: ["POST /{key}"], refused: NEEDS_PORTS },
  "--view": { words: ["GET /{key}"], refused: NEEDS_PORTS },
  "--tests": { words: ["sh smoke.sh"], refused: NEEDS_PORTS },
  "--replay": { words: [], refused: OF_CLIENT },
  "--openapi": { words: ["/openapi.json"], refused: NEEDS_PORTS },
  "--ignore": { words: ["id"], refused: OF_CLIENT },
  "--trial": { words: ["start:2"], refused: NEEDS_STEPS },
  "--setup": { words: ["POST /login"], refused: OF_CLIENT },
  "--header": { words: ["a:b"], refused: OF_CLIENT },
  "--etcd": {
    words: ["3.4"],
    works: ({ origin }) => expect(origin.scenario.etcd.version).toBe("3.4"),
  },
  "--no-etcd": { words: [], refused: NEEDS_PROGRAM },
  "--rollout": { words: ["policy.yaml"], refused: NEEDS_PROGRAM },
  "--require": { words: ["outage=5s"], refused: NEEDS_ROLLOUT },
  "--with-faults": { words: [], refused: NEEDS_ROLLOUT },
  "--native": { words: ["web"], refused: NEEDS_PROGRAM },
  "--arg": { words: ["one"], refused: NEEDS_PROGRAM },
  "--env": { words: ["A=b"], refused: NEEDS_PROGRAM },
  "--copies": { words: ["1"], refused: NEEDS_PROGRAM },
  "--serves": { words: ["80"], refused: NEEDS_PROGRAM },
  "--restart": { words: ["no"], refused: NEEDS_PROGRAM },
  "--no-rollback": {
    words: [],
    refused: { ...NEEDS_PROGRAM, program: "needs '--upgrade-to <file>'" },
  },
  "--exec": {
    words: ["true"],
    refused: {
      scenario: "needs '--properties <file>'",
      suite: "at most one scenario",
      program: "in place of a simulated program",
    },
  },
};

test("the table has every flag", () => {
  expect(Object.keys(FLAGS).sort()).toEqual(
    checkCommand()
      .options.map(({ long }) => long)
      .sort(),
  );
});

/** Stands in for the database of a queue, and hangs up. */
let connections = 0;
const database = createServer((socket) => {
  connections++;
  socket.destroy();
});
beforeAll(() => once(database.listen(0, "127.0.0.1"), "listening"));
afterAll(() => void database.close());

const modes = (Object.entries(MODES) as [Mode, string[]][]).filter(
  ([mode]) => IS_FULL || mode === "suite" || mode === "properties",
);

describe.each(modes)("check of %s", (mode, subject) => {
  const flags = Object.entries(FLAGS);
  const working = flags.filter(([, { works, refused }]) => works && !refused?.[mode]);
  const refusals = flags.flatMap(([name, { words, refused }]) => {
    return refused?.[mode] === undefined ? [] : [{ name, words, reason: refused[mode] }];
  });
  let seen: Seen;

  // One command has all flags that go together, because each command takes seconds.
  beforeAll(async () => {
    mkdirSync(at("out"), { recursive: true });
    file("out/failure.orlog", "not a log");
    process.env.THREADS = file("threads", "");
    const words = working.flatMap(([name, { words }]) => [name, ...words]);
    const { code, out, err } = await inNewProcess("check", ...subject, ...words);
    delete process.env.THREADS;
    expect([code, err]).toEqual([1, ""]);
    const [header = ""] = readFileSync(at("out/failure.orlog"), "utf8").split("\n", 1);
    const threads = new Set(readFileSync(at("threads"), "utf8").trim().split("\n")).size;
    seen = { json: JSON.parse(out), origin: JSON.parse(header).origin, threads };
  });

  test.each(working)("%s works", (_, { works }) => works?.(seen));

  test.each(refusals)("$name is refused", async ({ name, words, reason }) => {
    const { code, err } = await orrery("check", ...subject, name, ...words);
    expect([code, err]).toEqual([2, expect.stringContaining(reason)]);
  });

  test("--for ends the check, and --counterfactual chooses what runs", async () => {
    const choice = mode === "program" ? [] : ["--counterfactual"];
    const limits = ["--for", mode === "exec" ? "1s" : "1ms", "--seeds", "1000", "--keep-going"];
    const rest = ["--no-shrink", "--json", "--workers", "1", "--out", at("out"), "--overwrite"];
    const { out } = await orrery("check", ...subject, ...choice, ...limits, ...rest);
    expect(JSON.parse(out).runs).toBeLessThan(20);
    const [header = ""] = readFileSync(at("out/failure.orlog"), "utf8").split("\n", 1);
    expect(JSON.parse(header).origin.scenario.safeguards.preVote === true).toBe(mode !== "program");
  });

  if (FLAGS["--queue"]?.refused?.[mode] !== undefined) return;
  // queue.live.test.ts has the real database and its workers.
  test("--queue goes to the queue, but not with --for", async () => {
    const own = mode === "scenario" ? [plain] : subject;
    const url = `postgres://127.0.0.1:${(database.address() as AddressInfo).port}/orrery`;
    const before = connections;
    const { code, err } = await orrery("check", ...own, "--queue", url);
    expect([code, err, connections > before]).toEqual([
      2,
      expect.stringContaining("--queue"),
      true,
    ]);
    const timed = await orrery("check", ...own, "--queue", url, "--for", "1s");
    expect([timed.code, timed.err]).toEqual([
      2,
      expect.stringContaining("--seeds instead of --for"),
    ]);
  });
});

test("a folder that does not exist is named before the options that only a project takes", async () => {
  const { code, err } = await orrery("check", at("olde"), "--upgrade-to", ".");
  expect([code, err]).toEqual([
    2,
    expect.stringMatching(/olde: .*no such file.*folder of a project/),
  ]);
});
