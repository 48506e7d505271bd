import { Socket } from "node:dgram";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import {
  type AnyDaemon,
  type DaemonEffect,
  type DaemonFact,
  defineDaemon,
} from "../../core/host/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { DaemonStates, snapshotOf } from "../../core/view/index.js";
import { openLog } from "../files/orlog/index.js";
import { Rederiver } from "../live/index.js";
import { DropCounter } from "./drops.js";
import { graphOf, valueOfGraph } from "./graph.js";
import { daemonMachine, type RunDaemonOptions, runDaemon } from "./index.js";
import { addressText } from "./options.js";
import { boundSocket, freePeers, portOf, until } from "./testing/loopback.js";

type Effect = DaemonEffect<unknown, number>;

/** Performs the effects that it is asked for, and reports every other stimulus. */
const puppet = defineDaemon<
  { stored: number | null; boot: number; now: number; peers: readonly string[] },
  unknown,
  number,
  Effect[]
>({
  program: "puppet",
  catches: ["SIGUSR2"],
  create: ({ stored, boot, peers }) => ({ stored: stored ?? null, boot, now: 0, peers }),
  step(state, stimulus, now, { facts, effects }) {
    state.now = now;
    if (stimulus.kind !== "request") facts.push({ ...stimulus });
    else for (const effect of stimulus.request) effects.push(effect);
  },
});

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "orrery-daemon-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

const alone = async (): Promise<RunDaemonOptions> => ({
  host: "a",
  peers: await freePeers("a"),
  folder: newFolder(),
});

async function started(options: RunDaemonOptions, program = puppet.program) {
  const daemon = await runDaemon({ ...puppet, program }, options);
  onTestFinished(daemon.stop);
  const facts: DaemonFact[] = [];
  daemon.facts.subscribe((fact) => facts.push(fact));
  return { daemon, facts };
}

function recordsOf(path: string): LogRecord[] {
  const opened = openLog(path);
  if (!opened.ok) throw new Error(`cannot open ${path}`);
  const records = [...opened.value.records()];
  opened.value.close();
  return records;
}

const repeated = (definition: unknown, path: string) =>
  new Rederiver(new Map([["daemon", daemonMachine(definition as AnyDaemon)]])).pushAll(
    recordsOf(path),
  );

function warnings(): () => unknown[] {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.map(([message]) => message);
}

test("a daemon gets its start, timers and signals with the wall clock, and its log repeats", async () => {
  const { daemon, facts } = await started(await alone());
  daemon.request([
    { kind: "arm-timer", timer: "cancelled", delay: 1_000 },
    { kind: "arm-timer", timer: "due", delay: 5_000 },
    { kind: "cancel-timer", timer: "cancelled" },
    { kind: "ready" },
  ]);
  await until(() => facts.length === 2);
  process.emit("SIGUSR2", "SIGUSR2");
  expect(facts).toEqual([
    { kind: "start" },
    { kind: "timer", timer: "due" },
    { kind: "signal", signal: "SIGUSR2" },
  ]);
  expect(Math.abs(daemon.state.now / 1_000 - Date.now())).toBeLessThan(60_000);
  await daemon.stop();
  expect([await daemon.ready, await daemon.ended]).toEqual([true, { kind: "stopped" }]);
  expect(() => daemon.request([])).toThrow("the daemon has ended");
  expect(repeated(puppet, daemon.log)).toMatchObject({ ok: true, facts: 9 });
  expect(repeated({ ...puppet, step() {} }, daemon.log).ok).toBe(false);
});

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === "::1"),
);

test.each(["127.0.0.1", "localhost", ...(hasIpv6 ? ["[0:0::1]"] : [])])(
  "copies at %s reach each other and themselves, also with the largest message",
  async (hostname) => {
    const free = await freePeers("a", "b");
    const peers = { b: `${hostname}:${portOf(free.b)}`, a: `${hostname}:${portOf(free.a)}` };
    const a = await started({ host: "a", peers, folder: newFolder() });
    const b = await started({ host: "b", peers, folder: newFolder() });
    const message = "é".repeat(31_999);
    a.daemon.request(["a", "b"].map((to) => ({ kind: "send", to, message })));
    await until(() => a.facts.length + b.facts.length === 4);
    for (const { facts } of [a, b])
      expect(facts[1]).toEqual({ kind: "message", from: "a", message });
    expect(a.daemon.counts).toMatchObject({ sent: 2, received: 1, unsent: 0 });
  },
);

