/**
 * Finds the suspects that a problem needs, by experiment. It knows nothing of runs but how much of the problem each has.
 *
 * Leaving out one suspect at a time would miss two that are each enough. So it first leaves out all that it can while the problem
 * stays, as delta debugging does (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002). What remains
 * is enough. Then it leaves out only those, and searches again if the problem is still there.
 */

/** How to try things. */
export interface Experiment<Suspect> {
  /** The share of the problem in a run without some suspects: 1 for as much as before. */
  share(without: readonly Suspect[]): number;
  /** The same for all times of a problem that came and went, if the experiment is about one. */
  shareOfAllTimes(without: readonly Suspect[]): number;
  /** `share` with other random numbers from the beginning of a suspect on. */
  shareByChance(without: readonly Suspect[], from: Suspect, seed: number): number;
  /** Whether a run without a suspect has the problem at another time, or a worse one because the suspect set things up. */
  onlyDisplaces(suspect: Suspect, without: readonly Suspect[]): boolean;
  /** Whether the log itself leads from the problem to the suspect. */
  isBlamed(suspect: Suspect): boolean;
}

/** What the runs have shown. A suspect that only changed the luck of the run, or set things up, is in neither list. */
export interface Finding<Suspect> {
  readonly needed: readonly (readonly Suspect[])[];
  readonly refuted: readonly Suspect[];
  readonly left: number;
}

/** A problem is still there if this share of it is. Elections and timeouts alone change the length of a short one by much. */
const STAYS = 0.5;

/** A suspect that the log leads to has a part in the problem if less than this share is left without it. */
const STAYS_WITHOUT_BLAMED = 0.9;

/** Without a suspect that ended the problem, it grows by more than this. Leaving that out would hide what the others do. */
const GROWS = 1.5;

/** Only the suspects that the log leads to are named for a smaller rest. */
const REST_MAX = 0.25;

/** Other random numbers with which a suspect that the log does not lead to must make the same difference. */
const SEEDS = [1, 2, 3];

/** Returns null if chance decides, or no suspects account for most of the problem. */
export function search<Suspect>(
  suspects: readonly Suspect[],
  experiment: Experiment<Suspect>,
): Finding<Suspect> | null {
  const floor = experiment.share(suspects);
  if (floor >= STAYS) return { needed: [], refuted: suspects, left: floor };
  const needed: Suspect[][] = [];
  const undecided = new Set<Suspect>();
  const rest = () => suspects.filter((one) => !needed.flat().includes(one));
  let left = 1;
  while (left > floor && (left > REST_MAX || rest().some(experiment.isBlamed))) {
    const { enough, dropped } = reduce(rest(), needed.flat(), experiment);
    const group = enough.filter(
      (one) => experiment.isBlamed(one) || (left > REST_MAX && isSure(one, dropped, experiment)),
    );
    for (const one of enough) if (!group.includes(one)) undecided.add(one);
    if (group.length === 0) break;
    needed.push(group);
    left = experiment.share(needed.flat());
  }
  if (left >= STAYS) return null;
  const helpers = needed.length === 1 ? mereHelpers(needed.flat(), experiment) : [];
  const named = needed.map((group) => group.filter((one) => !helpers.includes(one)));
  return {
    needed: named,
    refuted: [...rest().filter((one) => !undecided.has(one)), ...helpers],
    left: experiment.share(named.flat()),
  };
}

/** If one suspect brings about a problem again and again, the others that were needed for just one of these times. */
function mereHelpers<Suspect>(
  group: readonly Suspect[],
  { shareOfAllTimes }: Experiment<Suspect>,
): Suspect[] {
  if (group.length < 2 || !group.some((one) => shareOfAllTimes([one]) <= REST_MAX)) return [];
  return group.filter((one) => shareOfAllTimes([one]) >= STAYS_WITHOUT_BLAMED);
}

/** Leaves out, beside `gone`, all suspects that the problem can do without: first those that nothing points to, in halves. */
function reduce<Suspect>(
  suspects: readonly Suspect[],
  gone: readonly Suspect[],
  { share, isBlamed }: Experiment<Suspect>,
): { readonly enough: readonly Suspect[]; readonly dropped: readonly Suspect[] } {
  const [enough, dropped]: [Suspect[], Suspect[]] = [[], [...gone]];
  const drop = (some: readonly Suspect[], before: number, stays: number): void => {
    if (some.length === 0) return;
    const after = share([...dropped, ...some]);
    const isLess = after < stays * before;
    if (!isLess && after <= GROWS * before) dropped.push(...some);
    else if (some.length > 1) {
      drop(some.slice(0, some.length >> 1), before, stays);
      drop(some.slice(some.length >> 1), before, stays);
    } else if (isLess) enough.push(...some);
  };
  drop(
    suspects.filter((one) => !isBlamed(one)),
    share(dropped),
    STAYS,
  );
  for (const one of suspects.filter(isBlamed)) drop([one], share(dropped), STAYS_WITHOUT_BLAMED);
  return { enough: suspects.filter((one) => enough.includes(one)), dropped };
}

/** Leaving out anything shifts all that follows. So the suspect must decide with other random numbers, too. */
function isSure<Suspect>(
  suspect: Suspect,
  dropped: readonly Suspect[],
  { onlyDisplaces, share, shareByChance }: Experiment<Suspect>,
): boolean {
  if (onlyDisplaces(suspect, dropped)) return false;
  return SEEDS.every((seed) => {
    const withIt = shareByChance(dropped, suspect, seed);
    return (
      withIt >= STAYS * STAYS * share(dropped) &&
      shareByChance([...dropped, suspect], suspect, seed) < STAYS * withIt
    );
  });
}
