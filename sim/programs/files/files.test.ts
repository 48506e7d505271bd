import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { runCase } from "../net/testing/run.js";

function project(): string {
  const folder = mkdtempSync(join(tmpdir(), "orrery-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "real/deep"), { recursive: true });
  for (const name of ["kept", "real/a", "real/b", "real/deep/d"])
    writeFileSync(join(folder, name), name);
  return folder;
}

test("each host sees what Node sees, and the real files stay as they are", async () => {
  const program = new URL("testing/uses-files.mjs", import.meta.url);
  const folder = project();
  const before = readdirSync(folder, { recursive: true });
  const run = await runCase(program.href, folder, [], "12s");
  expect(readdirSync(folder, { recursive: true })).toEqual(before);
  const real = execFileSync(process.execPath, [fileURLToPath(program), folder], {
    encoding: "utf8",
  });
  for (const host of ["app-1", "app-2"]) {
    const claims = run.of("program.said").filter((claim) => claim.host === host);
    expect(claims.map(({ data }) => `say saw ${data.value}\n`).join("")).toBe(real);
  }
  expect(run.violations).toEqual([]);
});

/** Runs a program that writes every second, with a fault at each of these times. */
async function writer(body: string, kind: string, more = {}, times = ["20s"]) {
  const folder = project();
  const text = `import fs from "node:fs"; const file = process.argv[2] + "/kept";
    console.log("say found", JSON.stringify(fs.readFileSync(file, "utf8")));
    let n = 0; setInterval(() => { try { ${body} } catch (error) { console.log("say failed", error.code); } }, 1000);`;
  writeFileSync(join(folder, "app.mjs"), text);
  const faults = times.map((at) => ({ at, for: "3s", kind, host: "app-1", ...more }));
  return runCase(`file://${folder}/app.mjs`, folder, faults);
}

test("a power loss keeps what was synced", async () => {
  const run = await writer(
    'fs.appendFileSync(file, " " + ++n, { flush: true }); if (process.env.NAME === "app-1") console.log("say synced", n);',
    "crash",
  );
  const last = run.said("synced")[run.times("synced").findLastIndex((at) => at < 20)];
  expect(run.said("found").at(-1)).toMatch(new RegExp(`^kept 1 2 .* ${last}$`));
  expect(run.of("program.file-lost")).toEqual([]);
});

test("a boot keeps modes and times, and empties /run", async () => {
  const run = await writer(
    `if (process.env.NAME !== "app-1" || ++n > 1) return;
    const { mode, mtimeMs } = fs.statSync(file);
    console.log("say has", JSON.stringify([mode & 0o777, mtimeMs, fs.existsSync("/run/app-lock")]));
    fs.mkdirSync("/run/app-lock", { recursive: true });
    fs.appendFileSync(file, "x", { flush: true }); fs.chmodSync(file, 0o640); fs.utimesSync(file, 7, 7);`,
    "crash",
  );
  expect(run.said("has")[1]).toEqual([0o640, 7_000, false]);
});

test("a power loss undoes a replacement that was not synced, and the log says so", async () => {
  const run = await writer(
    'fs.writeFileSync(file + ".new", "v" + ++n); fs.renameSync(file + ".new", file);',
    "crash",
  );
  expect(run.said("found").at(-1)).toMatch(/^v\d+$/);
  expect(run.of("program.file-lost").map(({ data }) => data)).toContainEqual({
    unit: "app.service",
    file: "kept",
    how: "older",
    call: "rename",
    age: expect.any(Number),
  });
});

test("a power loss keeps everything with lose_unsynced: 0%, and nothing with lose_disk", async () => {
  const kept = await writer('fs.appendFileSync(file, "x");', "crash", { lose_unsynced: "0%" });
  expect(kept.of("program.file-lost")).toEqual([]);
  expect(kept.said("found").at(-1)).toMatch(/^keptx{15,}$/);
  const synced = 'fs.appendFileSync(file, "x", { flush: true });';
  const lost = await writer(synced, "crash", { lose_disk: true });
  expect(lost.said("found")).toEqual(["kept", "kept", "kept"]);
});

test("a power loss takes all that is not durable with lose_unsynced: 100%, and without it a part", async () => {
  const foundAfter = async (key: object) => {
    const append = 'fs.appendFileSync(file, "x".repeat(3000));';
    const run = await writer(append, "crash", key, ["5s", "13s", "21s", "29s"]);
    return [...new Set(run.said("found"))];
  };
  expect(await foundAfter({ lose_unsynced: "100%" })).toEqual(["kept"]);
  expect(await foundAfter({})).not.toEqual(["kept"]);
});

test.each([
  ["", "signal"],
  ['process.on("SIGTERM", () => {});', "killed"],
])(
  "a stop ends a program that has emptied a file, and starts it again: %s",
  async (handler, reason) => {
    const body = `if (fs.statSync(file).size > 0) { fs.openSync(file, "w"); ${handler} }`;
    const run = await writer(body, "stop-unit", { unit: "app.service" });
    const seconds = reason === "signal" ? 20 : 23;
    expect(run.of("program.ended")).toMatchObject([{ seconds, data: { reason } }]);
    expect(run.of("program.file-emptied")).toMatchObject([{ seconds, data: { file: "kept" } }]);
    expect(run.said("found")).toEqual(["kept", "kept", ""]);
  },
);

test.each([
  ["disk-full", "ENOSPC"],
  ["disk-error", "EIO"],
])("writes fail while the fault %s lasts", async (kind, code) => {
  const run = await writer('fs.appendFileSync(file, "x");', kind);
  expect(run.said("failed")).toEqual([code, code, code]);
  expect(run.of("program.file-failed")).toMatchObject([{ data: { file: "kept", code } }]);
});