test("datagrams that are no messages of a peer are dropped, and the log sums them up", async () => {
  const warned = warnings();
  const [peer, stranger] = [await boundSocket(), await boundSocket()];
  onTestFinished(() => void [peer.close(), stranger.close()]);
  const { a } = await freePeers("a");
  const peers = { a, b: `127.0.0.1:${peer.address().port}` };
  const { daemon, facts } = await started({ host: "a", peers, folder: newFolder() });
  const datagram = (fields: object) =>
    JSON.stringify({ orrery: 1, program: "puppet", from: "b", message: 1, ...fields });
  stranger.send(datagram({}), portOf(a), "127.0.0.1");
  for (const text of [
    datagram({ from: "a" }),
    ...["", "null", "{", Buffer.of(255, 0), datagram({ message: undefined })],
    datagram({ program: "other" }),
    datagram({ message: "huge" }).replace('"huge"', "1e999"),
    datagram({ message: "deep" }).replace('"deep"', `${"[".repeat(9_000)}${"]".repeat(9_000)}`),
    datagram({ message: 7 }),
  ])
    peer.send(text, portOf(a), "127.0.0.1");
  await until(() => facts.length === 2);
  expect(facts[1]).toEqual({ kind: "message", from: "b", message: 7 });
  expect(daemon.counts.dropped).toEqual({
    noPeer: 2,
    noMessage: 5,
    otherProgram: 1,
    notPlain: 2,
    overflow: 0,
  });
  expect(warned()).toEqual([expect.stringMatching(/from b .*"other".*option others/)]);
  await daemon.stop();
  const drops = recordsOf(daemon.log).filter(({ kind }) => kind === "host.daemon-dropped");
  expect(drops.map(({ data }) => Object(data).count)).toEqual([1, 1, 1, 1, 1, 4, 1]);
  expect(repeated(puppet, daemon.log).ok).toBe(true);
});

/** Leaves each socket with the default buffer, as a machine with a small `rmem_max` does. */
function keepBuffersSmall(): void {
  const spy = vi.spyOn(Socket.prototype, "setRecvBufferSize").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
}

const burst = (to: string, count: number, bytes: number): Effect[] =>
  Array.from({ length: count }, () => ({ kind: "send", to, message: "x".repeat(bytes) }));

test.each([
  [12, 60_000],
  [400, 100],
])("copies that all send each other %i messages of %i bytes lose none", async (count, bytes) => {
  keepBuffersSmall();
  const peers = await freePeers("a", "b", "c");
  const hosts = Object.keys(peers);
  const copies = await Promise.all(
    hosts.map((host) => started({ host, peers, folder: newFolder() })),
  );
  for (const { daemon } of copies) daemon.request(hosts.flatMap((to) => burst(to, count, bytes)));
  const all = hosts.length * count;
  const counts = () => copies.map(({ daemon }) => daemon.counts);
  await until(() => counts().every(({ received, dropped }) => received + dropped.overflow >= all));
  for (const each of counts()) expect(each).toMatchObject({ sent: all, received: all });
});

test("a burst in the step that exits still arrives", async () => {
  keepBuffersSmall();
  const peers = await freePeers("a", "b");
  const a = await started({ host: "a", peers, folder: newFolder() });
  const b = await started({ host: "b", peers, folder: newFolder() });
  a.daemon.request([...burst("b", 12, 60_000), { kind: "exit", code: 0 }]);
  await a.daemon.ended;
  expect(a.daemon.counts.sent).toBe(12);
  await until(() => b.daemon.counts.received === 12);
});

