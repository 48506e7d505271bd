import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, readdirSync, readFileSync, utimesSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { HAS_NATIVE_ENGINE } from "../../sim/images/index.js";
import { scratch, smallScenario } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
const others = scratch();
const CLIENT = "--ports 5000 --write 'PUT /{key} {value}' --read 'GET /{key}'";
const CRASH = "[{id: 0, at: 9s, for: 3s, kind: crash, host: store, lose_unsynced: 100%}]";

const shell = (words: string) => shellIn(folder, `orrery shell ${words} </dev/null`);
const inStore = (time: string, rest: string) => shell(`f.orlog --host store --at ${time} ${rest}`);

describe.skipIf(!HAS_NATIVE_ENGINE)("a store that forgets to sync, and loses power at 9 s", () => {
  beforeAll(async () => {
    file("Procfile", "store: node store.mjs");
    file("status.mjs", "export const MISSING = 404;\nexport const WRITTEN = 200;");
    file(
      "store.mjs",
      `import fs from "node:fs";
      import http from "node:http";
      import { text } from "node:stream/consumers";
      import { MISSING, WRITTEN } from "./status.mjs";
      fs.appendFileSync("values", "");
      http.createServer(async (request, response) => {
        if (request.method === "PUT") {
          fs.appendFileSync("values", request.url + " " + (await text(request)) + "\\n");
          return response.writeHead(WRITTEN).end();
        }
        const line = String(fs.readFileSync("values")).split("\\n").findLast((each) => each.startsWith(request.url + " "));
        response.writeHead(line ? 200 : MISSING).end(line?.split(" ")[1]);
      }).listen(5000);`,
    );
    const faults = `--fault-plan '${CRASH}' --audit-at 16s`;
    await shellIn(folder, `orrery run -q --procfile Procfile ${CLIENT} ${faults} --out f.orlog`);
  });

  test("the shell has the files, the process and the port of its moment, and the command's exit code", async () => {
    const look = "-- 'cat values /proc/[0-9]*/cmdline /proc/net/tcp; echo complaint >&2; exit 7'";
    const before = await inStore("8.5s", look);
    expect([before.code, before.err]).toEqual([7, "complaint\n"]);
    expect(before.out).toMatch(/vq000001[\s\S]*store\.mjs[\s\S]*00000000:1388 00000000:0000 0A/);
    expect((await inStore("12.9s", look)).out).not.toContain("vq000001");
  });

  test("several words stay words, and without a command it reads a script", async () => {
    const words = await inStore("3s", "-- printf '%s|' 'a b' '$HOME' postgres://db sample:notes");
    expect(words.out).toBe("a b|$HOME|postgres://db|sample:notes|");
    const script = "echo 'echo $PORT; exit 3' | orrery shell f.orlog --at 3s --host store";
    expect(await shellIn(folder, script)).toMatchObject({ code: 3, out: "5000\n" });
  });

  test("sleep meets the faults unless they are left out, and can pass the end of the run", async () => {
    const wait = "-- 'sleep 100; head -n1 values; cat /proc/orrery-time'";
    const struck = await inStore("8s", wait);
    expect(struck.code).toBe(137);
    expect(struck.err).toMatch(/09.000 store lost power]\n.*went down with its host/);
    const spared = await inStore("8s", `--without-faults ${wait}`);
    expect(spared.out).toMatch(/vq000001\n0:01:48\.0/);
  });

  test("kill reaches the simulated server, and signal 0 only looks", async () => {
    const find = "pid=$(grep -l ^node /proc/[0-9]*/comm | cut -d/ -f3)";
    const { out, err } = await inStore(
      "2s",
      `-- '${find}; kill -0 $pid && sleep 1 && kill $pid; sleep 0.01; ls /proc/$pid || echo gone'`,
    );
    expect(out).toBe("gone\n");
    expect(err).toMatch(/0:00:03\.0.*SIGTERM/);
  });

  test("no real file, process or port is touched", async () => {
    let connections = 0;
    const server = createServer((socket) => {
      connections++;
      socket.destroy();
    }).listen(0, "127.0.0.1");
    const bystander = spawn("sleep", ["600"]);
    onTestFinished(() => {
      server.close();
      bystander.kill();
    });
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const contents = () =>
      readdirSync(folder).map((name) => [name, readFileSync(at(name), "utf8")]);
    const before = contents();
    const { out } = await inStore(
      "5s",
      `-- bash -c 'echo x >>f.orlog; echo y >new; mv Procfile moved; rm store.mjs; echo *
      kill -9 ${bystander.pid} || echo no process; echo z >/dev/tcp/127.0.0.1/${port} || echo no port'`,
    );
    expect(out).toBe("f.orlog moved new status.mjs values\nno process\nno port\n");
    expect(contents()).toEqual(before);
    expect([connections, bystander.exitCode, bystander.signalCode]).toEqual([0, null, null]);
  });

  test("a host that is down offers its disk, which lacks the lost writes", async () => {
    const refused = await inStore("10s", "-- cat values");
    expect(refused).toMatchObject({ code: 2, out: "" });
    expect(refused.err).toMatch(/store is down at 0:00:10.000.*--disk -- cat values/);
    const disk = await inStore("10s", "--disk -- 'cat values; ls store.mjs'");
    expect(disk).toMatchObject({ code: 0, out: "store.mjs\n" });
  });

  test.each([
    ["f.orlog --at 1s --host stor", /found stor.*It has store, client/],
    ["f.orlog --at 1h --host store", /expected a time up to 0:0/],
    ["Procfile --at 1s --host store", /found no log of Orrery/],
    ["f.orlog --at soon --host store", /Expected a time of the run/],
  ])("%s is refused", async (words, message) => {
    expect(await shell(words)).toMatchObject({ code: 2, err: expect.stringMatching(message) });
  });

  test.each([
    ["store.mjs", /store\.mjs with another content/],
    ["status.mjs", /differs from the log[\s\S]*written: status\.mjs\./],
  ])("an edit of %s is named", async (name, message) => {
    const original = readFileSync(at(name), "utf8");
    onTestFinished(() => utimesSync(file(name, original), 1, 1));
    appendFileSync(at(name), "\nconsole.log('edited');");
    const { code, out, err } = await inStore("5s", "-- echo ran");
    expect([code, out, err]).toEqual([2, "", expect.stringMatching(message)]);
  });
});

test("logs without simulated processes have no shell", async () => {
  others.file("small.yaml", smallScenario("", "3s"));
  others.file("journal.txt", "Jan 04 10:00:00 n-1 systemd[1]: Started etcd2.service.\n");
  const { err } = await shellIn(
    others.folder,
    `orrery run -q small.yaml --out m.orlog; orrery import journal.txt --out r.orlog
    for log in m r; do orrery shell $log.orlog --at 0s --host n-1; done`,
  );
  expect(err).toMatch(/modelled hosts.*no shell[\s\S]*real hosts.*no shell/);
});

test.skipIf(!HAS_NATIVE_ENGINE)(
  "check --out prints a command that opens a shell at the cause",
  async () => {
    cpSync(new URL("../../samples/notes", import.meta.url), others.at("notes"), {
      recursive: true,
    });
    const project = others.at("notes");
    const { out } = await shellIn(project, "orrery check . --workers 1 --out f");
    const words = / (shell f\/failure\.orlog --at 9s --host db)\n/.exec(out)?.[1];
    const { out: time } = await shellIn(project, `orrery ${words} -- cat /proc/orrery-time`);
    expect(time).toBe("0:00:09.000\n");
  },
);
