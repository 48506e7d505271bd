import { cpSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { cluster, isolated, linearizable } from "../cluster/index.js";

const { at } = scratch();

const MODULE = `
import { get } from "node:http";
import { json } from "node:stream/consumers";
const ask = (...words) => new Promise((done, fail) => get(words.join("/"), done).on("error", fail)).then(json);
export async function transact({ url, session, steps, pause }) {
  if (session.isBusy || session.isClosed) return "a session was used twice";
  session.isBusy = true;
  session.db ??= { end() { session.isClosed = true; } };
  const id = await ask(url, "begin");
  const lists = [];
  for (const { op, key, value } of steps) {
    await pause();
    lists.push(await ask(url, op, id, key, value));
  }
  const isCommitted = await ask(url, "commit", id);
  session.isBusy = false;
  return isCommitted ? lists : null;
}`;

let folders = 0;

function store(traits: string[], { module = MODULE, registers = false } = {}) {
  const folder = `store-${++folders}`;
  cpSync(new URL("testing/lists.mjs", import.meta.url), at(`${folder}/lists.mjs`));
  const lines = traits.map((trait, i) => `db${i + 1}: node lists.mjs ${trait}`);
  writeFileSync(at(`${folder}/Procfile`), lines.join("\n"));
  writeFileSync(at(`${folder}/client.mjs`), module);
  const plan = [{ at: "4s", for: "1s", kind: "crash", host: "db1" } as const];
  const ports = traits.map((_, i) => 5000 + 100 * i);
  return cluster({ etcd: false, duration: "32s", faults: { plan } })
    .procfile(at(`${folder}/Procfile`))
    .workload({ ports, client: at(`${folder}/client.mjs`), transactions: true, registers });
}

const ONE = { seed: 1, faults: "0", tested: true } as const;
const check = (traits: string[], level: Parameters<typeof isolated>[0], module?: string) =>
  store(traits, module === undefined ? {} : { module })
    .always("isolated", isolated(level))
    .check(ONE);

test("a right store passes a power loss and lost replies, with only transact in its module", async () => {
  const tested = await store(["hangs"], { registers: true })
    .always("isolated", isolated("strict-serializable"))
    .always("linearizable", linearizable())
    .check(ONE);
  const { committed = 0, aborted = 0, unknown = 0, ...rest } = tested.workload?.transactions ?? {};
  expect(Math.min(committed, aborted, unknown)).toBeGreaterThan(0);
  expect(rest).toMatchObject({ committers: ["db1"], audited: 1 });
  expect(tested.workload?.audited).toBe(1);
  expect(tested.properties.map(({ judged }) => judged)).toEqual([1, 1]);
});

test("a write skew is told with the transactions of its cycle, and is allowed by snapshot isolation", async () => {
  await expect(check(["skews"], "serializable")).rejects.toThrow(
    /^a write skew \(G2-item\)\nT\d+ did not see .*T\d+ at db1 .* list \d+.*, and committed after/s,
  );
  await expect(check(["skews"], "snapshot-isolation")).resolves.toBeDefined();
});

test("a commit that a power loss takes is lost at the weakest level", async () => {
  await expect(check(["forgets"], "read-committed")).rejects.toThrow(
    /^a lost commit\n.*db1 lost power/s,
  );
});

test("a server that commits nothing is counted as such", async () => {
  const { workload } = await check(["", "refuses"], "serializable");
  expect(workload?.transactions).toMatchObject({ servers: ["db1", "db2"], committers: ["db1"] });
});

test.each([
  [MODULE.replace("? lists : null", "? lists : false"), /returned false from transact/],
  [MODULE.replace("? lists :", "? lists.map((l) => l?.[0]) :"), /for the read at index \d/],
  ["export const write = () => {}, read = () => null;", /must export the function transact/],
])("a mistake of the module blames the module (%#)", async (module, message) => {
  await expect(check([""], "serializable", module)).rejects.toThrow(message);
});
