import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { quoteWord } from "./index.js";

test("a shell reads quoted words back unchanged", async () => {
  const word = fc.string({ unit: "binary-ascii" }).map((text) => text.replaceAll("\0", ""));
  const [words = []] = await fc.sample(fc.array(word, { minLength: 200, maxLength: 200 }), {
    numRuns: 1,
  });
  const script = `printf '%s\\0' ${["it's", "a b", "#1", "$x", ...words].map(quoteWord).join(" ")}`;
  const read = execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1);
  expect(read).toEqual(["it's", "a b", "#1", "$x", ...words]);
});

test("ordinary words and paths stay as they are", () => {
  for (const word of ["runs/a.orlog#1426", "--seed", "web@1.service"]) {
    expect(quoteWord(word)).toBe(word);
  }
});
