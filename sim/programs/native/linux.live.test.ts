import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { COMPARED_PROGRAMS } from "./testing/compared.js";
import { compile, runLine } from "./testing/run.js";

const { folder, at } = scratch();
/** Root would pass every check of permissions. */
const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

function newFolder() {
  const path = mkdtempSync(at("work-"));
  chmodSync(folder, 0o755);
  chmodSync(path, 0o777);
  writeFileSync(`${path}/Procfile`, "");
  return path;
}

function onLinux(program: string): string {
  const printed = execFileSync("sh", ["-c", 'ulimit -c 0; exec "$0"', program], {
    ...USER,
    cwd: newFolder(),
    encoding: "utf8",
    timeout: 60_000,
  });
  expect(printed.split("\n").length).toBeGreaterThan(15);
  return printed;
}

describe.skipIf(whyNot("cc"))("a program prints the same as on real Linux", () => {
  test.each(COMPARED_PROGRAMS.filter((name) => name !== "arguments"))("%s", async (words) => {
    const [name = "", ...options] = words.split(" ");
    const program = compile(name, folder, ...options);
    const real = onLinux(program);
    for (const seed of [1, 2, 3]) {
      const [life] = (await runLine(newFolder(), program, { seed })).lives;
      expect(life?.printed).toBe(real);
      expect(life?.ending).toMatchObject({ code: 0 });
    }
  });

  test("with invalid arguments, and a warning names each unknown flag", async () => {
    const program = compile("arguments", folder);
    const printed = (await runLine(newFolder(), program)).lives[0]?.printed ?? "";
    const warning = /^Orrery returned an error .*: (\w+ with the flags 0x\w+) .*\n/gm;
    expect(printed.replace(warning, "")).toBe(onLinux(program));
    const named = [...printed.matchAll(warning)].map(([, what]) => what);
    expect(named).toContain("msync with the flags 0x100000");
    expect(named).toContain("dup3 with the flags 0x800");
  });
});

test.skipIf(whyNot("cc"))("an unaligned write with O_DIRECT fails", async () => {
  const command = `${compile("holes", folder)} direct`;
  const results = (await runLine(newFolder(), command)).lives[0]?.printed.match(
    /(?<=\)(?::| =) ).*/g,
  );
  expect(results).toEqual(["Invalid argument", "Invalid argument", "512"]);
});
