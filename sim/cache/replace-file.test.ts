import { mkdirSync, mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { replaceFile } from "./replace-file.js";

test("a file that cannot be put in its place leaves no draft", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-replace-"));
  mkdirSync(join(folder.path, "taken"));
  expect(() => replaceFile(join(folder.path, "taken"), "new")).toThrow("EISDIR");
  expect(readdirSync(folder.path)).toEqual(["taken"]);
});
