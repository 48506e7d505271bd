import { printable } from "../../core/view/index.js";
import {
  type CheckRow,
  isProperty,
  type Property,
  type Tally,
  THIS_THREAD,
  wordOf,
} from "../../sim/campaign/index.js";
import { nearest } from "../../sim/scenario/index.js";
import { loadPlugins } from "../../sim/simulation/index.js";

const NOT_DETERMINISTIC = "a program is not deterministic";

/** Words of programs that a message lists. */
const WORDS_MAX = 10;

/**
 * Says why runs that violated nothing are still no pass, in sentences.
 *
 * @param isComplete - whether all seeds have run. If not, the missing ones might have tested the rest
 */
export async function untestedIn(
  { tally, failure, doubts }: CheckRow,
  isComplete: boolean,
): Promise<readonly string[]> {
  if (doubts !== null) return doubts.difference === null ? doubts.untested : [NOT_DETERMINISTIC];
  const { scenario, properties } = tally.subject;
  if (failure !== null || !isComplete || properties === undefined) return [];
  const loaded = await loadPlugins(scenario);
  return [
    ...(loaded.ok ? loaded.warnings : []).map(
      ({ found, advice }) => `there is ${found}. ${advice}`,
    ),
    ...unreached(tally),
    ...unsaid(properties.list, tally.words),
  ];
}

/**
 * Says so if a violated property holds when its run is repeated. Call it in a thread that has not evaluated the
 * properties yet, because what one keeps from run to run would make it fail again.
 */
export async function unrepeatedIn({ tally: { subject }, failure }: CheckRow): Promise<string[]> {
  if (failure === null || !isProperty(failure.first)) return [];
  const {
    first,
    shrunk,
    verdict: { seed },
  } = failure;
  const violated = subject.properties?.list.find(({ name }) => name === first.name);
  // Ready-made properties are known to repeat.
  if (violated === undefined || wordOf(violated.holds) !== null) return [];
  const again = await THIS_THREAD.run({ ...subject, seed, plan: shrunk.plan, ends: "failure" });
  if (again.failed) return [];
  return [
    `"${first.name}" failed in seed ${seed}, but not when that run was repeated; a property must not keep state between runs`,
  ];
}

/** In how many runs each property of kind `sometimes` was true. */
export function sometimesOf({ subject, reached }: Tally): ReadonlyMap<Property, number> {
  const all = subject.properties?.list ?? [];
  return new Map(
    all.flatMap((each, i) => (each.kind === "sometimes" ? [[each, reached.get(i) ?? 0]] : [])),
  );
}

function unreached(tally: Tally): string[] {
  const runs = tally.runs === 1 ? "the run" : `any of ${tally.runs} runs`;
  if (!tally.started) {
    return [`nothing started in ${runs}: neither etcd, nor fleet, nor a unit of the properties`];
  }
  const missing = [...tally.units].flatMap(([unit, found]) => (found ? [] : [unit]));
  const declared = new Set(tally.subject.scenario.units.map(({ name }) => name));
  return [
    ...missing.map((unit) =>
      declared.has(unit) || declared.has(unit.replace(/@[^.]*\./, "@."))
        ? `no host loaded ${unit} in ${runs}; start it, as with .at("10s", "start ${unit}")`
        : `no host had a unit ${unit} in ${runs}; the cluster declares ${[...declared].join(", ") || "no unit"}`,
    ),
    ...[...sometimesOf(tally)].flatMap(([{ name }, count]) =>
      count === 0 ? [`"${name}" was never true in ${runs}`] : [],
    ),
  ];
}

/** Ready-made properties whose word no program has said, as after a typing error. */
function unsaid(properties: readonly Property[], words: ReadonlySet<string>): string[] {
  const said = printable([...words].slice(0, WORDS_MAX).join(", ")) || "nothing";
  return properties.flatMap(({ name, holds }) => {
    const word = wordOf(holds);
    return word === null || words.has(word)
      ? []
      : `"${name}" waits for say("${word}"), but the programs said ${said}`;
  });
}

/** Names that look like typing errors, in sentences. They don't fail a check, because a name may be meant never to appear. */
export function warningsOf({ failedSeeds, unseenUnits, askedWords, words }: Tally): string[] {
  if (failedSeeds.length > 0) return [];
  return [
    ...unseenUnits.map((unit) => `an expectation is about ${unit}, which no host had in any run`),
    ...[...askedWords].flatMap((word) => {
      const meant = words.has(word) ? null : nearest(word, [...words]);
      return meant === null
        ? []
        : `a property reads said("${word}"), but the programs said "${meant}" and never that`;
    }),
  ].map(printable);
}

/** Tells what was not tested. */
export function gapsOf({
  untested,
  difference,
}: {
  readonly untested: readonly string[];
  readonly difference?: string | undefined;
}): string {
  if (difference !== undefined) return difference;
  return ["The properties were not tested:", ...untested.map((gap) => `  ${gap}`)].join("\n");
}
