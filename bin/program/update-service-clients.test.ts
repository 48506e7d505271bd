import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { addToken, TokenFolder } from "../../adapters/protocols/web/index.js";
import { certificateIn, HAS_OPENSSL } from "../../adapters/protocols/web/testing/certificate.js";
import {
  PAGE_ROUTES,
  routesOf,
  type Sent,
  send,
} from "../../adapters/protocols/web/testing/client.js";
import { adminApi } from "../../adapters/update-service/index.js";
import { memoryPort } from "../../adapters/update-service/testing/memory-port.js";
import { mockPeer, PATIENT } from "../../adapters/update-service/testing/mock-peer.js";
import { APP, GROUP, haltRollout } from "../../adapters/update-service/testing/served.js";
import { FCOS_APP_ID } from "../../core/operate/update-server/defaults.js";
import { FLATCAR } from "../../core/operate/update-server/testing/questions.js";
import { check, GRAPH, RECORDED, ZINCATI } from "../testing/clients/requests.js";
import { scratch } from "../testing/program.js";
import { serviceForTest, serviceWithRelease } from "../testing/service-with-release.js";

const { at, folder } = scratch();

/** Nebraska's numbers. */
const [GRANTED, COMPLETE, INSTALLED, DOWNLOADED, DOWNLOADING] = [2, 4, 5, 6, 7];

/** The requests of update_engine for one update, made from that of its check. */
function updateEngine(host: string): string[] {
  const report = (type: number): string =>
    check(host).replace(/<ping.*<\/event>/s, `<event eventtype="${type}" eventresult="1"></event>`);
  const rebooted = check(host)
    .replace(' version="1000.0.0"', ' version="1010.0.0"')
    .replace('previousversion=""', 'previousversion="1000.0.0"')
    .replace("{1111", "{2222");
  return [check(host), ...[13, 14, 3].map(report), rebooted];
}

/** Downloads the files of an offer, and compares them with its sizes and hashes. */
async function download(offer: string): Promise<void> {
  const stated = (name: string, xml = offer) => new RegExp(` ${name}="([^"]*)"`).exec(xml)?.[1];
  const files = offer.match(/<package [^>]*>/g) ?? [];
  expect(files).toHaveLength(2);
  for (const [index, file] of files.entries()) {
    const response = await fetch(`${stated("codebase")}${stated("name", file)}`);
    const bytes = Buffer.from(await response.arrayBuffer());
    const hash = (name: string) => createHash(name).update(bytes);
    expect(stated("size", file)).toBe(String(bytes.length));
    expect(stated("hash", file)).toBe(hash("sha1").digest("base64"));
    if (index === 0) expect(stated("sha256")).toBe(hash("sha256").digest("base64"));
    else expect(stated("hash_sha256", file)).toBe(hash("sha256").digest("hex"));
  }
}

test("go-omaha and update_engine get from the check to completion, with the right hashes", async () => {
  const { url, api, edit } = await serviceWithRelease(at("omaha"));
  await edit(GROUP, { policy_safe_mode_soak: null });
  const ask = async (body: string) =>
    (await fetch(`${url}/v1/update/`, { method: "POST", body })).text();
  const hosts = { "0123456789abcdef0123456789abcdef": RECORDED, engine: updateEngine("engine") };
  for (const [host, [first = "", ...reports]] of Object.entries(hosts)) {
    await download(await ask(first));
    let last = "";
    for (const report of reports) last = await ask(report);
    expect(last).toContain('<updatecheck status="noupdate">');
    expect(await api(`GET ${GROUP}/instances/${host}/status_history`)).toMatchObject(
      [COMPLETE, INSTALLED, DOWNLOADED, DOWNLOADING, GRANTED].map((status) => ({
        status,
        version: "1010.0.0",
      })),
    );
  }
});

