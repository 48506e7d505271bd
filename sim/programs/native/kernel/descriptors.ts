/** The table of descriptors of a process. They exist only here, and the real process has none of them. */

import { type ErrorName, fail, O, RLIMIT } from "../abi/index.js";
import { limitOf } from "./limits.js";
import type { Description, Descriptor, Task, Thread } from "./state.js";

export const descriptorOf = ({ task }: Thread, fd: number): Descriptor =>
  task.descriptors.get(fd) ?? fail("EBADF");

export const described = (thread: Thread, fd: number): Description =>
  descriptorOf(thread, fd).description;

/** The description of a descriptor that must be of one kind. */
export function describedAs<Kind>(
  thread: Thread,
  fd: number,
  kind: abstract new (...given: never[]) => Kind,
  code: ErrorName = "EINVAL",
): Kind {
  const description = described(thread, fd);
  return description instanceof kind ? description : fail(code);
}

/** Returns the lowest free number. @param flags - only O_NONBLOCK and O_CLOEXEC count */
export function install({ task }: Thread, description: Description, flags = 0, lowest = 0): number {
  while (task.descriptors.has(task.lowestFree)) task.lowestFree++;
  let fd = Math.max(lowest, task.lowestFree);
  while (task.descriptors.has(fd)) fd++;
  description.references++;
  if (fd >= limitOf(task, RLIMIT.NOFILE)[0]) {
    description.release();
    fail("EMFILE");
  }
  description.flags |= flags & O.NONBLOCK;
  task.descriptors.set(fd, { description, closesOnExec: (flags & O.CLOEXEC) !== 0 });
  return fd;
}

export function closeDescriptor(task: Task, fd: number): void {
  const { description } = task.descriptors.get(fd) ?? fail("EBADF");
  task.descriptors.delete(fd);
  task.lowestFree = Math.min(task.lowestFree, fd);
  description.release(task);
}
