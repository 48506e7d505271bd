import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { dpkgOrder, rpmOrder } from "./package-order.js";

const PAIRS = 1_000;

/** Two versions that begin alike, so that their last segments decide. */
function pairsWith(signs: string[]): Promise<[string, string][]> {
  const word = fc.constantFrom("0", "1", "01", "2", "10", "553", "el", "deb", "rc", "A");
  const text = fc.array(fc.oneof(word, word, fc.constantFrom(...signs)), { maxLength: 5 });
  const pair = fc
    .tuple(text, text, text, text, fc.boolean())
    .map(([common, a, b, rest, isRelease]) => {
      const [start, end] = isRelease ? ["6.1-1", ""] : ["6.", `-1${rest.join("")}`];
      return [a, b].map((own) => `${start}${[...common, ...own].join("")}${end}`) as [
        string,
        string,
      ];
    });
  return fc.sample(pair, { numRuns: PAIRS });
}

/** Lets a real program answer for each pair. */
function expectSame(pairs: [string, string][], order: typeof rpmOrder, command: string[]): void {
  const input = pairs.map((pair) => `${pair.join(" ")}\n`).join("");
  const [program = "", ...words] = command;
  const real = execFileSync(program, words, { input, encoding: "utf8" }).trim().split(/\s+/);
  expect(new Set(real)).toEqual(new Set(["-1", "0", "1"]));
  expect(pairs.map(([a, b]) => `${a} ${b} ${order(a, b)}`)).toEqual(
    pairs.map(([a, b], i) => `${a} ${b} ${real[i]}`),
  );
}

test.skipIf(whyNot("rpm"))("versions have the order of the real rpm", async () => {
  const lua = `%{lua: for line in io.lines() do local a, b = line:match("(%S+) (%S+)"); print(rpm.vercmp(a, b) .. " ") end}`;
  expectSame(await pairsWith([".", "_", "+", "~", "^"]), rpmOrder, ["rpm", "--eval", lua]);
});

test.skipIf(whyNot("dpkg"))("versions have the order of the real dpkg", async () => {
  const is = (relation: string) => `dpkg --compare-versions "$a" ${relation} "$b"`;
  const loop = `while read a b; do if ${is("lt")}; then echo -1; elif ${is("gt")}; then echo 1; else echo 0; fi; done`;
  expectSame(await pairsWith([".", "+", "~"]), dpkgOrder, ["sh", "-c", loop]);
});
