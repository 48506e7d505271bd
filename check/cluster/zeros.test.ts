import { createRequire } from "node:module";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import type { Predicate } from "../../sim/runs/index.js";
import {
  type CheckOptions,
  type Cluster,
  type ClusterOptions,
  exclusive,
  linearizable,
  PropertyViolation,
  unique,
} from "./index.js";
import { saying, small, withProgram } from "./testing.js";

/** What the user sees: the warnings of a pass, "" for a quiet pass, or `fails: ` and the message. */
async function outcomeOf(subject: Cluster, options: CheckOptions = { seeds: 2 }): Promise<string> {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  try {
    await subject.check(options);
    return warn.mock.calls.join("\n");
  } catch (error) {
    if (error instanceof PropertyViolation) return `fails: ${error.message.replaceAll("\n", " ")}`;
    throw error;
  } finally {
    warn.mockRestore();
  }
}

const QUIET = /^$/;

describe("a program", () => {
  test.each([
    ["gives up", 'console.error("no SHOP"); process.exit(1);', 'exited with 1 after "no SHOP"'],
    ["idles", saying(), "let it report its work"],
    [
      "waits for clients in vain",
      'import net from "node:net"; net.createServer().listen(7);',
      "exchanged no data",
    ],
    ["only exports a function", "export function main() {}", "calls its main function"],
  ])("that %s is no pass, unless that is allowed", async (_, text, reason) => {
    expect(await outcomeOf(withProgram(text))).toMatch(
      RegExp(`^fails.*never got to work.*${reason}`),
    );
    expect(await outcomeOf(withProgram(text, { accept: ["app.mjs"] }))).toBe("");
  });

  const TCP = `import net from "node:net";
net.createServer((socket) => socket.pipe(socket)).listen(7);
const socket = net.connect(7, "app-1");
socket.write("ping");`;
  const READS = `import etcd3 from ${JSON.stringify(createRequire(import.meta.url).resolve("etcd3"))};
export default ({ hosts }) => {
  const etcd = new etcd3.Etcd3({ hosts });
  setInterval(() => etcd.get("color").string().catch(() => {}), 4000);
};`;

  test.each([
    ["speaks raw TCP", TCP, QUIET],
    ["reads from etcd", READS, QUIET],
    [
      "gives up after a reply",
      `${TCP} socket.on("data", () => process.exit(1));`,
      /^warning.*exited with 1/,
    ],
  ])("that says nothing and %s is not idle", async (_, text, outcome) => {
    const subject = withProgram(text).eventually("mine", (now) => now.quorum());
    expect(await outcomeOf(subject)).toMatch(outcome);
  });

  test("that only talks, without a property, is warned that nothing judged it", async () => {
    expect(await outcomeOf(withProgram(TCP))).toMatch(/^warning: only crashes were looked for/);
  });

  const stepping = (check: string): Cluster =>
    withProgram(
      `import assert from "node:assert";
let before = 0;
setInterval(() => { ${check}; before = Date.now(); }, 500);
${saying("up")}`,
      {
        faults: { plan: [{ at: "6s", for: "3s", kind: "clock-step", host: "app-1", by: "-20s" }] },
      },
    );

  test("fails by its own assertion", async () => {
    expect(await outcomeOf(stepping('assert(Date.now() > before, "backwards")'))).toMatch(
      /^fails.*app-1 failed an assertion: AssertionError: backwards \(app\.mjs:3\).*Run it again/,
    );
  });

  test("has another uncaught error shown, whether or not the check passes", async () => {
    const subject = stepping('if (Date.now() < before) throw new Error("backwards")');
    expect(await outcomeOf(subject)).toMatch(/^warning.*backwards \(app\.mjs:3\)/);
    const late = subject.never("late", (now) => now.seconds > 10);
    expect(await outcomeOf(late)).toMatch(/^fails.*uncaught error in seed 1.*app\.mjs:3/);
  });
});

