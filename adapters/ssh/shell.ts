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
