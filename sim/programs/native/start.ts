import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { getSystemErrorMap } from "node:util";
import { SIGNALS } from "../linux/index.js";
import { outside, print, type SimulatedProcess, withSdkVariables } from "../runtime/index.js";
import { AT, E, SIG } from "./abi/index.js";
import { asBytes, enterFolder, exec } from "./calls/index.js";
import {
  CONTAINER_EXIT,
  commandOf,
  DEFAULT_PATH,
  execInContainer,
  StartFailure,
  stopSignalOf,
} from "./container.js";
import { actionOf, guarded, install, type Line, SIG_IGN } from "./kernel/index.js";
import { Device, lookUp, Output, VISITORS } from "./vfs/index.js";

/** The variables that every process gets, unless it has its own. */
export const DEFAULT_VARIABLES: Readonly<Record<string, string>> = {
  // Where `cpuid` cannot be trapped, OpenSSL is still told that there is no `rdrand` or `rdseed`.
  OPENSSL_ia32cap: "~0x4000000000000000:~0x40000",
};

/** systemd's EXIT_EXEC. */
const CANNOT_EXECUTE = 203;

const LOADERS = {
  tsx: ["--import", "tsx"],
  "ts-node": ["--require", "ts-node/register/transpile-only"],
};

/** The user's own PATH takes the place of systemd's, so that scripts find their tools, and no log has it. */
function environmentOf(owner: SimulatedProcess): string[] {
  const { env } = owner;
  const PATH =
    env.PATH === DEFAULT_PATH ? outside(() => process.env.PATH ?? DEFAULT_PATH) : env.PATH;
  return Object.entries(withSdkVariables(owner, { ...DEFAULT_VARIABLES, ...env, PATH })).map(
    (entry) => asBytes(entry.join("=")),
  );
}

/** Orrery's own Node, with the project's loader if the file is TypeScript. */
function nodeFor(path: string): string[] {
  return outside(() => {
    const folders = /\.[cm]?tsx?$/.test(path)
      ? (createRequire(path).resolve.paths("tsx") ?? [])
      : [];
    const [, options = []] =
      Object.entries(LOADERS).find(([name]) =>
        folders.some((folder) => existsSync(join(folder, name))),
      ) ?? [];
    return [process.execPath, ...options];
  });
}

/** Gives the first process of a line its streams, its folder and its program. @throws StartFailure */
export function startLine(line: Line, isOfNode: boolean): void {
  const { owner, container, firstThread: thread } = line;
  const streams = VISITORS.get(line)?.terminal.streams;
  for (const stream of streams ?? [
    new Device(),
    new Output(owner, "out"),
    new Output(owner, "err"),
  ])
    install(thread, stream);
  const stopSignal = container === null ? SIG.SIGTERM : stopSignalOf(container);
  for (const [number, name] of SIGNALS.entries())
    owner.events.on(name, () =>
      line.enter(() => line.signal(number === SIG.SIGTERM ? stopSignal : number)),
    );
  const result = guarded(() => {
    if (container !== null)
      return execInContainer(
        thread,
        container,
        commandOf(container, owner.argv.slice(2)),
        DEFAULT_VARIABLES,
      );
    // systemd's IgnoreSIGPIPE.
    if (streams === undefined)
      thread.task.actions.set(SIG.SIGPIPE, {
        ...actionOf(thread.task, SIG.SIGPIPE),
        handler: SIG_IGN,
      });
    enterFolder(thread, lookUp(thread, AT.FDCWD, process.cwd()));
    const argv = [...(isOfNode ? nodeFor(owner.path) : []), ...owner.argv.slice(1)];
    return exec(thread, argv[0] ?? "", argv.map(asBytes), environmentOf(owner));
  });
  if (typeof result !== "number") return;
  const advice =
    result === -E.ENOENT ? "; its interpreter is missing, or its first line ends in CRLF" : "";
  throw new StartFailure(
    `the program cannot be executed: ${getSystemErrorMap().get(result)?.[1]}${advice}`,
    container === null ? CANNOT_EXECUTE : CONTAINER_EXIT.notExecutable,
  );
}

/** Takes a step of a start, and ends the process if that fails. */
export function tryToStart(owner: SimulatedProcess, step: () => void): void {
  try {
    step();
  } catch (error) {
    if (!(error instanceof StartFailure)) throw error;
    print(owner, "err", `${error.message}\n`);
    owner.end({ reason: "exit", code: error.exitCode });
  }
}
