import { expect, test } from "vitest";
import type { Lives } from "./lives.js";
import { scriptedClient } from "./testing/scripted.js";
import { unfit } from "./unfit.js";

function resultAfter(ending: string) {
  const evidence = [`web ended with status 1 after "${ending}"`];
  const lives = { evidence, evidenceOfCause: evidence, hasFailingServer: true } as unknown as Lives;
  return unfit(scriptedClient().client, lives, "web does not stay up.", [], false);
}

test("a server that fails at its start is taken to lack a variable", () => {
  expect(resultAfter("KeyError: 'SECRET'").lacks).toBe("variable");
});

test("a missing package of Python is named, and no option is asked for", () => {
  const { lacks, detail } = resultAfter("ModuleNotFoundError: No module named 'flask'");
  expect(lacks).toBeUndefined();
  expect(detail).toContain("Install the project, and activate its virtual environment.");
});