test("Zincati's recorded requests get from the graph through FleetLock to completion", async () => {
  const { url, api, edit } = await serviceForTest(at("zincati"));
  const app = `/api/apps/${FCOS_APP_ID}`;
  const [group] = (await api(`GET ${app}`)).groups;
  const [version, commit] = ["41.20250117.3.0", "b2".repeat(32)];
  const release = await api(`POST ${app}/packages`, { version, commit, arch: 1, type: 4, url: "" });
  await edit(`${app}/channels/${group.channel_id}`, { package_id: release.id });
  const requests = ZINCATI.values();
  const next = async (expected: string): Promise<unknown> => {
    const { line, headers, body } = requests.next().value ?? expect.unreachable();
    const [method = "", path] = line.split(" ");
    // Zincati names no type of its body, and fetch adds none for bytes.
    const reply = await fetch(url + path, {
      method,
      headers,
      body: body ? Buffer.from(body) : null,
    });
    expect([path, reply.status]).toEqual([expect.stringContaining(expected), 200]);
    return method === "GET" ? reply.json() : reply.text();
  };
  const otherMayReboot = async (): Promise<boolean> => {
    const body = { client_params: { id: "é", group: "default" } };
    const headers = { "fleet-lock-protocol": "true" };
    return (await send(url, "POST /v1/pre-reboot", { body, headers })).status === 200;
  };
  await next("steady-state");
  expect(await next("graph")).toMatchObject({
    nodes: [{ payload: "a1".repeat(32) }, { payload: commit }],
    edges: [[0, 1]],
  });
  await next("pre-reboot");
  expect(await otherMayReboot()).toBe(false);
  await next("steady-state");
  expect(await otherMayReboot()).toBe(true);
  expect(await next("graph")).toMatchObject({ edges: [] });
  const { instances } = await api(`GET ${app}/groups/${group.id}/instances`);
  expect(instances).toMatchObject([{ application: { version, status: COMPLETE } }]);
});

test("each route refuses strangers and other origins, and each that writes refuses viewers", async () => {
  const { url, token, api } = await serviceWithRelease(at("access"));
  const viewer =
    (await addToken(new TokenFolder(at("access/tokens")), { name: "vic", role: "viewer" })) ?? "";
  const foreign = [{ origin: "https://other.test" }, { "sec-fetch-site": "cross-site" }];
  const refusal = async (line: string, sent: Sent): Promise<number | "passed"> => {
    const { status, headers } = await send(url, line, sent);
    expect(headers["access-control-allow-origin"]).toBeUndefined();
    expect(status, line).toBeLessThan(500);
    return status === 401 || status === 403 ? status : "passed";
  };
  const before = await api("GET /api/activity?all=true");
  const guarded = [
    ...PAGE_ROUTES,
    "POST /api/import",
    ...routesOf("/api", adminApi(memoryPort({ profile: "fixed", epoch: 0 }))),
  ];
  expect(guarded.length).toBeGreaterThanOrEqual(50);
  for (const line of guarded) {
    const isRead = line.startsWith("GET") || line.endsWith("/forecast");
    const callers = [
      {},
      { token: "wrong" },
      { token: viewer },
      { token },
      ...foreign.map((headers) => ({ token, headers })),
    ];
    expect(await Promise.all(callers.map((sent) => refusal(line, sent))), line).toEqual([
      401,
      401,
      isRead ? "passed" : 403,
      "passed",
      403,
      403,
    ]);
  }
  for (const headers of foreign) {
    for (const line of [
      "POST /v1/update/",
      `GET ${GRAPH}`,
      "POST /v1/pre-reboot",
      "POST /v1/steady-state",
      "OPTIONS /api/apps",
    ]) {
      expect(await refusal(line, { headers }), line).toBe(403);
    }
  }
  for (const path of ["/", "/health", "/metrics", "/payloads/update.gz"]) {
    expect((await send(url, `GET ${path}`)).status).toBe(200);
    expect((await send(url, `PUT ${path}`)).status).toBe(404);
  }
  expect(await api("GET /api/activity?all=true")).toEqual(before);
});

