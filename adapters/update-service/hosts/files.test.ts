import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { filesOf, mismatchOf, offeredName } from "./files.js";

const hash = (text: string, encoding: "hex" | "base64"): string =>
  createHash("sha256").update(text).digest(encoding);

test.each([
  ["update.gz", "oem.gz", "oem.gz"],
  ["update.gz?sig=abc", "oem.gz", "oem.gz?sig=abc#oem.gz"],
  ["update.gz?se=1&sig=a/b", "oem.gz", "oem.gz?se=1&sig=a%2Fb#oem.gz"],
  ["update.gz?sig=abc", "oem.gz?sig=own", "oem.gz?sig=own#oem.gz"],
  ["update.gz?sig=abc", "oem.gz?", "oem.gz"],
])("beside the payload %s, Flatcar is offered the file %s as %s", (filename, name, offered) => {
  expect(offeredName({ filename, sha256: hash("a", "base64") }, name)).toBe(offered);
});

test("other clients get the query as it is", () => {
  expect(offeredName({ filename: "a?sig=a/b", sha256: "" }, "b")).toBe("b?sig=a/b");
});

test.each([
  ["base64", [], "base64"],
  ["hex", [], "hex"],
  ["base64", ["sha256"], "hex"],
] as const)(
  "a wrong hash stored in %s, with %j typed in hex, is reported in %s",
  (stored, typedInHex, shown) => {
    const sizes = { sizeBytes: 1, sha1: "" };
    const release = { ...sizes, url: "", filename: "a", extraFiles: [], typedInHex };
    const found = { ...sizes, sha256: hash("found", "base64") };
    const files = filesOf({ ...release, sha256: hash("stated", stored) });
    expect(files.map((file) => mismatchOf(found, file))).toEqual([
      `the SHA-256 ${hash("found", shown)} instead of ${hash("stated", shown)}`,
    ]);
  },
);