test.runIf(process.platform === "linux").each(["127.0.0.1", ...(hasIpv6 ? ["::1"] : [])])(
  "the datagrams that a full socket at %s drops are counted and logged",
  async (address) => {
    keepBuffersSmall();
    const stranger = await boundSocket(address);
    onTestFinished(() => void stranger.close());
    const port = portOf((await freePeers("a")).a);
    const peers = { a: addressText({ hostname: address, port }) };
    const { daemon } = await started({ host: "a", peers, folder: newFolder() });
    for (let i = 0; i < 20; i++) stranger.send(Buffer.alloc(60_000), port, address);
    await until(() => daemon.counts.dropped.overflow > 0);
    const { overflow, noPeer } = daemon.counts.dropped;
    expect(overflow + noPeer).toBe(20);
    expect(recordsOf(daemon.log).at(-1)?.data).toMatchObject({
      reason: "overflow",
      count: overflow,
    });
  },
);

test("a client and a server exchange and store fractions, and their logs repeat", async () => {
  const { a, b } = await freePeers("a", "b");
  const options = { host: "a", peers: { a }, others: { b }, folder: newFolder() };
  const server = await started(options, "server");
  const client = await started({ host: "b", peers: { b }, others: { a }, folder: newFolder() });
  const message = [0.1 + 0.2, -5e-324, 1e300];
  client.daemon.request([{ kind: "send", to: "a", message }]);
  await until(() => server.facts.length === 2);
  server.daemon.request([
    { kind: "send", to: "b", message },
    { kind: "store", value: 1 / 3 },
  ]);
  await until(() => client.facts.length === 2);
  expect(server.facts[1]).toEqual({ kind: "message", from: "b", message });
  expect(client.facts[1]).toEqual({ kind: "message", from: "a", message });
  await server.daemon.stop();
  const { daemon } = await started(options, "server");
  expect(daemon.state).toMatchObject({ stored: 1 / 3, peers: ["a"] });
  daemon.request([]);
  expect(repeated({ ...puppet, program: "server" }, daemon.log).ok).toBe(true);
  expect(repeated(puppet, client.daemon.log).ok).toBe(true);
});

test("a message of long fractions that fits no datagram breaks the rule of the check", async () => {
  const { daemon } = await started(await alone());
  daemon.request([{ kind: "send", to: "a", message: Array(2_600).fill(-1.2345678901234567e-6) }]);
  await daemon.stop();
  await expect(daemon.ended).rejects.toThrow("expected at most 64000");
});

test("a message that makes the step throw is named, with its sender", async () => {
  const { a, b } = await freePeers("a", "b");
  const step: typeof puppet.step = (_state, stimulus) => {
    if (stimulus.kind === "message") Object(stimulus.message).entries.pop();
  };
  const daemon = await runDaemon(
    { ...puppet, step },
    { host: "a", peers: { a, b }, folder: newFolder() },
  );
  const peer = await started({ host: "b", peers: { a, b }, folder: newFolder() });
  peer.daemon.request([{ kind: "send", to: "a", message: { items: [] } }]);
  await expect(daemon.ended).rejects.toThrow(/TypeError.* The message was { items: \[\] }, from b/);
});

test("a flood of garbage is reported once a minute", () => {
  const [timers, counts]: [(() => void)[], number[]] = [[], []];
  const after = (_: number, due: () => void) => {
    timers.push(due);
    return () => {};
  };
  const counter = new DropCounter({ now: () => 0, after }, ({ count }) => counts.push(count));
  for (let i = 0; i < 1_000; i++) counter.add("noPeer", "x");
  timers.shift()?.();
  timers.shift()?.();
  expect([counts, timers]).toEqual([[1, 999], []]);
});