const KILL = { at: "6s", for: "1s", kind: "kill-process", host: "app-1", unit: "app.service" };

/** Two copies of a program that has `fs` and stays alive. */
const pairOf = (text: string, plan: object[], options: ClusterOptions = {}): Cluster =>
  withProgram(
    `import fs from "node:fs"; setInterval(() => {}, 60_000); ${text}`,
    { duration: "30s", faults: { plan }, ...options },
    2,
  );

describe("a copy", () => {
  const UP = 'console.log("say up");';
  const STUCK = `fs.writeFileSync("pid", "", { flag: "wx" }); ${UP}`;

  test.each([
    ["trips over its own file", STUCK, /^fails.*down on app-1.*EEXIST.*was killed.*Run it again/],
    ["fails everywhere", `${UP} process.exit(1);`, /^fails.*stayed down.*needs no fault/],
    [
      "trips over it late",
      `${UP} setTimeout(() => { ${STUCK} }, 3000);`,
      /^fails.*down on app-1.*EEXIST/,
    ],
    [
      "gives up late",
      `${UP} setTimeout(() => { try { ${STUCK} } catch { process.exit(1); } }, 3000);`,
      /^fails.*down on app-1.*exited with 1/,
    ],
    ["starts again", UP, QUIET],
    ["is a job", `${UP} if (process.env.NAME === "app-2") process.exit(0);`, QUIET],
    ["works between failures", `${UP} setTimeout(() => process.exit(1), 3000);`, QUIET],
    [
      "returns late",
      `fs.appendFileSync("n", "x"); const { size } = fs.statSync("n"); if (size > 1 && size < 12) process.exit(1); ${UP}`,
      QUIET,
    ],
    [
      "is a standby",
      `if (process.env.NAME === "app-2") process.exit(1); ${UP}`,
      /^warning.*down on app-2/,
    ],
  ])("that %s", async (_, text, outcome) => {
    expect(await outcomeOf(pairOf(text, [KILL]), { seeds: 1 })).toMatch(outcome);
  });

  test("that stays down also fails the check of a chosen seed", async () => {
    expect(await outcomeOf(pairOf(STUCK, [KILL]), { seed: 1 })).toMatch(/^fails.*stayed down/);
  });

  test("may stay down if that is allowed, or if the run has no calm end", async () => {
    const allowed = pairOf(STUCK, [KILL], { accept: ["app.mjs"] });
    const troubled = pairOf(STUCK, [KILL, { ...KILL, host: "app-2", at: "25s" }]);
    for (const each of [allowed, troubled])
      expect(await outcomeOf(each)).not.toMatch(/^fails|stayed down/);
  });

  test.each([
    ['process.env.NAME === "app-1"', /^warning.*a second copy entered/],
    ["true", QUIET],
  ])("that takes a lock if %s gives %s", async (condition, outcome) => {
    const subject = pairOf(`if (${condition}) ${saying("enter", "leave")}`, []);
    expect(await outcomeOf(subject.always("mine", exclusive()))).toMatch(outcome);
  });
});

