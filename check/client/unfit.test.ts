import { expect, test } from "vitest";
import type { Lives } from "./lives.js";
import { unfit } from "./unfit.js";

function resultAfter(ending: string, status = 1) {
  const evidence = [`web ended with status ${status} after "${ending}"`];
  const lives = { evidence, evidenceOfCause: evidence, hasFailingServer: true } as unknown as Lives;
  return unfit(lives, "web does not stay up.", [], false);
}

test("a server that fails at its start is taken to lack a variable", () => {
  expect(resultAfter("KeyError: 'SECRET'").lacks).toBe("variable");
});

test.each([
  ["ModuleNotFoundError: No module named 'flask'", 1, "activate its virtual environment"],
  ["Error: Cannot find module 'express'", 1, "Install the project's packages"],
  ["sh: 1: nodemon: not found", 127, "A command was not found"],
])("%j says what to install, and asks for no option", (ending, status, advice) => {
  const { lacks, detail } = resultAfter(ending, status);
  expect(lacks).toBeUndefined();
  expect(detail).toContain(advice);
});
