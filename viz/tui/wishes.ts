/** What the environment says about the terminal. */

/** Decides whether to print lines: for screen readers, and for terminals that can't place text. */
export function wantsLines(
  env: Readonly<Record<string, string | undefined>> = process.env,
): boolean {
  return env.INK_SCREEN_READER === "true" || env.TERM === "dumb";
}

/** Decides about colour: no with NO_COLOR or TERM=dumb, yes with FORCE_COLOR, else only for a terminal. */
export function wantsColour(
  stdout: { readonly isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>> = process.env,
): boolean {
  if ((env.NO_COLOR ?? "") !== "") return false;
  const forced = env.FORCE_COLOR;
  if (forced !== undefined) return forced !== "0" && forced !== "false";
  return stdout.isTTY === true && env.TERM !== "dumb";
}