describe("a fault", () => {
  const WRITES = 'console.log("say up"); setInterval(() => fs.writeFileSync("log-1", "x"), 400);';
  const atCall = (call: string): object => ({ ...KILL, kind: "kill-at-call", call });

  test.each([
    ["after", 'console.log("say up");', /^warning: no fault met any work/],
    ["before", 'setTimeout(() => console.log("say up"), 20_000);', /^warning: no fault met/],
    ["amid", WRITES, QUIET],
  ])("that comes %s the work", async (_, text, outcome) => {
    const pause = { at: "6s", for: "1s", kind: "pause", host: "app-1" };
    expect(await outcomeOf(pairOf(text, [pause]))).toMatch(outcome);
  });

  test.each([
    ["no unit", [{ ...KILL, unit: "apq*" }], /^fails.*can match apq\*/],
    ["one of two units", [KILL, { ...KILL, unit: "apq*" }], /^warning.*can match apq/],
    ["no call", [atCall("rename *")], /^fails.*can match "rename \*".*"write log-\*"/],
    ["a call with a number", [atCall("write log-1")], QUIET],
  ])("that matches %s", async (_, plan, outcome) => {
    expect(await outcomeOf(pairOf(WRITES, plan))).toMatch(outcome);
  });

  test.each([
    [400, QUIET],
    [20_000, /^warning: no write of a program met a disk-full/],
  ])("that fills the disk, with a write every %i ms, gives %s", async (everyMs, outcome) => {
    const text = `${saying("up")} setInterval(() => fs.writeFile("log", "x", () => {}), ${everyMs});`;
    const full = { at: "6s", for: "2s", kind: "disk-full", host: "app-1" };
    expect(await outcomeOf(pairOf(text, [full]))).toMatch(outcome);
  });

  test("of a budget must match too", async () => {
    const kill = { count: 1, for: "1s", units: "apq*", call: "rename *" };
    const faults = { budget: { from: "6s", until: "9s", keep: "nothing", "kill-at-call": kill } };
    expect(await outcomeOf(pairOf(WRITES, [], { faults }))).toMatch(
      /^fails.*match apq.*match "rename/,
    );
  });
});

describe("faults", () => {
  test.each([
    [1, {}, /^fails.*no crash fault can strike.*keep: nothing.*accept: \["crash"\]/],
    [2, {}, /^fails.*keep: nothing/],
    [2, { keep: "nothing" }, QUIET],
    [3, { hosts_at_once: 0 }, /^fails.*raise hosts_at_once/],
    [3, { until: "6500ms" }, /^fails.*lasts longer/],
    [1, { keep: "nothing", partition: { count: 1, for: "1s" } }, /^fails.*partition.*add hosts/],
  ])("of %i members with the budget %j give %s", async (hosts, more, outcome) => {
    const budget = { from: "6s", until: "9s", crash: { count: 1, for: "1s" }, ...more };
    expect(await outcomeOf(small({ hosts, faults: { budget } }))).toMatch(outcome);
  });

  test("that nobody chose only warn if they cannot strike", async () => {
    const pair = small({ hosts: 2, faults: "default" });
    expect(await outcomeOf(pair)).toMatch(/^warning: no .*crash.* can strike/m);
  });

  test("that miss their target fail once chance cannot explain it", async () => {
    const kill = { at: "1s", for: "1s", kind: "kill-process", host: "host-1", unit: "web.service" };
    const idle = small({ faults: { plan: [kill] } }).unit(
      "web.service",
      "[Service]\nExecStart=/bin/web",
    );
    expect(await outcomeOf(idle)).toMatch(/^warning.*none found its target/);
    expect(await outcomeOf(idle, { seeds: 20 })).toMatch(/^fails.*none found its target/);
  });
});

