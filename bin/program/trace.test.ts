import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { textOfLine } from "../../viz/tui/cells.js";
import { frame } from "../../viz/tui/frame.js";
import { actionOf } from "../../viz/tui/keys.js";
import { Player } from "../../viz/tui/player.js";
import { initialUi } from "../../viz/tui/state.js";
import { traceViewOf } from "../../viz/tui/trace-view.js";
import { readTimeline } from "../input/open-timeline.js";
import { openTrace } from "../input/open-trace.js";
import { scratch, smallScenario } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { at, file } = scratch();
const orrery = (...words: string[]) => orreryIn(at("."), ...words);
const run = (...words: string[]) =>
  orrery(
    "run",
    "-q",
    "--procfile",
    "Procfile",
    "--write",
    "PUT /{key} {value}",
    "--read",
    "GET /{key}",
    "--out",
    "run.orlog",
    "--overwrite",
    ...words,
  );

test("a lost value is followed, probed, and shown with its cause", async () => {
  file("Procfile", "db: node db.cjs");
  file(
    "db.cjs",
    `const fs = require("fs");
    require("http").createServer(async (request, reply) => {
      const name = request.url.slice(1), value = await require("stream/consumers").text(request);
      if (value) fs.writeFileSync(name, value, { flush: true });
      if (value === "vq000009") fs.unlinkSync("kq000005"), console.log("<b>pruned");
      fs.existsSync(name) ? reply.end(fs.readFileSync(name)) : reply.writeHead(404).end();
    }).listen(5000);`,
  );
  const told = (await run("--ports", "5000", "--faults", "none")).out;
  expect(told).toMatch(/was lost\ndb removed it by "unlink kq000005" at db.cjs:5/);
  expect((await orrery("explain", "run.orlog")).out).toContain("not known: which line lost it");
  expect((await orrery("explain", "run.orlog", "host/db")).out).toMatch(
    /^db has started its program once/,
  );
  const traced = await orrery("log", "run.orlog", "--trace", "--json", "--probe", "db.cjs:4 name");
  expect(traced).toMatchObject({ code: 0, out: expect.stringContaining("name = 'kq000002'") });
  expect(
    await orrery("log", "run.orlog", "--probe", "db.cjs:4 reply.statusCode = 500"),
  ).toMatchObject({ code: 1, err: expect.stringContaining("differs from the log") });

  file("trace.jsonl", traced.out);
  const { timeline } = readTimeline(at("run.orlog"));
  const player = new Player(timeline, {
    ...initialUi(),
    trace: traceViewOf(openTrace(at("run.orlog"), timeline), true),
  });
  const after = (key: string) => {
    player.dispatch(actionOf(key, {}, player.ui) ?? { kind: "quit" });
    return frame(timeline, player.ui, player.matches, 80, 23)
      .map(textOfLine)
      .find((line) => line.startsWith("›"));
  };
  expect(after("c")).toMatch(/►.*PUT .kq000009/);
  expect(after("e")).toMatch(/✗ unlink kq000005/);

  await orrery("report", "run.orlog", "--html", "page.html");
  const page = readFileSync(at("page.html"), "utf8");
  expect(page).toMatch(/id="(note-\d+)"[^<]*PUT .kq000009.*class="gone" href="#\1"/s);
  expect(page).not.toContain("<b>pruned");
  expect(page).toMatch(/class="gone".*client → db: GET .kq000005/s);

  mkdirSync(at("out"));
  cpSync(at("run.orlog"), at("out/failure.orlog"));
  cpSync(at("trace.jsonl"), at("out/trace.jsonl"));
  const rowsOf = (text: string) =>
    [...text.matchAll(/^ +(\d:\d\d:\S+) +(?:#\d+ [>! ] )?(.{1,60})/gm)].map((row) => row.slice(1));
  const explained = (await orrery("explain", "out")).out;
  expect((await orrery("explain", "out", "--at", "1h")).out).toBe(explained);
  expect((await orrery("explain", "out", "--at", "1s")).out).toMatch(/^Nothing went wrong/);
  expect(explained).toMatch(/ > db called unlink kq000005 at db.cjs:5/);
  expect(rowsOf(explained)).toEqual(rowsOf(told));
  const piped = (await orrery("replay", "out")).out;
  expect(rowsOf(piped)).toEqual(rowsOf(told));
  expect(piped).toContain("property  VIOLATED");
  expect(piped).not.toMatch(/invariants held|etcd/);
});

test("the read of a deposed leader is told and drawn", async () => {
  cpSync(new URL("../../check/client/testing/raft.mjs", import.meta.url), at("raft.mjs"));
  file("Procfile", "a: node raft.mjs\nb: node raft.mjs\nc: node raft.mjs");
  const plan = ["[a], [b, c]", "[b], [a, c]", "[c], [a, b]"].map(
    (sides, i) => `{at: ${6 + 10 * i}s, for: 8s, kind: partition, between: [${sides}]}`,
  );
  const { out } = await run(
    "--ports",
    "5000,5100,5200",
    "--env",
    "BUG=leader-reads",
    "--properties",
    "linearizable",
    "--reads",
    "everywhere",
    "--fault-plan",
    `[${plan}]`,
  );
  expect(out).toMatch(
    /^Failed \(.*\): a stale read: (\w) returned .*\n.* after (?!\1)\w confirmed vq/,
  );
  expect(out).toMatch(/ returned .* at raft.mjs:\d+/);
  await orrery("log", "run.orlog", "--history", "key.svg");
  expect(readFileSync(at("key.svg"), "utf8")).toMatch(/red: \w: read/);
});

test("the story of a lost write has each of a few faults, and no line of another shard", async () => {
  file(
    "shards.cjs",
    `const fs = require("fs"), me = process.env.PS.split(".")[0];
    if (me === "other") setTimeout(() => console.log("error: cannot compact"), 7000);
    require("http").createServer(async (request, reply) => {
      const name = request.url.slice(1), body = await require("stream/consumers").text(request);
      if (me === "proxy") {
        const port = name.endsWith("9") ? 5200 : 5100, init = body ? { method: "PUT", body } : {};
        const got = await fetch("http://localhost:" + port + request.url, init).catch(() => null);
        return reply.writeHead(got?.status ?? 503).end(await got?.text().catch(() => ""));
      }
      if (body) fs.writeFileSync(name, body);
      fs.existsSync(name) ? reply.end(fs.readFileSync(name)) : reply.writeHead(404).end();
    }).listen(process.env.PORT);`,
  );
  file("Procfile", ["proxy", "db", "other"].map((name) => `${name}: node shards.cjs`).join("\n"));
  const pauses = [5, 6, 7, 12].map((at) => `{at: ${at}s, for: 200ms, kind: pause, host: proxy}`);
  const crash = "{at: 9s, for: 1s, kind: crash, host: db, lose_unsynced: 100%}";
  const { out } = await run("--ports", "5000", "--fault-plan", `[${pauses}, ${crash}]`);
  expect(out).toMatch(/was lost\ndb lost power, and had not synced/);
  expect(out.match(/proxy was paused/g)).toHaveLength(4);
  expect(out).not.toContain("cannot compact");
});

test("a failed connection is a row of the trace, and a healthy one is none", async () => {
  file("Procfile", "db: node dials.cjs");
  file(
    "dials.cjs",
    `const http = require("http"), get = (port, path) => http.get({ port, path, agent: false }, (reply) => reply.resume()).on("error", () => {});
    http.createServer((request, reply) => request.url === "/hang" || reply.end()).listen(5000, () => {
      get(5000, "/fine");
      get(5001, "/");
      const hung = get(5000, "/hang");
      setTimeout(() => hung.destroy(), 500);
    });`,
  );
  await run("--ports", "5000", "--fault-plan", "[{at: 9s, for: 8s, kind: crash, host: db}]");
  const { out } = await orrery("log", "run.orlog", "--trace");
  const beforeCrash = out.slice(0, out.indexOf("lost power"));
  expect(beforeCrash.match(/db → db: the connection .*(?:refused|reply|reset|answer)/g)).toEqual([
    "db → db: the connection to port 5001 was refused",
    "db → db: the connection to port 5000 was closed with no reply",
  ]);
  expect(out).toContain("client → db: the connection to port 5000 got no answer");
  expect(out).not.toMatch(/^ +\S+ +\d+ *$/m);
});

test("a failed trial of a sample leaves a trace, and its log runs again without --plugin", async () => {
  const checked = await orrery(
    "check",
    ...["--procfile", "sample:shop", "--ports", "5000", "--workers", "1", "--out", "shop"],
    ...["--step", 'PUT /items/{key} {"stock":1}', "--view", "GET /items/{key}"],
    ...["--step", 'POST /orders {"item":"{key}","buyer":"{value}"}'],
  );
  expect(checked.out).toContain("shop/trace.jsonl");
  const { timeline } = readTimeline(at("shop/failure.orlog"));
  expect(openTrace(at("shop/failure.orlog"), timeline)).not.toEqual([]);
  expect(await orrery("log", "shop", "--trace")).toMatchObject({ code: 0, err: "" });
});

test("replay runs a scenario first", async () => {
  const path = file("tiny.yaml", smallScenario(""));
  expect(await orrery("replay", path, "--seed", "2")).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^.*, seed 2/),
  });
  expect(await orrery("replay", path, "--follow")).toMatchObject({ code: 2 });
  expect((await orrery("replay", "frist-light")).err).toContain("Did you mean first-light?");
});
