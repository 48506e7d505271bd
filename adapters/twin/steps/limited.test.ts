import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, describe, expect, test, vi } from "vitest";
import { runLocally } from "./hooks.js";
import { limitedScript, timedOut } from "./limited.js";

const LIMIT_MS = 2_000;

const folder = mkdtempSync(join(tmpdir(), "orrery-limited-"));
afterAll(() => rmSync(folder, { recursive: true }));

const RUNNERS: Record<string, (command: string) => Promise<string>> = {
  async remote(command) {
    const script = `${limitedScript(command, LIMIT_MS)}\nprintf %s "$out"`;
    return (await promisify(execFile)("sh", ["-c", script])).stdout;
  },
  local(command) {
    const hook = { command, where: "local" } as const;
    return runLocally(
      { kind: "hook", host: "h", driver: "d", version: "2", when: "before", hook },
      LIMIT_MS,
    );
  },
};

describe.runIf(process.platform === "linux").concurrent.each(Object.entries(RUNNERS))(
  "a %s command that runs out of time",
  { timeout: 60_000 },
  (where, run) => {
    test.each(["EXIT", "TERM"])("finishes its trap for %s, and has failed", async (trap) => {
      const file = join(folder, `${where}-${trap}`);
      const command = `trap "sleep 0.2; touch '${file}'; exit 0" ${trap}; sleep 100 || true`;
      expect(await run(command)).toBe(timedOut(LIMIT_MS));
      expect(existsSync(file)).toBe(true);
    });

    test.each([
      ["foreground", "; true"],
      ["background", "& wait"],
    ])("leaves no child that ignores TERM in the %s", async (place, rest) => {
      const file = join(folder, `${where}-${place}`);
      const command = `sh -c 'trap "" TERM; echo $$; exec sleep 100' >'${file}' ${rest}`;
      expect(await run(command)).toBe(timedOut(LIMIT_MS));
      const stat = `/proc/${readFileSync(file, "utf8").trim()}/stat`;
      const hasEnded = () => !existsSync(stat) || readFileSync(stat, "utf8").includes(") Z ");
      await vi.waitFor(() => expect(hasEnded()).toBe(true), 10_000);
    });
  },
);
