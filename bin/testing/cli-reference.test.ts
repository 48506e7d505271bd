import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { wholeProgram } from "../commands/program.js";
import { helpOf, withCommands } from "./cli-reference.js";

test("the commands in docs/reference/cli.md are current; `npm run docs:cli` writes them", async () => {
  const page = readFileSync(new URL("../../docs/reference/cli.md", import.meta.url), "utf8");
  expect(page).toContain("### orrery check");
  expect(page).toBe(await withCommands(page));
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
