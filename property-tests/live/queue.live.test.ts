import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { cluster } from "../../check/cluster/index.js";
import { type CampaignSpec, QueueCampaign } from "../../check/queue/campaign.js";
import {
  OverflowRunner,
  QueueDatabase,
  QueueRunner,
  type QueueTask,
  QueueWorker,
} from "../../check/queue/index.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { type RunVerdict, THIS_THREAD, verdictOfCrash } from "../../sim/runs/index.js";
import { whyNot } from "./needs.js";
import { startPooler, startRelay } from "./postgres-front.js";
import { PostgresServer } from "./postgres-server.js";
import { Orrery, until } from "./program.js";

const reason = whyNot("postgres");
let server: PostgresServer;
const open: { close(): Promise<void> }[] = [];

beforeAll(async () => {
  if (reason === null) server = await PostgresServer.create();
});

async function closeAll(): Promise<void> {
  for (const one of open.splice(0).reverse()) await one.close();
}

afterEach(closeAll);

afterAll(async () => {
  if (reason === null) await server.remove();
});

const THIS = { version: "1.0.0", build: "aaaa" };
const OTHER = { version: "1.0.0", build: "bbbb" };
const never = new AbortController().signal;

async function connect(
  program = THIS,
  messages: string[] = [],
  url = server.url(),
): Promise<QueueDatabase> {
  const onConnection = (message: string) => messages.push(message);
  const database = await QueueDatabase.open({
    url,
    program,
    onConnection,
    signal: new AbortController().signal,
  });
  open.push(database);
  return database;
}

interface Task {
  readonly factor: number;
}

interface Product {
  readonly seed: number;
  readonly product: number;
}

/** Starts a worker that multiplies. Returns the seeds that it has judged, which grow. */
async function startWorker(program = THIS, messages: string[] = [], url = server.url()) {
  const database = await connect(program, messages, url);
  const seeds: number[] = [];
  const worker = await QueueWorker.start<Task>(database, {
    judge: async ({ task }, range) => {
      for (let seed = range.from; seed < range.from + range.seeds; seed++) {
        if (seed % 100 === 0) await sleep(10);
        if (range.signal.aborted) return;
        seeds.push(seed);
        range.onVerdict(seed, { seed, product: seed * task.factor });
      }
    },
    onSaved: () => {},
    onFailed: (why) => messages.push(why),
  });
  open.push(worker);
  return { seeds, worker };
}

const spec = (name: string, factor: number, seeds = 1_000): CampaignSpec => {
  return { name, task: { factor }, from: 1, seeds };
};

/** The verdicts of the seeds from 1 on. */
const products = (factor: number, seeds: number): Product[] =>
  Array.from({ length: seeds }, (_, i) => ({ seed: i + 1, product: (i + 1) * factor }));

async function collect(
  campaign: QueueCampaign<Product>,
  enough = Number.POSITIVE_INFINITY,
): Promise<Product[]> {
  const found: Product[] = [];
  for await (const verdict of campaign.verdicts(never)) {
    found.push(verdict);
    if (found.length === enough) break;
  }
  return found;
}

const live = test.skipIf(reason !== null);

live("two campaigns at once get each verdict once, in the order of the seeds", async () => {
  await startWorker();
  await startWorker();
  const database = await connect();
  const run = async (factor: number) => {
    const campaign = await QueueCampaign.start<Product>(database, spec("both", factor));
    const found = await collect(campaign);
    await campaign.close(true);
    return found;
  };
  const [twice, thrice] = await Promise.all([run(2), run(3)]);
  expect(twice).toEqual(products(2, 1_000));
  expect(thrice).toEqual(products(3, 1_000));
  expect(server.run("SELECT count(*) FROM orrery.campaign")).toBe("0");
});

live("an interrupted campaign continues with the verdicts that it has", async () => {
  const { seeds } = await startWorker();
  const database = await connect();
  const first = await QueueCampaign.start<Product>(database, spec("continued", 5));
  expect(first.resumed).toBe(0);
  await collect(first, 300);
  await first.close(false);
  const before = new Set(seeds);
  const second = await QueueCampaign.start<Product>(database, spec("continued", 5));
  expect(second.resumed).toBeGreaterThanOrEqual(300);
  expect(await collect(second)).toEqual(products(5, 1_000));
  await second.close(true);
  expect(before.size).toBeLessThan(1_000);
});

