import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { cluster } from "./cluster.js";
import type { ClusterOptions } from "./options.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

function running(name: string, code: string) {
  const file = join(folder, `${name}.mjs`);
  writeFileSync(file, `export default ({ hosts, say }) => { ${code} };`);
  return cluster({ etcd: false }).program("app.service", file);
}

const ticking = running("ticks", 'setInterval(() => say("tick"), 5000);');

test("without etcd only the programs have hosts, and each default fault strikes", async () => {
  expect(ticking.scenario.hosts.map(({ name }) => name)).toEqual(["app-1", "app-2", "app-3"]);
  expect(ticking.toString()).not.toMatch(/"etcd"|etcd2|"aim"|isolate-member/);
  const { faults } = await ticking
    .eventually("all run", (now) => now.programs.length === 3)
    .check({ seeds: 10, tested: true });
  // The program sends and writes nothing.
  const missed = faults.filter(({ struck }) => struck === 0).map(({ kind }) => kind);
  expect(missed.sort()).toEqual([
    "crash-at-call",
    "delay-writes",
    "kill-at-call",
    "lose-replies",
    "stall-syncs",
  ]);
});

test("hosts have an OS only if something may use it", () => {
  const hasOs = ({ scenario }: typeof ticking) =>
    scenario.hosts.every(({ onlyUnit }) => onlyUnit === undefined);
  const file = join(folder, "ticks.mjs");
  const withOptions = (options: ClusterOptions) => cluster(options).program("app.service", file);
  expect(hasOs(ticking)).toBe(false);
  expect(hasOs(withOptions({ etcd: false, duration: "20s", faults: "none" }))).toBe(false);
  expect(hasOs(withOptions({}))).toBe(true);
  expect(hasOs(withOptions({ etcd: false, reboot: { strategy: "off" } }))).toBe(true);
  expect(hasOs(ticking.at("10s", "reboot app-1"))).toBe(true);
  expect(hasOs(ticking.program("native.service", "/bin/sleep"))).toBe(true);
});

test.each([
  ["given", "hosts[0]"],
  ["local", '"localhost:2379"'],
])(
  "a program that dials the %s etcd fails, even if it catches the error",
  async (name, address) => {
    const dialing = running(name, `fetch("http://" + ${address}).catch(() => say("failed"));`);
    await expect(dialing.check({ seeds: 1 })).rejects.toThrow(/used etcd .* this run has no etcd/);
  },
);

test("a property that reads keys is a mistake", async () => {
  const reading = ticking.never("a key", (now) => now.stored("a").length > 0);
  await expect(reading.check({ seeds: 1 })).rejects.toThrow(
    '"a key": now.stored reads keys, but this run has no etcd',
  );
});

/** Writes the scenario of a cluster into the folder of its programs. */
function saved(name: string, text: string): string {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, text.replace(/^"programs": .*$/m, `"programs": ["${name}.mjs"],`));
  return file;
}

test("a scenario that merely has no member may dial etcd and read keys", async () => {
  const code = `fetch("http://localhost:2379").catch((error) =>
    say("tried", [error.cause.code, hosts, process.env.ETCD_ENDPOINTS].join("|")));
    setInterval(() => {}, 5000);`;
  const text = running("optional", code).toString();
  const check = (scenario: string) =>
    cluster({ scenario: saved("optional", scenario), faults: "none" })
      .never("a key", (now) => now.stored("a").length > 0)
      .eventually("it is refused", (now) => now.said("tried")[0]?.value === "ECONNREFUSED||")
      .check({ seeds: 1 });
  await check(text.replace(/^"without_etcd".*\n/m, ""));
  await expect(check(text)).rejects.toThrow("this run has no etcd");
});

test("without_etcd is refused beside a member", () => {
  const text = ticking.toString().replace(/"member": ?false/, '"member": true');
  expect(() => cluster(saved("ticks", text)).scenario).toThrow("the member app-1");
});

test("what needs etcd's hosts is refused", () => {
  expect(() => cluster({ etcd: false }).scenario).toThrow("add a program()");
  expect(() => cluster({ etcd: false, hosts: 3 }).scenario).toThrow("remove the option hosts");
  expect(() => ticking.unit("a.service", "").scenario).toThrow("fleet cannot run");
});

test("without etcd a budget has no quorum to keep", async () => {
  const budget = { from: "8s", until: "20s", pause: { count: 1, for: "2s" } };
  const { faults } = await cluster({ etcd: false, faults: { budget } })
    .program("app.service", join(folder, "ticks.mjs"))
    .check({ seeds: 2, tested: true });
  expect(faults).toMatchObject([{ kind: "pause", struck: 2 }]);
});

test("localhost and its name lead to the program that serves a port, even that of etcd", async () => {
  const server = join(folder, "server.mjs");
  writeFileSync(
    server,
    `import http from "node:http";
    http.createServer((_, reply) => reply.end(process.env.NAME)).listen(2379, "127.0.0.1");`,
  );
  const asking = running(
    "asks",
    `for (const name of ["localhost", "store"])
    setInterval(() => fetch("http://" + name + ":2379").then((reply) => reply.text()).then((text) => say(name, text), () => {}), 9000);`,
  );
  const served = asking.program("store.service", server, { copies: 1, serves: [2379] });
  await served
    .eventually("both answer", (now) =>
      ["localhost", "store"].every((name) => now.said(name).at(-1)?.value === "store-1"),
    )
    .check({ seed: 1, faults: "none" });
  expect(() => served.program("other.service", server, { serves: [2379] }).scenario).toThrow(
    "expected only one",
  );
});

test("the story of a program that is named after etcd tells of no simulated members", async () => {
  const named = running("etcd-watcher", 'say("started");');
  const failing = named.never("one starts", (now) => now.said("started").length > 0);
  const story = await failing.check({ seeds: 1 }).catch(String);
  expect(story).toContain("3 hosts on 1000.0.0\n");
  expect(story).not.toContain("quorum");
});
