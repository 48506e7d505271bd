import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readSaved, saveRehearsal } from "./saved.js";

const policy = "reboot: { before: lb --token s3cr3t }\n";
const SUBJECT = {
  version: "2",
  image: null,
  policy,
  hosts: ["h1"],
  retry: false,
  context: undefined,
  back: undefined,
  allowDowngrade: undefined,
};

test("a saved rehearsal has no secret of its policy, and fits only that policy", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-saved-"));
  const path = join(folder.path, "change.json");
  saveRehearsal(path, SUBJECT, [], null);
  expect(readFileSync(path, "utf8")).not.toContain("s3cr3t");
  expect(readSaved(path, SUBJECT).hosts).toEqual([]);
  const other = { ...SUBJECT, policy: policy.replace("s3cr3t", "other") };
  expect(() => readSaved(path, other)).toThrow("another value");
});

test("a rehearsal of 0.9, which has the text of its policy, still fits", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-saved-"));
  const path = join(folder.path, "change.json");
  const options = {
    "--to": "2",
    "--image": "",
    "--policy": policy,
    "--hosts": "h1",
    "--retry": "false",
  };
  writeFileSync(path, JSON.stringify({ orrery: "rehearsal", options, hosts: [] }));
  expect(readSaved(path, SUBJECT).hosts).toEqual([]);
});
