import { expect, test } from "vitest";
import { timesMeant } from "../../../../viz/analysis/timeline/index.js";
import { LOGGERS, readLogger } from "./logger.js";
import { PREFIXES, readPrefix } from "./prefix.js";
import { inYear } from "./stamp.js";

const ISO = "2025-03-04T14:03:27.481Z";

/** Lines in each format, with « and » around the part that a user would copy. */
const DATED = [
  "«Mar  4 14:03:27» h1 app[7]: hello",
  "<13>«Mar 04 14:03:27.481220» h1 app[7]: hello",
  ...["Mär", "mars", "мар", "3月", "3월", "Thg3", "márc."].map(
    (month) => `«${month} 04 14:03:27» h1 app[7]: hello`,
  ),
  "«2025-03-04T14:03:27.481220123+01:00» stdout F hello",
  "«2025-03-04T14:03:27,481+0100» h1 app[7]: hello",
  ...["Tue", "Di", "mar.", "Вт"].map((day) => `«${day} 2025-03-04 14:03:27 CET» h1 app[7]: hello`),
  "«Tue 2025-03-04 14:03:27 +03» h1 app[7]: hello",
  "«1741097007.481220» h1 app[7]: hello",
  "«[Tue Mar  4 14:03:27 2025]» hello",
  "«[mar mar  4 14:03:27 2025]» hello",
  `kern:    info: «[${ISO}]»: hello`,
  `<13>1 «${ISO}» h1 app 7 - - hello`,
  `{"log":"hello\\n","time":«"${ISO}"»}`,
  '{"__REALTIME_TIMESTAMP":"«1741097007481220»","MESSAGE":"hello"}',
  `{"level":"info","ts":"«${ISO}»","caller":"a.go:1","msg":"hello"}`,
  '{"ts":«1741097007.5»,"msg":"hello"}',
  '{"ts":«1741097007481.25»,"msg":"hello"}',
  "«2025-03-04 14:03:27.481220» I | raft: hello",
  "«1.7410970075e+09»\tINFO\thello",
  "«1.741097e+09»\tINFO\thello",
  "raft«2025/03/04 14:03:27» INFO: hello",
  "«E0304 14:03:27.481220»       7 a.go:1] hello",
  "«I20250304 14:03:27.481220»   7 a.cc:1] hello",
  "I«20250304 14:03:27.481220»   7 a.cc:1] hello",
  "[«0304/140327»:INFO:a.cc(1)] hello",
  "«[0304/140327.481220»:INFO:a.cc(1)] hello",
  `time="«${ISO}»" level=info msg="hello"`,
  `ts=«${ISO}» msg=hello`,
  `INFO«[${ISO}]» hello`,
  `[«${ISO}» INFO  app] hello`,
  "«2025-03-04 14:03:27.481 CET» [7] LOG:  hello",
  "7:M «04 Mar 2025 14:03:27.481» * hello",
  "«2025-03-04 14:03:27,481» INFO: hello",
  "«[2025-03-04 14:03:27 +0100]» [7] [INFO] hello",
  "«2025/03/04 14:03:27» hello",
];

/** Lines in the formats that have no time of day. */
const UNDATED = [
  "[  123.456789] hello",
  "h1 app[7]: hello",
  "INFO a.go:1: hello",
  "panic: hello",
  "INFO: task a blocked",
  "INFO:app:hello",
  "lib: [WARN] hello",
];

const unmarked = (line: string): string => line.replace(/[«»]/g, "");

test("each format of the importer has a line in this test", () => {
  const lines = [...DATED.map(unmarked), ...UNDATED];
  const missed = [PREFIXES, LOGGERS].flatMap((table: readonly { readonly pattern: RegExp }[]) => {
    const used = lines.map((line) => table.find(({ pattern }) => pattern.test(line)));
    return table.filter((format) => !used.includes(format));
  });
  expect(missed).toEqual([]);
  for (const line of UNDATED)
    expect((readPrefix(line) ?? readLogger(line))?.stamp?.lacks ?? "date").toBe("date");
});

test.each(DATED)("the time in %s means the same when it is typed", (line) => {
  const started = "2025-03-04T00:00:00Z";
  const { stamp } = readPrefix(unmarked(line)) ?? readLogger(unmarked(line)) ?? {};
  const header = { orrery: 1, kind: "recording", origin: { started } } as const;
  expect(timesMeant(header, /«(.*)»/.exec(line)?.[1] ?? "", 0)).toMatchObject({
    times: [inYear(stamp?.clock ?? Number.NaN, 2025) - Date.parse(started) * 1_000],
  });
});
