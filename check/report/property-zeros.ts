import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Now } from "../../core/view/index.js";
import { counted, formatDuration } from "../../core/view/index.js";
import {
  type Property,
  type Tested,
  type TestedInput,
  type TestedProperty,
  wordOf,
} from "../../sim/runs/index.js";
import { hasTrials, nearest, type Scenario, writeDuration } from "../../sim/scenario/index.js";
import { prolongationMaxOf } from "../../sim/simulation/index.js";
import type { Tally } from "../search/index.js";
import { emptyInputs, inputText } from "./tested.js";
import type { Zero } from "./zeros.js";

/** Words of programs that a message lists. */
const WORDS_MAX = 10;

/** A unit that is active for less time in a run has hardly met a fault. */
const ACTIVE_MIN: Micros = SECOND / 10;

/** The input under which `exclusive` counts the copies that have entered. */
export const CONTENDERS = "copies that entered";

/** The inputs under which `linearizable` counts each kind of operation begin with these words. */
export const CALLS_OF = "calls of ";
export const RESULTS_OF = "results of ";

/** Its text continues a sentence that begins with the property's name. */
type Doubt = Omit<Zero, "name">;

type Rule = (property: Property, counts: TestedProperty, tally: Tally) => Doubt | null;

/** Properties that held without having been put to the test. The first rule that applies gives the reason. */
export function propertyZeros(tally: Tally): Zero[] {
  const rules: readonly Rule[] = [
    unsaid,
    cannotFail,
    unjudged,
    unanswered,
    misspelt,
    shortLived,
    uncontended,
  ];
  return (tally.subject.properties?.list ?? []).flatMap((property, i) => {
    const { name } = property;
    const counts = tally.tested.properties[i];
    if (counts === undefined) return [];
    // A `sometimes` shows by itself whether it was reached.
    for (const rule of property.kind === "sometimes" ? [unsaid, misspelt] : rules) {
      const doubt = rule(property, counts, tally);
      if (doubt !== null) return { ...doubt, name, text: `"${name}" ${doubt.text}` };
    }
    return [];
  });
}

/** Tells of each `eventually` that has kept runs waiting. */
export const slowProperties = ({ properties }: Tested): string[] =>
  properties.flatMap(({ name, late }) =>
    late === undefined
      ? []
      : `"${name}" was slow: in ${counted(late.runs, "run")} it became true only after the end, by up to ${formatDuration(late.by)}. If that is too long, set its within; otherwise raise the duration`,
  );

/** Why one run that has not violated a property says nothing about it; null if the run has judged it. */
export function whyUnjudgedInRun(
  property: Property,
  counts: TestedProperty,
  scenario: Scenario,
): string | null {
  if (property.kind === "sometimes") return null;
  const doubt = cannotFail(property, counts, { subject: { scenario } }) ?? neverLooked(counts);
  return doubt && `"${property.name}" ${doubt.text}`;
}

/** Chance can explain a zero in a single seed. All trials share one run, and no other run follows. */
const isSearch = ({ runs, subject }: Tally): boolean => runs > 1 || hasTrials(subject.scenario);

const unsaid: Rule = ({ holds }, _, { words }) => {
  const word = wordOf(holds);
  if (word === null || words.has(word)) return null;
  return { text: `waits for say("${word}"), but the programs said ${listed(words)}`, isOpen: true };
};

const cannotFail = (
  { kind, within }: Property,
  { pending }: TestedProperty,
  { subject: { scenario } }: Pick<Tally, "subject">,
): Doubt | null => {
  const longest = prolongationMaxOf(scenario);
  const hasNotWaited = pending === 0 && (kind === "eventually" || hasTrials(scenario));
  if (within <= longest || hasNotWaited) return null;
  const text = `cannot fail, because within allows ${writeDuration(within)}, and a run waits for at most ${writeDuration(longest)}; shorten within, or raise the duration`;
  return { text, isOpen: true, isProven: true };
};

const neverLooked = ({ inputs }: TestedProperty): Doubt | null =>
  inputs.length === 0
    ? { text: "never looked at the cluster; check its conditions on the time", isOpen: true }
    : null;

