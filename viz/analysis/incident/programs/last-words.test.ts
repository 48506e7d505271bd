import { expect, test } from "vitest";
import type { Fields } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { lastWordsOf, withLastWords, withoutLeftovers } from "./last-words.js";

const logOf = (...facts: readonly (readonly [at: number, kind: string, data: Fields])[]) =>
  facts.map(([at, kind, data], index) => {
    return { index, seq: index, at, host: "db", kind: `program.${kind}`, data, fields: data };
  }) as LoggedFact[];

const textsOf = (facts: readonly LoggedFact[]) => facts.flatMap(({ data }) => data.text ?? []);

test("a line that only a kill has flushed is dropped, and one before a strike stays", () => {
  const facts = logOf(
    [3, "printed", { text: "loading..." }],
    [3, "ended", { reason: "killed" }],
    [5, "printed", { text: "compacting" }],
    [5, "printed", { text: "loading..." }],
    [5, "struck", {}],
    [5, "ended", { reason: "host-down" }],
    [9, "printed", { text: "bye" }],
    [9, "ended", { reason: "exit", code: 0 }],
  );
  expect(textsOf(withoutLeftovers(facts))).toEqual(["compacting", "bye"]);
});

test("an unfinished line of the other stream does not hide the error of an exit", () => {
  const facts = logOf(
    [1, "started", {}],
    [2, "printed", { stream: "err", text: "bad header" }],
    [2, "printed", { stream: "out", text: "loading..." }],
    [2, "ended", { reason: "exit", code: 1 }],
  );
  expect(facts.slice(-1).map((end) => lastWordsOf(facts, end))).toEqual(["bad header"]);
  expect(withLastWords('db exited with 1 after "loading..."', facts, facts.slice(-1))).toBe(
    'db exited with 1 after "bad header"',
  );
});
