import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { folder, file } = scratch();

/** A server whose caches do no harm when they are lost. */
const server = (store: string, complaint: string) => `
import fs from "node:fs";
if (fs.existsSync("node.id") && fs.readFileSync("node.id", "utf8") !== "one") {
  console.log("${complaint}");
  console.log("giving up");
  process.exit(1);
}
const cache = () => ["a.cache", "z.cache"].forEach((name) => fs.appendFileSync(name, "x"));
const folder = fs.openSync(".");
setInterval(() => {
  cache();
  fs.rmSync("node.id", { force: true });
  const fd = fs.openSync("node.id", "w");
  fs.fsyncSync(folder);
  fs.writeSync(fd, "one");
  ${store};
  fs.closeSync(fd);
}, 1000);`;

async function reportOf(store: string, complaint: string, fault: string) {
  file("db.mjs", server(store, complaint));
  const plan = `[{at: 8s, for: 2s, host: db, ${fault}}]`;
  const words = ["--fault-plan", plan, "--file-system", "xfs"];
  const procfile = file("Procfile", "db: node db.mjs");
  await orreryIn(
    folder,
    "run",
    "--procfile",
    procfile,
    ...words,
    "--out",
    "run.orlog",
    "--overwrite",
  );
  const { out } = await orreryIn(folder, "explain", "run.orlog");
  return out.split("\n\n")[0]?.replace(/\s+/g, " ");
}

test("of several unsynced files, a report blames the one that the server complains of", async () => {
  expect(await reportOf("", "cannot read ./node.id.", "kind: crash")).toMatch(
    /not synced "node.id"/,
  );
});

test("if it names none, the report says that there were others", async () => {
  expect(await reportOf("", "bad state", "kind: crash")).toMatch(/not synced .*one of several/);
});

test("none is blamed if the server complains of the file whose write never came", async () => {
  const fault = 'kind: crash-at-call, unit: "server.service*", times: 1, point: 7';
  const report = await reportOf("fs.fsyncSync(fd)", "node.id is empty", fault);
  expect(report).toMatch(/just before "fsync folder".*node.id is empty/);
  expect(report).not.toContain("cache");
});
