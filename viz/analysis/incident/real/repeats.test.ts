import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { Timeline } from "../../timeline/index.js";
import { storyOf } from "../index.js";
import { complaintsOf } from "./complaints.js";
import { countRepeats, repeatsText } from "./repeats.js";

/** How often the first message is said to have come. Each argument has the messages of one host. */
function repeats(...hosts: readonly (readonly string[])[]): string {
  const files = hosts.map((messages, host) => [
    `h${host}.log`,
    messages
      .map((text, i) => `2025-03-10T10:00:${10 + i}+0000 h${host} kubelet[7]: error: ${text}`)
      .join("\n"),
  ]);
  const { header, records } = importTexts(Object.fromEntries(files));
  const [first, ...others] = complaintsOf(Timeline.of(header, records));
  if (first === undefined) throw new Error("the logs have no complaint");
  return repeatsText(countRepeats(first, [first, ...others]));
}

test.each([
  ["dial tcp 10.0.0.2:2380: refused", "dial tcp 10.0.0.3:2380: refused"],
  ["dial tcp 10.0.0.2:2380: refused", "dial tcp 10.0.0.2:2379: refused"],
  ["dial tcp [fd00::10:20:31]:80: refused", "dial tcp [fd00::10:20:32]:80: refused"],
  ["cannot reach node-1s", "cannot reach node-2s"],
  ["cannot write /dev/sda", "cannot write /dev/sdb"],
  ['cannot find "shop"', 'cannot find "cart"'],
  ["lost osd 3", "lost osd 4"],
])("%s is not counted with %s", (a, b) => {
  expect(repeats([a, b, a, b, b])).toBe("2 times, and 3 similar lines");
  expect(repeats([a, a], [b])).toBe("2 times, and 1 similar line");
  expect(repeats([a, b, b])).toBe("one of 3 similar lines");
});

test.each([
  ["no reply of 10.0.0.2 in 1.5s", "no reply of 10.0.0.2 in 20.25s"],
  ["cannot store 12 MiB", "cannot store 3 MiB"],
  ["read tcp 10.0.0.1:40001->10.0.0.2:80: reset", "read tcp 10.0.0.1:40002->10.0.0.2:80: reset"],
  ["attempt 1 has failed", "attempt 2 has failed"],
  ["no lease since 2025-03-10T09:00:01Z", "no lease since 2025-03-10T09:00:07Z"],
])("%s is counted with %s", (a, b) => {
  expect(repeats([a, b, a], [b])).toBe("4 times");
});

test("a line that may also be among those of another host came at least so often", () => {
  const [a, b] = ["cannot reach 10.0.0.2", "cannot reach 10.0.0.3"];
  expect(repeats([a, a], [b, a])).toBe("at least 2 times, and 2 similar lines");
});

test("a quote that is also a change of the logs counts the two addresses of the sample apart", () => {
  const folder = new URL("../../../../samples/outage/", import.meta.url);
  const files = readdirSync(folder).map((name) => [
    name,
    readFileSync(new URL(name, folder), "utf8"),
  ]);
  const { header, records } = importTexts(Object.fromEntries(files));
  const { lines = [] } = storyOf(Timeline.of(header, records));
  const refused = lines.filter(({ text }) => text.includes("10.0.0.2:2380"));
  expect(refused.map(repeatsText)).toEqual(["10 times, and 14 similar lines"]);
});