test("a halt reaches the webhook after a crash, and another service finds the release", async () => {
  const peer = await mockPeer(500);
  const first = await serviceForTest(at("webhook"), "--webhook", peer.url);
  await haltRollout(first);
  const metrics = async () => (await send(first.url, "GET /metrics")).text;
  await expect.poll(metrics, PATIENT).toContain('peer_failing{peer="webhook"} 1');
  await first.api("POST /api/rollouts/1/resume");
  await first.stop("SIGKILL");
  const working = await mockPeer(200);
  const second = await serviceForTest(at("webhook"), "--webhook", working.url);
  await expect.poll(() => working.requests[0]?.body, PATIENT).toContain('"event":"rollout-halted"');
  const { api } = await serviceForTest(at("downstream"), "--upstream", `${second.url}/v1/update/`);
  await expect
    .poll(() => api(`GET ${APP}/packages`), PATIENT)
    .toMatchObject({ packages: [{ version: "2.0.0", approved: false }] });
});

test.runIf(HAS_OPENSSL)(
  "over TLS a host gets its offer and its payload, and a reload renews the certificate",
  async () => {
    const { cert: ca } = certificateIn(folder);
    const tls = ["--tls-cert", at("cert"), "--tls-key", at("key")];
    const { url, token, child, output } = await serviceForTest(at("tls"), ...tls);
    expect(output()).toContain(`SERVER=https://127.0.0.1:`);
    writeFileSync(at("tls/payloads/update.gz"), "CrAU");
    const { json: payload } = await send(url, "GET /ui/payloads?path=update.gz", { token, ca });
    for (const body of [FLATCAR.release("1010.0.0", payload), FLATCAR.publish("1010.0.0")])
      expect((await send(url, "POST /ui/change", { token, ca, body })).status).toBe(200);
    const offer = await send(url, "POST /v1/update/", { ca, body: check("a") });
    expect(offer.text).toContain(`codebase="${url}/payloads/"`);
    expect((await send(url, "GET /payloads/update.gz", { ca })).text).toBe("CrAU");
    await expect(send(url.replace("https", "http"), "GET /health")).rejects.toThrow();

    const { cert: renewed } = certificateIn(folder);
    child.kill("SIGHUP");
    await expect.poll(output, PATIENT).toContain("read the certificate");
    expect((await send(url, "GET /health", { ca: renewed })).status).toBe(200);
    await expect(send(url, "GET /health", { ca })).rejects.toThrow("self-signed");
  },
);

/** A reverse proxy on a second address of loopback, which has signed one user in. Returns its URL. */
async function proxyFor(user: string, target: string): Promise<string> {
  const proxy = createServer((asked, response) => {
    const { method, url: path } = asked;
    const headers = { ...asked.headers, "x-user": user };
    const passed = request(target, { method, path, headers, localAddress: "127.0.0.2" }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    );
    asked.pipe(passed);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

test.runIf(process.platform === "linux")(
  "users sign in through a proxy, and its header counts from no other address",
  async () => {
    const flags = "--proxy 127.0.0.2 --proxy-user-header X-User --proxy-admin bea".split(" ");
    const { url, api } = await serviceForTest(at("proxy"), ...flags);
    const [bea, vic] = [await proxyFor("bea", url), await proxyFor("vic", url)];
    expect((await send(vic, "GET /ui/identity")).json).toEqual({ name: "vic", role: "viewer" });
    const body = FLATCAR.policy({ maxUpdatesPerPeriod: 7 });
    const replies = [
      await send(url, "POST /ui/change", { body, headers: { "x-user": "bea" } }),
      await send(vic, "POST /ui/change", { body }),
      await send(bea, "POST /ui/change", { body }),
    ];
    expect(replies.map(({ status }) => status)).toEqual([401, 403, 200]);
    expect((await api("GET /ui/overview")).activity[0]).toMatchObject({ author: "bea" });
  },
);