live("a campaign that another process continues ends with an error", async () => {
  const database = await connect();
  const first = await QueueCampaign.start<Product>(database, spec("taken", 7));
  const ended = expect(collect(first)).rejects.toThrow("another process has continued");
  const second = await QueueCampaign.start<Product>(database, spec("taken", 7));
  await ended;
  await startWorker();
  expect(await collect(second)).toEqual(products(7, 1_000));
  await first.close(false);
  await second.close(true);
});

live("a worker takes no seeds of another build, and knows who needs it", async () => {
  const { seeds, worker } = await startWorker(OTHER);
  const campaign = await QueueCampaign.start<Product>(await connect(), spec("foreign", 2, 50));
  const collected = collect(campaign);
  await until(10, "the foreign campaign", async () => (await worker.foreign()).length === 1);
  expect(await worker.foreign()).toMatchObject([{ name: "foreign", ...THIS }]);
  await startWorker(THIS);
  expect(await collected).toEqual(products(2, 50));
  expect(seeds).toEqual([]);
  await campaign.close(true);
});

live("a crash of the database costs time, and no verdict", async () => {
  const messages: string[] = [];
  await startWorker(THIS, messages);
  const campaign = await QueueCampaign.start<Product>(
    await connect(THIS, messages),
    spec("crash", 2, 20_000),
  );
  const collected = collect(campaign);
  await until(20, "verdicts", () => server.run("SELECT count(*) FROM orrery.verdict") !== "0");
  await server.kill();
  await until(20, "the lost connection", () => messages.some((text) => text.includes("lost")));
  await server.start();
  expect(await collected).toEqual(products(2, 20_000));
  expect(messages.at(-1)).toBe("connected again");
  await campaign.close(true);
});

live("a queue that cannot be opened says why, without the password", async () => {
  const reasonOf = (url: string) =>
    QueueDatabase.open({ url, program: THIS, onConnection: () => {}, signal: never }).then(
      () => "opened",
      (error: Error) => error.message,
    );
  server.run("CREATE ROLE reader LOGIN PASSWORD 'only-reads'");
  server.run("CREATE DATABASE readable");
  expect(await reasonOf(server.url("postgres", "orrery:wrong-one"))).toMatch(/Check user and/);
  expect(await reasonOf(server.url("postgres", "orrery:wrong-one"))).not.toContain("wrong-one");
  expect(await reasonOf(server.url("nowhere"))).toMatch(/"nowhere" does not exist.*createdb/);
  expect(await reasonOf(server.url("readable", "reader:only-reads"))).toMatch(/GRANT CREATE/);
});

live(
  "a killed worker's seeds are run by others, and the result is that of one machine",
  async () => {
    const check = [
      "check",
      "vote-twice",
      "--seeds",
      "60",
      "--workers",
      "1",
      "--keep-going",
      "--json",
    ];
    const queued = new Orrery(...check, "--queue", server.url());
    const killed = new Orrery("worker", server.url(), "--workers", "1");
    await killed.waitForMessage("checking seeds of vote-twice");
    await killed.end("SIGKILL");
    const other = new Orrery("worker", server.url(), "--workers", "1");
    expect(await queued.exit()).toBe(0);
    expect(await other.end("SIGINT")).toBe(0);
    const alone = new Orrery(...check);
    expect(await alone.exit()).toBe(0);
    expect(JSON.parse(queued.output)).toEqual(JSON.parse(alone.output));
    expect(JSON.parse(queued.output)).toMatchObject({ runs: 60 });
  },
);

