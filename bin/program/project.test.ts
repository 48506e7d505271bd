import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { shellIn, warmShellIn } from "../testing/shell.js";

const { folder, at } = scratch();
const SHOP = new URL("../../check/client/testing/shop.mjs", import.meta.url);
const WITH_DATABASE = { Procfile: "web: node shop.mjs\ndb: node shop.mjs", ".env": "DB=1" };
let projects = 0;

/** Checks a new project from outside its folder. */
async function check(
  words: string,
  files: Record<string, string> = { Procfile: "web: node shop.mjs" },
) {
  const name = `project${++projects}`;
  mkdirSync(at(name));
  if (Object.keys(files).length > 0) cpSync(SHOP, join(at(name), "shop.mjs"));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(at(name), file)), { recursive: true });
    writeFileSync(join(at(name), file), text);
  }
  const before = readdirSync(at(name));
  const ended = await warmShellIn(folder, `orrery check ${name} --seeds 1 --workers 1 ${words}`);
  expect(readdirSync(at(name))).toEqual(before);
  return { ...ended, name };
}

async function repeat(out: string, shell = warmShellIn) {
  const [, words = ""] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
  return shell(folder, `orrery ${words} -q`);
}

test("a healthy service passes, and the printed options file leaves nothing to find", async () => {
  const { code, out, err, name } = await check("", {
    "package.json": '{"scripts":{"start":"node shop.mjs"}}',
  });
  expect(err).toMatch(
    /^found \S*package.json.*\nwriting with POST \/api\/plants.*\nthe servers are up.*\ndrill "web is killed": ok/,
  );
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^Passed. No confirmed write was lost in 3 runs/),
  ]);
  const saved = out.slice(out.indexOf("  procfile:")).replace(/^ {2}/gm, "");
  expect(saved).toBe(
    'procfile: package.json\nports: 5000\nwrite: POST /api/plants {"species":"{value}","height":1}\nread: GET /api/plants\n',
  );
  writeFileSync(join(at(name), "orrery.yaml"), saved);
  const again = await warmShellIn(folder, `orrery check ${name} -n 1 -w 1 --env LAZY=1`);
  expect([again.code, again.err]).toEqual([1, expect.not.stringContaining("writing with")]);
  expect((await repeat(again.out, shellIn)).out).toContain("was lost");
});

test("one check tells a lost write and a connection that is never opened again", async () => {
  const { code, out, name } = await check(
    "--env LAZY=1 --env BUG=never-reconnects --junit j.xml",
    WITH_DATABASE,
  );
  expect(code).toBe(1);
  expect(out).toMatch(
    /^FAIL +db is killed +web stopped trying to reach db .*web printed "Error: the connection is closed"$/m,
  );
  expect(out).toMatch(/^ok +web loses power +writes again after \d\.\d s$/m);
  expect(out).toMatch(
    /When db is killed:\nno new write.*When db loses power:\nthe write .* was lost/s,
  );
  expect(readFileSync(at("j.xml"), "utf8").match(/name="drill: /g)).toHaveLength(6);
  expect(await repeat(out)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^Failed \(.*\): no new write/),
  });
  expect(out).toContain(`--procfile ${name}/Procfile`);
});

test("a server that dies with its database passes with its error, and the database is no subject", async () => {
  const { code, out } = await check("--env BUG=dies --json", WITH_DATABASE);
  const { drills, tested } = JSON.parse(out);
  expect([code, drills.map(({ outcome }: { outcome: string }) => outcome)]).toEqual([
    0,
    Array(6).fill("passed"),
  ]);
  expect(drills[0].text).toMatch(
    /^web ended by itself, with SyntaxError.*because it was restarted/,
  );
  expect(JSON.stringify(tested.programs[0].points)).not.toContain("entries.log");
});

test("a database that does not start again leaves its drills undecided", async () => {
  const { out } = await check("--env BUG=db-stays-down", WITH_DATABASE);
  expect(out).toMatch(
    /^\? +db is killed +the dependency db did not start again .*a stale lock file/m,
  );
  expect(out).not.toContain("FAIL");
});

