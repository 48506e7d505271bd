import { mkdirSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { cluster } from "./index.js";

const { at, file } = scratch();

/** A shard with its own log. After a reboot it is unwell for SLOW seconds. */
const SERVER = `import fs from "node:fs";
import { createServer } from "node:http";
const { SLOW = 0, FORGET, DEAF, STANDBY, SYNC = 0 } = process.env;
const isFirst = !fs.existsSync("log");
const wellAt = isFirst ? 0 : Date.now() + SLOW * 1000;
const log = fs.openSync("log", FORGET ? "w" : "a");
const known = new Set(fs.readFileSync("log", "utf8").split(" "));
if (DEAF) process.on("SIGTERM", () => {});
createServer(({ method, url }, reply) => {
  if (Date.now() < wellAt) return reply.writeHead(503).end();
  if (url === "/synced") return reply.writeHead(isFirst && process.uptime() < SYNC ? 503 : 200).end();
  if (method === "PUT" && process.env.PORT === STANDBY) return reply.writeHead(403).end("read only");
  if (method === "PUT") known.add(url), fs.writeSync(log, " " + url);
  reply.end(known.has(url) ? url : "");
}).listen(process.env.PORT);`;

function rollout(reboot: string, environment = {}, more = {}, hosts = cluster()) {
  file("server.mjs", SERVER);
  return hosts
    .procfile(file("Procfile", "a: node server.mjs\nb: node server.mjs"), { environment, ...more })
    .workload({ ports: [5000, 5100], write: "PUT /{value}", read: "GET /{value}" })
    .rollout(file("policy.yaml", `reboot: ${reboot}`), { outage: "2s" });
}

const ONE = { seed: 1, tested: true } as const;
const URL_GATE = "url: 'http://localhost:5000/health'";

test("a url gate makes the rollout wait for the host's own server", async () => {
  const { rollouts } = await rollout(`{ healthy: { ${URL_GATE} } }`, { SLOW: "8" }).check(ONE);
  expect(rollouts).toMatchObject({ done: 1, killed: [] });
  expect(rollouts?.outage?.time).toBeLessThan(500_000);
});

test("a wrong policy is refused with its line", () => {
  expect(() => rollout("\n  max_reboots: many").scenario).toThrow(/policy.yaml:2: found "many"/);
});

test.runIf(IS_FULL).each([
  [
    `{ healthy: { ${URL_GATE}, within: 10s, otherwise: halt } }`,
    { SLOW: "9999" },
    /halted after 0 of 2 hosts.*status 503/,
  ],
  ["{ healthy: { port: 5000 } }", { SLOW: "8" }, /writes failed for .* longer than the allowed 2/],
  [
    "{ healthy: { unit: shop.service } }",
    { FORGET: "1" },
    /was lost.*began to reboot.*removed it/s,
  ],
])("%s with %o fails", async (policy, environment, message) => {
  await expect(rollout(policy, environment).check(ONE)).rejects.toThrow(message);
});

test.runIf(IS_FULL)("after a failure, a more careful policy is tried", async () => {
  await expect(rollout("{ max_reboots: 2 }").check({ seeds: 2 })).rejects.toThrow(
    /passes:\n {2}with reboot.max_reboots: 1: 5 seeds passed/,
  );
});

test.runIf(IS_FULL)(
  "the next version starts at the reboot, and SIGKILL and untested gates are named",
  async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    mkdirSync(at("next"));
    file("next/server.mjs", SERVER);
    const policy = "{ healthy: { url: 'https://localhost/health' }, before: systemctl stop proxy }";
    const { rollouts, programs } = await rollout(
      policy,
      { DEAF: "1" },
      { upgradeTo: at("next") },
    ).check(ONE);
    expect(programs.map(({ upgrades }) => upgrades)).toEqual([undefined, 2]);
    expect(rollouts?.killed).toHaveLength(2);
    expect(warn.mock.calls.join()).toMatch(
      /untested.*needs TLS.*untested.*systemctl is not simulated/,
    );
    warn.mockRestore();
  },
);

