import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { runLocally } from "./hooks.js";

function run(command: string, { host = "h1", timeoutMs = 10_000 } = {}): Promise<string> {
  const hook = { command, where: "local" } as const;
  return runLocally(
    { kind: "hook", host, driver: "d1", version: "2", when: "before", hook },
    timeoutMs,
  );
}

function scratchFile(): string {
  const folder = mkdtempSync(join(tmpdir(), "orrery-hooks-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, "file");
}

/** A process that has ended may stay as a zombie, if nothing reaps orphans. */
function isRunning(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
  } catch {
    return false;
  }
}

test("a command gets the host and the release as text", async () => {
  const file = scratchFile();
  const host = "it's $(echo a) host";
  expect(await run(`echo "$ORRERY_HOST $ORRERY_VERSION" > '${file}'`, { host })).toBe("");
  expect(readFileSync(file, "utf8")).toBe(`${host} 2\n`);
});

test.each([
  ["its last line", "echo first >&2; echo last >&2; exit 1", "last"],
  ["its last line, after much output", "seq 100000; exit 1", "100000"],
  ["its exit code, if it prints nothing", "exit 3", "exit code 3"],
  ["its first line that fails", "sh -c 'echo no pool; exit 1'\necho next", "no pool"],
  ["the signal that ended it", "kill -KILL $$", "SIGKILL"],
  ["no secret of a URL", "echo 'https://me:pw@lb.test/out?key=1'; exit 1", "https://lb.test/out"],
])("a command that fails reports %s", async (_, command, error) => {
  expect(await run(command)).toBe(error);
});

test("a command that reads its input does not wait for it", async () => {
  expect(await run("cat")).toBe("");
});

test("a command that takes too long is killed with its children", async () => {
  const file = scratchFile();
  expect(await run(`sleep 60 & echo $! > '${file}'; wait`, { timeoutMs: 500 })).toBe(
    "it did not end within 0.5 s",
  );
  const child = Number(readFileSync(file, "utf8"));
  await vi.waitFor(() => expect(isRunning(child)).toBe(false));
});

test("a command may leave a process running", async () => {
  const file = scratchFile();
  expect(await run(`sleep 60 & echo $! > '${file}'`)).toBe("");
  const child = Number.parseInt(readFileSync(file, "utf8"), 10);
  expect(isRunning(child)).toBe(true);
  process.kill(child);
});
