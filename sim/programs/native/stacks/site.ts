import { NO_SITE, outside, type Site } from "../../runtime/index.js";
import type { Thread } from "../kernel/index.js";
import type { Frame } from "./frame.js";
import { tried } from "./lookup.js";
import { isOfPython, pythonFrames } from "./python.js";
import { type Caller, callersOf } from "./unwind.js";

/** Their functions say nothing about the program in Java. */
const JVM = /^lib(?:jvm|java|jli|jimage|nio|net)$/;

/** Stripped code goes by its nearest named caller in the same file, and by its address only if there is none. */
function nativeFrames(callers: readonly Caller[]): Frame[] {
  const frames = callers.flatMap(({ binary, address }) =>
    binary.framesAt(address).map((frame) => ({ binary, frame })),
  );
  const lastNamed = new Map(
    frames.flatMap(({ binary, frame }, i) => (frame.precision === "address" ? [] : [[binary, i]])),
  );
  return frames.map(({ binary, frame }, i) =>
    frame.precision === "address" && i < (lastNamed.get(binary) ?? -1)
      ? { ...frame, isHidden: true }
      : frame,
  );
}

function framesOf(thread: Thread): Frame[] {
  const callers: Caller[] = [];
  for (const caller of callersOf(thread)) {
    if (JVM.test(caller.binary.name)) return [];
    if (isOfPython(caller.binary)) {
      const frames = tried(() => pythonFrames(thread, caller));
      if (frames !== null) return [...nativeFrames(callers), ...frames];
    } else callers.push(caller);
  }
  return nativeFrames(callers);
}

/** Where a stopped thread is. If no line of the user's is known, the place is the next best frame. */
export function siteOf(thread: Thread | null): Site {
  if (thread === null || thread.isOver) return NO_SITE;
  const all = outside(() => tried(() => framesOf(thread))) ?? [];
  const frames = all.filter(({ isHidden }) => !isHidden);
  const hidden = all.flatMap(({ isHidden, text }) => (isHidden ? text : []));
  const place =
    frames.find(({ isOwn, precision }) => isOwn && precision === "line") ??
    frames.find(({ isOwn }) => isOwn) ??
    frames.find(({ precision }) => precision !== "address") ??
    frames[0];
  return { place: place?.text ?? "", frames: frames.map(({ text }) => text), hidden };
}

/** The innermost functions of a stopped thread, with those of Go's runtime. The list ends at `depth`, or at code that is not Go. */
export function goFunctionsOf(thread: Thread, depth: number): string[] {
  const names: string[] = [];
  const walk = (): void => {
    for (const { binary, address } of callersOf(thread)) {
      const name = binary.goFunctionAt(address);
      if (name === null) return;
      names.push(name);
      if (names.length === depth) return;
    }
  };
  outside(() => tried(walk));
  return names;
}