live("a program and its properties run on a worker that has them all", async () => {
  const files = ["wrong", "properties"].map((name) => `scenarios/programs/lock/${name}.mjs`);
  const own = ["--program", files[0] ?? "", "--properties", files[1] ?? ""];
  own.push("--properties", "exclusive:enter,leave");
  const search = ["--seeds", "3", "--keep-going", "--no-shrink", "--json"];
  const queued = new Orrery("check", ...own, ...search, "--queue", server.url());
  const lacking = new Orrery("worker", server.url(), ...own.slice(0, 2));
  // A check that ends too early should say why, and not leave the worker waiting.
  const ended = queued.exit().then(() => queued.output + queued.errorOutput);
  expect(
    await Promise.race([
      lacking.waitForMessage("give this worker that file with --properties"),
      ended,
    ]),
  ).toBeUndefined();
  await lacking.end("SIGINT");
  const worker = new Orrery("worker", server.url(), ...own, "--workers", "1");
  expect(await queued.exit()).toBe(1);
  expect(JSON.parse(queued.output)).toMatchObject({
    runs: 3,
    violated: { kind: "always" },
  });
  expect(await worker.end("SIGINT")).toBe(0);
  expect(worker.output).toMatch(/wrong\.mjs: \d+ seeds checked here/);
});

test.skipIf(!IS_FULL || whyNot("databases") !== null).each([
  ["no", 1],
  ["always", 0],
])(
  "Redis with appendfsync %s gets the same verdicts from two workers as alone",
  async (sync, code) => {
    const folder = mkdtempSync(join(tmpdir(), "orrery-"));
    open.push({ close: async () => rmSync(folder, { recursive: true }) });
    const procfile = join(folder, "Procfile");
    writeFileSync(procfile, `db: redis-server --appendonly yes --appendfsync ${sync}\n`);
    const check = ["check", "--procfile", procfile, "--ports", "6379", "--date", "2027-01-16"];
    check.push("--write", "SET {key} {value}", "--read", "GET {key}");
    check.push("--seeds", "3", "--workers", "1", "--keep-going", "--no-shrink", "--json");
    const workers = [1, 2].map(
      () => new Orrery("worker", server.url(), "--procfile", procfile, "-w", "1"),
    );
    const queued = new Orrery(...check, "--queue", server.url());
    expect(await queued.exit(), queued.output + queued.errorOutput).toBe(code);
    for (const worker of workers) await worker.end("SIGINT");
    expect(workers.map(({ output }) => output).join()).toMatch(/seeds checked here/);
    // The check would run such seeds itself, and hide that the workers cannot.
    expect(queued.errorOutput).not.toContain("gave back");
    const alone = new Orrery(...check);
    expect(await alone.exit()).toBe(code);
    expect(JSON.parse(queued.output)).toEqual(JSON.parse(alone.output));
  },
);

describe.skipIf(!IS_FULL || whyNot("databases"))("a Compose file", () => {
  const { at, file } = scratch();
  const compose = (sync: string) =>
    `services:
  db:
    image: redis
    ports: ["6379:6379"]
    volumes: [data:/data, ./redis.conf:/redis.conf]
    command: [/redis.conf, --appendfsync, ${sync}]
volumes: { data: }`;

  /** Each machine has the project in a folder of its own. */
  function project(folder: string, sync: string): string {
    mkdirSync(at(folder), { recursive: true });
    file(`${folder}/compose.yaml`, compose(sync));
    file(`${folder}/redis.conf`, "appendonly yes\nprotected-mode no\ndir /data\n");
    const options = `compose: compose.yaml
image: redis=../redis.tar
write: SET {key} {value}
read: GET {key}
date: 2027-01-16`;
    return file(`${folder}/orrery.yaml`, options);
  }

  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const layers = [layerOfMachine("redis-server"), { "/data": { mode: 0o777 } }];
    await buildImage(at("redis.tar"), {
      name: "redis",
      layers,
      settings: { Entrypoint: ["redis-server"] },
    });
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("is checked without any worker", async () => {
    const options = project("check", "always");
    const check = new Orrery(
      "check",
      "--options",
      options,
      "--seeds",
      "2",
      "-w",
      "1",
      "--queue",
      server.url(),
    );
    expect(await check.exit(), check.output + check.errorOutput).toBe(0);
    expect(check.errorOutput).toContain("no worker runs these containers");
  });

  test("gets the verdict of a local check, although one worker is killed and one has other settings", async () => {
    const check = [
      "check",
      "--options",
      project("check", "always"),
      "--seeds",
      "4",
      "--whole-sweep",
    ];
    check.push("--workers", "1", "--json");
    const start = (folder: string, sync: string) =>
      new Orrery("worker", server.url(), "--options", project(folder, sync), "-w", "1");
    const [killed, wrong] = [start("killed", "always"), start("wrong", "everysec")];
    for (const worker of [killed, wrong]) await worker.waitForMessage("waiting for seeds");
    const queued = new Orrery(...check, "--queue", server.url());
    await wrong.waitForMessage("compose.yaml has other units than the options file of this worker");
    await wrong.end("SIGINT");
    await killed.waitForMessage("checking seeds of compose.yaml");
    await killed.end("SIGKILL");
    const other = start("other", "always");
    expect(await queued.exit(), queued.output + queued.errorOutput).toBe(0);
    await other.end("SIGINT");
    expect(other.output).toMatch(/seeds checked here/);
    expect(queued.errorOutput).not.toContain("gave back");
    const alone = new Orrery(...check);
    expect(await alone.exit()).toBe(0);
    expect(JSON.parse(queued.output)).toEqual(JSON.parse(alone.output));
    expect(JSON.parse(queued.output).sweep.faults).toBeGreaterThan(8);
  });
});

