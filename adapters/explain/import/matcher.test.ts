import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../core/kernel/testing/sample.js";
import { literalsOf } from "./literals.js";
import { Matcher } from "./matcher.js";
import type { Message } from "./program.js";
import { PROGRAMS } from "./programs/table.js";

const ROWS: readonly Message[] = PROGRAMS.flatMap(({ messages }) => messages);

const matches = ({ match }: Message, text: string): boolean =>
  typeof match === "string" ? text.includes(match) : match.test(text);

// It would catch a filter that skips a row, and code units that are left from the message before.
test("skipping rows and remembering messages changes no match", async () => {
  const matcher = new Matcher(PROGRAMS);
  const literal = fc.constantFrom(...ROWS.flatMap(({ match }) => literalsOf(match) ?? []));
  const part = fc.oneof(literal, fc.constantFrom(" ", ": ", "etcd.service", "17", "é", "日本"));
  const message = fc.array(part, { maxLength: 4 }).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 5 }), (texts) => {
      for (const text of [...texts, ...texts])
        expect(matcher.match(text)?.row).toBe(ROWS.find((row) => matches(row, text)));
    }),
    { numRuns: runs(200) },
  );
});
