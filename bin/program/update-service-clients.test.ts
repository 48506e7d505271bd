import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { addToken, TokenFolder } from "../../adapters/protocols/web/index.js";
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
import { FCOS_APP_ID } from "../../core/operate/update-server/index.js";
import { check, GRAPH, RECORDED } from "../testing/clients/requests.js";
import { scratch } from "../testing/program.js";
import { serviceForTest, serviceWithRelease } from "../testing/service-with-release.js";

const { at } = scratch();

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

test("Zincati gets from the graph through FleetLock to completion", async () => {
  const { url, api, edit } = await serviceForTest(at("zincati"));
  const app = `/api/apps/${FCOS_APP_ID}`;
  const [group] = (await api(`GET ${app}`)).groups;
  const release = await api(`POST ${app}/packages`, {
    version: "1010.0.0",
    arch: 1,
    type: 4,
    url: "",
    commit: "c0ffee",
  });
  await edit(`${app}/channels/${group.channel_id}`, { package_id: release.id });
  const host = new URL(GRAPH, url).searchParams.get("node_uuid");
  const lock = async (path: string, id = host): Promise<number> => {
    const body = { client_params: { id, group: "default" } };
    return (
      await send(url, `POST /v1/${path}`, { body, headers: { "fleet-lock-protocol": "true" } })
    ).status;
  };
  expect((await send(url, `GET ${GRAPH}`)).json).toMatchObject({
    nodes: [{ payload: "d34db33f" }, { payload: "c0ffee" }],
    edges: [[0, 1]],
  });
  expect(await lock("pre-reboot")).toBe(200);
  expect(await lock("pre-reboot", "é")).not.toBe(200);
  expect([await lock("steady-state"), await lock("pre-reboot", "é")]).toEqual([200, 200]);
  const rebooted = GRAPH.replace("1000.0.0", "1010.0.0").replace("d34db33f", "c0ffee");
  expect((await send(url, `GET ${rebooted}`)).json.edges).toEqual([]);
  const { application } = await api(`GET ${app}/groups/${group.id}/instances/${host}`);
  expect(application).toMatchObject({ version: "1010.0.0", status: COMPLETE });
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
