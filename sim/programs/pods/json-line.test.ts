import { expect, test } from "vitest";
import { messageOfLine } from "./json-line.js";

test("a line in JSON is quoted by its message and its error", () => {
  const line = { level: "error", logger: "x".repeat(400), msg: "cannot start", error: "no disk" };
  expect(messageOfLine(JSON.stringify(line))).toBe("cannot start: no disk");
});

test.each(["plain text", '{"level":"info"}', '{"msg":"cut'])("%s is quoted as it is", (line) => {
  expect(messageOfLine(line)).toBe(line);
});
