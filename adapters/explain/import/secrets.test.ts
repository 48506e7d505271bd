import { expect, test } from "vitest";
import { redacted } from "./redact.js";
import { continuationMask } from "./secrets.js";
import { greeted, greetings } from "./testing/forms.js";
import { importTexts } from "./testing/import-texts.js";

test.each([
  [
    "INSERT INTO t VALUES ('Ann O''Neil', '', 'a!', 'Ann O''Neil')",
    "INSERT INTO t VALUES ('literal-1', '', 'literal-2', 'literal-1')",
  ],
  [
    "INSERT INTO t VALUES (' a', ', b', $$c$$, 'cut",
    "INSERT INTO t VALUES ('literal-1', 'literal-2', $$literal-3$$, 'literal-4",
  ],
  ['UPDATE t SET card = "4111" WHERE id = 7', 'UPDATE t SET card = "literal-1" WHERE id = 7'],
  ["Key (card)=(4111) already exists.", "Key (card)=(literal-1) already exists."],
  ...[
    `can't start, and won't: role "shop" exists`,
    "'a.service' failed with result 'exit-code'",
  ].map((text) => [text, text]),
])("redaction replaces the literals of %s", (text, expected) => {
  const imported = redacted(greeted({ "a.log": `Mar 04 05:06:07 db app: hello ${text}` }));
  expect(greetings(imported)).toMatchObject([{ message: `hello ${expected}` }]);
});

const journal = (lines: readonly string[]): string[] =>
  lines.map((line) => `2024-05-06T09:15:02Z web-1 ${line}`);

const FAILURE = [
  "systemd[1]: shop.service: Main process exited, code=exited, status=1/FAILURE",
  "systemd[1]: shop.service: Failed with result 'exit-code'.",
];

test.each([
  ["Rust", ["shop[8]: password: Some(", 'shop[8]: "s3cr3t",']],
  ["PHP", ['shop[8]: ["password"]=>', "cron[9]: hello", 'shop[8]: string(6) "s3cr3t"']],
  ["a pair", ["shop[8]: (", 'shop[8]: "password",', 'shop[8]: "s3cr3t",']],
  ["a key", ["shop[8]: -----BEGIN PRIVATE KEY-----", "shop[8]: AAAA", "shop[8]: s3cr3t"]],
])("a secret in a later entry than its name is masked: %s", (_, printed) => {
  const lines = journal([...printed, ...FAILURE]);
  const stored = JSON.stringify(importTexts({ "a.log": lines.join("\n") }));
  for (const text of [stored, lines.map(continuationMask()).join("\n")]) {
    expect(text).toContain("[secret]");
    expect(text).not.toContain("s3cr3t");
  }
});

test("the field after an empty one is not taken for its value", () => {
  const lines = journal(["shop[8]: password:", 'shop[8]: "host": "db"', "shop[8]: ready"]);
  expect(lines.map(continuationMask())).toEqual(lines);
});
