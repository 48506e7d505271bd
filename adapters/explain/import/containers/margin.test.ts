import { expect, test } from "vitest";
import { Decoder } from "./decoder.js";

const JOURNAL = [
  "Mar 04 06:10:02 edge shop[8]: reading",
  "Mar 04 06:10:03 edge shop[8]: FATAL the worker said:",
  "                              Mar 04 06:10:03 edge worker[9]: no",
  "Mar 04 06:10:04 edge systemd[1]: Failed to start shop.service.",
];
const LOGGER = [
  "2025-03-04 06:10:02,001 ERROR failed",
  "    at main (shop.js:1)",
  "    2025-03-04 06:10:01,000 INFO a quoted line",
  "2025-03-04 06:10:03,001 INFO again",
];

function messagesOf(lines: readonly string[], isMarkdown = false): string[] {
  const texts: string[] = [];
  const out = { date() {}, object() {} };
  const decoder = new Decoder({ ...out, message: ({ text }) => texts.push(text) }, isMarkdown);
  for (const line of lines) decoder.push(line);
  decoder.end();
  return texts;
}

const indented = (lines: readonly string[], margin: string) => lines.map((line) => margin + line);

test.each([
  ["a journal", JOURNAL, 3],
  ["a logger's file", LOGGER, 2],
  ["a log of Compose", indented(LOGGER, "web-1  | ").filter((line) => !/quoted/.test(line)), 2],
])("%s has the same messages with any margin", (_, lines, count) => {
  expect(messagesOf(lines)).toHaveLength(count);
  for (const margin of [" ", "    ", "\t"])
    expect(messagesOf(["", ...indented(lines, margin)])).toEqual(messagesOf(lines));
});

test("logs that are quoted in a text each have their own margin", () => {
  const trace = LOGGER.filter((line) => !/quoted/.test(line));
  const text = ["We saw", "", ...indented(JOURNAL, "  "), "and then", ...indented(trace, "\t")];
  const [first, second] = [messagesOf(JOURNAL), messagesOf(trace)];
  expect(messagesOf(text)).toEqual(["We saw", ...first, "and then", ...second]);
  expect(messagesOf(text, true)).toEqual([...first, ...second]);
});

test("the first line may have lost its margin", () => {
  const lines = indented(JOURNAL, "    ").join("\n").trim().split("\n");
  expect(messagesOf(lines)).toEqual(messagesOf(JOURNAL));
});
