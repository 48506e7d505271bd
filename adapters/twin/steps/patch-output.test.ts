import { expect, test } from "vitest";
import { patchErrorIn } from "./patch-output.js";

test.each([
  [
    "Error: no tty\ndpkg: error processing package shop (--configure):\r\n end of file\nErrors were encountered:\n shop\nE: dpkg returned 1",
    "dpkg: error processing package shop (--configure): end of file; E: dpkg returned 1",
  ],
  [
    "Last check\nError: \n Problem: nothing provides libx\n",
    "Error: Problem: nothing provides libx",
  ],
  ["E: Failed to fetch https://me:hunter22@mirror/x\nE: Some failed", "E: Some failed"],
  ["one\nsh: upgrade: not found", "sh: upgrade: not found"],
])("the error in %j", (output, error) => {
  expect(patchErrorIn(output).slice(-error.length)).toBe(error);
  expect(patchErrorIn(output)).not.toContain("hunter22");
});