/** Runs a small campaign. */
async function multiply(url: string, name: string): Promise<Product[]> {
  const campaign = await QueueCampaign.start<Product>(
    await connect(THIS, [], url),
    spec(name, 2, 3),
  );
  const found = await collect(campaign);
  await campaign.close(true);
  return found;
}

live("a worker survives a lost connection at each step of its start", async () => {
  for (let cutAt = 1, isInStart = true; isInStart; cutAt++) {
    const relay = await startRelay(server.url(), cutAt);
    open.push(relay);
    await startWorker(THIS, [], relay.url);
    isInStart = relay.sent >= cutAt;
    expect(await multiply(server.url(), `cut ${cutAt}`)).toEqual(products(2, 3));
    await closeAll();
  }
});

test.skipIf(whyNot("pgbouncer") !== null)(
  "a campaign runs behind PgBouncer in session mode",
  async () => {
    const pooler = await startPooler(server.url());
    open.push(pooler);
    await startWorker(THIS, [], pooler.url);
    expect(await multiply(pooler.url, "pooled")).toEqual(products(2, 3));
    const wrong = Object.assign(new URL(pooler.url), { password: "wrong-one" }).href;
    await expect(connect(THIS, [], wrong)).rejects.toThrow("Check user and password");
  },
);

live("the options of a URL apply beside those of the queue", async () => {
  const url = `${server.url()}?options=-c%20statement_timeout%3D60s`;
  await startWorker(THIS, [], url);
  expect(await multiply(url, "options")).toEqual(products(2, 3));
  const database = await connect(THIS, [], url);
  expect(await database.query("SHOW statement_timeout")).toEqual([{ statement_timeout: "1min" }]);
});

live("a worker obeys SIGTERM when the database is down or silent", async () => {
  const relay = await startRelay(server.url());
  open.push(relay);
  const workers = [relay.url, server.url()].map((url) => new Orrery("worker", url, "-w", "1"));
  for (const worker of workers) await worker.waitForMessage("waiting for seeds");
  relay.freeze();
  await server.kill();
  await workers[1]?.waitForMessage("connection lost");
  const exits = await Promise.all(workers.map((worker) => worker.end("SIGTERM")));
  await server.start();
  expect(exits).toEqual([0, 0]);
});

live("a dropped schema ends a worker and a check with a message", async () => {
  const worker = new Orrery("worker", server.url(), "-w", "1");
  const check = new Orrery("check", "vote-twice", "--seeds", "1000000", "--queue", server.url());
  await worker.waitForMessage("checking seeds");
  // The statement can lose a deadlock against the worker.
  await until(10, "the dropped schema", () => {
    try {
      return server.run("DROP SCHEMA orrery CASCADE") !== "";
    } catch {
      return false;
    }
  });
  for (const command of [worker, check]) {
    expect(await command.exit()).toBe(2);
    expect(command.errorOutput).toMatch(/error E_CONNECT: /);
    expect(command.errorOutput).not.toMatch(/^ +at /m);
  }
});

