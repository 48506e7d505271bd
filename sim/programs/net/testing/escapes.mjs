// Tries I/O that is refused. The argument is a file and a port on loopback that the test has made.
import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { lookupService } from "node:dns/promises";
import fs from "node:fs";
import http2 from "node:http2";
import https from "node:https";
import net from "node:net";
import { Worker } from "node:worker_threads";

export default async function main({ name, say }) {
  if (name !== "app-1") return;
  const { file, port, socket } = JSON.parse(process.argv[2]);
  say("read", fs.readFileSync(file, "utf8"));
  net.connect(port, "127.0.0.1").on("error", (error) => say("loopback", error.code));
  await new Promise((resolve) => setTimeout(resolve, 100));
  for (const attempt of [
    () => fs.cpSync(file, `${file}.copy`),
    () => fs.watch(file),
    () => execFileSync(process.execPath, ["--version"]),
    () => new Worker("", { eval: true }),
    () => lookupService("127.0.0.1", port),
    () => createSocket("udp6"),
    () => net.connect(socket),
    () => http2.connect(`http://127.0.0.1:${port}`),
    () => https.get(`https://127.0.0.1:${port}`),
    () => fetch(`https://127.0.0.1:${port}`),
  ]) {
    try {
      await attempt();
      say("allowed", String(attempt));
    } catch (error) {
      say("refused", error.message);
    }
  }
}
