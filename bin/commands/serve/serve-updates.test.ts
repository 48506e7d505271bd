import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { reservePorts } from "../../../adapters/protocols/etcd/index.js";
import { ServedCluster, withoutEnd } from "../../../adapters/serve/cluster/cluster.js";
import { Control } from "../../../adapters/serve/cluster/control.js";
import { INVARIANTS } from "../../../core/checks/cluster/index.js";
import type { LogRecord } from "../../../core/kernel/index.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { NO_FAULTS, parseScenario } from "../../../sim/index.js";
import { servedAgain } from "../../testing/again.js";
import { check, GRAPH, RECORDED } from "../../testing/clients/requests.js";

/** Requests with any bytes. CI runs a sample; `ORRERY_REQUESTS=100000` is the full test. */
const REQUESTS = Number(process.env.ORRERY_REQUESTS ?? runs(1_000));

/** Requests at a time. */
const CLIENTS = 32;

const SCENARIO = `orrery: 1
name: updates
duration: 5m
hosts:
  - name: a
    address: 10.0.0.11
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          name: a
          initial-cluster: a=http://$private_ipv4:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - { name: etcd2.service, command: start }
releases:
  - { version: 1000.0.0, size: 1MB }
  - { version: 1010.0.0, size: 1MB }
update: { group: stable, channel: stable, version: 1000.0.0 }
`;

const parsed = parseScenario(SCENARIO, { file: "updates", invariants: Object.keys(INVARIANTS) });
if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
const scenario = withoutEnd(parsed.value);

