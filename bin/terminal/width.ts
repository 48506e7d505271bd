/** The columns of standard output. A pipe has no limit unless `COLUMNS` sets one, so that grep finds whole sentences. */
export const outputWidth = (): number =>
  Number(process.env.COLUMNS) || process.stdout.columns || Number.POSITIVE_INFINITY;
