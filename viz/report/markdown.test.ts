import { expect, test } from "vitest";
import { Timeline } from "../analysis/timeline/index.js";
import { fakeLog } from "../testing/fake-log.js";
import { formatMarkdown } from "./index.js";

test("the Markdown of an incident begins with the sentence, and names stay text", () => {
  const { header, records } = fakeLog();
  const scenario = { name: "a | b <img src=x> @everyone" };
  const timeline = Timeline.of({ ...header, origin: { scenario, seed: 7 } }, records);
  const text = formatMarkdown(timeline, { path: "run.orlog" });
  expect(text).toMatch(/^\*\*.+\.\*\*\n\n\| time \| what happened \|\n/);
  expect(text).toContain("a \\| b \\<img src=x\\> @\u2060everyone, seed 7: 10 min");
  expect(text).toContain("```sh\norrery replay run.orlog#");
  expect(text.split("\n").filter((line) => line.startsWith("| ")).length).toBeGreaterThan(3);
});

test.each([
  ["see www.example.org, then", "see `www.example.org`, then"],
  ["(HTTPS://example.org/a_b)", "`(HTTPS://example.org/a_b)`"],
  ["me@example.org", "`me@example.org`"],
  ["`ftp://a`|b", "`'ftp://a'%7Cb`"],
  ["#12", "\\#\u206012"],
])("%s becomes no link", (name, written) => {
  const { header, records } = fakeLog();
  const timeline = Timeline.of({ ...header, origin: { scenario: { name }, seed: 7 } }, records);
  expect(formatMarkdown(timeline)).toContain(`\n${written}, seed 7`);
});
