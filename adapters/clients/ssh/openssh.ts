import { randomInt } from "node:crypto";
import { createReadStream } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { startSsh } from "./client-process.js";
import {
  type OpenSshOptions,
  remoteCommand,
  type SshDestination,
  sshArguments,
} from "./command-line.js";
import { SshBusy, SshError } from "./error.js";
import { ControlMaster } from "./master.js";
import {
  type CommandResult,
  collectResult,
  type RemoteProcess,
  type RemoteShell,
  type ScriptOptions,
  type StreamingShell,
} from "./shell.js";

/** How often a connection is tried that a busy sshd drops. Nothing has run on the host by then. */
const ATTEMPTS_MAX = 6;

/**
 * A host, reached with the system's OpenSSH client. So `~/.ssh/config`, jump hosts, agents and certificates
 * work as they do for ssh. It never asks a question, and refuses hosts whose key is not known.
 *
 * A script is never sent twice. One that exceeds its time limit may go on running on the host.
 */
export class OpenSshShell implements RemoteShell, StreamingShell {
  readonly #destination: SshDestination;
  readonly #options: OpenSshOptions & { readonly shared?: boolean };
  /** One for each ssh that is starting or running. */
  readonly #aborts = new Set<AbortController>();
  #master: Promise<ControlMaster | null> = Promise.resolve(null);

  /**
   * Does not connect yet.
   *
   * @param options - with `shared`, all scripts use one connection, which stays open until `close`. Without
   * it each script costs one ssh process and one login.
   */
  constructor(
    destination: SshDestination,
    options: OpenSshOptions & { readonly shared?: boolean } = {},
  ) {
    this.#destination = destination;
    this.#options = options;
  }

  async run(script: string, options: Parameters<RemoteShell["run"]>[1]): Promise<CommandResult> {
    const { input, timeoutMs } = options;
    const endsAt = performance.now() + timeoutMs;
    const remote = await this.start(script, options);
    const source = input === undefined ? null : createReadStream(input);
    return collectResult(remote, source, timeoutMs, endsAt - performance.now());
  }

  async start(script: string, options: ScriptOptions): Promise<RemoteProcess> {
    const { timeoutMs, root = false, farewell } = options;
    const abort = new AbortController();
    const late = (): void => abort.abort(new SshError(`no reply within ${timeoutMs / 1000} s`));
    const timer = setTimeout(late, timeoutMs);
    this.#aborts.add(abort);
    try {
      const remote = await this.#start(remoteCommand(script, root), abort.signal, farewell);
      void remote.ended.then(() => this.#aborts.delete(abort));
      return remote;
    } catch (error) {
      this.#aborts.delete(abort);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Ends all scripts and the connection. A later script connects again. */
  async close(): Promise<void> {
    for (const abort of this.#aborts) abort.abort(new SshError("closed here"));
    await this.#master;
  }

  async #start(command: string, signal: AbortSignal, farewell?: string): Promise<RemoteProcess> {
    const args = sshArguments(this.#destination, this.#options);
    // A shared connection may end with this program, before a farewell has passed.
    const shares = this.#options.shared === true && farewell === undefined;
    const lasting = shares || farewell !== undefined;
    for (let attempt = 1; ; attempt++) {
      try {
        const shared = shares ? await this.#share(args, signal) : [];
        return await startSsh([...shared, ...args, command], signal, { lasting, farewell });
      } catch (error) {
        if (!(error instanceof SshBusy) || attempt === ATTEMPTS_MAX) throw error;
        await sleep(randomInt(50, 100 << attempt), null, { signal }).catch(() => {
          throw error;
        });
      }
    }
  }

  /** Finds or makes a connection that replies. Returns the arguments that use it. */
  #share(args: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const master = this.#master.then(async (known) =>
      known !== null && (await known.replies()) ? known : this.#connect(args, signal),
    );
    this.#master = master.catch(() => null);
    return new Promise((resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
      master.then(({ clientArguments }) => resolve(clientArguments), reject);
    });
  }

  /** @param signal - ends the login, but not the connection once it stands */
  async #connect(args: readonly string[], signal: AbortSignal): Promise<ControlMaster> {
    signal.throwIfAborted();
    const abort = new AbortController();
    const giveUp = (): void => abort.abort(signal.reason);
    signal.addEventListener("abort", giveUp);
    this.#aborts.add(abort);
    try {
      return await ControlMaster.start(args, abort.signal, () => this.#aborts.delete(abort));
    } finally {
      signal.removeEventListener("abort", giveUp);
    }
  }
}
