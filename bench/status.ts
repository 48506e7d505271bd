import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Duplex, PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import ssh2 from "ssh2";
import { SCRIPT_BEGINS } from "../adapters/clients/ssh/index.js";
import { lookAt } from "../adapters/twin/status/testing/mock-host.js";
import { print } from "./report.js";

const PROGRAM = fileURLToPath(new URL("../dist/bin/orrery.js", import.meta.url));
const HOSTS = 500;
/** The last one is the worst case: its timeout begins when all others are done. */
const SILENT = ["h100", "h200", "h300", "h400", "h500"];
/** Added to every round trip. */
const DELAY_MS = 50;

/** `orrery status` of 500 hosts, with the system's ssh against a server on loopback. */
export async function benchStatus(): Promise<void> {
  console.log(
    `status: ${HOSTS} mock hosts with ${DELAY_MS} ms of delay, ${SILENT.length} of them silent`,
  );
  const folder = mkdtempSync(join(tmpdir(), "orrery-bench-"));
  const put = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const newKey = () => ssh2.utils.generateKeyPairSync("ecdsa", { bits: 256 });
  const [hostKey, userKey] = [newKey(), newKey()];
  const servers = [
    answeringServer(hostKey.private),
    createServer((socket) => socket.resume().on("error", () => {})),
  ];
  try {
    const [answering, silent] = await Promise.all(servers.map(listen));
    const config = `Host ${SILENT.join(" ")}\nPort ${silent}\nHost *\nHostName 127.0.0.1\nPort ${answering}
IdentitiesOnly yes\nIdentityFile ${put("key", userKey.private)}\nGlobalKnownHostsFile /dev/null
UserKnownHostsFile ${put("known", `[127.0.0.1]:${answering} ${hostKey.public}\n`)}\n`;
    const flags = ["--hosts", put("hosts", `h[1:${HOSTS}]`), "--ssh-config", put("config", config)];
    const [began, served] = [performance.now(), process.cpuUsage()];
    // `times` prints the processor time of the command and of its ssh processes.
    const words = ["-c", '"$@"; times', "sh", process.execPath, PROGRAM, "status", ...flags];
    const output = await text(spawn("sh", words, { stdio: ["ignore", "pipe", "inherit"] }).stdout);
    const seconds = (performance.now() - began) / 1000;
    const used = [...output.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
      (sum, [, m, s]) => sum + 60 * Number(m) + Number(s),
      0,
    );
    const { user, system } = process.cpuUsage(served);
    if (!output.includes(`${SILENT.length} are silent`) || !output.includes(SILENT.join(", "))) {
      throw new Error(`the silent hosts are not named:\n${output}`);
    }
    print("real time, with the silent hosts named", `${seconds.toFixed(1)} s`);
    print("processor time of orrery and ssh", `${used.toFixed(1)} s`);
    print("processor time of the mock server", `${((user + system) / 1e6).toFixed(1)} s`);
  } finally {
    for (const server of servers) server.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1", 1_024), "listening");
  return (server.address() as AddressInfo).port;
}

/** Answers every command with the status of a Debian host. */
function answeringServer(key: string): Server {
  const output = lookAt({ programs: { dpkg: "" } });
  const ssh = new ssh2.Server({ hostKeys: [key] }, (client) => {
    client.on("error", () => {});
    client.on("authentication", (login) =>
      login.method === "publickey" ? login.accept() : login.reject(["publickey"]),
    );
    client.on("session", (accept) =>
      accept().on("exec", (begin) => {
        const channel = begin();
        channel.stderr.write(SCRIPT_BEGINS);
        channel.write(SCRIPT_BEGINS + output);
        channel.exit(0);
        channel.end();
      }),
    );
  });
  return createServer({ noDelay: true }, (socket) => ssh.injectSocket(delayed(socket) as Socket));
}

/** A socket whose outgoing data is late. */
function delayed(socket: Socket): Duplex {
  const writable = new PassThrough();
  writable.on("data", (chunk: Buffer) =>
    setTimeout(() => socket.writable && socket.write(chunk), DELAY_MS),
  );
  writable.on("end", () => setTimeout(() => socket.end(), DELAY_MS));
  return Duplex.from(Object({ readable: socket, writable })).on("error", () => {});
}
