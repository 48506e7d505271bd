import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { HttpProblem } from "./problem.js";
import { clientAddress, Networks, type TrustedProxy } from "./proxy.js";
import { RecentViews } from "./recent.js";
import type { WebOptions } from "./server.js";
import { certificateIn, HAS_OPENSSL } from "./testing/certificate.js";
import { ADMIN, NO_SOURCE, type Sent, send, serveForTest, VIEWER } from "./testing/client.js";
import { addToken, TokenFolder } from "./tokens.js";

const CHANGE = { kind: "delete-app", appId: "a" };

async function start(options: Partial<WebOptions> = {}) {
  const change = vi.fn(async () => ({ ok: true }) as const);
  const server = await serveForTest({ source: { ...NO_SOURCE, change }, ...options });
  onTestFinished(server.close);
  const ask = (line: string, sent?: Sent) => send(server.url, line, sent);
  const who = (sent: Sent) => ask("GET /ui/identity", sent);
  const write = (sent: Sent) => ask("POST /ui/change", { body: CHANGE, ...sent });
  return { server, change, ask, who, write };
}

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), "orrery-web-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

describe("tokens", () => {
  test("are stored hashed, and a running server sees them come and go", async () => {
    const path = join(folder(), "tokens");
    const { who } = await start({ tokens: new TokenFolder(path) });
    expect((await who({ token: "x" })).headers["www-authenticate"]).toBe("Bearer");
    const tokens = new TokenFolder(path);
    const token = (await addToken(tokens, { name: "ci", role: "viewer" })) ?? "";
    expect(await addToken(tokens, { name: "ci", role: "admin" })).toBeNull();
    expect(readFileSync(join(path, "ci.json"), "utf8")).not.toContain(token.slice(-20));
    expect(statSync(join(path, "ci.json")).mode & 0o777).toBe(0o600);
    utimesSync(path, 1, 1);
    expect((await who({ token })).json).toEqual({ name: "ci", role: "viewer" });
    expect((await who({ token: tokens.list().tokens[0]?.sha256 ?? "" })).status).toBe(401);
    expect([tokens.revoke("ci"), tokens.revoke("ci")]).toEqual([true, false]);
    expect((await who({ token })).status).toBe(401);
    expect(() => tokens.revoke("../ci")).toThrow(RangeError);
  });

  // Would have caught a cache that kept one failed read for ever.
  test("give no access while their file is unreadable, and work again afterwards", async () => {
    const path = join(folder(), "tokens");
    const tokens = new TokenFolder(path);
    const token = (await addToken(tokens, { name: "ci", role: "admin" })) ?? "";
    const file = join(path, "ci.json");
    const stored = readFileSync(file);
    utimesSync(path, 1, 1);
    writeFileSync(file, "{");
    expect([tokens.identify(token), tokens.list().damaged]).toEqual([null, ["ci"]]);
    writeFileSync(file, stored);
    expect(tokens.identify(token)?.name).toBe("ci");
  });
});

describe("a proxy", () => {
  function proxyAt(network: string): TrustedProxy {
    const from = new Networks();
    from.add(network);
    return { from, login: { header: "x-user", admins: ["zoë"] } };
  }
  const admin = Buffer.from("zoë").toString("latin1");

  test("logs users in, who are viewers unless they are named", async () => {
    const { who, write } = await start({ proxy: proxyAt("127.0.0.0/8") });
    const { json } = await who({ headers: { "x-user": admin }, token: "of-the-proxy" });
    expect(json).toEqual({ name: "zoë", role: "admin" });
    expect((await write({ headers: { "x-user": "bob" } })).status).toBe(403);
    for (const user of ["", [admin, "bob"], "x".repeat(129)]) {
      expect((await who({ headers: { "x-user": user } })).status).toBe(401);
    }
    const foreign = { "x-user": admin, origin: "https://other.test" };
    expect((await who({ headers: foreign })).status).toBe(403);
  });

  test("is only believed from its own address", async () => {
    const headers = { "x-user": admin, "x-forwarded-for": "192.0.2.1" };
    for (const proxy of [undefined, proxyAt("192.0.2.1")]) {
      const { who } = await start({ proxy });
      expect((await who({ headers })).status).toBe(401);
    }
  });

  test.each([
    ["127.0.0.0/8", "192.0.2.1, 192.0.2.2, 127.0.0.9", "192.0.2.2"],
    ["127.0.0.1", "<b>", "127.0.0.1"],
    ["192.0.2.0/24", "192.0.2.1", "127.0.0.1"],
  ])("in %s that forwards for %s has the client %s", async (network, hops, client) => {
    const { ask } = await start({
      before: (request, response) => response.end(clientAddress(proxyAt(network), request)),
    });
    expect((await ask("GET /", { headers: { "x-forwarded-for": hops } })).text).toBe(client);
  });

  test("is named by addresses and networks only", () => {
    const texts = ["::1", "10.0.0.0/8", "10.0.0.0/33", "10.0.0.0/", "proxy", ""];
    expect(texts.filter((text) => new Networks().add(text))).toEqual(["::1", "10.0.0.0/8"]);
  });
});

