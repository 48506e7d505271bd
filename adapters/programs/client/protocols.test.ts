import { expect, test } from "vitest";
import { headersFor } from "./protocols.js";

test.each(["note[text]=a", "a[b][]=c&d=e", "note%5Btext%5D=a"])(
  "%s is a form under rules 4",
  (body) => {
    expect(headersFor(`POST / ${body}`, [], { programRules: 4 })["content-type"]).toMatch(/form/);
    expect(headersFor(`POST / ${body}`, [], { programRules: 3 })).toEqual({});
  },
);

test("under rules 4 the client asks for no compression", () => {
  const lines = ["Accept-Encoding: gzip", "A: b"];
  expect(headersFor("GET /", lines, { programRules: 4 })).toEqual({ A: "b" });
  expect(headersFor("GET /", lines, { programRules: 3 })).toHaveProperty("Accept-Encoding");
});