const unjudged: Rule = (property, counts, tally) => {
  const { judged, inputs } = counts;
  const { words } = tally;
  if (judged > 0) return null;
  if (inputs.length === 0) return neverLooked(counts);
  const empty = inputs.filter(({ found }) => found === 0);
  const advice = empty.some(isWord)
    ? `check the spelling, because the programs said ${listed(words)}`
    : empty.some(({ kind }) => kind === "running" || kind === "states")
      ? "see with orrery run why the unit is not active"
      : "add work that produces some";
  const when = property.kind === "eventually" ? "at the end of any run" : "in any run";
  const needsItems =
    empty.some(({ kind }) => kind === "ready-made" || kind === "states") ||
    empty.some((input) => meantBy(input, words) !== null) ||
    allowsOne(property, empty);
  return {
    text: `had nothing to judge: it found no ${emptyInputs(inputs).join(", ")} ${when}; ${advice}`,
    isOpen: isSearch(tally) && needsItems,
  };
};

/** As in Jepsen, a history is worthless if a kind of operation has never succeeded. */
const unanswered: Rule = (_, { inputs }, tally) => {
  const named = (prefix: string): TestedInput[] =>
    inputs.filter(({ kind, name }) => kind === "operations" && name.startsWith(prefix));
  const silent = named(RESULTS_OF).filter(({ found }) => found === 0);
  if (silent.length === 0) return null;
  const kinds = silent.map(({ name }) => name.slice(RESULTS_OF.length)).join(" or ");
  const [results, calls] = [RESULTS_OF, CALLS_OF].map((prefix) =>
    named(prefix).reduce((sum, { most }) => sum + most, 0),
  );
  return {
    text: `saw no ${kinds} return in any run, and at most ${results} of a run's ${calls} operations returned; a store that does not answer keeps any order`,
    isOpen: isSearch(tally),
  };
};

const misspelt: Rule = (_, { inputs }, tally) => {
  for (const input of inputs) {
    const meant = meantBy(input, tally.words);
    if (meant === null) continue;
    const text = `reads ${inputText(input)}, but the programs said "${meant}" and never that; check the spelling`;
    return { text, isOpen: isSearch(tally) };
  }
  return null;
};

/** The word that the programs said in place of one that nobody said. A prefix, as in "uncommitted" or "nack", is no mistake. */
function meantBy(input: TestedInput, words: ReadonlySet<string>): string | null {
  const { name, found } = input;
  if (!isWord(input) || found > 0 || words.has(name)) return null;
  return nearest(
    name,
    [...words].filter((word) => !name.endsWith(word) && !word.endsWith(name)),
  );
}

const uncontended: Rule = (_, { inputs }) => {
  const input = inputs.find(({ kind, name }) => kind === "ready-made" && name === CONTENDERS);
  if (input?.most !== 1) return null;
  return {
    text: "saw no run in which a second copy entered; let several copies take the lock",
    isOpen: false,
  };
};

const shortLived: Rule = (_, { inputs }) => {
  const unit = inputs.find(
    ({ kind, found, foundFor }) =>
      kind === "running" && foundFor > 0 && foundFor < found * ACTIVE_MIN,
  );
  if (unit === undefined) return null;
  const text = `saw ${unit.name} active only for a moment; see with orrery run why it ends`;
  return { text, isOpen: false };
};

/**
 * Whether a property accepts one item in its empty inputs, but not two equal or two different ones. Counts cannot tell "at most one copy"
 * or "all agree", which need items, from "nobody says panic", for which zero is the wanted result. So the function is asked.
 */
function allowsOne({ kind, holds }: Property, empty: readonly TestedInput[]): boolean {
  // Its inputs may have had items before the end.
  if (kind === "eventually") return false;
  const fields = Object.fromEntries(empty.filter(isWord).map(({ name }) => [name, true]));
  const holdsWith = (hosts: readonly string[], values = [1, 1]): boolean => {
    const now: unknown = {
      seconds: Number.MAX_SAFE_INTEGER,
      running: () => [...hosts],
      lockHolders: [...hosts],
      said: () => hosts.map((who, i) => ({ who, value: values[i], seconds: 0 })),
      stored: (prefix = "") => hosts.map((host) => ({ key: prefix + host, value: "1" })),
      programs: hosts.map((name) => ({ ...fields, name })),
    };
    try {
      return holds(now as Now) === (kind !== "never");
    } catch {
      // An assertion has failed, or the function needs more of a cluster than this.
      return false;
    }
  };
  const both = ["host-1", "host-2"];
  const rejectsPair = (second: number): boolean =>
    holdsWith(["host-2"], [second]) && !holdsWith(both, [1, second]);
  return holdsWith(["host-1"]) && (rejectsPair(1) || rejectsPair(2));
}

const isWord = ({ kind }: TestedInput): boolean => kind === "said" || kind === "field";

const listed = (words: ReadonlySet<string>): string =>
  [...words].slice(0, WORDS_MAX).join(", ") || "nothing";