describe("the update service of a served cluster", () => {
  const records: LogRecord[] = [];
  const errors: unknown[] = [];
  let cluster: ServedCluster;
  let control: Control;

  beforeAll(async () => {
    const ports = await reservePorts([0]);
    cluster = await new Promise((resolve, reject) => {
      const served = new ServedCluster({
        scenario,
        seed: 1,
        plan: NO_FAULTS,
        speed: 20,
        ports,
        updatePort: 0,
        observer: { record: (record) => records.push(JSON.parse(JSON.stringify(record))) },
        updateOpened: () => resolve(served),
        onError: (error) => errors.push(error),
        failed: reject,
      });
      served.start();
    });
    const { world } = cluster;
    const addressOf = (node: number) => cluster.addressOf(node);
    control = new Control(
      { world, addressOf, saveLog: () => ({ ok: true, text: "" }), stop: () => {} },
      1,
    );
  });

  afterAll(() => cluster.stop());

  const at = (path: string): string => `http://${cluster.updateAddress}${path}`;
  const order = (command: string): void => {
    expect(control.run(command.split(" "))).toMatchObject({ ok: true });
  };
  async function ask(body: string | Uint8Array, path = "/v1/update/"): Promise<string> {
    const response = await fetch(at(path), { method: "POST", body: Buffer.from(body) });
    expect(response.status).toBe(200);
    return response.text();
  }

  test("offers real hosts what operators publish, under the group's policy", async () => {
    expect(await ask(check("a1"))).toContain('<updatecheck status="noupdate">');
    order("publish 1010.0.0");
    order("set-policy max_updates_per_period=1 period=1000h");
    expect(await ask(check("a1"), "/v1/update")).toContain('<manifest version="1010.0.0">');
    expect(await ask(check("a2"))).toContain("error-maxUpdatesPerPeriodLimitReached");
    order("set-policy enabled=false");
    expect(await ask(check("a2"))).toContain("error-updatesDisabled");
    order("set-policy enabled=true max_updates_per_period=100");
    expect(await ask(check("a2"))).toContain('<manifest version="1010.0.0">');
  });

  test("a host with go-omaha updates, from the check to the report that it runs the new version", async () => {
    const [first = "", ...reports] = RECORDED;
    const offer = await ask(first);
    const stated = (name: string): string =>
      new RegExp(`[< ]${name}="([^"]*)"`).exec(offer)?.[1] ?? "";
    const url = `${stated("codebase")}${stated("package name")}`;
    const payload = Buffer.from(await (await fetch(url)).arrayBuffer());
    expect(payload.length).toBe(Number(stated("size")));
    const hash = (name: string): string => createHash(name).update(payload).digest("base64");
    expect(stated("hash")).toBe(hash("sha1"));
    expect([stated("hash_sha256"), stated("sha256")]).toEqual(["", hash("sha256")]);
    const last = reports.pop() ?? "";
    for (const report of reports) expect(await ask(report)).toContain('<event status="ok">');
    expect(await ask(last)).toContain('<updatecheck status="noupdate">');
    expect(control.run(["updates"]).text).toMatch(
      /^0123456789abcdef0123456789abcdef +stable +1010\.0\.0 +1010\.0\.0: Complete$/m,
    );
  });

  test("resumes a download, and has no payload of an unknown release", async () => {
    const get = async (version: string, range: string) => {
      const url = at(`/packages/${version}/update.gz`);
      const response = await fetch(url, { headers: { range } });
      return [response.status, response.headers.get("content-range"), await response.text()];
    };
    expect(await get("1010.0.0", "bytes=0-6")).toEqual([206, "bytes 0-6/42", "Payload"]);
    expect(await get("1010.0.0", "bytes=33-")).toEqual([206, "bytes 33-41/42", "1010.0.0\n"]);
    expect(await get("1010.0.0", "bytes=-1")).toEqual([206, "bytes 41-41/42", "\n"]);
    expect(await get("1010.0.0", "bytes=42-")).toEqual([416, "bytes */42", ""]);
    expect((await get("1010.0.0", "bytes=3-1"))[0]).toBe(200);
    expect((await get("9.9.9", ""))[0]).toBe(404);
  });

  test("answers curl", async () => {
    const options = ["-sS", "--data-binary", check("a3"), at("/v1/update/")];
    const { stdout } = await promisify(execFile)("curl", options);
    expect(stdout).toMatch(/^<\?xml .*\n<response protocol="3.0" server="nebraska">/);
  });

  test("knows neither other applications nor other groups, and reads no further then", async () => {
    const unknown = await ask(check("a4").replace('track="stable"', 'track="nowhere"'));
    expect(unknown).toContain('status="error-failedToRetrieveUpdatePackageInfo"');
    const app = '<app appid="x"><ping/></app>';
    expect((await ask(`<request>${app}${app}</request>`)).match(/<app /g)).toHaveLength(1);
  });

  test("has the update graph for Zincati, with the release that the host runs", async () => {
    const edges = async () => {
      const response = await fetch(at(GRAPH));
      const graph = (await response.json()) as { nodes: { payload: string }[]; edges: unknown };
      expect(graph.nodes[0]?.payload).toBe("d34db33f");
      return graph.edges;
    };
    expect(await edges()).toEqual([[0, 1]]);
    order("set-policy enabled=false");
    expect(await edges()).toEqual([]);
    order("set-policy enabled=true");
    expect((await fetch(at("/v1/graph?basearch=x86_64"))).status).toBe(400);
  });

  test("keeps the reboot slots of FleetLock in the simulated etcd", async () => {
    const send = async (path: string, id: string): Promise<number> => {
      const headers = { "fleet-lock-protocol": "true" };
      const body = JSON.stringify({ client_params: { id, group: "default" } });
      return (await fetch(at(path), { method: "POST", headers, body })).status;
    };
    // Until the member leads, there is no store.
    await expect.poll(() => send("/v1/pre-reboot", "é"), { timeout: 30_000 }).toBe(200);
    expect(await send("/v1/pre-reboot", "b")).toBe(500);
    expect(await send("/v1/steady-state", "é")).toBe(200);
    expect(await send("/v1/pre-reboot", "b")).toBe(200);
    const key = btoa("com.coreos.airlock/groups/default/v1/semaphore");
    const range = `http://${cluster.addressOf(0)}/v3/kv/range`;
    const stored = await fetch(range, { method: "POST", body: JSON.stringify({ key }) });
    const { kvs } = (await stored.json()) as { kvs: { value: string }[] };
    expect(atob(kvs[0]?.value ?? "")).toBe('{"total_slots":1,"holders":["b"]}');
  });

  test("closes its port in an outage", async () => {
    order("update-down");
    await expect
      .poll(() =>
        ask(check("a5")).then(
          () => "up",
          () => "down",
        ),
      )
      .toBe("down");
    order("end all");
    await expect.poll(() => ask(check("a5")).catch(() => "down")).toContain("<response");
  });

  test("refuses bodies above 64 KiB, and other methods", async () => {
    const post = (size: number) =>
      fetch(at("/v1/update/"), { method: "POST", body: Buffer.alloc(size, " ") });
    expect((await post(64 * 1024)).status).toBe(200);
    expect((await post(64 * 1024 + 1)).status).toBe(400);
    expect((await post(20 << 20)).status).toBe(400);
    expect((await fetch(at("/v1/update/"))).status).toBe(405);
  });

  test("answers any bytes, and goes on", async () => {
    const text = Buffer.from(check("a6"));
    const damaged = fc
      .tuple(fc.nat(text.length), fc.nat(40), fc.uint8Array({ maxLength: 20 }))
      .map(([from, length, bytes]) =>
        Buffer.concat([text.subarray(0, from), bytes, text.subarray(from + length)]),
      );
    const piece = fc.constantFrom(
      "<",
      ">",
      "/",
      "</",
      "/>",
      "<!--",
      "-->",
      "<![CDATA[",
      "]]>",
      "<!DOCTYPE a [",
      "<?",
      "<!ENTITY a 'b'>",
      "&a;",
      "&#0;",
      "&amp;",
      "=",
      '"',
      "'",
      " ",
      "request",
      "app",
      "event",
      "__proto__",
      "constructor",
      "x:",
      "eventtype",
      "9".repeat(400),
    );
    const pieces = fc.array(piece, { maxLength: 40 }).map((all) => Buffer.from(all.join("")));
    const body = fc.oneof(fc.uint8Array({ maxLength: 99 }), damaged, pieces);
    const headers = { "fleet-lock-protocol": "true" };
    const others: readonly ((bytes: Uint8Array) => Promise<Response>)[] = [
      (bytes) =>
        fetch(at(`/v1/graph?stream=stable&${escape(Buffer.from(bytes).toString("latin1"))}`)),
      (bytes) => fetch(at("/v1/pre-reboot"), { method: "POST", headers, body: Buffer.from(bytes) }),
    ];
    const requests = await fc.sample(body, { numRuns: REQUESTS });
    for (let turn = 0; requests.length > 0; turn++) {
      const other = others[turn % others.length];
      const some = requests.splice(0, CLIENTS);
      await Promise.all(some.map((bytes) => ask(bytes)));
      for (const bytes of some.slice(0, 4)) {
        expect([200, 400, 500]).toContain((await other?.(bytes))?.status);
      }
    }
    expect(errors).toEqual([]);
    expect(await ask(check("a7"))).toContain('<manifest version="1010.0.0">');
  });

  // Would have caught a request to the service that the log does not hold.
  test("is the same again when its log is executed, and no rule is broken", async () => {
    await cluster.stop();
    const { simulation } = cluster.world;
    expect(simulation.invariants.violations).toEqual([]);
    const again = servedAgain(scenario, records, simulation.at);
    expect(again.records).toEqual(records);
    expect(again.stateHash).toBe(simulation.stateHash());
  });
});