/** Starts a check of two healthy seeds, with a worker that gives these verdicts without running them. */
async function checkWithWorker(verdictOn: (seed: number) => RunVerdict, ...flags: string[]) {
  const check = new Orrery(
    "check",
    "vote-twice",
    "--seeds",
    "2",
    "--queue",
    server.url(),
    ...flags,
  );
  await check.waitForMessage("waiting for workers");
  const [, version = "", build = ""] =
    /version (\S+) \(build (\w+)\)/.exec(check.errorOutput) ?? [];
  const worker = await QueueWorker.start(await connect({ version, build }), {
    judge: async (_campaign, { from, onVerdict }) => onVerdict(from, verdictOn(from)),
    onSaved: () => {},
    onFailed: () => {},
  });
  open.push(worker);
  return check;
}

live("a seed that crashes on a worker is judged by the check command", async () => {
  const check = await checkWithWorker(
    (seed) => verdictOfCrash(seed, "JS heap out of memory"),
    "--json",
  );
  expect(await check.exit()).toBe(0);
  expect(JSON.parse(check.output)).toMatchObject({ runs: 2 });
  expect(check.errorOutput).toContain("gave back seed 2 (JS heap out of memory)");
});

live("a failure that only a worker sees gives no verdict", async () => {
  const first = { kind: "invariant", name: "one-leader", detail: "two leaders", at: 1 } as const;
  const check = await checkWithWorker((seed) => ({
    ...verdictOfCrash(seed, ""),
    crash: null,
    first,
  }));
  const code = await check.exit();
  expect(check.output).toContain("seed 1 failed on a worker, but passes on this machine");
  expect(check.output).toContain("The worker reported: two leaders");
  expect(check.output).not.toContain("reproduce:");
  expect(code).toBe(3);
});

live("a check that begins again with another scenario gets the verdicts on that one", async () => {
  const worker = await QueueWorker.start<QueueTask>(await connect(), {
    judge: async ({ name }, { from, onVerdict }) =>
      onVerdict(from, { ...verdictOfCrash(from, ""), crash: null, failed: false, hash: name }),
    onSaved: () => {},
    onFailed: () => {},
  });
  open.push(worker);
  const options = { from: 1, seeds: 2, local: THIS_THREAD, signal: never, onNotice: () => {} };
  const runner = new QueueRunner(await connect(), options);
  // The runner closes its database.
  open.splice(-1, 1, runner);
  for (const name of ["first", "second"]) {
    const scenario = { ...cluster({ hosts: 1 }).scenario, name };
    const verdict = await runner.run({ scenario, seed: 1, plan: null, ends: "failure" });
    expect(verdict).toMatchObject({ seed: 1, hash: name });
  }
});

live(
  "runs beside the seeds go to a worker while this machine is busy, and come back from one that cannot run them",
  async () => {
    const verdictBy = (hash: string) => ({
      ...verdictOfCrash(1, ""),
      crash: null,
      failed: false,
      hash,
    });
    const worker = await QueueWorker.start<QueueTask>(await connect(), {
      threads: 2,
      judge: async ({ name }, { from, onVerdict }) => {
        if (name === "lacking") throw new Error("no such file");
        onVerdict(from, verdictBy("worker"));
      },
      onSaved: () => {},
      onFailed: () => {},
    });
    open.push(worker);
    let free = () => {};
    const busy = new Promise<void>((resume) => {
      free = resume;
    });
    const local = { size: 1, run: () => busy.then(() => verdictBy("local")) };
    const runner = new OverflowRunner(await connect(), local, () => {});
    open.push({ close: async () => runner.close() });
    await until(10, "the threads of the worker", () => runner.size >= 3);
    const run = async (name: string) => {
      const scenario = { ...cluster({ hosts: 1 }).scenario, name };
      return (await runner.run({ scenario, seed: 1, plan: null, ends: "failure" })).hash;
    };
    const [first, lacking] = [run("first"), run("lacking")];
    expect(await run("third")).toBe("worker");
    free();
    expect([await first, await lacking]).toEqual(["local", "local"]);
  },
);
