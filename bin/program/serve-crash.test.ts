import { expect, test } from "vitest";
import { EtcdGrpcClient } from "../../adapters/clients/etcd/testing/grpc-client.js";
import { openLog } from "../../adapters/files/orlog/index.js";
import { reservePorts } from "../../adapters/protocols/etcd/index.js";
import { runs } from "../../core/kernel/testing/sample.js";
import { scratch, start } from "../testing/program.js";

/** Crashes to test. CI tests a few; `ORRERY_KILLS=100` is the full test. */
const KILLS = Number(process.env.ORRERY_KILLS ?? runs(2));

const CLIENTS = 8;
/** Replies before the crash: another number each time. */
const REPLIES = [25, 60, 100, 7, 43];

const { at } = scratch();

/** A served cluster of the program, with its log. */
async function serve(log: string) {
  const [port = 0] = await reservePorts([0]);
  const control = `${log}.sock`;
  const flags = [
    "--port",
    String(port),
    "--fleet-port",
    "0",
    "--socket",
    control,
    "--out",
    log,
    "-q",
  ];
  const { child, ended } = start("serve", "scenarios/serve-three.yaml", "--speed", "5", ...flags);
  const client = new EtcdGrpcClient(`127.0.0.1:${port}`);
  for (;;) {
    const reply = await client.call({ op: "kv-put", key: "first", value: "" });
    if (reply.ok) return { child, ended, client };
    if (child.exitCode !== null) throw new Error((await ended).err);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Keys of all puts in a log, whether or not it has an end. */
function keysIn(path: string): ReadonlySet<string> {
  const opened = openLog(path);
  if (!opened.ok) throw new Error(JSON.stringify(opened.diagnostics));
  const keys = new Set<string>();
  for (const { kind, data } of opened.value.records()) {
    const [, key] = /"op":"kv-put","key":"([^"]*)"/.exec(JSON.stringify(data)) ?? [];
    if (kind === "outside.packet" && key !== undefined) keys.add(key);
  }
  opened.value.close();
  return keys;
}

test(
  "a crash of serve --out loses no put that was replied to",
  async () => {
    for (let kill = 0; kill < KILLS; kill++) {
      const log = at(`crash-${kill}.orlog`);
      const { child, ended, client } = await serve(log);
      const replied: string[] = [];
      const enough = REPLIES[kill % REPLIES.length] ?? 25;
      const load = Array.from({ length: CLIENTS }, async (_, who) => {
        for (let n = 0; ; n++) {
          const key = `${who}-${n}`;
          const reply = await client.call({ op: "kv-put", key, value: "x" });
          if (!reply.ok) return;
          replied.push(key);
          if (replied.length >= enough) child.kill("SIGKILL");
        }
      });
      await Promise.all([...load, ended]);
      client.close();
      const keys = keysIn(log);
      expect(replied.filter((key) => !keys.has(key))).toEqual([]);
      expect(replied.length).toBeGreaterThanOrEqual(enough);
    }
  },
  60_000 * (1 + KILLS),
);

test("a closed terminal ends serve in good order, with a complete log", async () => {
  const log = at("hangup.orlog");
  const { child, ended, client } = await serve(log);
  client.close();
  child.kill("SIGHUP");
  expect(await ended).toMatchObject({ code: 0, err: "" });
  const opened = openLog(log);
  expect(opened.ok && opened.value.verify().kind).toBe("ended");
});
