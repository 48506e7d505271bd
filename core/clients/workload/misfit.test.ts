import { expect, test } from "vitest";
import { SECOND } from "../../kernel/index.js";
import type { StoreOperation } from "./evidence.js";
import { misfitIn, misfitOf } from "./misfit.js";

test("the operation that doesn't fit is read back from its words", () => {
  const read: StoreOperation = {
    client: 0,
    input: { op: "kv-range", key: "/moved from here" },
    output: { refusal: "no leader", result: null, revision: null },
    call: 5 * SECOND,
    return: 6.25 * SECOND,
  };
  expect(misfitIn(misfitOf([read], []))).toEqual({
    request: 'get("/moved from here")',
    from: 5,
    to: 6.25,
    found: '"no leader"',
    possible: "nothing at revision 1",
  });
  expect(misfitIn(misfitOf([read], [0]))).toBeNull();
});
