import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { differenceOf } from "./try-programs.js";

const printed = (at: number, text: string) =>
  ({ at, host: "db", type: "fact", kind: "program.printed", data: { text } }) as LogRecord;

test.each([
  ["a millisecond", printed(6_511_575, "ok"), "0:00:06.510  db", "0:00:06.511  db"],
  ["a microsecond", printed(6_510_576, "ok"), "0:00:06.510575  db", "0:00:06.510576  db"],
  ["a text", printed(6_510_575, "no"), "program.printed ok", "program.printed no"],
])("two runs that differ by %s show that difference", (_, fact, first, second) => {
  const lines = differenceOf(2, [printed(6_510_575, "ok")], [fact])?.split("\n");
  expect(lines?.[1]).toContain(first);
  expect(lines?.[2]).toContain(second);
});
