import { type ChildProcess, spawn } from "node:child_process";
import { Duplex, type Writable } from "node:stream";
import { SCRIPT_BEGINS, SCRIPT_ENDS_255 } from "./command-line.js";
import { NO_SSH, SshError, sshFailure } from "./error.js";
import type { RemoteProcess, RemoteProcessEnd } from "./shell.js";

/** Kept of a script's errors (the end), and of what a login prints before the script. */
const TEXT_BYTES_MAX = 1 << 20;

const LASTING = "trap '' TERM HUP INT";

const running = new Set<() => void>();

/**
 * Starts ssh with a command of `remoteCommand`, and resolves when the script has begun.
 *
 * ssh gets a session of its own. So neither it nor the ssh of a jump host can ask at the terminal, and ^C
 * reaches only this program, which may still need the host to stop in order. If this program is killed, ssh
 * sees its pipes close.
 *
 * @param signal - ends ssh at any time; its reason becomes the error
 * @param options - a `lasting` ssh ignores SIGTERM, which a service manager sends to all our processes at once
 * @throws SshError if the script did not begin
 */
export function startSsh(
  args: readonly string[],
  signal: AbortSignal,
  { lasting, farewell }: { readonly lasting: boolean; readonly farewell?: string | undefined },
): Promise<RemoteProcess> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const options = { detached: true, env: { ...process.env, SSH_ASKPASS_REQUIRE: "never" } };
    const child = lasting
      ? spawn("sh", ["-c", `${LASTING}; exec ssh "$@"`, "sh", ...args], options)
      : spawn("ssh", args, options);
    const fail = (error: NodeJS.ErrnoException): void => {
      const reason = error.code === "ENOENT" ? NO_SSH : `cannot run ssh: ${error.message}`;
      reject(new SshError(reason));
    };
    child.on("error", fail);
    if (child.pid === undefined) return;
    const { stdout, stderr } = child;
    const relay = farewell === undefined ? null : relayTo(child.stdin, farewell).on("error", fail);
    const stdin = relay?.stdin ?? child.stdin;
    const kill = (): void => {
      killGroup(child);
      if (relay !== null) killGroup(relay);
      // A shared connection holds the other ends of these.
      for (const pipe of [stdin, stdout, stderr]) pipe.destroy();
    };
    if (running.size === 0 && relay === null) process.on("exit", killAll);
    if (relay === null) running.add(kill);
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
        stdin.destroy();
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

/** Starts a process that passes its input on, and then adds a line. */
function relayTo(target: Writable, line: string) {
  const script = `${LASTING}; cat; printf '\\n%s\\n' "$0"`;
  const relay = spawn("sh", ["-c", script, line], {
    detached: true,
    stdio: ["pipe", target, "ignore"],
  });
  target.destroy();
  return relay;
}

/** The group of an ssh includes the ssh of its jump host. */
function killGroup({ pid, exitCode, signalCode }: ChildProcess): void {
  if (pid === undefined || exitCode !== null || signalCode !== null) return;
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // It has just ended.
  }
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
