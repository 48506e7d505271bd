import { chmodSync, existsSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { boundSocket, freePeers, portOf, until } from "../../adapters/daemon/testing/loopback.js";
import { orrery, PROGRAM, scratch, spawned } from "../testing/program.js";

const { at, file, folder } = scratch();
const LIBRARY = JSON.stringify(new URL("../check/cluster/index.js", pathToFileURL(PROGRAM[1])));

/** The first peer counts up. It goes on when all copies have the number on their disks. */
const counter = file(
  "counter.mjs",
  `import { defineDaemon } from ${LIBRARY};
export const hasty = defineDaemon({ program: "counter", create: () => ({}), step() {} });
export const counter = defineDaemon({
  program: "counter",
  create: ({ host, peers, stored }) => ({ host, peers, n: stored ?? 0, acks: new Set() }),
  step(state, stimulus, now, { facts, effects }) {
    const [first] = state.peers;
    if (stimulus.kind === "start") {
      facts.push({ kind: "found", value: state.n });
      effects.push({ kind: "ready" });
    }
    if (stimulus.kind === "stored") effects.push({ kind: "send", to: first, message: { has: stimulus.value } });
    else if (stimulus.kind === "message") {
      const { put, has } = stimulus.message;
      if (put >= state.n) effects.push({ kind: "store", value: (state.n = put) });
      if (has === state.n) state.acks.add(stimulus.from);
    } else if (state.host === first) {
      if (state.acks.size === state.peers.length) {
        facts.push({ kind: "agreed", value: state.n++ });
        state.acks.clear();
      }
      for (const to of state.peers) effects.push({ kind: "send", to, message: { put: state.n } });
      effects.push({ kind: "arm-timer", timer: "put", delay: 50_000 });
    }
  },
});
`,
);

const main = file(
  "main.mjs",
  `import { runDaemon } from ${LIBRARY};
import { counter } from "./counter.mjs";
const { host, peers, folder } = JSON.parse(process.env.OPTIONS ?? "{}");
const daemon = await runDaemon(counter, { host, peers, folder });
daemon.facts.subscribe(({ kind, value }) => console.log(kind, value));
daemon.logged.subscribe(({ kind }) => kind === "host.daemon-dropped" && console.log("dropped 1"));
`,
);

function copy(options: object, module = main, variables: readonly string[] = []) {
  const words = [`OPTIONS=${JSON.stringify(options)}`, ...variables, process.execPath, module];
  const started = spawned("env", words, folder);
  let out = "";
  started.child.stdout?.on("data", (text) => {
    out += text;
  });
  const last = (kind: string): number =>
    Number([...out.matchAll(RegExp(`${kind} (\\d+)\n`, "g"))].at(-1)?.[1] ?? -1);
  return { ...started, last };
}

test("three processes recover from a SIGKILL and garbage, and the commands take their logs", async () => {
  const peers = await freePeers("a", "b", "c");
  const start = (host: string) => copy({ host, peers, folder: host });
  const [a, b, c] = [start("a"), start("b"), start("c")];
  await until(() => a.last("agreed") >= 3);
  const agreed = a.last("agreed");
  b.child.kill("SIGKILL");
  await b.ended;
  const stranger = await boundSocket();
  stranger.send(Buffer.of(255, 0, 1), portOf(peers.a), "127.0.0.1", () => stranger.close());
  const again = start("b");
  await until(() => again.last("found") >= 0 && a.last("dropped") === 1);
  expect(again.last("found")).toBeGreaterThanOrEqual(agreed);
  await until(() => a.last("agreed") > again.last("found") + 2);
  c.child.kill("SIGKILL");
  for (const { child } of [a, again]) child.kill("SIGTERM");
  await Promise.all([a, again, c].map(({ ended }) => ended));
  expect([a.child.signalCode, (await a.ended).err]).toEqual(["SIGTERM", ""]);

  // The program that awaits `runDaemon` serves as well as the module that exports the definition.
  for (const [host, module] of Object.entries({ a: counter, b: counter, c: main })) {
    expect(await orrery("verify", at(`${host}/daemon.orlog`), "--plugin", module)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/intact; \d\d+ stimuli give the same/),
    });
  }
  const log = at("b/daemon.orlog");
  expect(await orrery("verify", log)).toMatchObject({
    code: 2,
    err: expect.stringMatching(/daemon counter.*--plugin FILE/s),
  });
  const wrong = file("wrong.mjs", 'export { hasty as default } from "./counter.mjs";');
  expect((await orrery("verify", log, "--plugin", wrong)).code).toBe(1);
  expect((await orrery("verify", log, "--plugin", file("none.mjs", ""))).code).toBe(2);
  expect((await orrery("explain", log)).out).toMatch(
    /cannot tell whether the\s+protocol worked.*an earlier process/s,
  );
  expect((await orrery("report", log)).out).toMatch(/^cluster +UNKNOWN/im);
  expect((await orrery("log", at("a/daemon.orlog"))).out).toContain("not from a peer's address");
});

