import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

/** `orrery update-service` in a process of its own. */
export interface StartedService {
  readonly child: ChildProcess;
  readonly url: string;
  /** The admin's; "" unless this is the first start in its folder. */
  readonly token: string;
  /** What it has printed so far. */
  output(): string;
  /** Resolves with the exit code. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

/**
 * Starts the service on a free port of loopback. Rejects with its output if it ends instead.
 *
 * @param program - the command that runs `orrery`
 */
export async function startUpdateService(
  [command = "", ...words]: readonly string[],
  data: string,
  ...flags: readonly string[]
): Promise<StartedService> {
  const args = [...words, "update-service", "--data", data, "--listen", "0", ...flags];
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"] });
  const kill = (): void => void child.kill("SIGKILL");
  process.on("exit", kill);
  const closed = once(child, "close").finally(() => process.off("exit", kill));
  let output = "";
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        output += text;
        if (output.includes("\nGROUP=")) resolve();
      });
    }
    closed.then(([code]) => reject(new Error(`exit code ${code}: ${output}`)), reject);
  });
  return {
    child,
    url: /^listening on +(\S+)/m.exec(output)?.[1] ?? "",
    token: /#token=(\S+)/.exec(output)?.[1] ?? "",
    output: () => output,
    async stop(signal = "SIGTERM") {
      child.kill(signal);
      return (await closed)[0];
    },
  };
}
