/** The command `prepare` of a container, such as a migration. It is to a container what the line `release` is to a Procfile. */

import { basename } from "node:path";
import { programCommandOf } from "../../../core/host/index.js";
import { hasReturned } from "../files/index.js";
import { outside } from "../runtime/index.js";
import { CONTAINER_EXIT, execInContainer, StartFailure } from "./container.js";
import { exitCodeIn, guarded, install, type Line, signalIn } from "./kernel/index.js";
import { DEFAULT_VARIABLES, tryToStart } from "./start.js";
import { Device, Output } from "./vfs/index.js";

/** As a shell reports the end of a command by a signal. */
const SIGNALLED = 128;

/**
 * Calls `startServer` at once, or after the command has succeeded. Its failure ends the container. It runs beside process 1, which has
 * no program meanwhile, so a stop ends it only when the time for that is over.
 *
 * @throws StartFailure
 */
export function afterPreparing(line: Line, startServer: () => void): void {
  const { container: root, owner } = line;
  const command = root?.spec.prepare;
  if (root === null || command === undefined || root.isPrepared) {
    startServer();
    return;
  }
  const goOn = (status: number): void => {
    if (status !== 0 && hasReturned(owner))
      owner.note("program.step", { module: "its command prepare", hasFailed: true });
    else if (status !== 0) {
      owner.end({ reason: "exit", code: exitCodeIn(status) || SIGNALLED + signalIn(status) });
      return;
    }
    // Nothing would repeat the command, so a power loss must not undo it.
    outside(() => line.disk.writeBack());
    root.markPrepared();
    owner.note("program.step", { ...programCommandOf(owner.daemon), isLast: true });
    tryToStart(owner, startServer);
  };
  const thread = line.addTask((status) =>
    line.at(
      line.now,
      () => true,
      () => goOn(status),
    ),
  );
  for (const stream of [new Device(), new Output(owner, "out"), new Output(owner, "err")])
    install(thread, stream);
  const [first = "", ...args] = command.trim().split(/\s+/);
  owner.note("program.step", { module: basename(first), args });
  const argv = ["sh", "-c", command];
  if (typeof guarded(() => execInContainer(thread, root, argv, DEFAULT_VARIABLES)) === "number")
    throw new StartFailure("the image's sh cannot be executed", CONTAINER_EXIT.notExecutable);
}
