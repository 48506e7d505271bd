import { expect, test } from "vitest";
import { search } from "./search.js";

/** How much of the problem a run has, by the suspects that are in it and by its random numbers. */
type World = (has: (suspect: string) => boolean, seed: number) => number | boolean;

function searched(suspects: string, blamed: string, world: World, allTimes = world) {
  let runs = 0;
  const share = (without: readonly string[], seed = 0) => {
    runs++;
    return Number(world((one) => !without.includes(one), seed));
  };
  const found = search([...suspects], {
    share,
    shareOfAllTimes: (without) => Number(allTimes((one) => !without.includes(one), 0)),
    shareByChance: (without, _, seed) => share(without, seed),
    onlyDisplaces: (one) => one === "s",
    isBlamed: (one) => blamed.includes(one),
  });
  const needed = found?.needed.map((group) => group.join("")).sort();
  return { needed, refuted: found?.refuted.join(""), runs };
}

test.each<readonly [name: string, blamed: string, world: World, needed: string[], refuted: string]>(
  [
    ["causes that are needed together", "a", (has) => has("a") && has("c"), ["ac"], "bd"],
    ["causes that are each enough", "a", (has) => has("a") || has("c"), ["a", "c"], "bd"],
    ["a blamed suspect that is not needed", "ab", (has) => has("b"), ["b"], "acd"],
    ["a cause that nothing points to", "a", (has) => has("d"), ["d"], "abc"],
    ["a problem that needs no suspect", "a", () => true, [], "abcd"],
    [
      "a small part of the problem",
      "ab",
      (has) => 0.95 * +has("a") + 0.05 * +has("b"),
      ["a", "b"],
      "cd",
    ],
    ["a repair, which is no cause", "ab", (has) => +has("a") * (has("b") ? 1 : 9), ["a"], "bcd"],
    [
      "a suspect that only changes the luck of the run",
      "a",
      (has, seed) => has("a") && has("b") === (seed % 2 === 0),
      ["a"],
      "cd",
    ],
  ],
)("the search tells apart %s", (_, blamed, world, needed, refuted) => {
  expect(searched("abcd", blamed, world)).toMatchObject({ needed, refuted });
});

test("nothing is named if any change removes the problem", () => {
  expect(searched("ab", "", (has, seed) => has("a") && seed === 0).needed).toBeUndefined();
});

test("what only sets things up is neither a cause nor refuted", () => {
  expect(searched("sab", "a", (has) => has("s") && has("a"))).toMatchObject({
    needed: ["a"],
    refuted: "b",
  });
});

test("what helped only once with a problem that keeps coming back is no cause", () => {
  const found = searched(
    "ab",
    "ab",
    (has) => has("a") && has("b"),
    (has) => has("a"),
  );
  expect(found).toMatchObject({ needed: ["a"], refuted: "b" });
});

test("one cause among many suspects takes few runs", () => {
  const many = "abcdefghijklmnopqrstuvwxyz";
  expect(searched(many, "q", (has) => has("q")).runs).toBeLessThan(8);
});
