import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { wholeProgram } from "../commands/program.js";
import { catalogue } from "./catalogue.js";
import { checksReference } from "./checks-reference.js";
import { cliReference, helpOf } from "./cli-reference.js";

test("docs/reference/cli.md is current", async () => {
  const written = readFileSync(new URL("../../docs/reference/cli.md", import.meta.url), "utf8");
  const isCurrent = written === (await cliReference());
  expect(
    isCurrent,
    "a --help text has changed: run `npm run docs:cli` and commit docs/reference/cli.md",
  ).toBe(true);
});

test("docs/reference/invariants-and-facts.md is current", () => {
  const written = readFileSync(
    new URL("../../docs/reference/invariants-and-facts.md", import.meta.url),
    "utf8",
  );
  expect(written === checksReference(), "run `npm run docs:cli`").toBe(true);
});

test("docs/reference/catalogue.md is current", () => {
  const written = readFileSync(
    new URL("../../docs/reference/catalogue.md", import.meta.url),
    "utf8",
  );
  expect(written === catalogue(), "a scenario has changed: run `npm run docs:cli`").toBe(true);
});

test("every command and option has a short description in one style", async () => {
  const texts: string[] = [];
  const collect = (command: Command): void => {
    texts.push(command.summary(), command.description());
    texts.push(...command.options.map(({ description }) => description));
    command.commands.forEach(collect);
  };
  collect(await wholeProgram());
  // Names of programs and formats keep their capitals.
  const odd = texts.filter((text) => /\.$/.test(text) || /^[A-Z][a-z]/.test(text));
  expect(odd).toEqual([]);
});

test("the help of every command shows examples", async () => {
  for (const command of (await wholeProgram()).commands)
    expect([command, ...command.commands].map(helpOf).join()).toMatch(/Examples:\n {2}.*orrery /);
});
