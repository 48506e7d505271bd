import { expect, test } from "vitest";
import { quotableOf, withoutPassword } from "./database-url.js";

test.each(["hush", "a@b", "a/b", "12/b", "a?b#c", "a:b c", "a@b/c?d=e", "%40;$&", ""])(
  "the password %j is dropped",
  (password) => {
    expect(withoutPassword(`postgresql://shop:${password}@db:5433/shop`)).toBe(
      "postgresql://shop@db:5433/shop",
    );
    expect(withoutPassword(`postgres://db:5433/shop?password=${password}&sslmode=require`)).toBe(
      "postgres://db:5433/shop?sslmode=require",
    );
  },
);

test.each([
  ["redis", "redis"],
  ["redis://hush@cache/0", "redis://cache/0"],
  ["postgres://shop:hush", "postgres://shop"],
  ["jdbc:mysql://db/shop;pwd=hush", "jdbc:mysql://db/shop"],
  ["mongodb://a:hush@b:1,[::1]:2/c", "mongodb://a@b:1,[::1]:2/c"],
])("%s becomes %s", (given, kept) => {
  expect(withoutPassword(given)).toBe(kept);
});

test("a refusal quotes only the first word", () => {
  expect(["oracle", "rediss://:hush@a", "password=hush", "a:hush@tcp(b)"].map(quotableOf)).toEqual([
    "oracle",
    "rediss://…",
    "password…",
    "a…",
  ]);
});
