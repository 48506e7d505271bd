import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { firstChanges, hostCount } from "../../../core/operate/update-server/index.js";
import {
  byAda,
  FLATCAR,
  fleetLock,
  omaha,
} from "../../../core/operate/update-server/testing/questions.js";
import { send, serveForTest } from "../../protocols/web/testing/client.js";
import { memoryPort } from "../testing/memory-port.js";
import { omahaXml } from "../testing/omaha-xml.js";
import { hostRoutes, PayloadFolder } from "./index.js";
import { RateLimit } from "./rate-limit.js";

const root = mkdtempSync(join(tmpdir(), ".orrery-payloads-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));
mkdirSync(join(root, "payloads/2.0 b"), { recursive: true });
for (const name of ["secret", "payloads-secret", "payloads/.hidden"])
  writeFileSync(join(root, name), "private");
for (const name of ["update.gz", "oem-qemu.gz"])
  writeFileSync(join(root, "payloads/2.0 b", name), name);
symlinkSync("../payloads-secret", join(root, "payloads/link"));
const payloads = new PayloadFolder(join(root, "payloads"));

async function serve(options = {}) {
  const port = memoryPort({ profile: "fixed", epoch: 0 });
  for (const change of firstChanges()) await port.ask(byAda(change));
  const { url, close } = await serveForTest({
    before: hostRoutes(port, options),
    open: payloads.routes(),
  });
  onTestFinished(close);
  return { port, url, post: (body: string) => send(url, "POST /v1/update/", { body }) };
}

const CHECK = omahaXml(omaha("a", "1.0.0"));

test("an offer leads to the payload and its extra files, with their hashes, and a download can be resumed", async () => {
  const { port, url, post } = await serve();
  expect(await payloads.list()).toEqual(["2.0 b/update.gz"]);
  await port.ask(
    byAda(FLATCAR.release("2.0.0", { ...(await payloads.describe("2.0 b/update.gz")) })),
  );
  await port.ask(byAda(FLATCAR.publish("2.0.0")));
  const { text } = await post(CHECK);
  const sha256 = (content: string) => createHash("sha256").update(content);
  expect(text).toContain(`codebase="${url}/payloads/2.0%20b/"`);
  expect(text).toContain(`event="postinstall" sha256="${sha256("update.gz").digest("base64")}"`);
  expect(text).toContain(`hash_sha256="${sha256("oem-qemu.gz").digest("hex")}" size="11"`);
  const from = (first: number) =>
    send(url, "GET /payloads/2.0%20b/update.gz", { headers: { range: `bytes=${first}-` } });
  expect(await from(7)).toMatchObject({ status: 206, text: "gz" });
  expect(await from(9)).toMatchObject({ status: 416 });
});

test("with a secret suffix, Omaha is served only there", async () => {
  const { url } = await serve({ suffix: "a/b" });
  const statusAt = async (path: string) =>
    (await send(url, `POST /v1/update${path}`, { body: CHECK })).status;
  for (const path of ["/a/b", "/a/b/", "/a/b?c"]) expect(await statusAt(path)).toBe(200);
  for (const path of ["", "/", "/a", "/a/bc", "/a/b/c", "?/a/b"])
    expect(await statusAt(path)).toBe(501);
});

test.each([
  "../secret",
  "%2e%2e/secret",
  "..%2fsecret",
  "..%5csecret",
  "2.0%20b/../../secret",
  "link",
  ".hidden",
  "2.0%20b",
  "%00",
  `${root}/secret`,
])("only files of the folder are payloads (%#)", async (path) => {
  const { url } = await serve();
  expect((await send(url, `GET /payloads/${path}`)).status).toBe(404);
  expect(await payloads.describe(decodeURIComponent(path))).toBeNull();
});

test.each([
  [CHECK + " ".repeat(65_536), "at most 65536 bytes"],
  [omahaXml(omaha("a".repeat(129), "1.0.0")), "129 characters in machineId"],
  [CHECK.replace(/<app.*app>/s, (app) => app.repeat(9)), "9 applications"],
  [CHECK.replace(/<event.*event>/, (event) => event.repeat(17)), "17 events"],
  [CHECK.replace('eventtype="3"', `eventtype="${"9".repeat(400)}"`), "too large"],
])("a request beyond a limit is refused, and registers nothing (%#)", async (body, message) => {
  const { port, post } = await serve();
  expect(await post(body)).toMatchObject({ status: 400, text: expect.stringContaining(message) });
  expect(hostCount(port.state)).toBe(0);
});

test("an address beyond its rate waits for the next window, and others don't", async () => {
  const limit = new RateLimit(0.2);
  expect([0, 1, 3_000].map((atMs) => limit.waitOf("a", atMs))).toEqual([0, 0, 7]);
  expect([limit.waitOf("b", 3_000), limit.waitOf("a", 10_000)]).toEqual([0, 0]);
  const { post } = await serve({ rate: 0 });
  expect(await post(CHECK)).toMatchObject({
    status: 429,
    headers: { "retry-after": expect.any(String) },
  });
});

test("of hosts that ask together, one gets the slot, and none while a gate fails", async () => {
  const { port, url } = await serve();
  const askBehind = async (gate: string) => {
    await port.ask(
      byAda({
        kind: "put-reboot-group",
        group: { name: "default", slots: 1, gates: [url + gate], etcd: [] },
      }),
    );
    const headers = { "fleet-lock-protocol": "true" };
    return Promise.all(
      ["a", "b"].map((id) =>
        send(url, "POST /v1/pre-reboot", {
          headers,
          body: fleetLock("pre-reboot", id).request.body,
        }),
      ),
    );
  };
  for (const { json } of await askBehind("/missing?key=1")) {
    expect(json.value).toBe(`a health gate fails: ${url}/missing replies with status 404`);
  }
  expect((await askBehind("/")).map(({ status }) => status).sort()).toEqual([200, 409]);
});
