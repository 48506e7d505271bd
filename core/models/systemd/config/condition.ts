/** The filesystem checks of Condition…= and Assert…=. */
export const CONDITION_KINDS = [
  "PathExists",
  "PathExistsGlob",
  "PathIsDirectory",
  "DirectoryNotEmpty",
  "FileNotEmpty",
] as const;

/** A Condition…= or Assert…= on a path. */
export interface Condition {
  readonly kind: (typeof CONDITION_KINDS)[number];
  readonly path: string;
  readonly negated: boolean;
  /** With `|`: at least one of the conditions marked so must hold. */
  readonly trigger: boolean;
  readonly assert: boolean;
}
