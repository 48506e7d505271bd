import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type AnyDaemon, type DaemonEffect, defineDaemon } from "../../core/host/index.js";
import type { EtcdReply } from "../../core/models/etcd/index.js";
import { EtcdServer } from "../../property-tests/live/etcd-server.js";
import { openLog } from "../files/orlog/index.js";
import { Rederiver } from "../live/index.js";
import { daemonMachine, runDaemon } from "./index.js";
import { freePeers, until } from "./testing/loopback.js";

const caller = defineDaemon<Record<number, EtcdReply>, never, never, DaemonEffect>({
  program: "caller",
  create: () => ({}),
  step(replies, stimulus, _now, { effects }) {
    if (stimulus.kind === "request") effects.push(stimulus.request);
    if (stimulus.kind === "etcd-reply") replies[stimulus.id] = stimulus.reply;
  },
});

test("a daemon writes, watches, cancels and times out on a real etcd, and its log repeats", async () => {
  const etcd = await EtcdServer.create();
  onTestFinished(() => etcd.remove());
  const folder = mkdtempSync(join(tmpdir(), "orrery-daemon-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const peers = await freePeers("a");
  const daemon = await runDaemon(caller, { host: "a", peers, folder, etcd: etcd.url });
  onTestFinished(daemon.stop);
  const watch = { op: "watch", key: "/lock", waitIndex: 1 } as const;
  const put = { op: "put", key: "/lock", value: "a", ttl: 60, prevExist: false } as const;
  daemon.request({ kind: "etcd-call", id: 1, request: watch });
  daemon.request({ kind: "etcd-call", id: 2, request: watch });
  daemon.request({ kind: "etcd-cancel", id: 2 });
  daemon.request({ kind: "etcd-call", id: 3, request: watch, timeout: 50_000 });
  await until(() => 3 in daemon.state);
  daemon.request({ kind: "etcd-call", id: 4, request: put });
  await until(() => 1 in daemon.state && 4 in daemon.state);
  daemon.request({ kind: "etcd-call", id: 5, request: put });
  daemon.request({ kind: "etcd-call", id: 6, request: { op: "get", key: "/missing" } });
  await until(() => 5 in daemon.state && 6 in daemon.state);
  await daemon.stop();
  expect(Object.keys(daemon.state)).toEqual(["1", "3", "4", "5", "6"]);
  expect(daemon.state).toMatchObject({
    1: { ok: true, node: { value: "a" } },
    3: { unreachable: "timeout" },
    4: { ok: true, action: "create" },
    5: { errorCode: 105 },
    6: { errorCode: 100 },
  });
  const log = openLog(daemon.log);
  const rederiver = new Rederiver(new Map([["daemon", daemonMachine(caller as AnyDaemon)]]));
  expect(log.ok && rederiver.pushAll(log.value.records())).toMatchObject({ ok: true });
});

test("an etcd without the v2 API is refused at the start, or at its first reply if it was down", async () => {
  const etcd = await EtcdServer.create({ v2: false });
  onTestFinished(() => etcd.remove());
  const folder = mkdtempSync(join(tmpdir(), "orrery-daemon-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const options = { host: "a", peers: await freePeers("a"), folder, etcd: etcd.url };
  const refusal = `etcd at ${etcd.url} has no v2 API`;
  await expect(runDaemon(caller, options)).rejects.toThrow(refusal);
  await etcd.kill();
  const daemon = await runDaemon(caller, options);
  onTestFinished(daemon.stop);
  await etcd.start();
  daemon.request({ kind: "etcd-call", id: 1, request: { op: "get", key: "/lock" } });
  await expect(daemon.ended).rejects.toThrow(refusal);
  expect(daemon.state).toEqual({});
});