describe("a store", () => {
  const storing = (...values: number[]) =>
    values.map((value): Effect => ({ kind: "store", value }));

  test("is confirmed later and in order, and the next process gets it in the same log", async () => {
    const options = await alone();
    const first = await started(options);
    first.daemon.request(storing(1, 2, 3));
    expect(first.facts).toHaveLength(1);
    await until(() => first.facts.length === 4);
    expect(first.facts.slice(1).map(({ value }) => value)).toEqual([1, 2, 3]);
    first.daemon.request(storing(4, 0));
    await first.daemon.stop();
    const { daemon } = await started(options);
    expect(daemon.state).toMatchObject({ stored: 0, boot: 2 });
    const starts = recordsOf(daemon.log).filter(({ kind }) => kind === "host.daemon-started");
    expect([starts.length, repeated(puppet, daemon.log).ok]).toEqual([2, true]);
  });

  test.each<[string, (file: string) => void, string]>([
    ["empty", (file) => writeFileSync(file, ""), "is damaged. Restore it"],
    [
      "changed",
      (file) => writeFileSync(file, readFileSync(file, "utf8").replace(":7,", ":8,")),
      "is damaged",
    ],
    ["deleted", (file) => rmSync(file), "is missing, although the folder has a log"],
  ])("whose file is %s is refused", async (_, damage, message) => {
    const options = await alone();
    const { daemon } = await started(options);
    daemon.request(storing(7));
    await daemon.stop();
    damage(join(options.folder, "stored.json"));
    await expect(runDaemon(puppet, options)).rejects.toThrow(message);
  });

  test("that fails ends the daemon, which is never told that it is stored", async () => {
    const options = await alone();
    const { daemon, facts } = await started(options);
    mkdirSync(join(options.folder, "stored.json.new"));
    daemon.request(storing(7));
    await expect(daemon.ended).rejects.toThrow(/cannot write .*stored.json/);
    expect(facts).toHaveLength(1);
  });
});

test("each file of a rotated log repeats by itself, and shows the whole state", async () => {
  const counter = defineDaemon({
    program: "counter",
    create() {
      const shared = { n: 0 };
      return {
        last: undefined as number | undefined,
        shared,
        all: new Map([[1, shared]]),
        $set: [1],
      };
    },
    step(state, stimulus: { kind: string }) {
      if (stimulus.kind === "request") state.last = ++state.shared.n % 2 || undefined;
    },
  });
  const options = { ...(await alone()), logBytes: 10_000, logFiles: 3 };
  const daemon = await runDaemon(counter, options);
  for (let i = 0; i < 150; i++) daemon.request(1 as never);
  const states = new DaemonStates();
  for (const record of recordsOf(daemon.log)) states.append(record);
  expect(states.all[0]?.state).toEqual(snapshotOf(daemon.state));
  await daemon.stop();
  const logs = readdirSync(options.folder).filter((name) => name.includes("orlog"));
  expect(logs.sort()).toEqual(["daemon.orlog", "daemon.orlog.1", "daemon.orlog.2"]);
  for (const name of logs)
    expect(repeated(counter, join(options.folder, name))).toMatchObject({ ok: true });
});

test("a state keeps its odd parts on the way through a rotation", () => {
  const bare = Object.assign(Object.create(null), { set: new Set([[undefined]]) });
  const state = [JSON.parse('{"__proto__":{"a":1}}'), bare, bare, { gone: undefined }];
  const copy = valueOfGraph(JSON.parse(JSON.stringify(graphOf(state)))) as typeof state;
  expect(copy).toStrictEqual(state);
  expect(copy[1]).toBe(copy[2]);
});

test.each<[Effect, number]>([
  [{ kind: "exit", code: 3 }, 3],
  [{ kind: "reboot", reason: "update" }, 75],
])(
  "the effect %j ends the daemon after the others, and sets the exit code",
  async (effect, code) => {
    warnings();
    const before = process.exitCode;
    onTestFinished(() => {
      process.exitCode = before;
    });
    const options = await alone();
    const { daemon } = await started(options);
    daemon.request([effect, { kind: "store", value: 5 }, { kind: "send", to: "a", message: 1 }]);
    expect([await daemon.ended, await daemon.ready]).toEqual([effect, false]);
    expect([process.exitCode, daemon.counts.sent]).toEqual([code, 1]);
    expect((await started(options)).daemon.state.stored).toBe(5);
  },
);

