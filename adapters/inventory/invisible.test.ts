import { expect, test } from "vitest";
import { readInventory } from "./index.js";

function zonesOf(text: string): string {
  const read = readInventory(text, { file: "hosts" });
  if (read.ok) return read.value.hosts.map(({ name, zone }) => `${name} ${zone}`).join();
  return read.diagnostics.map(({ found, position }) => `${position.line}: ${found}`).join();
}

const yaml = (line: string): string => `all:\n  hosts:\n    web-1:\n      ${line}\n`;

test.each([
  [yaml("zone:\u00a0east"), '4: a no-break space (U+00A0) after "zone:"'],
  [yaml("zone\u00a0: east"), '4: a no-break space (U+00A0) after "zone"'],
  [yaml("{ zone:\u202feast }"), '4: an invisible character (U+202F) after "zone:"'],
  [yaml("zone: ea\u200bst"), '4: an invisible character (U+200B) after "ea"'],
  ['[{ "name": "web-1", "\u200bzone": "east" }]', "1: an invisible character (U+200B)"],
  ["[web]\nweb-1 zone=\u00a0east\n", "2: a no-break space (U+00A0)"],
  ["web-1\nweb-2\u200b\n", '2: an invisible character (U+200B) after "web-2"'],
])("an invisible character in a name is refused in %j", (text, refusal) => {
  expect(zonesOf(text)).toBe(refusal);
});

test.each([
  yaml("zone: east # a\u00a0comment\u200b"),
  yaml("{ zone: east, owner: Ann\u00a0Lee, notes: see\u200b }"),
  "[web]\n# copied\u200b\nweb-1\u00a0zone=east\n",
  "name,zone\nweb-1\u200b,\u200beast\n",
])("an invisible character changes nothing in %j", (text) => {
  expect(zonesOf(text)).toBe("web-1 east");
});

test("a tab in the indentation is named", () => {
  expect(zonesOf("- name: a\n\tzone: east\n")).toContain("tab as indent");
});
