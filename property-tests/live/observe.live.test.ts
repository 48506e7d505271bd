import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { EtcdV2Client, EtcdV3Client } from "../../adapters/clients/etcd/index.js";
import { EtcdGrpcClient } from "../../adapters/clients/etcd/testing/grpc-client.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { EtcdServer } from "./etcd-server.js";
import { whyNot } from "./needs.js";
import { Orrery, readLog, rederiveFile, until } from "./program.js";

const reason = whyNot("etcd");
let etcd: EtcdServer;
let client: EtcdV3Client;
let writer: EtcdGrpcClient;
let folder: string;

beforeAll(async () => {
  if (reason !== null) return;
  etcd = await EtcdServer.create();
  client = new EtcdV3Client({ endpoints: [etcd.url] });
  writer = new EtcdGrpcClient(new URL(etcd.url).host);
  folder = mkdtempSync(join(tmpdir(), "orrery-observe-"));
});

afterAll(async () => {
  if (reason !== null) return;
  client.close();
  writer.close();
  await etcd.remove();
  rmSync(folder, { recursive: true, force: true });
});

/** A put or delete, as sent or as observed: revision, key, and value or null. */
type Change = readonly [number, string, string | null];

/** Sends one put or delete. Repeats it if its outcome is unknown. */
async function change(key: string, value: string | null): Promise<Change> {
  for (;;) {
    const done = await writer.call(
      value === null ? { op: "kv-delete-range", key } : { op: "kv-put", key, value },
    );
    if (done.ok) return [done.header.revision, key, value];
    if ("code" in done && done.code !== "Unavailable") throw new Error(done.message);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Sends 3 puts and then a delete for each of many keys, 16 at a time. Returns the acknowledged changes. */
async function drive(
  prefix: string,
  count: number,
  middle: () => Promise<void>,
): Promise<Map<string, (string | null)[]>> {
  const made = new Map<string, (string | null)[]>();
  let next = 0;
  let halfway: Promise<void> | null = null;
  const worker = async (): Promise<void> => {
    for (let i = next++; i < count; i = next++) {
      if (i === Math.floor(count / 2)) halfway = middle();
      const key = `${prefix}${i}`;
      const values = [`${i}a`, `${i}b`, `${i}c`, null];
      for (const value of values) await change(key, value);
      made.set(key, values);
    }
  };
  await Promise.all(Array.from({ length: 16 }, worker));
  await halfway;
  return made;
}

function changesOf(records: readonly LogRecord[]): Change[] {
  return records.flatMap(({ kind, data }): Change[] => {
    const { key, revision, value } = data as { key: string; revision: number; value?: string };
    if (kind === "observed.put") return [[revision, key, value ?? ""]];
    return kind === "observed.delete" ? [[revision, key, null]] : [];
  });
}

/** All changes in etcd's history, read one revision at a time. */
async function history(prefix: string, from: number, to: number): Promise<Change[]> {
  return new Promise((resolve, reject) => {
    const changes: Change[] = [];
    const watch = client.watch(
      {
        key: Buffer.from(prefix),
        range_end: Buffer.from(prefix.replace(/\/$/, "0")),
        start_revision: String(from),
      },
      {
        response: ({ events }) => {
          for (const { type, kv } of events) {
            const value = type === "PUT" ? kv.value.toString() : null;
            changes.push([Number(kv.mod_revision), kv.key.toString(), value]);
          }
          if ((changes.at(-1)?.[0] ?? 0) < to) return;
          watch.cancel();
          resolve(changes);
        },
        ended: reject,
      },
    );
  });
}

test.skipIf(reason !== null)(
  "10,000 puts and deletes are recorded once and in order, across a kill -9 of etcd",
  async () => {
    const out = join(folder, "ten-thousand.orlog");
    const first = (await change("/told/first", "0"))[0];
    const orrery = new Orrery("observe", "--etcd", etcd.url, "--prefix", "/told/", "--out", out);
    await orrery.waitForMessage("watching");
    await until(
      20,
      "the first change in the log",
      () => changesOf(readLog(out).records).length === 1,
    );
    const made = await drive("/told/", 2_500, async () => {
      await etcd.kill();
      await etcd.start();
    });
    const last = (await change("/told/last", "1"))[0];
    await until(60, "the last change in the log", () =>
      changesOf(readLog(out).records).some(([revision]) => revision === last),
    );
    expect(await orrery.end("SIGINT")).toBe(0);

    const { records, end } = readLog(out);
    const recorded = changesOf(records);
    expect(recorded).toEqual(await history("/told/", first, last));
    expect(made.size).toBe(2_500);
    for (const [key, values] of made) {
      const mine = recorded.filter((one) => one[1] === key).map((one) => one[2]);
      // A write that was repeated because its response was lost may be there twice.
      expect(mine.filter((value, index) => value !== mine[index - 1])).toEqual(values);
    }
    expect(recorded.length).toBeGreaterThanOrEqual(10_002);
    expect(records.filter(({ kind }) => kind === "observe.lost").length).toBeGreaterThan(0);
    expect(records.filter(({ kind }) => kind === "observe.gap")).toEqual([]);
    expect(end).toBe("ended");
    expect(rederiveFile(out)).toMatchObject({ ok: true });
  },
);

test.skipIf(reason !== null)(
  "an observer that was killed resumes its log without missing a change",
  async () => {
    const out = join(folder, "killed.orlog");
    const flags = ["observe", "--etcd", etcd.url, "--prefix", "/killed/", "--out", out];
    const first = (await change("/killed/a", "1"))[0];
    const before = new Orrery(...flags);
    await before.waitForMessage("watching");
    await change("/killed/b", "2");
    await until(20, "b in the log", () => changesOf(readLog(out).records).length === 2);
    await before.end("SIGKILL");
    await change("/killed/a", null);
    const last = (await change("/killed/c", "3"))[0];
    const after = new Orrery(...flags);
    await until(20, "c in the log", () => changesOf(readLog(out).records).length === 4);
    expect(await after.end("SIGINT")).toBe(0);
    const { records, end } = readLog(out);
    expect(changesOf(records)).toEqual(await history("/killed/", first, last));
    expect(end).toBe("ended");
    expect(rederiveFile(out)).toMatchObject({ ok: true });
  },
);

test.skipIf(reason !== null)(
  "changes that etcd compacted while the observer was down are reported as a gap, and the keys are compared",
  async () => {
    const out = join(folder, "gap.orlog");
    const flags = ["observe", "--etcd", etcd.url, "--prefix", "/gap/", "--out", out];
    await change("/gap/stays", "1");
    const known = (await change("/gap/goes", "1"))[0];
    const before = new Orrery(...flags);
    await before.waitForMessage("watching");
    // The v2 and the v3 keys are observed apart, so the first message may be about the others.
    await until(20, "both keys in the log", () => changesOf(readLog(out).records).length === 2);
    await before.end("SIGKILL");
    await change("/gap/goes", null);
    const last = (await change("/gap/new", "2"))[0];
    expect((await writer.call({ op: "kv-compact", revision: last })).ok).toBe(true);
    const after = new Orrery(...flags);
    await after.waitForMessage("are missing");
    await until(20, "both changes in the log", () => changesOf(readLog(out).records).length === 4);
    expect(await after.end("SIGINT")).toBe(0);
    const { records } = readLog(out);
    const gaps = records.filter(({ kind }) => kind === "observe.gap").map(({ data }) => data);
    expect(gaps).toEqual([{ reason: "compacted", from: known + 1, to: last - 1 }]);
    expect(changesOf(records).slice(2)).toEqual([
      [last, "/gap/new", "2"],
      [last, "/gap/goes", null],
    ]);
    expect(rederiveFile(out)).toMatchObject({ ok: true });
  },
);

test.skipIf(reason !== null)(
  "a frozen etcd, whose TCP connections stay open, counts as lost until it responds again",
  async () => {
    const out = join(folder, "frozen.orlog");
    const first = (await change("/frozen/a", "1"))[0];
    const orrery = new Orrery("observe", "--etcd", etcd.url, "--prefix", "/frozen/", "--out", out);
    await orrery.waitForMessage("watching");
    await until(20, "a in the log", () => changesOf(readLog(out).records).length === 1);
    etcd.freeze(true);
    await orrery.waitForMessage("lost", 60);
    etcd.freeze(false);
    const last = (await change("/frozen/b", "2"))[0];
    await until(60, "b in the log", () => changesOf(readLog(out).records).length === 2);
    expect(await orrery.end("SIGINT")).toBe(0);
    const { records } = readLog(out);
    expect(changesOf(records)).toEqual(await history("/frozen/", first, last));
    expect(records.filter(({ kind }) => kind === "observe.gap")).toEqual([]);
  },
);

test.skipIf(reason !== null)(
  "if etcd never responds, the observer prints a diagnostic and exits with code 2 after its timeout",
  async () => {
    const out = join(folder, "nobody.orlog");
    const orrery = new Orrery(
      "observe",
      "--etcd",
      "http://127.0.0.1:9",
      "--start-timeout",
      "1s",
      "--out",
      out,
    );
    expect(await orrery.exit()).toBe(2);
    expect(orrery.errorOutput).toContain("E_CONNECT");
    expect(orrery.errorOutput).toContain("within 1 s");
  },
);

test.skipIf(reason !== null)(
  "a recording is private, has no secret values, keeps them out when it is continued, and verifies",
  async () => {
    const out = join(folder, "secrets.orlog");
    const v2 = new EtcdV2Client({ endpoints: [etcd.url] });
    const write = async (round: number): Promise<void> => {
      for (const key of ["/s/secrets/default/db", "/s/token", "/s/plain"]) {
        const value = `${key === "/s/plain" ? "public" : "hunter"}${round}`;
        await change(key, value);
        await v2.ask({ op: "put", key, value }, 5_000_000);
      }
    };
    const flags = ["observe", "--etcd", etcd.url, "--prefix", "/s/", "--out", out, "--json"];
    await write(0);
    for (const [round, more] of [
      [1, ["--secret", "/s/tok"]],
      [2, []],
    ] as const) {
      const orrery = new Orrery(...flags, ...more);
      await until(30, "both APIs", () => orrery.errorOutput.split("connected to").length === 3);
      await write(round);
      await until(30, "the puts", () => orrery.output.split(`public${round}","rev`).length >= 3);
      expect(await orrery.end("SIGINT")).toBe(0);
      expect(orrery.output).not.toContain("hunter");
    }
    v2.close();
    expect(readFileSync(out, "utf8")).not.toContain("hunter");
    expect(readFileSync(out, "utf8")).toMatch(/"key":"\/s\/token","value":"","hmac":"\w{32}"/);
    expect(statSync(out).mode & 0o777).toBe(0o600);
    expect(rederiveFile(out)).toMatchObject({ ok: true });
    const late = new Orrery(...flags, "--secret", "/s/plain");
    expect(await late.exit()).toBe(2);
    expect(late.errorOutput).toContain("may already have");
  },
);

test.skipIf(reason !== null)(
  "TLS to an address takes ETCDCTL_CACERT, prints no warning, and checks the address",
  async () => {
    const [key, cert] = [join(folder, "key.pem"), join(folder, "cert.pem")];
    const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=etcd";
    const names = ["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert];
    execFileSync("openssl", [...request.split(" "), ...names], { stdio: "ignore" });
    const tls = {
      key: readFileSync(key),
      cert: readFileSync(cert),
      ALPNProtocols: ["h2", "http/1.1"],
    };
    vi.stubEnv("ETCDCTL_CACERT", cert);
    for (const [address, code] of [
      ["127.0.0.1", 0],
      ["127.0.0.2", 2],
    ] as const) {
      const front = createServer(tls, (socket) => {
        pipeline(socket, connect(Number(new URL(etcd.url).port), "127.0.0.1"), socket, () => {});
      });
      await once(front.listen(0, address), "listening");
      const url = `https://${address}:${Object(front.address()).port}`;
      const out = join(folder, `${address}.orlog`);
      const limit = code === 0 ? [] : ["--start-timeout", "1s"];
      const orrery = new Orrery(
        "observe",
        "--etcd",
        url,
        "--prefix",
        "none",
        "--out",
        out,
        ...limit,
      );
      await orrery.waitForMessage(code === 0 ? "watching for changes" : "E_CONNECT");
      expect(await (code === 0 ? orrery.end("SIGINT") : orrery.exit())).toBe(code);
      expect(orrery.errorOutput).not.toContain("DEP0123");
      front.close();
    }
    vi.unstubAllEnvs();
  },
);

// Last, because it locks this etcd.
test.skipIf(reason !== null)("if v3 is denied and v2 answers, the exit code is 2", async () => {
  for (const words of ["user add root:word", "user grant-role root root", "auth enable"]) {
    execFileSync("etcdctl", ["--endpoints", etcd.url, ...words.split(" ")], { stdio: "ignore" });
  }
  const out = join(folder, "denied.orlog");
  const orrery = new Orrery("observe", "--etcd", etcd.url, "--start-timeout", "2s", "--out", out);
  await orrery.waitForMessage("E_CONNECT");
  await orrery.waitForMessage("v2: connected");
  expect(await orrery.end("SIGINT")).toBe(2);
});
