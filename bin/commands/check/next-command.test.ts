import { expect, test } from "vitest";
import type { Unfit } from "../../../sim/runs/index.js";
import type { Options } from "../../flags/options.js";
import { nextCommandAfter } from "./next-command.js";

test.each<[Partial<Unfit>, Options, string | undefined]>([
  [{}, {}, undefined],
  [{ lacks: "command" }, { compose: "c.yml" }, "--compose c.yml --override FILE WITH THE COMMAND"],
  [{ lacks: "login" }, { env: ["A=1"] }, "--env A=1 --login USER:PASSWORD"],
  [{ lacks: "variable" }, { env: ["A=1"] }, "--env A=1 --env NAME=VALUE"],
  [{ lacks: "variable" }, { hasGuessedPrepare: true }, "--prepare COMMAND THAT MAKES THE TABLES"],
  [
    { lacks: "account" },
    { login: "ann:secret", prepare: "migrate" },
    "--login ann --prepare migrate && COMMAND THAT CREATES THE ACCOUNT",
  ],
  [{ lacks: "requests" }, { write: "PUT /wrong", env: ["A=1"] }, "record . --env A=1"],
  [
    { lacks: "requests-and-account" },
    { prepare: "migrate" },
    "record . --prepare migrate && COMMAND THAT CREATES THE ACCOUNT",
  ],
])("after %j with %j, the next command has: %s", (audit, typed, expected) => {
  const next = nextCommandAfter("check", ".", typed, typed, {
    outcome: "unfit",
    detail: "",
    ...audit,
  });
  expect(next?.line.replace(/^.*?(?:check \. |(?=record \.))|'/g, "")).toBe(expected);
});
