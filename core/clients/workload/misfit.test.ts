import { expect, test } from "vitest";
import { SECOND } from "../../kernel/index.js";
import type { StoreOperation } from "./evidence.js";
import { findMisfit, parseMisfit } from "./misfit.js";

test("the operation that doesn't fit is read back from its words", () => {
  const read: StoreOperation = {
    client: 0,
    input: { op: "kv-range", key: "/moved from here" },
    output: { refusal: "no leader", result: null, revision: null },
    call: 5 * SECOND,
    return: 6.25 * SECOND,
  };
  const { detail, misfit } = findMisfit([read], []);
  expect(parseMisfit(detail)).toEqual(misfit);
  expect(misfit).toEqual({
    request: 'get("/moved from here")',
    from: 5,
    to: 6.25,
    found: '"no leader"',
    possible: "nothing at revision 1",
  });
  expect(parseMisfit(findMisfit([read], [0]).detail)).toBeNull();
});