test("a step that breaks a rule ends the daemon with an error, and that repeats too", async () => {
  const { daemon } = await started(await alone());
  expect(() => daemon.request([{ kind: "store", value: NaN }])).toThrow("request.0.value is NaN");
  daemon.request([{ kind: "send", to: "nobody", message: 1 }]);
  await expect(daemon.ended).rejects.toThrow(/^runDaemon\(puppet\): .*expected one of the hosts a/);
  const kinds = recordsOf(daemon.log).map(({ kind }) => kind);
  expect(kinds.slice(-4)).toEqual(["host.daemon-threw", "host.daemon-ended", "daemon.end", "end"]);
  expect(repeated(puppet, daemon.log).ok).toBe(true);
});

test("without the option etcd, calls are refused with one warning", async () => {
  const warned = warnings();
  const { daemon, facts } = await started(await alone());
  const request = { op: "get", key: "/a" } as const;
  daemon.request([
    { kind: "etcd-call", id: 1, request },
    { kind: "etcd-call", id: 2, request },
    { kind: "etcd-cancel", id: 1 },
  ]);
  await until(() => facts.length > 1);
  expect(facts[1]).toMatchObject({ id: 2, reply: { unreachable: "refused" } });
  expect(warned()).toEqual([expect.stringContaining("etcd:")]);
});

describe("a start fails, and says why,", () => {
  test.each<[object, string]>([
    [{ host: "c" }, 'host is "c"; expected one of the peers: a'],
    [{ peer: {} }, "there is no option peer"],
    [{ peers: ["127.0.0.1:1"] }, "peers is"],
    [{ peers: { a: "127.0.0.1" } }, "expected a host and a port"],
    [{ peers: { a: "127.0.0.1:70000" } }, "expected a host and a port"],
    [{ peers: { a: "0.0.0.0:7101" } }, "the one address at which"],
    [{ peers: { a: "[::1]:7101", b: "[0::1]:7101" } }, "another address than that of a"],
    [{ peers: { a: "127.0.0.1:7101", b: "[::1]:7102" } }, "both IPv4 and IPv6"],
    [{ others: ["127.0.0.1:1"] }, "others is"],
    [{ others: { a: "127.0.0.1:7101" } }, "expected a name that is not in peers"],
    [{ peers: { a: "127.0.0.1:7101" }, others: { b: "127.0.0.1:7101" } }, "others.b is"],
    [{ folder: undefined }, "folder is undefined"],
    [{ etcd: "127.0.0.1:2379" }, "etcd must be a URL"],
    [{ logFiles: 1 }, "logFiles is 1"],
  ])("with %j", async (wrong, message) => {
    await expect(runDaemon(puppet, { ...(await alone()), ...wrong })).rejects.toThrow(message);
  });

  test("if its port or its folder is taken, or the folder is another copy's", async () => {
    const [options, other] = [await alone(), await alone()];
    const { daemon } = await started(options);
    const failure = (changes: object) =>
      expect(runDaemon(puppet, { ...options, ...changes })).rejects;
    await failure({ folder: other.folder }).toThrow("the port is in use");
    await failure({ peers: other.peers }).toThrow("another daemon holds the folder");
    await daemon.stop();
    await failure({ host: "b", peers: await freePeers("b") }).toThrow("belongs to puppet on a");
    // The failures have left nothing open.
    await started(options);
    await started(other);
  });

  test("if create throws", async () => {
    const cause = new Error("no");
    const create = () => {
      throw cause;
    };
    await expect(runDaemon({ ...puppet, create }, await alone())).rejects.toMatchObject({
      message: expect.stringContaining("create: Error: no"),
      cause,
    });
  });
});

test("the handle has the types of the definition", () => {
  const use = async (options: RunDaemonOptions): Promise<number> => {
    const daemon = await runDaemon(puppet, options);
    // @ts-expect-error a wrong request
    daemon.request("1");
    return daemon.state.boot;
  };
  expect(use).toBeDefined();
});
