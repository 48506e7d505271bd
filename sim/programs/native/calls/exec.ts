import { basename } from "node:path";
import { OpenFile } from "../../files/index.js";
import { ProgramNetwork } from "../../net/index.js";
import { AT, bytesOfName, CLONE, fail, MAY, O } from "../abi/index.js";
import {
  afterExec,
  closeDescriptor,
  guarded,
  type Image,
  type Kernel,
  killThreads,
  type Named,
  NO_RETURN,
  type Result,
  SIG_IGN,
  Thread,
} from "../kernel/index.js";
import {
  cloneReal,
  elfHeadersOf,
  execReal,
  type Launch,
  MemoryFile,
  Tracee,
} from "../trace/index.js";
import { checkAccess, inMemory, lookUp, ownerOf, withPreload } from "../vfs/index.js";
import { withFirstCompiler } from "./java.js";
import { delayOfStartNs } from "./polling.js";

/** Linux's BINPRM_BUF_SIZE, its limit of nested interpreters, and TASK_COMM_LEN without the zero. */
const HEAD_BYTES = 256;
const INTERPRETERS_MAX = 4;
export const THREAD_NAME_MAX = 15;

/** A text as an `Image` has it. */
export const asBytes = (text: string): string => bytesOfName(text).toString("latin1");

export const readerOf =
  ({ owner, disk }: Kernel, { node, path }: Named) =>
  (size: number, at: number): Buffer => {
    disk.mapped.collect(node.data);
    const [file, bytes] = [new OpenFile(owner, path, node, O.RDONLY), Buffer.alloc(size)];
    const count = file.read(bytes, at);
    file.close();
    return bytes.subarray(0, count);
  };

function executableAt(thread: Thread, path: string): Named {
  const program = lookUp(thread, AT.FDCWD, path);
  if (!program.node.isFile) fail("EACCES");
  checkAccess(thread, program.node, MAY.EXEC);
  return program;
}

/** What Linux is to execute. @param copies - gets the files that the caller must close */
function filesOf(
  thread: Thread,
  program: Named,
  copies: MemoryFile[],
): Pick<Launch, "file" | "interpreted"> {
  const { kernel } = thread;
  const realPathOf = ({ node, path }: Named): string => {
    if (node.data === null && node.real !== null) {
      kernel.container?.mappedNames.set(node.real.path, path);
      return node.real.path;
    }
    const copy = node.data === null ? new MemoryFile() : inMemory(node.data.latest);
    copies.push(copy);
    return copy.path;
  };
  const headers = kernel.container && elfHeadersOf(readerOf(kernel, program));
  if (headers?.loader === undefined) return { file: realPathOf(program) };
  const loader = executableAt(thread, headers.loader);
  const ofLoader = elfHeadersOf(readerOf(kernel, loader));
  if (ofLoader.loader !== undefined) fail("ENOEXEC");
  return {
    file: realPathOf(loader),
    interpreted: { file: realPathOf(program), headers, loaderEntry: ofLoader.entry },
  };
}

/** See execve(2). Scripts are read here, because Linux would take their interpreter from the real files. */
export function exec(
  thread: Thread,
  path: string,
  argv: readonly string[],
  environment: readonly string[],
  depth = 0,
): Result {
  const program = executableAt(thread, path);
  const head = readerOf(thread.kernel, program)(HEAD_BYTES, 0).toString();
  if (head.startsWith("\x7fELF")) {
    const isNode = /^node(?:js)?$/.test(basename(program.path));
    thread.kernel.owner.hasRealNode ||= isNode;
    const variables = isNode ? withPreload(thread.kernel, environment) : environment;
    const words = withFirstCompiler(program.path, argv, environment);
    return load(thread, program, path, { argv: words, environment: variables });
  }
  const [, interpreter, option] =
    /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(head) ?? [];
  if (interpreter === undefined) fail("ENOEXEC");
  if (depth === INTERPRETERS_MAX) fail("ELOOP");
  const front = [interpreter, ...(option ? [option] : []), path].map(asBytes);
  return exec(thread, interpreter, [...front, ...argv.slice(1)], environment, depth + 1);
}

/** The program is loaded in a new real process. So a failure leaves all threads alone, and a success can end them all. */
function load(
  thread: Thread,
  { node, path }: Named,
  name: string,
  lists: Pick<Image, "argv" | "environment">,
): Result {
  const { kernel, task } = thread;
  const real = cloneReal(thread.real, CLONE.VM, 0, 0);
  if (typeof real === "number") return real;
  const credentials = afterExec(task.credentials, node.mode, ownerOf(kernel, node));
  const { uid, gid } = credentials;
  const copies: MemoryFile[] = [];
  const auxiliaryVector = guarded(() =>
    execReal(real, {
      ...lists,
      ...filesOf(thread, { node, path }, copies),
      alias: kernel.container !== null || node.data !== null ? name : null,
      random: kernel.random(16),
      ids: [uid.real, uid.effective, gid.real, gid.effective],
      addresses: kernel.addresses,
    }),
  );
  for (const copy of copies) copy.close();
  if (typeof auxiliaryVector === "number") {
    Tracee.kill([real]);
    return auxiliaryVector;
  }
  killThreads(task);
  task.threads = [];
  task.credentials = credentials;
  task.image = { ...lists, path, auxiliaryVector };
  task.sysmon = null;
  task.realActions.clear();
  for (const [signal, { handler }] of task.actions)
    if (handler !== SIG_IGN) task.actions.delete(signal);
  const leader = new Thread(kernel, task, task.pid, real);
  leader.name = basename(name).slice(0, THREAD_NAME_MAX);
  leader.mask = thread.mask;
  leader.scheduling = thread.scheduling;
  leader.pending = thread.pending;
  for (const [fd, { closesOnExec }] of task.descriptors)
    if (closesOnExec) closeDescriptor(task, fd);
  task.parent?.changed();
  const loadTime = ProgramNetwork.of(kernel.owner).loadTimeOn(kernel.owner.node);
  const delayNs = loadTime * 1_000 + delayOfStartNs(kernel, task.image.argv);
  if (delayNs === 0) leader.wake();
  else kernel.at(kernel.now + delayNs, () => !leader.isOver, leader.wake);
  return NO_RETURN;
}

function textsAt({ memory }: Thread, at: number): string[] {
  const texts: string[] = [];
  for (let next = at && memory.word(at); next !== 0; next = memory.word(at + 8 * texts.length))
    texts.push(memory.bytesOfText(next).toString("latin1"));
  return texts;
}

export function execveat(
  thread: Thread,
  folder: number,
  given: string,
  argvAt: number,
  environmentAt: number,
  flags = 0,
): Result {
  if (given === "" && !(flags & AT.EMPTY_PATH)) fail("ENOENT");
  if (
    flags & AT.SYMLINK_NOFOLLOW &&
    given !== "" &&
    lookUp(thread, folder, given, false).node.isLink
  )
    fail("ELOOP");
  const path =
    folder === AT.FDCWD || given.startsWith("/")
      ? given
      : `/dev/fd/${folder}${given && `/${given}`}`;
  return exec(thread, path, textsAt(thread, argvAt), textsAt(thread, environmentAt));
}
