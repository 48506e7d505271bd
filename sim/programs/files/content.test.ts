import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../core/kernel/testing/sample.js";
import { Draft } from "./content.js";
import { PAGE_BYTES, startOfPage } from "./pages.js";

const GB = 2 ** 30;

/** Most are near the edge of a page, and some are beyond the first branch of the tree. */
const offset = fc
  .tuple(fc.constantFrom(0, 1, 2, 3, 31, 32, 33, 70), fc.constantFrom(0, 0, 1, 2_000, 4_095))
  .map(([page, rest]) => page * PAGE_BYTES + rest);

const step = fc.record({
  name: fc.constantFrom("write", "write", "zeros", "resize", "punch", "copy", "take"),
  target: fc.nat(),
  source: fc.nat(),
  at: offset,
  size: fc.constantFrom(1, 100, 4_096, 6_000, 8_192, 140_000),
});

// It would catch a write that reaches another version through a shared page, and old bytes that return when a file grows.
test("versions that share pages behave like plain buffers that share nothing", async () => {
  const agree = fc.property(fc.array(step, { size: "medium" }), (steps) => {
    const first = { draft: Draft.of(Buffer.alloc(5_000, 255)), plain: Buffer.alloc(5_000, 255) };
    const versions = [first];
    for (const [i, { name, target, source, at, size }] of steps.entries()) {
      const one = versions[target % versions.length] ?? first;
      const other = versions[source % versions.length] ?? first;
      const { draft, plain } = one;
      if (name === "copy") versions.push({ draft: draft.copy(), plain: Buffer.from(plain) });
      else if (name === "resize") {
        draft.resize(at);
        one.plain = Buffer.concat([plain], at);
      } else if (name === "punch") {
        draft.punch([at, at + size]);
        plain.subarray(at, at + size).fill(0);
      } else if (name === "take") {
        const from = startOfPage(at);
        draft.take(other.draft, [from, from + size]);
        draft.filledBytes = draft.size;
        other.plain.subarray(from, from + size).copy(plain.subarray(from));
      } else {
        const bytes = Buffer.alloc(size, name === "zeros" ? 0 : i + 1);
        draft.write(bytes, at);
        one.plain = Buffer.concat([plain], Math.max(plain.length, at + size));
        bytes.copy(one.plain, at);
      }
      expect(draft.bytes(at, at + size).equals(one.plain.subarray(at, at + size))).toBe(true);
      expect(draft.equals(other.draft)).toBe(one.plain.equals(other.plain));
    }
    for (const { draft, plain } of versions) {
      expect(draft.bytes().equals(plain)).toBe(true);
      expect(draft.pageCount()).toBe([...draft.offsets()].length);
      const joined = Buffer.alloc(draft.size);
      for (const { at, bytes } of draft.pieces()) bytes.copy(joined, at);
      expect(joined.equals(plain)).toBe(true);
    }
  });
  await fc.assert(agree, { numRuns: runs(200) });
});

test("a hole has no pages, and a copy needs only those that change", () => {
  const draft = new Draft();
  draft.resize(100 * GB);
  draft.write(Buffer.alloc(2 * PAGE_BYTES, 1), 90 * GB);
  const before = draft.copy();
  draft.write(Buffer.from("new"), 90 * GB);
  expect(Draft.bytesInUse([before, draft])).toBe(3 * PAGE_BYTES);
  expect([...draft.differences(before, [0, Infinity])]).toEqual([90 * GB]);
  expect([draft.nextData(5), draft.nextHole(90 * GB + 5), draft.nextData(91 * GB)]).toEqual([
    90 * GB,
    90 * GB + 2 * PAGE_BYTES,
    Infinity,
  ]);
});

test("an impossible request throws", () => {
  expect(() => new Draft().write(Buffer.of(1), -1)).toThrow("not negative");
  expect(() => new Draft().take(new Draft(), [1, 2])).toThrow("begins at a page");
});