test.each([
  [
    "a token in another scheme",
    "token",
    /read: GET \/api\/articles\/\{slug\}.*header: "Authorization: Token \{token\}"/s,
  ],
  ["a list of hosts", "json --env ALLOWED_HOST=127.0.0.1", /header: "host: 127.0.0.1:5000"/],
  [
    "forms with a sign-up and a login",
    "form",
    /write: POST \/wishes _csrf=\{_csrf\}&wish%5Btext%5D=\{value\}.*POST \/join.*POST \/enter/s,
  ],
  [
    "a page that only the administrator may use",
    "staff --env ADMIN_NAME=boss --env ADMIN_PASSWORD=boss",
    /write: POST \/admin\/ .*POST \/login .*who=boss/s,
  ],
  ["a guard that denies all paths", "guarded", /setup: POST \/auth\/signin .*Bearer \{token\}/s],
  [
    "the user's setup, without the header for its token",
    `guarded --setup 'POST /auth/signin {"password":"admin"}'`,
    /Authorization: Bearer \{token\}/,
  ],
])("the requests are found behind %s", async (_, style, options) => {
  const { code, out } = await check(`--env STYLE=${style} --env LAZY=1`);
  expect([code, out]).toEqual([1, expect.stringMatching(options)]);
  expect(out).toMatch(/^the write .* was lost/m);
});

test.each([
  ["a list with pages", "PAGE=12", /shows only 12 entries/],
  ["a rate limit", "LIMIT=5", /took only 5 writes/],
])("with %s a durable service passes, and a lazy one fails", async (_, variable, reason) => {
  expect(await check(`--env ${variable}`)).toMatchObject({
    code: 0,
    err: expect.stringMatching(reason),
  });
  const { code, out } = await check(`--env ${variable} --env LAZY=1`);
  expect([code, out]).toEqual([1, expect.stringMatching(/was lost.*--max-writes \d+/s)]);
  expect((await repeat(out)).code).toBe(1);
});

test("--prepare runs before the server, and one that always fails is told with its error", async () => {
  const files = {
    Procfile: "web: node needs.mjs",
    "needs.mjs":
      'import fs from "node:fs";\nfs.readFileSync("tables");\nawait import("./shop.mjs");',
    "make.mjs": 'import fs from "node:fs";\nfs.writeFileSync("tables", "", { flag: "wx" });',
    "broken.mjs": 'console.error("no such table: \\x1b[31mplants");\nprocess.exit(1);',
  };
  expect((await check("--prepare 'node make.mjs'", files)).code).toBe(0);
  const { code, out } = await check("--prepare 'node broken.mjs' --json", files);
  const { untested, tested } = JSON.parse(out);
  expect([code, untested.join("\n")]).toEqual([
    3,
    expect.stringMatching(/does not get past broken.mjs.*no such table: plants/s),
  ]);
  expect(tested.programs[0].started).toBeLessThanOrEqual(4);
});

test("a service that misses a table gets the migration of its package", async () => {
  const { code, err } = await check("", {
    "package.json": '{"scripts":{"start":"node needs.mjs","db:migrate":"node make.mjs"}}',
    "needs.mjs": `import fs from "node:fs";
      if (!fs.existsSync("tables")) throw new Error("no such table: plants");
      await import("./shop.mjs");`,
    "make.mjs": 'import fs from "node:fs";\nfs.writeFileSync("tables", "");',
  });
  expect([code, err]).toEqual([0, expect.stringContaining("--prepare 'npm run db:migrate'")]);
});

test("without its image, a service starts by its Dockerfile, and the printed command repeats the run", async () => {
  const { code, out, err, name } = await check("--env LAZY=1", {
    "compose.yaml": "services:\n  app:\n    build: .\n    environment: [KEY=$KEY]",
    ".env": "KEY=a-long-secret",
    Dockerfile: 'FROM node\nENV PORT=3000\nWORKDIR /app\nCOPY . .\nCMD ["node", "/app/needs.mjs"]',
    "needs.mjs": 'if (process.env.KEY.length !== 13) process.exit(1);\nawait import("./shop.mjs");',
  });
  expect([code, err]).toEqual([1, expect.stringContaining("starts without containers")]);
  expect(out).toContain(`--procfile ${name}/compose.yaml`);
  expect(out + err).not.toContain("a-long-secret");
  expect((await repeat(out)).out).toContain("was lost");
});

test("a server that sheds load finds its event loop idle", async () => {
  const sheds = `import { monitorEventLoopDelay } from "node:perf_hooks";
    const delay = monitorEventLoopDelay({ resolution: 20 });
    delay.enable();
    const start = performance.eventLoopUtilization();
    await new Promise((resolve) => setTimeout(resolve, 100));
    delay.reset();
    const { idle, utilization } = performance.eventLoopUtilization(start);
    const seen = [delay.mean / 1e6, delay.percentile(99) / 1e6, idle, utilization].map(Math.round).join();
    if (seen !== "20,20,100,0") throw new Error(seen);
    await import("./shop.mjs");`;
  const { code, out } = await check("", { Procfile: "web: node sheds.mjs", "sheds.mjs": sheds });
  expect([code, out]).toEqual([0, expect.stringMatching(/^Passed. No confirmed write was lost/)]);
});

