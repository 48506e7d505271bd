import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();
const explain = async (...args: string[]): Promise<string> =>
  (await inProcess("explain", ...args)).out;
const line = (time: string, text: string): string => `2025-03-${time}+0100 billing-7 ${text}\n`;
const eachMinute = (from: number, text: string): string[] =>
  Array.from({ length: 60 - from }, (_, i) => line(`04T09:${from + i}:00`, text));

const lines = [
  line("03T08:00:00", "kernel: Out of memory: Killed process 7 (java) total-vm:1kB"),
  ...eachMinute(10, "cron[3]: tick"),
  line("04T09:31:10", "guard[4]: chose 10.1.2.3 as victim, password=hunter22 \u001b[2J"),
  ...eachMinute(40, 'kubelet[5]: level=error msg="cannot attach the volume"'),
].sort();
const log = file("billing-7.log", lines.join(""));

test("a time of day means the last day, and an old problem does not lead", async () => {
  const out = await explain(`${log}@9:32`);
  expect(out).toContain("as of 2025-03-04 09:32:00 UTC+1");
  expect(out).toContain("@2025-03-03T09:32");
  expect(out.split("\n")[0]).not.toMatch(/memory|no incident/);
  expect(out).toMatch(/earlier\n.*memory/);
});

test("rare lines are quoted without secrets, and steady or later ones are not", async () => {
  const [{ moment }] = JSON.parse(await explain(`${log}@09:32`, "--json"));
  expect(moment.unusual).toMatchObject([{ host: "billing-7", program: "guard", line: 24 }]);
  const out = await explain(`${log}@09:32`);
  for (const hidden of ["hunter22", "\u001b"]) expect(out).not.toContain(hidden);
  // Files that show different zones are asked in UTC.
  const later = file("payroll.log", "Mar  4 09:50:00 payroll cron[3]: tick\n");
  const redacted = await explain(`${log}@08:32`, later, "--redact");
  expect(redacted).toContain("victim");
  expect(redacted).not.toMatch(/billing|payroll|10\.1\.2\.3/);
});

test("later lines are not counted, in either order of a file", async () => {
  for (const path of [log, file("reversed.log", lines.toReversed().join(""))])
    expect(await explain(`${path}@09:45`)).toContain("(6 times in 5 m");
});

test("a file is cut in the year and zone that the other files show", async () => {
  const bare = file(
    "web-1.log",
    "Mar  4 09:31:00 web-1 a[3]: before\nMar  4 09:58:00 web-1 a[3]: after\n",
  );
  expect(await explain(`${log}@08:32`, bare)).toContain("web-1 a: before");
});

test("a saved import gives a burst its whole length", async () => {
  await inProcess("import", log, "--out", at("x.orlog"));
  const out = await explain(`${at("x.orlog")}@09:45`);
  expect(out).toContain("until 03-04 09:59:00");
  expect(out).toContain("(20 times in 19 m");
  expect(out).toContain("counts may include later lines");
});
