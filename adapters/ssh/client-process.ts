import { spawn } from "node:child_process";
import { Duplex } from "node:stream";
import { SCRIPT_BEGINS, SCRIPT_ENDS_255 } from "./command-line.js";
import { SshError, sshFailure } from "./error.js";
import type { RemoteProcess, RemoteProcessEnd } from "./shell.js";

/** Kept of a script's errors (the end), and of what a login prints before the script. */
const TEXT_BYTES_MAX = 1 << 20;

const running = new Set<() => void>();

/**
 * Starts ssh with a command of `remoteCommand`, and resolves when the script has begun.
 *
 * ssh gets a session of its own. So neither it nor the ssh of a jump host can ask at the terminal, and ^C
 * reaches only this program, which may still need the host to stop in order. If this program is killed, ssh
 * sees its pipes close.
 *
 * @param signal - ends ssh at any time; its reason becomes the error
 * @throws SshError if the script did not begin
 */
export function startSsh(args: readonly string[], signal: AbortSignal): Promise<RemoteProcess> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const env = { ...process.env, SSH_ASKPASS_REQUIRE: "never" };
    const child = spawn("ssh", args, { detached: true, env });
    child.on("error", (error: NodeJS.ErrnoException) => {
      const missing = "the program ssh is not in PATH; install the OpenSSH client";
      reject(new SshError(error.code === "ENOENT" ? missing : `cannot run ssh: ${error.message}`));
    });
    const { pid, stdin, stdout, stderr } = child;
    if (pid === undefined) return;
    const kill = (): void => {
      // The group includes the ssh of a jump host.
      if (child.exitCode === null && child.signalCode === null) process.kill(-pid, "SIGKILL");
      // A shared connection holds the other ends of these.
      for (const pipe of [stdin, stdout, stderr]) pipe.destroy();
    };
    if (running.size === 0) process.on("exit", killAll);
    running.add(kill);
    signal.addEventListener("abort", kill);

    let errors = "";
    stderr.setEncoding("utf8").on("data", (text: string) => {
      errors = (errors + text).slice(-TEXT_BYTES_MAX);
    });
    // A script need not read its input, and `ended` reports a lost connection.
    stdin.on("error", () => {});
    const stream = new Duplex({
      read: () => stdout.resume(),
      write: (chunk: Buffer, _encoding, done) => stdin.write(chunk, () => done()),
      final: (done) => void stdin.end(() => done()),
    });
    let login: Buffer | null = Buffer.alloc(0);
    const ended = new Promise<RemoteProcessEnd>((settle) => {
      child.on("close", (code) => {
        running.delete(kill);
        if (running.size === 0) process.off("exit", killAll);
        signal.removeEventListener("abort", kill);
        stream.push(null);
        const end = signal.aborted ? abortError(signal) : endOf(code, errors, login === null);
        if (end instanceof SshError) reject(end);
        settle(end);
      });
    });
    stdout.on("data", (chunk: Buffer) => {
      let output = chunk;
      if (login !== null) {
        login = Buffer.concat([login.subarray(-TEXT_BYTES_MAX), chunk]);
        const at = login.indexOf(SCRIPT_BEGINS);
        if (at < 0) return;
        output = login.subarray(at + SCRIPT_BEGINS.length);
        login = null;
        resolve({ stream, ended, kill });
      }
      if (output.length > 0 && !stream.push(output)) stdout.pause();
    });
  });
}

function killAll(): void {
  for (const kill of running) kill();
}

function abortError({ reason }: AbortSignal): SshError {
  return reason instanceof SshError ? reason : new SshError("given up");
}

function endOf(code: number | null, errors: string, begun: boolean): RemoteProcessEnd {
  if (!begun) {
    const refusal = `the login did not run the command (exit code ${code}); its key may have a forced command`;
    if (code === 255 || code === null) return sshFailure(errors, "ssh failed");
    return sshFailure(errors, errors.trim() === "" ? refusal : "the login did not run the command");
  }
  const at = errors.indexOf(SCRIPT_BEGINS);
  const own = at < 0 ? errors : errors.slice(at + SCRIPT_BEGINS.length);
  if (code !== null && (code !== 255 || own.endsWith(SCRIPT_ENDS_255))) {
    return { code, stderr: own.replace(SCRIPT_ENDS_255, "") };
  }
  const silent = /^Timeout, server \S+ not responding/m.test(own);
  return new SshError(silent ? "the host stopped replying" : "the connection was lost");
}
