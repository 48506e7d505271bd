import { expect, test } from "vitest";
import { aligned, encodingOf, textOfBytes } from "./index.js";

const TEXT = "name: Zoë\n";
const wide = Buffer.from(`\ufeff${TEXT}`, "utf16le");

test.each([
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16 of PowerShell", wide],
  ["big-endian UTF-16", Buffer.from(wide).swap16()],
  ["Windows-1252", Buffer.from(TEXT, "latin1")],
])("%s gives the same text", (_, bytes) => {
  expect(textOfBytes(bytes)).toBe(TEXT);
});

test("UTF-8 stays UTF-8 if it is cut within a character, or has a damaged byte", () => {
  expect(encodingOf(Buffer.from("Zoë").subarray(0, 3))).toBe("utf-8");
  expect(encodingOf(Buffer.concat([Buffer.from([0x80]), Buffer.from(TEXT)]))).toBe("utf-8");
});

test("a wide character takes two cells of a column", () => {
  const rows = [
    ["東京", "up"],
    ["berlin", "down"],
  ];
  expect(aligned(rows)).toEqual(["東京    up", "berlin  down"]);
});
