import { execFileSync, spawnSync } from "node:child_process";
import { beforeAll, describe, expect, test } from "vitest";
import { PROGRAM, scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile } from "./testing/run.js";

const { folder, at, file } = scratch();

function confined(command: string, line: string, ...words: string[]) {
  const procfile = file("Procfile", line);
  const { status, stdout, stderr } = spawnSync(
    at("confine"),
    [...PROGRAM, command, "--procfile", procfile, "--rules", "3", ...words],
    { encoding: "utf8" },
  );
  return { status, text: stdout + stderr };
}

describe.skipIf(whyNot("cc"))("under the seccomp profile of a container", () => {
  beforeAll(() => void compile("confine", folder));

  test.each(["processes", "memory", "signals"])("the program %s runs to its end", (name) => {
    compile(name, folder);
    const line = `app: sh -c './${name} && echo it has ended well; sleep 999'`;
    confined("run", line, "--faults", "none", "--out", at("run.orlog"), "--overwrite");
    const log = execFileSync(PROGRAM[0], [PROGRAM[1], "log", at("run.orlog")], {
      encoding: "utf8",
    });
    expect(log).toContain("it has ended well");
  });

  test.skipIf(whyNot("databases")).each([
    ["always", 0],
    ["no", 1],
  ])("Redis with appendfsync %s exits with %i, and ASLR gets one warning", (policy, code) => {
    const { status, text } = confined(
      "check",
      `db: redis-server --appendonly yes --appendfsync ${policy}`,
      ...["--ports", "6379", "--write", "SET {key} {value}", "--read", "GET {key}"],
      ...["--seeds", "2", "--workers", "1", "--no-shrink"],
    );
    expect(status, text).toBe(code);
    expect(text.match(/keeps ASLR on.*seccomp=unconfined/g)).toHaveLength(1);
    expect(text).not.toContain("may have caused");
  });
});
