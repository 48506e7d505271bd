import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { cluster } from "./index.js";

const { file } = scratch();

/** A store whose `start` makes `log`, and whose `commit` confirms a record. */
const store = (start: string, commit: string) => `import fs from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const old = fs.existsSync("values") ? fs.readFileSync("values", "utf8") : "";
const values = new Map([...old.matchAll(/(\\S+)=(\\w+);/g)].map(([, key, value]) => [key, value]));
const isFixed = process.env.FIXED === "1";
${start}
const log = fs.openSync("values", "a");
let [waiting, isSyncing] = [[], false];
createServer(async (request, reply) => {
  if (request.method === "GET") return reply.writeHead(values.has(request.url) ? 200 : 404).end(values.get(request.url));
  values.set(request.url, await text(request));
  fs.appendFileSync(log, "\\n" + request.url + "=" + values.get(request.url) + ";");
  waiting.push(reply);
  commit();
}).listen(5000);
${commit}`;

const SYNCS_EACH = "function commit() { fs.fsyncSync(log); waiting.pop().end(); }";

const SYNCS_GROUPS = `function commit() {
  if (isSyncing || waiting.length === 0) return;
  isSyncing = true;
  const before = waiting.length;
  fs.fdatasync(log, (error) => {
    if (error) throw error;
    for (const reply of waiting.splice(0, isFixed ? before : waiting.length)) reply.end();
    isSyncing = false;
    commit();
  });
}`;

const COMPACTS = `fs.writeFileSync("new", old, { flush: isFixed });
fs.renameSync("new", "values");
fs.fsyncSync(fs.openSync(".", "r"));`;

function servers(text: string, isFixed: boolean) {
  file("store.mjs", text);
  return cluster()
    .procfile(file("Procfile", `db: FIXED=${Number(isFixed)} node store.mjs`))
    .workload({ ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" });
}

/** The message of a search that fails, and the options that repeat its run. */
async function failureOf(check: Promise<unknown>) {
  const { message } = await check.then(
    () => ({ message: "it has passed" }),
    (error) => error,
  );
  return { message, again: new Function(`return ${/\.check\((.*)\)/.exec(message)?.[1]}`)() };
}

test("a group commit that confirms what came during its sync loses a write, and the report says why", async () => {
  const text = store("", SYNCS_GROUPS);
  const { message, again } = await failureOf(servers(text, false).check({ seeds: 10 }));
  expect(message).toContain(
    "had not synced its write to values (made during a sync) at store.mjs:13",
  );
  await servers(text, true).check(again);
});

test("a folder that was synced is not blamed, and the sync that the report names makes the run pass", async () => {
  const text = store(COMPACTS, SYNCS_EACH);
  const faults = `[{ at: 5s, for: 1s, kind: kill-process, host: db, unit: server.service },
    { at: 6s, for: 3s, kind: crash-at-call, host: db, unit: "server.service*", call: "write values", times: 1 }]`;
  const messages: string[] = [];
  for (let seed = 1; seed <= 8; seed++) {
    const options = { seed, faults, fileSystem: "ext4", auditAt: "10s" } as const;
    const { message, again } = await failureOf(servers(text, false).check(options));
    if (again === undefined) continue;
    messages.push(message.split("\n")[1]);
    await servers(text, true).check(options);
  }
  expect(new Set(messages)).toEqual(
    new Set(["db lost power, and had not synced its write to values at store.mjs:7"]),
  );
});
