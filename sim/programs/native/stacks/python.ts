/** The frames of CPython, read from its memory. A build with another layout fails the checks of the thread's id or the code's type. */

import { posix } from "node:path";
import { PAGE_BYTES, wordAt } from "../abi/index.js";
import { attached, type Thread } from "../kernel/index.js";
import type { Memory } from "../trace/index.js";
import type { Binary } from "./binary.js";
import { type Frame, lineFrame, seenFrom } from "./frame.js";
import { tried } from "./lookup.js";
import { LAYOUTS, type Layout } from "./python-layouts.js";
import { Reader } from "./reader.js";
import type { Caller } from "./unwind.js";

/** The offsets that all versions share. */
const OBJECT = { type: 8, length: 16 } as const;
const BYTES_CONTENT = 32;
const STR = { state: 32, WIDTH: 0x1c, WIDTH_SHIFT: 2, IS_ASCII: 0x40 } as const;
const THREAD_NEXT = 8;
/** Since 3.14, a frame keeps flags in the low bits of its pointer to the code. */
const ALIGNMENT = 8;
/** The thread may have stopped while it changed a list or an object. */
const MAX = { threads: 4096, frames: 64, pathLength: 4096, tableBytes: 1 << 20 } as const;

const PACKAGE = /\/(?:site|dist)-packages\/([^/]+\/)?/;
const STANDARD = /^<(?!string>|stdin>)|\/lib(?:64)?\/python3\.\d+\//;

/** Whether it is the interpreter or one of its own modules, whose functions say nothing about the program. */
export const isOfPython = ({ name, path }: Binary): boolean =>
  /^(?:lib)?python[\d.]*[dmt]*$/.test(name) || path.includes("/lib-dynload/");

const interpreterIn = attached(({ elf, name }: Binary) => {
  const version = elf.addressOfVariable("Py_Version");
  // Since 3.11. Its bytes are the release, the micro, the minor and the major version.
  const minor =
    version === undefined ? Number(name.split(".")[1]) : elf.dataAt(version).skip(2).u8();
  return {
    layout: LAYOUTS[minor],
    runtime: elf.addressOfVariable("_PyRuntime"),
    codeType: elf.addressOfVariable("PyCode_Type"),
  };
});

const follow = (memory: Memory, start: number, pointers: readonly number[]): number =>
  pointers.reduce((at, offset) => memory.word(at + offset), start);

/** The thread has given up the GIL for its call, so it is found by its `pthread_t`, which is at the thread pointer or just below it. 0 if it has no frame. */
function innermostFrame({ memory, real }: Thread, layout: Layout, runtime: number): number {
  const { threadPointer } = real;
  let state = follow(memory, runtime, layout.firstThread);
  for (let i = 0; i < MAX.threads && state !== 0; i++) {
    // A thread that is being started has the id of its parent, but no frame.
    const distance = threadPointer - memory.word(state + layout.thread.id);
    const isOwn = distance >= 0 && distance < PAGE_BYTES;
    const frame = isOwn ? follow(memory, state, layout.thread.frame) : 0;
    if (frame !== 0) return frame;
    state = memory.word(state + THREAD_NEXT);
  }
  return 0;
}

function textAt(memory: Memory, { characters }: Layout, at: number): string {
  const head = memory.read(at, characters.ascii);
  const [state, length] = [
    head.readUInt8(STR.state),
    Math.min(wordAt(head, OBJECT.length), MAX.pathLength),
  ];
  if (state & STR.IS_ASCII) return memory.read(at + characters.ascii, length).toString();
  const width = (state & STR.WIDTH) >> STR.WIDTH_SHIFT;
  const points = Reader.of(memory.read(at + characters.other, length * width));
  return String.fromCodePoint(...Array.from({ length }, () => points.unsigned(width)));
}

function lineOf(memory: Memory, layout: Layout, frame: number, code: number): number {
  const [{ instructions }, field] = [layout, frame + layout.frame.instruction];
  const offset =
    "indexBytes" in instructions
      ? memory.int(field) * instructions.indexBytes
      : memory.word(field) - code - instructions.startInCode;
  const table = memory.word(code + layout.code.lines);
  const bytes = memory.read(
    table + BYTES_CONTENT,
    Math.min(memory.word(table + OBJECT.length), MAX.tableBytes),
  );
  return memory.int(code + layout.code.firstLine) + layout.lineIn(Reader.of(bytes), offset);
}

function describe(
  { memory, kernel }: Thread,
  layout: Layout,
  frame: number,
  code: number,
): Frame | null {
  const path = textAt(memory, layout, memory.word(code + layout.code.filename));
  const inPackage = PACKAGE.exec(path);
  if (inPackage === null && STANDARD.test(path)) return null;
  const line = lineOf(memory, layout, frame, code);
  if (inPackage !== null)
    return lineFrame(`${inPackage[1] ?? ""}${posix.basename(path)}`, line, false);
  const folder = kernel.container?.directory ?? kernel.owner.directory ?? "/";
  // Such a script only starts a package, as `gunicorn` does.
  const isLauncher = /\/bin\/[^/.]+$/.test(path);
  return lineFrame(seenFrom(folder, posix.resolve(folder, path)), line, !isLauncher);
}

/** The innermost first. Null if the file of that caller has no interpreter of a known version. */
export function pythonFrames(thread: Thread, { binary, shift }: Caller): Frame[] | null {
  const { layout, runtime, codeType } = interpreterIn(binary);
  if (layout === undefined || runtime === undefined || codeType === undefined) return null;
  const { memory } = thread;
  const frames: Frame[] = [];
  let frame = innermostFrame(thread, layout, runtime + shift);
  for (let depth = 0; depth < MAX.frames && frame !== 0; depth++) {
    const pointer = memory.word(frame + layout.frame.code);
    const code = pointer - (pointer % ALIGNMENT);
    const described = tried(() =>
      memory.word(code + OBJECT.type) === codeType + shift
        ? describe(thread, layout, frame, code)
        : null,
    );
    if (described !== null) frames.push(described);
    frame = memory.word(frame + layout.frame.previous);
  }
  return frames;
}
