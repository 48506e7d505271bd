import * as fc from "fast-check";
import { expect, test } from "vitest";
import { bytesOfName, textOfName } from "./names.js";

const PIECE = fc.oneof(
  fc.uint8Array({ maxLength: 4 }).map((bytes) => Buffer.from(bytes)),
  fc.string({ unit: "binary", maxLength: 2 }).map((text) => Buffer.from(text)),
);

test("any bytes come back as they were, and UTF-8 is ordinary text", async () => {
  await fc.assert(
    fc.property(fc.array(PIECE), (pieces) => {
      const bytes = Buffer.concat(pieces);
      expect(bytesOfName(textOfName(bytes))).toEqual(bytes);
    }),
  );
  expect(textOfName(Buffer.from("é𐂀"))).toBe("é𐂀");
  expect(textOfName(Buffer.from("c3a9ff", "hex"))).toBe("é\udcff");
});