describe("a property", () => {
  const shop = (options?: ClusterOptions) =>
    withProgram(
      saying("sold 1", "leads true", 'call {"op":"write","value":1}', "return", "ack"),
      options,
    );
  const once: Predicate = (now) => now.said("slod").length <= 1;

  test.each<[string, Predicate, RegExp]>([
    ["finds its word", (now) => now.said("sold").every(({ value }) => value === 1), QUIET],
    ["misspells a word", once, /^fails.*no said\("slod"\).*programs said sold/],
    [
      "misspells the word on which all must agree",
      (now) => new Set(now.said("slod").map(({ value }) => value)).size <= 1,
      /^fails.*no said\("slod"\)/,
    ],
    [
      "misspells a field",
      (now) => now.programs.filter(({ laeds }) => laeds).length <= 1,
      /^fails.*\.laeds/,
    ],
    [
      "misspells one of two words",
      (now) => now.said("sold").length >= now.said("leds").length,
      /^fails.*said "leads"/,
    ],
    [
      "misspells a word whose values it compares",
      (now) => now.said("slod").every(({ value }) => value !== 7),
      /^fails.*no said\("slod"\)/,
    ],
    ["misspells the word that it forbids", (now) => now.said("slod").length === 0, /^fails/],
    ["forbids a word with a prefix", (now) => now.said("nack").length === 0, /^warning/],
    [
      "forbids one of two words",
      (now) => now.said("sold").length >= now.said("panic").length,
      QUIET,
    ],
    ["forbids a word", (now) => now.said("panic").length === 0, /^warning.*said\("panic"\)/],
    ["sees writes alone", linearizable(), /^fails.*no results of read or cas/],
    ["begins after the end", (now) => now.seconds < 60 || now.quorum(), /^fails.*never looked/],
  ])("that %s", async (_, holds, outcome) => {
    expect(await outcomeOf(shop().always("mine", holds))).toMatch(outcome);
  });

  test("with nothing to judge only warns after one run, and not at all if that is allowed", async () => {
    expect(await outcomeOf(shop().always("mine", once), { seeds: 1 })).toMatch(/^warning/);
    expect(await outcomeOf(shop({ accept: ["mine"] }).always("mine", once))).toBe("");
  });

  test("with a misspelt word warns once when fast-check chooses the seeds", async () => {
    const subject = shop().always("mine", unique("slod"));
    const seen: string[] = [];
    const check = async (seed: number) => void seen.push(await outcomeOf(subject, { seed }));
    await fc.assert(fc.property(fc.nat(), check), { numRuns: 2 });
    expect(seen).toEqual([expect.stringMatching(/^warning.*waits for say\("slod"\)/), ""]);
  });

  test.each([
    [2, /^fails.*cannot fail, because within allows 1h, and a run waits for at most 10m/],
    [1, /^fails.*cannot fail/],
  ])("of %i hosts, with a within for which no run waits, gives %s", async (count, outcome) => {
    const subject = small().always("mine", (now) => now.hosts.length === count, { within: "1h" });
    expect(await outcomeOf(subject)).toMatch(outcome);
  });

  test("that was added in a statement of its own is missed", async () => {
    const base = small();
    // Its result is lost.
    base.eventually("mine", (now) => now.quorum());
    expect(await outcomeOf(base)).toMatch(/^fails: Could not tell: "mine".*returns a new cluster/);
  });

  test("of a derived cluster is not missed if the base is checked first", async () => {
    const base = small();
    const derived = base.eventually("mine", (now) => now.quorum());
    expect([await outcomeOf(base), await outcomeOf(derived)]).toEqual(["", ""]);
  });

  test.each([
    [1, "Requires=missing.service", /^fails.*no running\("web.service"\)/],
    [0, "Requires=missing.service", /^warning.*no running/],
    [1, "Description=exits at once", /^warning.*only for a moment/],
  ])("of at most %i copies of a unit with %s gives %s", async (most, line, outcome) => {
    const processes = { "web.service": { exits: { after: "1ms", code: 1 } } };
    const subject = small({ duration: "20s", processes, accept: ["recovery"] })
      .unit("web.service", `[Unit]\n${line}\n[Service]\nExecStart=/bin/web`)
      .at("6s", "start web.service")
      .always("mine", (now) => now.running("web.service").length <= most);
    expect(await outcomeOf(subject)).toMatch(outcome);
  });
});

test.each([
  [{ from: "8s", until: "9s", mix: { put: 1, get: 1 } }, QUIET],
  [{ from: "8s", until: "9s", mix: { put: 1 } }, /^warning: the clients read nothing/],
  [{ from: "0s", until: "200ms", timeout: "100ms" }, /^fails.*no request of the clients succeeded/],
])("the clients %j give %s", async (client, outcome) => {
  expect(await outcomeOf(small({ clients: [{ group: "app", ...client }] }))).toMatch(outcome);
});
