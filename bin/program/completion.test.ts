import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { scratch, spawned } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { file } = scratch();

/** Writes the script that the program prints for a shell, and returns its path. */
async function script(shell: string): Promise<string> {
  const { code, out, err } = await orrery("completion", shell);
  expect({ code, err }).toEqual({ code: 0, err: "" });
  return file(`completion.${shell}`, out);
}

test.each(["bash", "zsh", "fish"])("%s can parse its completion script", async (shell) => {
  const isMissing = spawnSync(shell, ["-c", "true"]).error !== undefined;
  const path = await script(shell);
  if (isMissing && process.env.ORRERY_WITNESS_REQUIRED !== "1") return;
  expect(await spawned(shell, ["-n", path]).ended).toEqual({ code: 0, out: "", err: "" });
});

test("bash completes commands, options, their values, scenarios and files", async () => {
  const lines: readonly (readonly [line: string, expected: string])[] = [
    ["ver", "verify"],
    ["fleet list-m", "list-machines"],
    ["run first", "first-light"],
    ["run --seed 3 service/cl", "service/classic"],
    ["check first", "first-light"],
    ["plan capacity package-l", "package-lock.json"],
    ["fleet --scenario first", "first-light"],
    ["run --quiet-t", "--quiet-time"],
    ["run --quiet-time au", "audit"],
    ["run --bug raft-vote-no", "raft-vote-not-persisted"],
    ["log package-l", "package-lock.json"],
  ];
  const complete = `. ${await script("bash")}
    while read -r -a words; do
      COMP_WORDS=(orrery "\${words[@]}") COMP_CWORD=\${#words[@]}
      _orrery
      echo "\${COMPREPLY[*]}"
    done <<< "$0"`;
  const { out } = await spawned("bash", ["-c", complete, lines.map(([line]) => line).join("\n")])
    .ended;
  expect(out.trimEnd().split("\n")).toEqual(lines.map(([, expected]) => expected));
});

test("bash offers a name with a space as one", async () => {
  const path = file("my run.orlog", "");
  const complete = `. ${await script("bash")}
    COMP_WORDS=(orrery replay "$0") COMP_CWORD=2
    _orrery
    printf '[%s]' "\${COMPREPLY[@]}"`;
  const typed = path.replace(" run.orlog", "\\ r");
  expect((await spawned("bash", ["-c", complete, typed]).ended).out).toBe(`[${path}]`);
});
