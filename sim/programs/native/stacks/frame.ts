import { posix } from "node:path";

/** A call on a stack. Those in a standard library are left out. */
export interface Frame {
  /** As a `Site` has it. */
  readonly text: string;
  readonly precision: "line" | "function" | "address";
  /** False in a package or an installed library. */
  readonly isOwn: boolean;
  /** A named caller stands for it. */
  readonly isHidden?: boolean;
}

/** A file outside of the folder goes by its name alone, because the rest of its path may be of one machine. */
export const seenFrom = (folder: string, path: string): string =>
  path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : posix.basename(path);

export const lineFrame = (file: string, line: number, isOwn: boolean): Frame => ({
  text: `${file}:${line}`,
  precision: "line",
  isOwn,
});
