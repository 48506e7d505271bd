/** What the three members of etcd cost without Orrery, for about the work of a seed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { usage } from "../sim/programs/native/testing/usage.js";
import { SERVERS } from "./servers.js";

const { lines, workload } = SERVERS["three etcd members"];
/** 70 s in all. */
const RUN = { startMs: 5_000, writes: 200, pauseMs: 325 } as const;

/** Each request has a connection of its own, as in a seed. */
async function post(port: number | undefined, call: string, body: object): Promise<void> {
  const reply = await fetch(`http://127.0.0.1:${port}/v3/kv/${call}`, {
    method: "POST",
    headers: { connection: "close" },
    body: JSON.stringify(body),
  });
  const text = await reply.text();
  if (!reply.ok) throw new Error(`the real etcd has answered ${reply.status} ${text}`);
}

/** The CPU time of the members and their client, which reads each write back. There are no faults. */
export async function realEtcdSeconds(): Promise<number> {
  const cwd = mkdtempSync(join(tmpdir(), "orrery-etcd-"));
  const before = usage();
  const members = lines.split("\n").map((line) => {
    const [_name, command = "", ...words] = line.split(" ");
    return spawn(command, words, { cwd, stdio: "ignore" });
  });
  const ends = members.map((member) => once(member, "exit"));
  try {
    await setTimeout(RUN.startMs);
    if (members.some(({ exitCode }) => exitCode !== null))
      throw new Error("a real member of etcd has exited; its ports may be in use");
    for (let i = 0; i < RUN.writes; i++) {
      const [port, key] = [workload.ports[i % workload.ports.length], btoa(`key${i}`)];
      const pause = setTimeout(RUN.pauseMs);
      await post(port, "put", { key, value: key });
      await post(port, "range", { key });
      await pause;
    }
  } finally {
    for (const member of members) member.kill("SIGKILL");
    await Promise.all(ends);
    rmSync(cwd, { recursive: true, force: true });
  }
  return usage().seconds - before.seconds;
}
