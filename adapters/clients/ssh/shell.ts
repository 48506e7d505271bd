import type { Duplex, Readable } from "node:stream";
import { SshError } from "./error.js";

/** How a command on a host ended. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs commands on one host. It connects when needed, so it also works after a reboot. */
export interface RemoteShell {
  /**
   * Runs a script of `sh`. With `root` it uses `sudo -n`, unless the user is root. `input` is a local file for its standard input.
   *
   * @throws SshError if the host cannot be reached, or the script takes longer than `timeoutMs`
   */
  run(
    script: string,
    options: { readonly timeoutMs: number; readonly root?: boolean; readonly input?: string },
  ): Promise<CommandResult>;
  close(): Promise<void>;
}

/** `timeoutMs` limits the time until the script begins. `root` is as in {@link RemoteShell.run}. */
export interface ScriptOptions {
  readonly timeoutMs: number;
  readonly root?: boolean;
  /**
   * A last line for the script's input. It is sent however this program ends, even by SIGKILL, but not by
   * `kill` or `close`. So a script can tell the end of this program from the loss of the connection.
   */
  readonly farewell?: string;
}

/** How a script ended, or why that is not known. */
export type RemoteProcessEnd = Omit<CommandResult, "stdout"> | SshError;

/** A script that is running on a host. */
export interface RemoteProcess {
  /** Its standard input and output. */
  readonly stream: Duplex;
  /** Never rejects. */
  readonly ended: Promise<RemoteProcessEnd>;
  /** Closes its input and output, without waiting for the host. */
  kill(): void;
}

/** Starts scripts to talk to while they run. */
export interface StreamingShell {
  /** @throws SshError if the script does not begin */
  start(script: string, options: ScriptOptions): Promise<RemoteProcess>;
}

const OUTPUT_BYTES_MAX = 64 << 20;

/**
 * Gives a script its input and waits for its end.
 *
 * @param leftMs - what is left of `timeoutMs`
 * @throws SshError
 */
export async function collectResult(
  remote: RemoteProcess,
  input: Readable | null,
  timeoutMs: number,
  leftMs = timeoutMs,
): Promise<CommandResult> {
  const { stream } = remote;
  let failure: string | null = null;
  const fail = (reason: string): void => {
    failure ??= reason;
    remote.kill();
  };
  const timer = setTimeout(fail, leftMs, `the command did not end within ${timeoutMs / 1000} s`);
  if (input === null) stream.end();
  else input.on("error", ({ message }) => fail(`cannot read its input: ${message}`)).pipe(stream);
  const chunks: Buffer[] = [];
  let bytes = 0;
  stream.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > OUTPUT_BYTES_MAX) fail("the command printed more than 64 MiB");
    else chunks.push(chunk);
  });
  const drained = new Promise((resolve) => stream.once("end", resolve));
  const end = await remote.ended;
  clearTimeout(timer);
  input?.destroy();
  if (failure !== null) throw new SshError(failure);
  if (end instanceof SshError) throw end;
  await drained;
  return { ...end, stdout: Buffer.concat(chunks).toString("utf8") };
}
