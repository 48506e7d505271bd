/** What a live screen shows. Control characters in its texts are replaced. */
export interface LiveView {
  readonly title: string;
  /** With `total`, this draws a bar. */
  readonly done?: number | undefined;
  readonly total?: number | undefined;
  /** Lines, or cells that are aligned in columns. The most important come first, because those that don't fit are only counted. */
  readonly rows?: readonly (string | readonly string[])[];
}

/** The room for a screen, in characters. */
export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** Returns the lines of a view, without escape sequences. */
export type Drawing = (view: LiveView, size: Size) => string[];
