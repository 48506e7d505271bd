import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { checkCommand } from "../commands/check/check.js";
import { runCommand } from "../commands/run/command.js";
import { scratch } from "../testing/program.js";
import { addOptions } from "./option-table.js";
import { savedWords } from "./options-file.js";
import { CHANGES } from "./scenario-options.js";
import { SEARCH } from "./search-options.js";
import { CLIENT } from "./subject-options.js";

const { at, file } = scratch();

test("an entry or a header with a colon needs no quotes", () => {
  const accept = ["POST /users: race", "db loses power: warning", "db is killed"];
  file("o.yaml", `accept:\n  - ${accept.join("\n  - ")}\nheader:\n  - Accept: text/html\n`);
  const command = addOptions(new Command("check"), { ...SEARCH, ...CLIENT, ...CHANGES });
  expect(savedWords(command, ["check", "--options", at("o.yaml")])).toEqual([
    ...accept.flatMap((entry) => ["--accept", entry]),
    ...["--header", "Accept: text/html"],
  ]);
});

test("the key invariants of an earlier release adds no option, and gets a warning", () => {
  const printed = vi.spyOn(console, "error").mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  file("old.yaml", "invariants: trials\nseeds: 3\n");
  const command = addOptions(new Command("check"), SEARCH);
  expect(savedWords(command, ["check", "--options", at("old.yaml")])).toEqual(["--seeds", "3"]);
  expect(printed.mock.calls.join()).toContain("the key invariants, which is no longer checked");
});

test("a stored file may call the first seed `from`, but a command line may not", () => {
  const command = checkCommand();
  const words = ["check", "--options", file("old.yaml", "from: 7")];
  expect(savedWords(command, words)).toEqual(["--first-seed", "7"]);
  expect(savedWords(command, [...words, "--first-seed", "9"])).toEqual([]);
  expect(savedWords(runCommand(), ["run", ...words.slice(1)])).toEqual([]);
  expect(command.parseOptions(["--first-seed", "7", "--from", "8"]).unknown).toEqual([
    "--from",
    "8",
  ]);
  expect(command.opts()).toMatchObject({ firstSeed: 7 });
});

test("the keys of 0.8.0 for what may stay untested become accept, beside a typed one", () => {
  const former =
    "allow-untested: crash, addons\nskip_invariant: raft-election-safety\nstrict: true";
  const command = addOptions(new Command("check"), { ...SEARCH, ...CHANGES });
  const words = ["check", "--options", file("former.yaml", former), "--accept", "work"];
  expect(savedWords(command, words)).toEqual([
    ...["--accept", "crash", "--real-addons"],
    ...["--accept", "raft-election-safety"],
  ]);
});
