import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startSsh } from "./client-process.js";
import { configPath, remoteCommand } from "./command-line.js";
import type { RemoteProcess } from "./shell.js";

const ECHO_MS = 3_000;

/** The path of a socket has at most 104 bytes on macOS, and ssh appends 17 while it creates one. */
const TMPDIR_LENGTH_MAX = 60;

export const socketParent = (): string => (tmpdir().length > TMPDIR_LENGTH_MAX ? "/tmp" : tmpdir());

const folders = new Set<string>();

/**
 * A connection that other ssh processes share. It runs `cat`, so it ends when this program does, even by
 * SIGKILL, and an echo proves that the host is still the one that it logged in to.
 */
export class ControlMaster {
  readonly #process: RemoteProcess;
  /** The arguments with which ssh uses this connection. If it is gone, ssh makes its own. */
  readonly clientArguments: readonly string[];

  private constructor(process: RemoteProcess, clientArguments: readonly string[]) {
    this.#process = process;
    this.clientArguments = clientArguments;
    process.stream.setMaxListeners(0).resume();
  }

  /** @param gone - called when the connection has ended or failed @throws SshError */
  static async start(
    args: readonly string[],
    signal: AbortSignal,
    gone: () => void,
  ): Promise<ControlMaster> {
    const folder = mkdtempSync(join(socketParent(), "orrery-ssh-"));
    if (folders.size === 0) process.on("exit", removeAll);
    folders.add(folder);
    const path = ["-o", `ControlPath=${configPath(join(folder, "s"))}`];
    try {
      const all = ["-o", "ControlMaster=yes", ...path, ...args, remoteCommand("cat", false)];
      const master = await startSsh(all, signal, { lasting: true });
      void master.ended.then(() => remove(folder)).then(gone);
      return new ControlMaster(master, path);
    } catch (error) {
      remove(folder);
      gone();
      throw error;
    }
  }

  /** False if the host does not reply. The connection then ends after the commands that still use it. */
  async replies(): Promise<boolean> {
    const { stream, ended } = this.#process;
    if (!stream.writable || !stream.readable) return false;
    stream.write("\n");
    const echo = once(stream, "data", { signal: AbortSignal.timeout(ECHO_MS) });
    const replied = await Promise.race([echo.then(Boolean), ended.then(() => false)]).catch(
      () => false,
    );
    if (!replied) stream.end();
    return replied;
  }
}

function remove(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  folders.delete(folder);
  if (folders.size === 0) process.off("exit", removeAll);
}

function removeAll(): void {
  for (const folder of folders) remove(folder);
}
