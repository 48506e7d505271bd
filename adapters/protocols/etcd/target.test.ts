import * as fc from "fast-check";
import { expect, test } from "vitest";
import { cleanPath, escapePath, readTarget } from "./target.js";

test("targets are read as by Go's server", () => {
  const path = (raw: string) => readTarget(raw)?.path ?? null;
  expect(path("//")).toBe("//");
  expect(path("//x/y")).toBe("//x/y");
  expect(path("/a%2Fb%20c")).toBe("/a/b c");
  expect(path("/\u00c3\u00a4")).toBe("/ä");
  expect(path("http://host:1/x?y")).toBe("/x");
  expect(path("/%zz")).toBeNull();
  expect(path("x")).toBeNull();
  expect(readTarget("/x?a=b&c")).toEqual({ path: "/x", query: "a=b&c", host: null });
});

test("a path with dots or repeated slashes is redirected once, to a clean one", async () => {
  expect(cleanPath("//")).toBe("/");
  expect(cleanPath("/v2/keys/../version/")).toBe("/v2/version/");
  expect(cleanPath("/v2/keys")).toBeNull();
  await fc.assert(
    fc.property(fc.array(fc.constantFrom("/", ".", "..", "a", "%", " ")), (parts) => {
      const clean = cleanPath(`/${parts.join("")}`);
      if (clean === null) return;
      expect(cleanPath(clean)).toBeNull();
      expect(readTarget(escapePath(clean))?.path).toBe(clean);
    }),
  );
});