test("a service that stores nothing has no verdict, and an empty folder is refused", async () => {
  expect(await check("--env STYLE=nothing")).toMatchObject({
    code: 3,
    out: expect.stringMatching(
      /No write was found that can be read back.*in your browser.*\n {2}\S.* record \w+ --env STYLE=nothing\n/s,
    ),
  });
  expect(await check("", {})).toMatchObject({
    code: 2,
    err: expect.stringContaining("does not say how its service starts"),
  });
});

test("a login without a sign-up asks for one option, whose password is never shown", async () => {
  const ask = (words: string) => check(`--env STYLE=members --env LAZY=1 ${words}`);
  const blocked = await ask("");
  expect(blocked.out).toMatch(
    /has a login at \/door.*\n {2}\S.* record \w+ .*--env LAZY=1 --prepare 'COMMAND THAT CREATES THE ACCOUNT'\n/s,
  );
  expect(blocked.out).not.toContain("guess");
  expect((await ask("--login ann:mistaken")).out).toContain("The login at /door has refused ann.");
  const { code, out, err } = await ask("--login 'ann:c0rrect&horse' --out kept");
  expect([code, out]).toEqual([1, expect.stringMatching(/was lost.*--login ann /s)]);
  const log = readFileSync(at("kept/failure.orlog"), "utf8");
  expect(out + err + log).not.toContain("horse");
  expect((await repeat(out, shellIn)).out).toContain("was lost");
  expect((await shellIn(folder, "orrery verify kept/failure.orlog")).code).toBe(0);
});

test("a short password from ORRERY_PASSWORD is in no output and in no file", async () => {
  mkdirSync(at("short"));
  const shop = readFileSync(SHOP, "utf8").replaceAll("c0rrect&horse", "Zq7!x#1");
  writeFileSync(at("short/shop.mjs"), shop);
  writeFileSync(at("short/Procfile"), "web: STYLE=members LAZY=1 node shop.mjs");
  const variables = "ORRERY_PASSWORD='Zq7!x#1' GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md";
  const words = "--login ann -n 1 -w 1 --json --junit shown/junit.xml --out shown/failure";
  const { code, out, err } = await shellIn(folder, `${variables} orrery check short ${words}`);
  expect([code, out]).toEqual([1, expect.stringContaining("{SECRET_LOGIN")]);
  expect(JSON.parse(out).outcome).toBe("failed");
  expect(out + err).not.toContain("Zq7");
  expect(await shellIn(folder, "grep -rl Zq7 shown summary.md")).toMatchObject({
    code: 1,
    out: "",
  });
});

test("the check finds the login for requests that the user has given", async () => {
  const write = `POST /api/articles {"article":{"species":"{value}"}}`;
  const words = `--ports 5000 --write '${write}' --read 'GET /api/articles/{slug}'`;
  const { code, err } = await check(`--env STYLE=token ${words}`);
  expect([code, err]).toEqual([0, expect.stringContaining("after a login")]);
});

test.each([
  ["json", /^# Stores a value.*\nwrite: POST \/api\/plants/m, 0],
  ["members", /^# MISSING: The service has a login.*^# .* record members --prepare/ms, 3],
])("init writes the options of a service in the style %s", async (style, text, code) => {
  mkdirSync(at(style));
  cpSync(SHOP, at(`${style}/shop.mjs`));
  writeFileSync(at(`${style}/Procfile`), `web: STYLE=${style} node shop.mjs`);
  expect((await shellIn(folder, `orrery init ${style}`)).code).toBe(0);
  expect(readFileSync(at(`${style}/orrery.yaml`), "utf8")).toMatch(text);
  expect((await warmShellIn(folder, `orrery check ${style} -n 1 -w 1`)).code).toBe(code);
  expect((await warmShellIn(folder, `orrery init ${style}`)).err).toContain("an existing file");
});

test("a command that ends at once is not taken for a server with another protocol", async () => {
  const { out } = await check("", { Procfile: "web: node done.mjs", "done.mjs": "" });
  expect(out).toMatch(/web ended without opening a port.*--procfile 'PROCFILE WITH THE COMMAND'/s);
});

const ORDERS = {
  Procfile: "web: node orders.mjs",
  "orders.mjs": readFileSync(new URL("orders.mjs", SHOP), "utf8"),
};

test("the first run waits for the application behind a proxy, and names a proxy that stays alone", async () => {
  const late = await check("--env START=15", ORDERS);
  expect([late.code, late.err]).toEqual([0, expect.stringContaining("writing with POST /,")]);
  expect(late.out).toMatch(/^warning: .*only the drills show that writes are kept/m);
  const never = await check("--env START=9999", ORDERS);
  expect([never.code, never.out]).toEqual([
    3,
    expect.stringContaining("web:5000 still answers 502 after 30"),
  ]);
});