test.runIf(IS_FULL && process.platform === "linux" && process.arch === "x64")(
  "hooks and commands run on the host's disk",
  async () => {
    const policy = `{ before: 'echo $ORRERY_HOST > out', healthy: { command: '! cat out', within: 5s, otherwise: halt } }`;
    await expect(rollout(policy).check(ONE)).rejects.toThrow(
      /halted.*\((\w): .*the command `! cat out` fails: \1/,
    );
  },
);

/** Each front passes requests to `back`. With CACHE it does without. */
const PROXY = `import { createServer, get } from "node:http";
const { PORT, CACHE } = process.env;
createServer((_, reply) => {
  if (PORT === "5200") return reply.end("no error here");
  get({ port: 5200, agent: false, signal: AbortSignal.timeout(200) }, (got) => got.pipe(reply))
    .on("error", () => (CACHE ? reply.end("from the cache") : reply.writeHead(502).end()));
}).listen(PORT);`;

function stateless(ports: number[], environment = {}, read = "GET /") {
  file("proxy.mjs", PROXY);
  const lines = ["front1", "front2", "back"].map((host) => `${host}: node proxy.mjs`);
  return cluster()
    .procfile(file("Procfile", lines.join("\n")), { environment })
    .workload({ ports, read })
    .rollout(file("policy.yaml", "reboot: { max_reboots: 1, wait: 2s }"), { failures: 0 });
}

test("failed requests are blamed on the reboot that was under way", async () => {
  await expect(stateless([5000, 5100]).check(ONE)).rejects.toThrow(
    /rebooting back failed \d\d requests, which got "502".*back began to reboot.*"GET \/" at front\d got "502"/s,
  );
});

test.runIf(IS_FULL)(
  "a server that takes no connection fails no request while another serves",
  async () => {
    const { rollouts, workload } = await stateless([5000, 5100], { CACHE: "1" }).check(ONE);
    expect(rollouts?.requests?.failed).toBe(0);
    expect(rollouts?.requests?.sent).toBeGreaterThan(200);
    expect(workload).toMatchObject({ onlyReads: true, confirmed: 0, audited: 0 });
  },
);

test("a read needs its write if it has a key, or if there is no rollout", () => {
  expect(() => stateless([5000], {}, "GET /{key}").scenario).toThrow(/without \{key\}/);
  const plain = cluster()
    .procfile(at("Procfile"))
    .workload({ ports: [5000], read: "GET /" });
  expect(() => plain.scenario).toThrow(/no write/);
});

test.runIf(IS_FULL)(
  "the refusals of a standby count only while no other server serves",
  async () => {
    const standby = rollout(
      "{ healthy: { port: 5000 } }",
      { STANDBY: "5100" },
      {},
      cluster({ accept: ["b"] }),
    );
    const { rollouts } = await standby.rollout(at("policy.yaml"), { outage: "10s" }).check(ONE);
    expect(rollouts?.requests?.worst.groups).toMatchObject([{ step: "rebooting", hosts: ["a"] }]);
  },
);

test.runIf(IS_FULL)("a gate that never passes before the rollout leaves no verdict", async () => {
  const policy = "{ healthy: { port: 7000, within: 10s } }";
  await expect(rollout(policy).check({ seeds: 5 })).rejects.toThrow(
    /^Could not tell.*a gate of a did not pass once.*7000/s,
  );
});

test.runIf(IS_FULL)(
  "a gate that is only slow at first is awaited, and that is no outage",
  async () => {
    const policy = "{ healthy: { url: 'http://localhost:5000/synced' } }";
    const { rollouts } = await rollout(policy, { SYNC: "100" }).check(ONE);
    expect(rollouts).toMatchObject({ done: 1, requests: { failed: 0 } });
  },
);
