import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import {
  type StartedService,
  startUpdateService,
} from "../../adapters/update-service/testing/process.js";
import {
  checkIn,
  GROUP,
  publish,
  scriptFor,
} from "../../adapters/update-service/testing/served.js";
import { whyNot } from "./needs.js";
import { startPooler, startRelay } from "./postgres-front.js";
import { PostgresServer } from "./postgres-server.js";
import { Orrery, until } from "./program.js";

const root = mkdtempSync(join(tmpdir(), "orrery-database-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const PASSWORD = "only-for-tests";

async function start(data: string, flags: readonly string[] = [], node: readonly string[] = []) {
  const service = await startUpdateService(
    [process.execPath, ...node, inject("program")],
    data,
    ...flags,
  );
  onTestFinished(async () => void (await service.stop("SIGKILL")));
  return service;
}

async function run(...words: readonly string[]) {
  const command = new Orrery(...words);
  const code = await command.exit();
  const text = command.output + command.errorOutput;
  expect(text).not.toContain(PASSWORD);
  return { code, text: text.trim() };
}

const failure = (text: string) => ({ code: 2, text: expect.stringContaining(text) });

const serves = ({ url }: StartedService) =>
  until(10, "a takeover", async () => (await send(url, "GET /health")).status === 200);

/** Starts a service with a running rollout, of which the host a has a grant. */
async function withRollout(data: string, flags: readonly string[] = []) {
  const service = await start(data, flags);
  await publish(scriptFor(service.url, service.token), "2.0.0");
  expect(await checkIn(service, "a")).toContain("<manifest");
  return service;
}

/** Returns the status of the first rollout, and resumes it if it is paused. */
async function statusOf({ url }: StartedService, token: string): Promise<string> {
  const { api } = scriptFor(url, token);
  const { status } = await api("GET /api/rollouts/1");
  if (status === "paused") await api("POST /api/rollouts/1/resume");
  return status;
}

async function statusAtStart(
  data: string,
  token: string,
  ...flags: readonly string[]
): Promise<string> {
  const service = await start(data, flags);
  return statusOf(service, token).finally(() => service.stop("SIGKILL"));
}

describe.skipIf(whyNot("postgres") !== null)("an update service on PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.create();
    server.run(`CREATE USER plain PASSWORD '${PASSWORD}'`);
  });
  afterAll(() => server.remove());

  /** Its user is no superuser. */
  function database(name: string): string {
    server.run(`CREATE DATABASE ${name} OWNER plain`);
    return server.url(name, `plain:${PASSWORD}`);
  }

  test("a standby refuses all but its metrics, and takes over from a frozen process, though its clock is a day ahead", async () => {
    const url = database("standby");
    const first = await withRollout(url);
    const ahead = "data:text/javascript,const{now}=Date;Date.now=()=>now()+864e5";
    const second = await start(url.replace("postgres:", "postgresql:"), [], ["--import", ahead]);
    const { token } = first;
    for (const line of ["GET /health", "GET /api/apps", "GET /ui/overview"])
      expect(await send(second.url, line, { token })).toMatchObject({
        status: 503,
        text: expect.stringContaining("standby"),
      });
    const metrics = (await send(second.url, "GET /metrics")).text;
    expect(metrics.match(/^orrery_update_(writable|hosts_max) .*/gm)).toEqual([
      "orrery_update_writable 0",
    ]);
    expect(await run("update-service", "--data", url, "--listen", "0", "--restored")).toEqual(
      failure("has the lock"),
    );
    first.child.kill("SIGSTOP");
    await serves(second);
    expect(await statusOf(second, token)).toBe("running");
    const added = await scriptFor(second.url, token).api("POST /api/apps", { name: "new" });
    expect(Math.abs(Date.parse(added.created_ts) - Date.now())).toBeLessThan(60_000);
    expect(await second.stop()).toBe(0);
    expect(first.output() + second.output()).not.toContain(PASSWORD);
  });

  test("of processes that start together on an empty database, one serves and prints the token", async () => {
    const url = database("together");
    const services = await Promise.all([1, 2, 3].map(() => start(url)));
    const told = await Promise.all(
      services.map(
        async ({ url, token }) => `${(await send(url, "GET /health")).status} ${token !== ""}`,
      ),
    );
    expect(told.sort()).toEqual(["200 true", "503 false", "503 false"]);
  });

  test("/health is 503 if the connection breaks while it waits, also after the log has begun a new file", async () => {
    const relay = await startRelay(database("turned"));
    onTestFinished(() => relay.close());
    const service = await withRollout(relay.url, ["--snapshot-after", "1"]);
    // The file turns only when no snapshot is being saved. The pauses give that order; if one is too short, the test still passes.
    await sleep(300);
    relay.freeze();
    const health = send(service.url, "GET /health");
    await sleep(100);
    const check = checkIn(service, "b");
    await sleep(100);
    relay.reset();
    expect(await health).toMatchObject({ status: 503, text: expect.stringContaining("standby") });
    expect(await check).toContain("standby");
  });

  // A session that is ended fails anyway. Here it lives on, as behind a pooler that connects again.
  test("a process whose term is over answers and writes nothing, though it still has its connection", async () => {
    const service = await withRollout(database("fence"));
    const { url, token } = service;
    const asks = [
      () => send(url, "GET /api/apps", { token }).then(({ text }) => text),
      () => checkIn(service, "a"),
      () => checkIn(service, "refused"),
    ];
    for (const ask of asks) {
      server.run("UPDATE orrery_updates.service SET term = term + 1", "fence");
      expect(await ask()).toContain("its term is over");
      await serves(service);
    }
    expect((await send(url, `GET ${GROUP}/instances/refused`, { token })).status).toBe(404);
  });

  test("tokens apply at once, and a service whose tokens are all revoked prints no new one", async () => {
    const url = database("tokens");
    const tokens = (...words: string[]) => run("update-service", "token", ...words, "--data", url);
    expect(await tokens("list")).toEqual(failure("no service in postgres://plain@"));
    const service = await start(url);
    const token = (await tokens("add", "bea")).text;
    const status = async () => (await send(service.url, "GET /api/apps", { token })).status;
    expect(await status()).toBe(200);
    expect(await tokens("add", "bea")).toEqual(failure("which has a token"));
    expect((await tokens("list")).text).toMatch(/^admin .* admin\nviewer .* bea$/);
    for (const name of ["bea", "admin"]) await tokens("revoke", name);
    expect(await status()).toBe(401);
    await service.stop();
    expect((await start(url)).token).toBe("");
    expect(await run("update-service", "--data", url.replace("@", "-wrong@"))).toEqual(
      failure("password authentication failed"),
    );
  });

  test("a restored dump pauses the rollouts once, and a vacuum or a restart of the database pauses nothing", async () => {
    const url = database("dumped");
    const service = await withRollout(url);
    const { token } = service;
    const dump = join(root, "dump");
    server.tool("pg_dump", "--format=custom", "--file", dump, url);
    server.run("VACUUM (FULL, FREEZE)", "dumped");
    await server.kill();
    await server.start();
    await serves(service);
    expect(await statusOf(service, token)).toBe("running");
    // This happens under the running service, within one term.
    server.tool("pg_dump", "--format=custom", "--file", dump, url);
    await publish(scriptFor(service.url, token), "3.0.0");
    server.tool("pg_restore", "--clean", "--single-transaction", "--dbname", url, dump);
    await serves(service);
    expect(await statusOf(service, token)).toBe("paused");
    const other = database("restored");
    server.tool("pg_restore", "--dbname", other, dump);
    expect([await statusAtStart(other, token), await statusAtStart(other, token)]).toEqual([
      "paused",
      "running",
    ]);
    expect([
      await statusAtStart(other, token, "--restored"),
      await statusAtStart(other, token),
    ]).toEqual(["paused", "running"]);
  });

  test("a process that sees its database lose commits pauses the rollouts", async () => {
    const service = await withRollout(database("rewound"));
    server.run("UPDATE orrery_updates.service SET beat = 0", "rewound");
    await serves(service);
    expect(await statusOf(service, service.token)).toBe("paused");
  });

  test("data goes from a folder to a database and back, and only a backup pauses", async () => {
    const [url, from, to, backup] = [
      database("copied"),
      join(root, "from"),
      join(root, "to"),
      join(root, "backup"),
    ];
    const copy = (...words: string[]) => run("update-service", "copy", ...words);
    const first = await withRollout(from);
    const { token } = first;
    expect(await copy(from, url)).toEqual(failure("a service that runs"));
    await first.stop("SIGKILL");
    expect((await copy(from, url)).code).toBe(0);
    expect(await copy(from, url)).toEqual(failure("an empty target"));
    const second = await start(url);
    expect(await statusOf(second, token)).toBe("running");
    expect(await copy(url, to)).toEqual(failure("a service that runs"));
    expect((await copy(url, backup, "--backup")).code).toBe(0);
    await second.stop();
    expect((await copy(url, to)).code).toBe(0);
    for (const file of readdirSync(join(to, "log")))
      expect((await run("verify", join(to, "log", file))).code).toBe(0);
    expect((await run("explain", backup)).text).toContain("2.0.0");
    expect([await statusAtStart(to, token), await statusAtStart(backup, token)]).toEqual([
      "running",
      "paused",
    ]);
    server.run("UPDATE orrery_updates.service SET is_unfinished_copy = true", "copied");
    expect(await run("update-service", "--data", url, "--listen", "0")).toEqual(
      failure("an unfinished copy"),
    );
    expect((await copy(to, url)).code).toBe(0);
    const { url: last } = await start(url);
    expect(await scriptFor(last, token).api(`GET ${GROUP}/instances/a`)).toMatchObject({
      application: { status: 2 },
    });
  });

  test("payloads come from --payloads, and a process that lacks it says so", async () => {
    const [url, payloads] = [database("payloads"), join(root, "payloads")];
    const first = await start(url, ["--payloads", payloads]);
    writeFileSync(join(payloads, "update.gz"), "2.0.0");
    await publish(scriptFor(first.url, first.token), "2.0.0", {
      url: "/payloads/",
      size: "5",
      extra_files: [],
    });
    expect((await send(first.url, "GET /payloads/update.gz")).text).toBe("2.0.0");
    const standby = await start(url, ["--payloads", payloads]);
    expect((await send(standby.url, "GET /payloads/update.gz")).text).toBe("2.0.0");
    await standby.stop();
    const second = await start(url);
    await first.stop();
    await until(10, "the warning", () => second.output().includes("Start it with --payloads"));
    expect(first.output()).not.toContain("--payloads");
    expect(await checkIn(second, "a")).toContain("noupdate");
  });

  test("a URL that means something else to psql is refused with the cause, or gets a warning", async () => {
    const url = database("urls");
    const open = (data: string) => run("update-service", "token", "list", "--data", data);
    expect(await open(`${url}?sslmode=prefer`)).toEqual(failure("never falls back to plain text"));
    expect(await open(url.replace("@", "@127.0.0.1:1,"))).toEqual(failure("several hosts"));
    expect(await open(`${url}?dbname=other`)).toEqual(failure("ignores dbname"));
  });

  test.skipIf(whyNot("pgbouncer") !== null)(
    "a pooler in transaction mode is refused, and the leader serves on",
    async () => {
      const url = database("transactions");
      const leader = await start(url);
      const pooler = await startPooler(url, "transaction");
      onTestFinished(pooler.close);
      expect(await run("update-service", "--data", pooler.url, "--listen", "0")).toEqual(
        failure("a pooler in transaction mode"),
      );
      expect((await send(leader.url, "GET /health")).status).toBe(200);
    },
  );

  test("a folder in format 1 moves into a database, and nothing is paused", async () => {
    const [url, from] = [database("old"), join(root, "old")];
    cpSync(
      fileURLToPath(new URL("../../adapters/update-service/testing/format-1", import.meta.url)),
      from,
      { recursive: true },
    );
    expect((await run("update-service", "copy", from, url)).code).toBe(0);
    const service = await start(url);
    expect(await scriptFor(service.url, service.token).api("GET /api/rollouts/2")).toMatchObject({
      status: "running",
    });
  });

  test.skipIf(whyNot("pgbouncer") !== null)(
    "behind PgBouncer, old files are deleted, and the log makes up for a damaged snapshot",
    async () => {
      const pooler = await startPooler(database("pruned"));
      onTestFinished(pooler.close);
      const service = await withRollout(pooler.url, ["--keep", "1KB", "--snapshot-after", "5"]);
      const sql = (statement: string) =>
        server.run(statement.replaceAll("FILE", "orrery_updates.file"), "pruned");
      let host = 0;
      await until(10, "pruning", async () => {
        await checkIn(service, `host-${host++}`);
        return Number(sql("SELECT min(number) FROM FILE")) > 2;
      });
      await service.stop();
      expect(sql("SELECT count(*) FROM FILE WHERE part = 'snapshots'")).toBe("2");
      sql("UPDATE FILE SET bytes = 'x' WHERE number = (SELECT max(number) FROM FILE)");
      const next = await start(pooler.url);
      await serves(next);
      expect(next.output()).toContain("is damaged. The log was read instead");
      expect(await statusOf(next, service.token)).toBe("running");
    },
  );
});
