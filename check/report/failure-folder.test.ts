import { mkdirSync, mkdtempDisposableSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { earlierFailureIn, MARKER, markerOf, removeFailure } from "./failure-folder.js";

/** The files that are left after the failure in `out` is removed. */
function leftOf(files: Record<string, string>): string[] {
  using root = mkdtempDisposableSync(join(tmpdir(), "orrery-failure-"));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root.path, "out", name)), { recursive: true });
    writeFileSync(join(root.path, "out", name), content);
  }
  const folder = join(root.path, "out");
  expect(removeFailure(folder, earlierFailureIn(folder))).toBeNull();
  const entries = readdirSync(root.path, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map(({ name }) => name)
    .sort();
}

const WRITTEN = {
  "failure.orlog": '{"orrery":2,"kind":"run"}\n',
  "trace.jsonl": "{}\n",
  "failure.yaml": "orrery: 1\n",
  [MARKER]: markerOf([["failure.yaml", "orrery: 1\n"]]),
  [`output/${MARKER}`]: "",
  "output/web.log": "started\n",
};

test("all files of a failure go, but not the notes on its log", () => {
  expect(leftOf({ ...WRITTEN, "failure.orlog.notes.json": "{}" })).toEqual([
    "failure.orlog.notes.json",
  ]);
});

test("a file that a user has edited or written stays", () => {
  expect(leftOf({ ...WRITTEN, "failure.yaml": "orrery: 1 # mine\n" })).toEqual(["failure.yaml"]);
  const own = { "failure.orlog": "mine\n", "trace.jsonl": "{}\n", "output/web.log": "mine\n" };
  expect(leftOf(own)).toEqual(["failure.orlog", "trace.jsonl", "web.log"]);
});

test("a marker cannot claim a file outside of its folder", () => {
  expect(leftOf({ "../own": "mine", [MARKER]: markerOf([["../own", "mine"]]) })).toEqual(["own"]);
});
