/** The kinds of arguments of system calls. Each is checked here, so the function of a call only gets valid values. */

import { unless } from "../../files/index.js";
import { AT, type ErrorName, fail, O } from "../abi/index.js";
import {
  type Description,
  described,
  type Kind,
  maskAt,
  SIGNAL_MAX,
  type Thread,
} from "../kernel/index.js";

type Names = Readonly<Record<string, number>>;

const hex = (value: number): string => (value < 0 ? String(value) : `0x${value.toString(16)}`);

const unchecked = (width: Kind<number>["width"], show: Kind<number>["show"]): Kind<number> => ({
  width,
  take: (register) => register,
  show,
});

/** An `int` that is decimal in a trace. */
export const checkedInt = <Value>(take: Kind<Value>["take"]): Kind<Value> => ({
  width: "int",
  take,
  show: String,
});

export const INT: Kind<number> = unchecked("int", String);
export const UNSIGNED: Kind<number> = checkedInt((register) => register >>> 0);
/** A size or an offset. */
export const LONG: Kind<number> = unchecked("long", String);
/** A wrong address gives EFAULT when the call uses it. */
export const ADDRESS: Kind<number> = unchecked("long", (at) => (at === 0 ? "NULL" : hex(at)));
export const MODE: Kind<number> = unchecked("int", (mode) =>
  mode === 0 ? "0" : `0${mode.toString(8)}`,
);

/** An address whose content the call gets. */
const pointerTo = <Value>(read: (thread: Thread, at: number) => Value): Kind<Value> => ({
  width: "long",
  take: (at, thread) => read(thread, at),
  show: ADDRESS.show,
});

/** The same kind, for which NULL is valid. */
export const optional = <Value>(kind: Kind<Value>): Kind<Value | undefined> => ({
  ...kind,
  take: (at, thread, call) => (at === 0 ? undefined : kind.take(at, thread, call)),
});

export const PATH: Kind<string> = {
  ...pointerTo(({ memory }, at) => memory.text(at)),
  show: (at, thread) => JSON.stringify(unless(() => thread.memory.text(at))) ?? hex(at),
};

/** Where a relative path begins. It is checked with the path, because Linux ignores it for an absolute one. */
export const FOLDER: Kind<number> = unchecked("int", (fd) =>
  fd === AT.FDCWD ? "AT_FDCWD" : String(fd),
);

/** The number of an open descriptor, for the calls that work on the table of descriptors. */
export const FD: Kind<number> = checkedInt((fd, thread) => {
  described(thread, fd);
  return fd;
});

/** The description of a descriptor. Only a few calls accept one that was opened with O_PATH: see open(2). */
export const FILE_OR_PATH: Kind<Description> = checkedInt((fd, thread) => described(thread, fd));

const fileWith = (isFit: (description: Description) => boolean): Kind<Description> =>
  checkedInt((fd, thread) => {
    const description = described(thread, fd);
    return isFit(description) ? description : fail("EBADF");
  });

export const FILE: Kind<Description> = fileWith(({ flags }) => !(flags & O.PATH));
export const READABLE: Kind<Description> = fileWith(({ isReadable }) => isReadable);
export const WRITABLE: Kind<Description> = fileWith(({ isWritable }) => isWritable);

/** A descriptor that must be of one class, such as a socket. @param code - the error for another class */
export const fileOf = <Class>(
  wanted: abstract new (...given: never[]) => Class,
  code: ErrorName = "EINVAL",
): Kind<Class> =>
  checkedInt((fd, thread, call) => {
    const description = FILE.take(fd, thread, call);
    return description instanceof wanted ? description : fail(code);
  });

/** 0 is valid, because it asks whether a process exists. */
export const SIGNAL: Kind<number> = checkedInt((signal) =>
  signal < 0 || signal > SIGNAL_MAX ? fail("EINVAL") : signal,
);
export const SIGNAL_SET: Kind<bigint> = pointerTo(maskAt);
/** The size of a set of signals, which every libc passes. */
export const SET_BYTES: Kind<number> = checkedInt((size) => (size === 8 ? size : fail("EINVAL")));

/** One of a few values. Any other is invalid on Linux too. */
export function oneOf(prefix: string, names: Names): Kind<number> {
  const byValue = new Map(Object.entries(names).map(([name, value]) => [value, prefix + name]));
  return {
    width: "int",
    take: (value) => (byValue.has(value) ? value : fail("EINVAL")),
    show: (value) => byValue.get(value) ?? String(value),
  };
}

export const allOf = (names: Names): number =>
  Object.values(names).reduce((all, bits) => all | bits, 0);

function showFlags(prefix: string, names: Names, flags: number): string {
  const set = Object.entries(names).filter(
    ([, bits]) => bits !== 0 && (flags & bits) === (bits | 0),
  );
  const others = (flags & ~allOf(Object.fromEntries(set))) >>> 0;
  const shown = [...set.map(([name]) => prefix + name), ...(others === 0 ? [] : [hex(others)])];
  return shown.join("|") || "0";
}

/** Fails a call with EINVAL and a warning if it has other flags. They may be those of a feature that is missing here. */
export function checkFlags({ kernel }: Thread, call: string, flags: number, known: number): void {
  if (flags & ~known)
    kernel.refuse(`${call} with the flags ${hex((flags & ~known) >>> 0)}`, "EINVAL");
}

/** Flags of which Linux ignores the unknown ones, or for which the call has an error of its own. */
export const anyFlags = (prefix: string, names: Names): Kind<number> =>
  unchecked("int", (flags) => showFlags(prefix, names, flags));

/**
 * The flags that a call knows. Any other is refused.
 *
 * @param family - names the call in the warning, if several calls share these flags
 */
export function flagsOf(prefix: string, names: Names, family?: string): Kind<number> {
  const known = allOf(names);
  return {
    ...anyFlags(prefix, names),
    take(flags, thread, call) {
      checkFlags(thread, family ?? call, flags, known);
      return flags;
    },
  };
}

/** What most calls that make a descriptor accept, under names of their own, such as EFD_CLOEXEC. */
export const OF_NEW_DESCRIPTOR = { NONBLOCK: O.NONBLOCK, CLOEXEC: O.CLOEXEC } as const;
