/** The key `s` of a replay, which runs `orrery shell` on the same terminal. */

import { spawnSync } from "node:child_process";
import { readSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type LogHeader, type Micros, SECOND } from "../../../core/kernel/index.js";
import { fieldsOf, formatTime, printable } from "../../../core/view/index.js";
import { openFile } from "../../../sim/cache/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { EXIT, meansVerdict } from "../../terminal/exit.js";
import { consentWords } from "../shell/stored-run.js";

type Shell = (host: string, at: Micros) => Promise<string>;

/** The option of a replay that opens shells. Only a simulated run of programs has it. */
export function shellKey(path: string, { kind, origin }: LogHeader): { shell?: Shell } {
  if (kind !== "run" || fieldsOf(origin.scenario).programs === undefined) return {};
  let consent: readonly string[] | null = null;
  return {
    async shell(host, at) {
      if (process.platform !== "linux") return "a shell needs Linux";
      consent ??= askConsent(consentWords(origin.scenario as unknown as Scenario, path));
      if (consent === null) return "no shell, because the run's programs may not start";
      const where = [path.replace(/^-/, "./-"), "--at", `${at / SECOND}s`, "--host", host];
      const status = await runOrrery(["shell", ...where, ...consent]);
      // The screen would cover the reason for a refusal at once.
      if (status === EXIT.badInput || meansVerdict(status, "unknown"))
        ask("Press Enter to return to the replay.");
      return `back from ${printable(host)} at ${formatTime(at)}`;
    },
  };
}

async function runOrrery(words: readonly string[]): Promise<number | null> {
  // Ctrl+C reaches this process too, and should only lead back to the replay.
  const ignore = (): void => {};
  process.on("SIGINT", ignore);
  const all = [...process.execArgv, process.argv[1] ?? "", ...words];
  const { status } = spawnSync(process.execPath, all, { stdio: "inherit" });
  // A signal that came meanwhile is delivered only now.
  await sleep(20);
  process.off("SIGINT", ignore);
  return status;
}

/** A log may come from anyone, so it cannot start installed programs by itself. Null if the user refuses. */
function askConsent(words: readonly string[]): readonly string[] | null {
  if (words.length === 0) return words;
  const names = words.filter((_, i) => i % 2 === 1).map((name) => `  ${printable(name)}\n`);
  const question = `The shell executes the run again, with:\n${names.join("")}Do you trust this log? [y/N] `;
  return /^y(es)?$/i.test(ask(question)) ? words : null;
}

/** Reads the terminal directly, because the screen needs `process.stdin` again as it has left it. */
function ask(question: string): string {
  process.stderr.write(question);
  using terminal = openFile("/dev/tty");
  const line = Buffer.alloc(4096);
  return line.toString("utf8", 0, readSync(terminal.fd, line)).trim();
}
