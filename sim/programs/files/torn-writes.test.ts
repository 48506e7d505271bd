import { expect, test } from "vitest";
import { Draft } from "./content.js";
import { PAGE_BYTES } from "./pages.js";
import { inOldBlocks, withLatestPages } from "./torn-writes.js";

test("a page that a sync takes along into a hole is among the pieces that --out writes", () => {
  const old = new Draft().copy(2 * PAGE_BYTES);
  const latest = old.copy();
  latest.write(Buffer.from("raced"), PAGE_BYTES);
  const pieces = [...(withLatestPages(old, latest, [PAGE_BYTES])?.pieces() ?? [])];
  expect(pieces).toEqual([{ at: PAGE_BYTES, bytes: Buffer.from("raced") }]);
});

test("old blocks keep their data beyond the end of an overwrite", () => {
  const states = inOldBlocks(Draft.of(Buffer.from("old data")), Draft.of(Buffer.from("new")), []);
  expect(states.map((state) => String(state.bytes()))).toEqual(["new data"]);
});
