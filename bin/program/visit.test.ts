import { once } from "node:events";
import { appendFileSync, cpSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { scratch } from "../testing/program.js";
import { recordBoards } from "../testing/record.js";
import { shellIn, warmShellIn } from "../testing/shell.js";

const { folder, at } = scratch();
const ACCOUNT = { name: "ann", password: "c0rrect horse" };

/** Opens each path, and submits its form if fields follow it. */
async function visit(url: string, pages: readonly [path: string, fields?: object][]) {
  let cookie = "";
  async function open(path: string, body?: FormData | URLSearchParams): Promise<string> {
    const how = { redirect: "manual", headers: { cookie }, ...(body && { method: "POST", body }) };
    const reply = await fetch(url + path, how as RequestInit);
    cookie = reply.headers.get("set-cookie")?.split(";")[0] ?? cookie;
    const [text, next] = [await reply.text(), reply.headers.get("location")];
    return next === null ? text : open(next);
  }
  for (const [path, fields] of pages) {
    const [, action = "", type, proof = ""] =
      /action="(.*?)" enctype="(\w+).*?value="(.*?)"/.exec(await open(path)) ?? [];
    if (fields === undefined) continue;
    const body = type === "multipart" ? new FormData() : new URLSearchParams();
    for (const [name, value] of Object.entries({
      proof: proof.replaceAll("&#43;", "+"),
      ...fields,
    }))
      body.append(name, value);
    await open(action, body);
  }
}

const INSTALL: [string, object] = ["/", { ...ACCOUNT, password2: ACCOUNT.password }];
const CARD: [string, object] = ["/", { text: "buy some tea" }];

const check = (name: string, words = "") =>
  warmShellIn(folder, `orrery check ${name} --seeds 1 --workers 1 --no-shrink ${words}`);

test("a recorded visit gives the drills a write behind a wizard and a login", async () => {
  const { url, end } = await recordBoards(at("site"));
  await visit(url, [INSTALL, ["/site.css"], ["/logout", ACCOUNT], CARD]);
  const recorded = await end();
  expect([recorded.code, recorded.out]).toEqual([
    0,
    expect.stringMatching(/303 POST \/install.*contains the passwords/s),
  ]);
  expect(statSync(at("site/visit.har")).mode & 0o777).toBe(0o600);
  expect(readFileSync(at("site/visit.har"), "utf8")).not.toContain("teal");
  expect(readFileSync(at("site/orrery.yaml"), "utf8")).toBe(
    "procfile: Procfile\ntests: visit.har\n",
  );

  // Each restart ends the session, so this pass needs the login.
  const healthy = await check("site");
  expect(healthy.err).toContain("writing with POST /boards/*, reading with GET /cards/{new_id}");
  expect([healthy.code, healthy.out]).toEqual([0, expect.stringMatching(/^ok +web loses power/m)]);
  expect(healthy.out).toMatch(/^warning: of the requests of --tests, only the write was tried/m);

  const lazy = await check("site", "--env LAZY=1 --out kept");
  expect([lazy.code, lazy.out]).toEqual([
    1,
    expect.stringMatching(/^FAIL +web loses power +a confirmed write was lost/m),
  ]);
  const [, words] = /^reproduce:\n.*? (run .*)/m.exec(lazy.out) ?? [];
  expect((await warmShellIn(folder, `orrery ${words} -q`)).out).toContain("was lost");
  expect((await shellIn(folder, "orrery verify kept/failure.orlog --tests visit.har")).code).toBe(
    0,
  );
  expect((await shellIn(folder, "grep -rlE 'c0rrect' kept --exclude-dir=disks")).out).toBe("");
}, 120_000);

test("a visit fills the old version of an upgrade, and also tests a next one that lacks its file", async () => {
  cpSync(at("site"), at("next"), { recursive: true, filter: (path) => !path.endsWith(".har") });
  appendFileSync(at("next/boards.mjs"), "// next\n");
  const { code, out } = await check("site", "--upgrade-to next");
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^ok +new replaces old.*recorded reads served/m),
  ]);
  expect(out).toMatch(/^ok +web loses power/m);
});

test("a login that worked before a fault must work after it", async () => {
  const { code, out } = await check("site", "--env LAZY=users");
  expect([code, out]).toEqual([1, expect.stringMatching(/^FAIL +web loses power +no write/m)]);
});

test("a visit that the code has outgrown gets no verdict, although each status is the same", async () => {
  const { code, out } = await check("site", "--env FIELD=title");
  expect([code, out]).toEqual([
    3,
    expect.stringMatching(
      /visit.har does not fit.*GET \/cards\/\w+, does not show "buy some tea".* record site/s,
    ),
  ]);
});

test("without a login to repeat, a lost session is no failure", async () => {
  const { url, end } = await recordBoards(at("wizard"));
  await visit(url, [INSTALL, CARD]);
  await end();
  const { code, out } = await check("wizard");
  expect([code, out]).toEqual([3, expect.stringContaining("has no login that can be repeated")]);
  expect(out).not.toMatch(/^(?:FAIL|ok)/m);
});

test("foreign pages and names are refused, a port that is taken is avoided, and an idle visit saves nothing", async () => {
  const taken = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void taken.close());
  await once(taken, "listening");
  const { port } = taken.address() as { port: number };
  const { url, end } = await recordBoards(at("idle"), "--env", `PORT=${port}`);
  expect(url).not.toContain(`:${port}`);
  const statusWith = (headers: Record<string, string>) =>
    new Promise((done) => get(url, { headers }, (reply) => done(reply.resume().statusCode)));
  expect(await statusWith({})).toBe(200);
  expect(await statusWith({ origin: url })).toBe(200);
  expect(await statusWith({ host: "rebound.example" })).toBe(403);
  expect(await statusWith({ origin: "https://other.example" })).toBe(403);
  expect(await statusWith({ "sec-fetch-site": "cross-site" })).toBe(403);
  expect(
    await statusWith({ "sec-fetch-site": "same-site", referer: `http://localhost:${port}/` }),
  ).toBe(403);
  expect(await end()).toMatchObject({ code: 1, err: expect.stringContaining("Nothing was saved") });
  expect(existsSync(at("idle/visit.har"))).toBe(false);
});

test("a new visit keeps the user's options, and drops those that named the old one", async () => {
  const options =
    "# mine\nfor: 10m\nenv: A=1\nwrite: POST /old a={value}\nread: GET /old\ntests: visit.har\nreplay: true\n";
  writeFileSync(at("wizard/orrery.yaml"), options);
  const { url, end } = await recordBoards(at("wizard"));
  await visit(url, [INSTALL]);
  expect((await end()).out).toContain("No page shows a text that you had typed");
  expect(readFileSync(at("wizard/orrery.yaml"), "utf8")).toBe(
    "# mine\nfor: 10m\nenv: A=1\ntests: visit.har\nprocfile: Procfile\n",
  );
});

test("a file that is no visit is refused before any run", async () => {
  writeFileSync(at("empty.har"), "");
  expect(await check("site", "--tests empty.har")).toMatchObject({
    code: 2,
    err: expect.stringMatching(/empty.har.*is no complete JSON.* record \S*site/s),
  });
});

test("a HAR file of another tool is not replaced", async () => {
  writeFileSync(at("other.har"), '{"log":{"entries":[]}}');
  const { code, err } = await shellIn(folder, "orrery record site --out other.har");
  expect([code, err]).toEqual([2, expect.stringContaining("--overwrite")]);
});
