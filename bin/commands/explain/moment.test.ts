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

test("--at means the same as @, but not beside it", async () => {
  expect(await explain(log, "--at", "9:32")).toBe(await explain(`${log}@9:32`));
  const both = await inProcess("explain", `${log}@9:32`, "--at", "9:40");
  expect(both).toMatchObject({ code: 2, err: expect.stringContaining("a moment beside --at") });
  expect(await inProcess("explain", log, "--at", "soon")).toMatchObject({ code: 2 });
});

test("rare lines are quoted without secrets, and steady or later ones are not", async () => {
  const out = await explain(`${log}@09:32`);
  expect(out).toMatch(/billing-7.log:24 .*victim/);
  expect(out).not.toMatch(/tick|attach/);
  for (const hidden of ["hunter22", "\u001b"]) expect(out).not.toContain(hidden);
  // Files that show different zones are asked in UTC.
  const later = file("payroll.log", "Mar  4 09:50:00 payroll cron[3]: tick\n");
  const redacted = await explain(`${log}@08:32`, later, "--redact");
  expect(redacted).toContain("victim");
  expect(redacted).not.toMatch(/billing|payroll|10\.1\.2\.3/);
});

test("later lines are not counted, in either order of a file", async () => {
  for (const path of [log, file("reversed.log", lines.toReversed().join(""))])
    expect(await explain(`${path}@09:45`)).toContain("(6 times in 5 min");
});

test("a file is cut in the year and zone that the other files show", async () => {
  const bare = file(
    "web-1.log",
    "Mar  4 09:31:00 web-1 a[3]: before\nMar  4 09:58:00 web-1 a[3]: after\n",
  );
  expect(await explain(`${log}@08:32`, bare)).toContain("web-1.log:1  before");
});

test("a saved import gives a burst its whole length", async () => {
  await inProcess("import", log, "--out", at("x.orlog"));
  const out = await explain(`${at("x.orlog")}@09:45`);
  expect(out).toContain("until 03-04 09:59:00");
  expect(out).toContain("(20 times in 19 min");
  expect(out).toContain("counts may include later lines");
});

const kill = (name: string): string =>
  `kernel: Out of memory: Killed process 7 (${name}) total-vm:1kB`;
const failure = "systemd[1]: shop.service: Failed with result 'exit-code'.";
const kills = file(
  "app@1.log",
  [
    line("03T08:00:00", kill("java")),
    line("03T20:00:00", failure),
    line("04T14:03:27.481220", kill("postgres")),
    line("04T14:04:00", kill("redis")),
  ].join(""),
);

test.each([
  ["14:03", "14:03:00"],
  ["14:03:27", "14:03:27"],
  ["2:03pm", "14:03:00"],
  ["2:03:27 PM", "14:03:27"],
  ["13:03 UTC", "14:03:00"],
  ["23:03+10:00", "14:03:00"],
  ["2025-03-04T14:03", "14:03:00"],
  ["2025-03-04 14:03", "14:03:00"],
  ["2025-03-04T13:03:27Z", "14:03:27"],
  ["2025-03-04T14:03:27.481220+01:00", "14:03:27"],
  ["2025-03-04 14:03:27,481", "14:03:27"],
  ["2025-03-04 13:03:27.481220123 +0000 UTC", "14:03:27"],
  ["2025-03-04 14:03:27 UTC+1", "14:03:27"],
  ["2025/03/04 14:03:27", "14:03:27"],
  ["Mar  4 14:03:27", "14:03:27"],
  ["Tue 2025-03-04 14:03:27 CET", "14:03:27"],
  ["Tue Mar  4 08:03:27 EST 2025", "14:03:27"],
  ["Tue, 04 Mar 2025 13:03:27 GMT", "14:03:27"],
  ["[04/Mar/2025:14:03:27 +0100]", "14:03:27"],
  ["Mar 4, 2025 @ 14:03:27.481", "14:03:27"],
  ["March 4th at 2:03 p.m.", "14:03:00"],
  ["E0304 14:03:27.481220", "14:03:27"],
  ["03-04 14:03:27", "14:03:27"],
  ["04.03.2025 14:03", "14:03:00"],
  ["20250304T130327Z", "14:03:27"],
  ["1741093407", "14:03:27"],
  ["1741093407481", "14:03:27"],
])("@%s is %s, and the answer begins with what happened then", async (typed, time) => {
  const out = await explain(`${kills}@${typed}`);
  expect(out).toContain(`as of 2025-03-04 ${time} UTC+1`);
  expect(out.split("\n")[0]).toMatch(/^billing-7 .* killed postgres/);
  expect(out).not.toContain("redis");
});

