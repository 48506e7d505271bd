import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { isStoredLoginError } from "../../../core/operate/rollout/index.js";
import { sshArguments } from "./command-line.js";
import { collectResult, OpenSshShell, readDestination, SshLoginError, shellWord } from "./index.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-ssh-test-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

/** Runs the last argument here, as the login shell of a host would. */
const LOGIN = 'for last; do :; done; echo Welcome; echo Banner >&2; exec sh -c "$last"';

/** A shell for which these scripts stand in for the programs of their names. */
function shellWith(programs: Readonly<Record<string, string>>): OpenSshShell {
  const bin = mkdtempSync(join(folder, "bin-"));
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}`, { mode: 0o755 });
  }
  vi.stubEnv("PATH", `${bin}:${process.env.PATH}`);
  return new OpenSshShell({ host: "web1" });
}

const limit = { timeoutMs: 60_000 };

test("any text reaches a script as it is, and the greeting of the login is not in its output", async () => {
  const text = 'it\'s \\ $(id) `id` "é"\n* -n';
  const script = `printf %s ${shellWord(text)}; echo bad >&2; exit 255`;
  const result = await shellWith({ ssh: LOGIN }).run(script, limit);
  expect(result).toEqual({ code: 255, stdout: text, stderr: "bad\n" });
});

test("a sudo that refuses is an error of the login, not the exit code of the script", async () => {
  const sudo = "echo 'sudo: a password is required' >&2; exit 1";
  const shell = shellWith({ ssh: LOGIN, id: "echo 500", sudo });
  await expect(shell.run("true", { ...limit, root: true })).rejects.toThrow("NOPASSWD");
});

test.each([
  [
    "No ED25519 host key is known for a and you have requested strict checking.\r\nHost key verification failed.",
    "a is not in the known_hosts",
  ],
  ["Host key for a has changed and you have requested strict checking.", "differs"],
  ["ssh: Could not resolve hostname web1: Name or service not known", "cannot resolve web1"],
  [
    "channel 0: open failed: administratively prohibited: open failed\r\nkex_exchange_identification: Connection closed by remote host",
    "does not allow forwarding",
  ],
  [
    'Load key "a.pub": error in libcrypto\r\ncore@a: Permission denied (publickey).',
    "cannot use a.pub as a private key",
  ],
  ["/c: line 2: Bad configuration option: prot", "invalid configuration of ssh: /c: line 2"],
])("the cause is named when ssh says %j", async (errors, cause) => {
  const shell = shellWith({ ssh: `printf %s ${shellWord(errors)} >&2; exit 255` });
  await expect(shell.run("true", limit)).rejects.toThrow(cause);
});

test.each([
  ["Host key for a has changed and you have requested strict checking.", true],
  ["Unable to negotiate with a port 22: no matching host key type found.", true],
  ["core@a: Permission denied (publickey).", true],
  ["sudo: a password is required", true],
  ["ssh: connect to host a port 22: Connection refused", false],
  ["Connection closed by a port 22", false],
])("%j is a login error, also once it is stored: %s", async (errors, isLoginError) => {
  const shell = shellWith({ ssh: `printf %s ${shellWord(errors)} >&2; exit 255` });
  const failure = await shell.run("true", limit).catch((error: unknown) => error);
  expect(failure instanceof SshLoginError).toBe(isLoginError);
  expect(isStoredLoginError(String(failure))).toBe(isLoginError);
});

test("a login that a busy sshd drops is tried again", async () => {
  const busy = "echo 'kex_exchange_identification: Connection reset by peer' >&2; exit 255";
  const shell = shellWith({ ssh: `mkdir "$0.tried" 2>/dev/null && { ${busy}; }; ${LOGIN}` });
  expect(await shell.run("echo in", limit)).toMatchObject({ stdout: "in\n" });
});

test("a silent host and an endless script both end at the time limit", async () => {
  const silent = shellWith({ ssh: "sleep 600" }).run("true", { timeoutMs: 50 });
  await expect(silent).rejects.toThrow("no reply within 0.05 s");
  const endless = await shellWith({ ssh: LOGIN }).start("sleep 600", limit);
  await expect(collectResult(endless, null, 50)).rejects.toThrow("did not end within");
});

test("a farewell follows the input", async () => {
  const remote = await shellWith({ ssh: LOGIN }).start("cat", { ...limit, farewell: "bye" });
  remote.stream.write("hello");
  expect(await collectResult(remote, null, 60_000)).toMatchObject({ stdout: "hello\nbye\n" });
});

test("destinations are read as ssh reads them, and never as options or shell code", () => {
  expect(readDestination("ssh://core@[::1]:22/")).toEqual({ user: "core", host: "::1", port: 22 });
  expect(readDestination("fd00::1")).toEqual({ host: "fd00::1" });
  for (const text of ["", "-oProxyCommand=x", "-l@a", "a b", "a;b", "a:0", "a:b", "u:word@a"]) {
    expect(readDestination(text), text).toBeNull();
  }
  expect(() => sshArguments({ host: "-v" }, {})).toThrow("not a valid host name");
});
