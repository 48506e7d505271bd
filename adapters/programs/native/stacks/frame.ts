/** A call on a stack. Those in a standard library are left out. */
export interface Frame {
  /** As a `Site` has it. */
  readonly text: string;
  readonly precision: "line" | "function" | "address";
  /** False in a package or an installed library. */
  readonly isOwn: boolean;
}

export const lineFrame = (file: string, line: number, isOwn: boolean): Frame => ({
  text: `${file}:${line}`,
  precision: "line",
  isOwn,
});