test("without await, a daemon keeps its process alive, and a second one fails loudly", async () => {
  const plain = file(
    "plain.mjs",
    `import { runDaemon } from ${LIBRARY};
import { counter } from "./counter.mjs";
runDaemon(counter, JSON.parse(process.env.OPTIONS));`,
  );
  chmodSync(file("systemd-notify", '#!/bin/sh\necho "$@" > told.new; mv told.new told\n'), 0o755);
  const variables = [`PATH=${folder}:${process.env.PATH}`, `NOTIFY_SOCKET=${at("notify")}`];
  const options = { host: "a", peers: await freePeers("a"), folder: "plain" };
  const first = copy(options, plain, variables);
  await until(() => existsSync(at("told")));
  expect(readFileSync(at("told"), "utf8")).toBe("--ready\n");
  expect(await copy({ ...options, peers: await freePeers("a") }, plain).ended).toMatchObject({
    code: 1,
    err: expect.stringContaining("runDaemon(counter): another daemon holds the folder"),
  });
  first.child.kill("SIGINT");
  await first.ended;
  expect(first.child.signalCode).toBe("SIGINT");
});

test("a step that throws ends the process with 1, and explain names it", async () => {
  const throwing = file(
    "throwing.mjs",
    `import { runDaemon } from ${LIBRARY};
function step(state, { kind }, now, { effects }) {
  if (kind === "timer") throw new Error("too late");
  effects.push({ kind: "arm-timer", timer: "soon", delay: 1 });
}
runDaemon({ program: "late", create: () => null, step }, JSON.parse(process.env.OPTIONS));`,
  );
  const options = { host: "a", peers: await freePeers("a"), folder: "late" };
  expect(await copy(options, throwing).ended).toMatchObject({
    code: 1,
    err: expect.stringMatching(/too late.*throwing.mjs:3/s),
  });
  expect((await orrery("explain", at("late/daemon.orlog"))).out).toMatch(
    /^The daemon late on a failed, at the stimulus timer: Error: too late/i,
  );
});

test("verify repeats a failed check whose daemon was an object", async () => {
  const check = file(
    "check.mjs",
    `import { cluster } from ${LIBRARY};
import { counter } from "./counter.mjs";
await cluster({ etcd: false, duration: "5s" })
  .daemon(counter)
  .always("small", (now) => now.states(counter).every(({ n }) => n < 3))
  .check({ seeds: 1, out: "failed" });`,
  );
  expect((await spawned(process.execPath, [check], folder).ended).err).toContain("small");
  const log = at("failed/failure.orlog");
  expect(await orrery("verify", log, "--plugin", counter)).toMatchObject({
    code: 0,
    out: expect.stringContaining("records are the same"),
  });
  expect(await orrery("verify", log)).toMatchObject({
    code: 2,
    err: expect.stringMatching(/daemon counter.*--plugin FILE/s),
  });
});
