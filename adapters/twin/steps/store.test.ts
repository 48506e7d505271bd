import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { RESERVE, STORE } from "./store.js";

const { folder } = scratch();

/** Runs a script with a small file system of its own, in which `fill` takes every free block. */
function run(script: string): string {
  const whole = `d=$1; mount -t tmpfs -o size=1m tmpfs "$d" && cd "$d" || exit
fill() { cat /dev/zero >>log || true; }
show() { echo "$(cat "$1")"; }
${STORE}
${script}`;
  const words = ["--map-root-user", "--mount", "sh", "-c", whole, "sh", folder];
  return spawnSync("unshare", words, { encoding: "utf8" }).stdout;
}

describe.runIf(run("echo mounted") === "mounted\n")("on a file system that keeps filling", () => {
  test("a file can be made, changed, removed and made again", () => {
    const script = `${RESERVE}
for text in first 'a longer text' short '' again last; do fill; store claim "$text" && show claim; done`;
    expect(run(script)).toBe("first\na longer text\nshort\n\nagain\nlast\n");
  });

  test("a text that does not fit leaves the old one whole", () => {
    const script = `store note old; fill; store note "$(printf %099999d 1)" || show note`;
    expect(run(script)).toBe("old\n");
  });

  test.each([
    ["confirmed", "mine\nnew\n"],
    ["rebooting", "armed\n"],
  ])(
    "without spares, the guard's file is taken only if its update has ended (%s)",
    (phase, output) => {
      const script = `echo '{"phase":"${phase}"}' >note; echo armed >guard; fill; ${RESERVE}
store claim mine && fill && store note new && show claim && show note || show guard`;
      expect(run(script)).toBe(output);
    },
  );
});
