import { mkdirSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { expect, test } from "vitest";
import { importLogs } from "../../adapters/explain/import/index.js";
import { inProcess } from "../testing/in-process.js";
import { scratch } from "../testing/program.js";
import { openNotes } from "./open-notes.js";

const { at, file } = scratch();

const CRASH = `2025-03-04T06:06:06+0000 billing-7 shop[7]: billing-7 needs AVX2
2025-03-04T06:06:07+0000 billing-7 systemd[1]: shop.service: Failed with result 'exit-code'.
`;
const earlier = file("web-1.log", "2025-03-04T06:00:00+0000 web-1 cron[3]: tick\n");

async function writeNote(paths: readonly string[], kind = "systemd.unit"): Promise<void> {
  const real = await importLogs(paths, {});
  const note = { seq: real.records.findIndex((one) => one.kind === kind), text: "ask Kim <b>" };
  expect(openNotes(paths, real).save([], [note])).toEqual({ notes: [note] });
}

const reported = async (...paths: readonly string[]): Promise<unknown> =>
  JSON.parse((await inProcess("report", ...paths, "--json")).out).notes;

test("a note reaches each form of the report, unless it is redacted", async () => {
  const log = file("forms.log", CRASH);
  await writeNote([log]);
  expect((await inProcess("report", log)).out).toContain("ask Kim <b>");
  expect((await inProcess("report", log, "--markdown")).out).toContain("ask Kim \\<b\\>");
  await inProcess("report", log, "--html", at("page.html"));
  expect(readFileSync(at("page.html"), "utf8")).toMatch(/ask Kim &\S+;b/);
  const { out, err } = await inProcess("report", log, "--markdown", "--redact");
  expect(out).toContain("host-1 needs AVX2");
  expect(out).not.toMatch(/Kim|billing|forms/);
  expect(err).toContain("skipped 1 note");
});

test("a note stays with its line however the logs are named, and can be removed", async () => {
  mkdirSync(at("folder"));
  for (const path of [file("folder/a.log", CRASH), at("folder")]) {
    await writeNote([earlier, path]);
    expect(await reported(relative(".", path))).toMatchObject([{ record: { line: 2 } }]);
    const real = await importLogs([path], {});
    expect(real.header.origin).toMatchObject({ skipped: [], lines: 2 });
    const notes = openNotes([path], real);
    notes.save(notes.read(), []);
    expect(await reported(path)).toBeUndefined();
  }
});

test("a note at the end of the logs stays at their end", async () => {
  const log = file("end.log", CRASH);
  await writeNote([log], "end");
  expect(await reported(earlier, log)).toMatchObject([{ record: { text: "the log ended" } }]);
});

test("a note whose line was replaced is reported without a record", async () => {
  await writeNote([file("replaced.log", CRASH)]);
  const log = file("replaced.log", CRASH.replaceAll("shop", "mail"));
  expect(await reported(log)).toEqual([{ text: "ask Kim <b>", record: null }]);
});

test("the report of a stored log has its notes, or says that they are damaged", async () => {
  const log = at("stored.orlog");
  await inProcess("import", earlier, "--out", log);
  openNotes([log]).save([], [{ seq: 0, text: "paged" }]);
  expect(await reported(log)).toMatchObject([{ text: "paged", record: { seq: 0 } }]);
  file("stored.orlog.notes.json", "{");
  expect((await inProcess("report", log)).err).toContain("has no list of notes");
});

test("a note on standard input is not confirmed", () => {
  expect(openNotes(["-"]).save([], [{ seq: 0, text: "paged" }])).toEqual({
    problem: expect.stringMatching(/not saved.*pipe/),
  });
});
