/** Whether a trial reports such a difference with one of its first seeds. Stops at the first seed that does. */
export function notices(
  trial: (seed: number) => string | null,
  seeds: number,
  difference = /./,
): boolean {
  for (let seed = 0; seed < seeds; seed++) if (difference.test(trial(seed) ?? "")) return true;
  return false;
}
