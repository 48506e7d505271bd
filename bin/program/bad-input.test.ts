import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { HOLDS, scratch, smallScenario } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { at, file, folder } = scratch();

const small = file("small.yaml", smallScenario(HOLDS));

describe.concurrent("bad input exits with 2, names the place and shows no stack", () => {
  const scenarios: readonly (readonly [string, string | Uint8Array, string])[] = [
    ["an empty file", "", "E_SCENARIO_EMPTY"],
    ["a binary file", new Uint8Array(4096).map((_, i) => (i * 197) % 256), "E_FILE_NOT_TEXT"],
    ["an unknown key", smallScenario("colour: blue\n"), "E_SCENARIO_UNKNOWN_KEY"],
    [
      "a unit file with NULs",
      smallScenario("units: { web.service: { file: nul.service } }\n"),
      "E_FILE_NOT_TEXT",
    ],
  ];
  test.each(scenarios)("%s", async (name, content, code) => {
    file("nul.service", "[Service]\nExecStart=/bin/\0web\n");
    const path = file(`${name.replaceAll(" ", "-")}.yaml`, content);
    const ended = await orrery("run", path);
    expect(ended.err).toContain(code);
    expect(ended.err).toMatch(/[^/]+\.(yaml|service):\d+:\d+: error/);
    expect(ended.err).not.toMatch(/\n\s+at /);
    expect(ended.code).toBe(2);
  });

  const flags: readonly (readonly [string, readonly string[], string])[] = [
    ["a seed that is no number", ["--seed", "x"], "--seed"],
    ["an unknown flag", ["--sede", "1"], "--sede"],
    ["a bug nobody built in", ["--bug", "raft-vote"], "E_FLAG"],
    ["a fault the plan does not have", ["--faults", "3"], "E_FLAG"],
    ["a fault plan that is none", ["--fault-plan", "{a: 1}"], "E_SCENARIO"],
    ["a counterfactual that is not there", ["--counterfactual"], "E_FLAG"],
    ["two variants", ["--counterfactual", "--variant", "x"], "cannot be used with"],
    ["two fault plans", ["--faults", "none", "--fault-plan", "[]"], "cannot be used with"],
    ["--overwrite without a file", ["--overwrite"], "needs option '-o, --out <file>'"],
  ];
  test.each(flags)("%s", async (_, args, found) => {
    const ended = await orrery("run", small, ...args);
    expect(ended.err).toContain(found);
    expect(ended.err).not.toMatch(/\n\s+at /);
    expect(ended.code).toBe(2);
  });

  const elsewhere: readonly (readonly [string, readonly string[], string])[] = [
    ["check of no seeds", ["check", small, "--seeds", "0"], "from 1 to"],
    ["log with half an expression", ["log", small, "--grep", "["], "a regular expression"],
    ["serve at ports that there are not", ["serve", small, "--port", "65530"], "65550"],
    ["ctl without a cluster", ["ctl", "--socket", at("none.sock"), "status"], "orrery serve"],
    ["fleet at no time", ["fleet", "--scenario", small, "--at", "noon", "list-units"], "--at"],
    ["fleet start of no unit", ["fleet", "--scenario", small, "start"], "'units'"],
    ["fleet status of no unit", ["fleet", "--scenario", small, "status"], "'units'"],
    ["run into a folder", ["run", small, "-q", "--out", folder], "a folder"],
    ["observe of no server", ["observe", "--etcd", "etcd", "--out", at("x.orlog")], "http://"],
    ["drive of no host", ["drive", "--etcd", "http://127.0.0.1:1"], "--host NAME=ssh://"],
    ["lint of nothing like it", ["lint", "--as", "poem", small], "cloud-config, unit"],
  ];
  test.each(elsewhere)("%s", async (_, args, found) => {
    const ended = await orrery(...args);
    expect(ended.err).toContain(found);
    expect(ended.err).not.toMatch(/\n\s+at /);
    expect(ended.code).toBe(2);
  });

  test("a file of another kind is named, with the command for it", async () => {
    const log = at("kind.orlog");
    await orrery("run", small, "-q", "--out", log);
    const unit = file("web.service", "[Service]\nExecStart=/bin/web\n");
    const userData = file("user-data", "#cloud-config\nhostname: a\n");
    const wrong: readonly (readonly [command: string, path: string, advice: string])[] = [
      ["run", log, `replay ${log}`],
      ["run", unit, `lint ${unit}`],
      ["check", userData, `lint ${userData}`],
      ["replay", unit, `lint ${unit}`],
      ["verify", small, `run ${small}`],
    ];
    for (const [command, path, advice] of wrong) {
      const { code, err } = await orrery(command, path);
      expect(err).toContain(advice);
      expect(err.trimEnd().split("\n")).toHaveLength(1);
      expect(code).toBe(2);
    }
  });

  test("a scenario that is not there", async () => {
    const ended = await orrery("run", at("nowhere.yaml"));
    expect(ended.err).toContain("E_FILE_UNREADABLE");
    expect(ended.code).toBe(2);
  });
});

describe.concurrent("help", () => {
  test("of the program and of a command shows examples", async () => {
    for (const words of [[], ["run"]]) {
      const { code, out, err } = await orrery(...words, "--help");
      expect({ code, err }).toEqual({ code: 0, err: "" });
      expect(out).toMatch(/Examples:\n {2}orrery /);
    }
  });

  test("the help of an unknown command is an error that suggests a known one", async () => {
    for (const words of [
      ["rnu", "--help"],
      ["help", "rnu"],
    ]) {
      const { code, err } = await orrery(...words);
      expect(err).toContain("(Did you mean run?)");
      expect(code).toBe(2);
    }
  });

  test("a word that is no command, and none at all, are bad input", async () => {
    const [unknown, none] = await Promise.all([orrery("rum"), orrery()]);
    expect(unknown.code).toBe(2);
    expect(unknown.err).toContain("rum");
    expect(none.code).toBe(2);
  });
});

test("a log of an etcd that never answered is gone on with when it is asked again", async () => {
  const out = at("never.orlog");
  for (let starts = 1; starts <= 2; starts++) {
    const words = ["--etcd", "http://127.0.0.1:1", "--start-timeout", "100ms", "--out", out];
    const { code, err } = await orrery("observe", ...words);
    expect(err).toContain("E_CONNECT");
    expect(code).toBe(2);
    expect(readFileSync(out, "utf8").match(/"world\.started"/g)).toHaveLength(starts);
  }
  expect((await orrery("verify", out)).code).toBe(0);
});
