import { execFileSync, spawnSync } from "node:child_process";
import { renameSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { PROGRAM, scratch } from "../../../bin/testing/program.js";
import { sampled } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile } from "./testing/run.js";

const { folder, at, file } = scratch();

/** @param limit - a command of the shell that limits Orrery */
function confined(command: string, line: string, words: string[], limit = "true") {
  const procfile = file("Procfile", line);
  const orrery = [...PROGRAM, command, "--procfile", procfile, ...words];
  const { status, stdout, stderr } = spawnSync(
    "sh",
    ["-c", `${limit} && exec "$@"`, "sh", at("confine"), ...orrery],
    { encoding: "utf8" },
  );
  return { status, text: stdout + stderr };
}

/** Runs the commands, which must end well. Returns the log, and what Orrery has printed. */
function runOf(commands: string, limit?: string) {
  const line = `app: sh -c '${commands} && echo it has ended well; sleep 999'`;
  const words = ["--faults", "none", "--out", at("run.orlog"), "--overwrite"];
  // With a date, two runs have one hash also around midnight.
  const { text } = confined("run", line, [...words, "--date", "2027-01-01"], limit);
  const log = execFileSync(PROGRAM[0], [PROGRAM[1], "log", at("run.orlog")], { encoding: "utf8" });
  expect(log).toMatch(/program\.printed +it has ended well/);
  return { log, text };
}

describe.skipIf(whyNot("cc"))("under the seccomp profile of a container", () => {
  beforeAll(() => void compile("confine", folder));

  test.each(["processes", "memory", "signals"])("the program %s runs to its end", (name) => {
    compile(name, folder);
    runOf(`./${name}`);
  });

  test("a program has the same addresses in each run, however it was linked", () => {
    const ways = ["-pie", "-no-pie", "-static", "-static-pie"];
    for (const way of ways) renameSync(compile("addresses", folder, way), at(`linked${way}`));
    const commands = ways.map((way) => `./linked${way} word`).join(" && ");
    const [first, second] = [runOf(commands), runOf(commands)];
    expect(first.log.match(/code 0x\w+, heap 0x/g)).toHaveLength(ways.length);
    expect(first.log.match(/\[stack\]/g)).toHaveLength(ways.length);
    expect(second.log).toBe(first.log);
    expect(first.text).not.toContain("ASLR");
  });

  test("if the addresses cannot be fixed, the program runs with one warning", () => {
    compile("addresses", folder);
    const { text } = runOf("./addresses word", `ulimit -v ${2 ** 30}`);
    expect(text.match(/keeps ASLR on.*seccomp=unconfined/g)).toHaveLength(1);
    expect(text).not.toContain("may have caused");
  });

  // Its timing varies with its addresses, and the check compares all calls of two runs.
  test.skipIf(whyNot("databases")).each(
    sampled([
      ["always", 0],
      ["no", 1],
    ]),
  )("Redis with appendfsync %s repeats its runs, and exits with %i", (policy, code) => {
    const { status, text } = confined(
      "check",
      `db: redis-server --appendonly yes --appendfsync ${policy}`,
      [
        ...["--ports", "6379", "--write", "SET {key} {value}", "--read", "GET {key}"],
        ...["--seeds", "2", "--workers", "1", "--no-shrink"],
      ],
    );
    expect(status, text).toBe(code);
    expect(text).not.toMatch(/ASLR|not deterministic|may have caused/);
  });
});