test.each([
  ["2025-02-30T14:03", "no such date"],
  ["14:63", "no such time of day"],
  ["14:03am", "no such time of day"],
  ["03/04/2025 14:03", 'date "03/04/2025" is unknown or ambiguous'],
  ["yesterday 14:03", 'date "yesterday"'],
  ["14:03 IST", 'zone "IST"'],
  ["2025-03-04", "Give a time of day"],
  ["Mar 1 14:03", "begins later, at 2025-03-03 08:00:00"],
])("@%s is refused with its cause", async (typed, cause) => {
  expect((await inProcess("explain", `${kills}@${typed}`)).err).toContain(cause);
});

test("a bare number counts from the first line, and the answer says so", async () => {
  expect(await explain(`${kills}@1404`)).toContain(
    "08:23:24 UTC+1 (23 min 24 s after the first line)",
  );
});

test("at a calm time, the headline says how old a lasting problem is", async () => {
  expect(await explain(`${kills}@10:00`)).toMatch(/^No known problem began .* From 14 h .*shop/);
});

test("a crash after hours of silence belongs to the time of the next boot", async () => {
  const boots = ["03T02", "03T06", "04T09"].flatMap((hour) => [
    line(`${hour}:00:00`, "kernel: Linux version 6.6.21 (a@example.org) #1 SMP"),
    line(`${hour}:00:09`, "systemd[1]: Reached target Multi-User System."),
    line(`${hour}:17:00`, "cron[3]: tick"),
  ]);
  const out = await explain(`${file("boots.log", boots.join(""))}@09:02`);
  expect(out).toMatch(/^billing-7 went down/);
  expect(out).toContain("03-03 06:17:00 !");
});

test("a line without a time is not given the date of its file", async () => {
  const out = await explain(file("pasted.log", `${kill("java")}\n`));
  expect(out).toContain("--:--:-- !");
  expect(out).not.toMatch(/\d\d:\d\d:\d\d/);
});

test.each([
  ["2023-03-02 14:03", ["Mar 02 14:00:00", "Mar 02 14:03:27"], "2023-03-02"],
  ["1677765807", ["Mar 02 14:00:00", "Mar 02 14:03:27"], "2023-03-02"],
  ["2020-02-29 14:03", ["Feb 28 14:00:00", "Feb 29 14:03:27"], "2020-02-29"],
  ["2023-01-01 14:03", ["Dec 31 14:00:00", "Jan 01 14:03:27"], "2023-01-01"],
  ["2022-12-31 14:03", ["Dec 31 14:03:27", "Jan 01 14:00:00"], "2022-12-31"],
  ["2022-12-20 14:03", ["Jan 02 14:00:00", "Jul 01 14:00:00", "Dec 20 14:03:27"], "2022-12-20"],
])("@%s gives its year to a journal that has none", async (typed, times, day) => {
  const text = times.map((time) => `${time} web-1 ${/27$/.test(time) ? failure : "cron[3]: a"}\n`);
  const out = await explain(`${file("no-year.log", text.join(""))}@${typed}`);
  expect(out).toContain(`as of ${day} 14:03`);
  expect(out.split("\n")[0]).toMatch(/^shop.service/);
  expect(out).toContain("by the asked time");
});

test("an asked year replaces neither --year nor that of another file", async () => {
  const bare = `${file("bare.log", `Mar 04 09:03:27 web-1 ${failure}\n`)}@2023-03-04 09:03`;
  expect((await inProcess("explain", bare, "--year", "2024")).err).toContain("later, at 2024");
  expect((await inProcess("explain", bare, log)).err).toContain("later, at 2025");
});

test.each(["09:32", "@09:32"])(
  "the time %s as its own word is told where it belongs",
  async (time) => {
    const { code, err } = await inProcess("explain", log, time);
    expect([code, err]).toEqual([2, expect.stringContaining("as in logs/@09:32")]);
  },
);