describe("origins", () => {
  test.each([
    [{}, 200],
    [{ host: "localhost:1", origin: "http://localhost:1" }, 200],
    [{ origin: "https://updates.test" }, 200],
    [{ host: "updates.test", "sec-fetch-site": "same-origin" }, 200],
    [{ host: "localhost:1", origin: "http://localhost:2" }, 403],
    [{ origin: "null" }, 403],
    [{ "sec-fetch-site": "same-site" }, 403],
    [{ host: "rebound.test", origin: "http://rebound.test" }, 421],
    [{ "content-type": "text/plain" }, 415],
  ])("an admin's change with the headers %j gets %i", async (headers, status) => {
    const { write, change } = await start({ publicUrl: new URL("https://updates.test") });
    expect((await write({ ...ADMIN, headers })).status).toBe(status);
    expect(change.mock.calls).toEqual(status === 200 ? [[CHANGE, "ada"]] : []);
  });

  // Would have caught an image on a foreign page that takes a grant, as Zincati does.
  test("a foreign page cannot pose as a host, but may link to the page", async () => {
    const { ask } = await start({ before: (_, response) => response.end("granted") });
    const headers = { "sec-fetch-site": "cross-site" };
    expect((await ask("GET /v1/graph")).text).toBe("granted");
    expect((await ask("GET /v1/graph", { headers })).status).toBe(403);
    const page = await ask("GET /", { headers });
    expect(page.status).toBe(200);
    expect(page.headers["content-security-policy"]).toContain("default-src 'none'");
  });
});

describe("errors", () => {
  test.each([
    ["{", 400, "cannot be read"],
    [{ kind: "delete-app", appId: 7 }, 400, "appId: found 7; expected a text"],
    [{ kind: "mark-notified", activity: 9 }, 400, "expected one of put-app"],
  ])("the body %j gets %i", async (body, status, message) => {
    const { write } = await start();
    expect(await write({ ...ADMIN, body })).toMatchObject({
      status,
      text: expect.stringContaining(message),
    });
  });

  test("a body has at most 1 MiB", async () => {
    const { write } = await start();
    expect((await write({ ...ADMIN, body: " ".repeat(2 ** 20 + 1) })).status).toBe(413);
  });

  test("clients get the text of a problem, and only the operator that of a defect", async () => {
    const onError = vi.fn();
    const { write, change } = await start({ onError });
    change
      .mockRejectedValueOnce(new HttpProblem(503, "Full."))
      .mockRejectedValueOnce(new Error("secret"));
    expect(await write(ADMIN)).toMatchObject({ status: 503, json: { message: "Full." } });
    expect(await write(ADMIN)).toMatchObject({
      status: 500,
      text: expect.not.stringContaining("secret"),
    });
    expect(onError.mock.calls).toEqual([[new Error("secret"), "POST /ui/change"]]);
  });
});

test("viewers share a projection until it is old, or something was changed", () => {
  let [nowMs, made] = [0, 0];
  const recent = new RecentViews(() => nowMs);
  const view = (): string => recent.json("overview", () => ++made);
  expect([view(), view()]).toEqual(["1", "1"]);
  nowMs = 500;
  expect(view()).toBe("2");
  recent.forget();
  expect(view()).toBe("3");
});

test.runIf(HAS_OPENSSL)(
  "with a certificate it speaks only TLS, and takes a new one while it runs",
  async () => {
    const [first, second] = [certificateIn(folder()), certificateIn(folder())];
    const { server, who } = await start({ tls: first });
    expect((await who({ ...VIEWER, ca: first.cert })).status).toBe(200);
    await expect(send(server.url.replace("https", "http"), "GET /")).rejects.toThrow();
    server.renew(second);
    expect((await who({ ...VIEWER, ca: second.cert })).status).toBe(200);
    await expect(who({ ...VIEWER, ca: first.cert })).rejects.toThrow("self-signed");
  },
);
