import { createGenerator, nextBelow, pick } from "../../core/kernel/index.js";
import type { Corpus } from "./corpus.js";
import { growing, superlinear } from "./growth.js";
import { inputOf, shrink } from "./mutate.js";
import type { Target } from "./targets.js";

/** An input for which a target breaks a guarantee. */
export interface FailingInput {
  readonly target: string;
  /** The numbers of the mutations that led to the input, its own last. */
  readonly lineage: readonly number[];
  /** True if a growth test found it. */
  readonly growth: boolean;
  readonly problem: string;
  /** The input, shrunk unless it hangs or takes too long. */
  readonly input: string;
}

/** Statistics of some inputs. */
export interface Tally {
  inputs: number;
  /** An input may have several. */
  requests: number;
  characters: number;
  /** Number of growth tests, which time texts of doubling length. */
  probes: number;
  /** Number of traits seen in answers, and of inputs kept for mutation because they showed a new one. */
  traits: number;
  kept: number;
  /** The longest time of one input, in ms, and which input it was. */
  slowestMs: number;
  slowest: number;
}

export const noTally = (): Tally => ({
  inputs: 0,
  requests: 0,
  characters: 0,
  probes: 0,
  traits: 0,
  kept: 0,
  slowestMs: 0,
  slowest: -1,
});

/** Maximum number of inputs kept for mutation. The oldest are dropped. */
const KEPT_MAX = 4_096;

/** Longer inputs are not mutated further, because their descendants would keep growing and slow down the run. */
const KEPT_CHARS_MIN = 400;

/** An input kept for mutation, with its lineage. */
interface Kept {
  readonly text: string;
  readonly lineage: readonly number[];
}

/** Maximum length of a lineage. Such an input is not mutated further. */
export const LINEAGE_MAX = 24;

/**
 * Fuzzes one target, guided by its answers: an input whose answer has a new trait is kept, and half of the later inputs are
 * mutations of kept ones. The same seed and range give the same inputs, as long as the answers are the same. A lineage is
 * enough to make its input again.
 */
export class Run {
  readonly tally: Tally = noTally();
  readonly #target: Target;
  readonly #corpus: Corpus;
  readonly #seed: number;
  /** Maximum length of inputs that are mutated further, in characters. */
  readonly #keptMax: number;
  readonly #kept: Kept[] = [];
  readonly #seen = new Set<string>();
  readonly #atWork: (lineage: readonly number[], growth: boolean) => void;

  /** @param atWork - called with each input before the target gets it, to report hangs */
  constructor(
    target: Target,
    seed: number,
    atWork: (lineage: readonly number[], growth: boolean) => void = () => undefined,
  ) {
    this.#target = target;
    this.#corpus = target.corpus();
    const { seeds } = this.#corpus;
    const average = seeds.reduce((sum, { length }) => sum + length, 0) / seeds.length;
    this.#keptMax = Math.max(KEPT_CHARS_MIN, average * 1.5);
    this.#seed = seed;
    this.#atWork = atWork;
  }

  /** Runs the inputs from `from` up to, but not including, `to`. Stops at the first failure. */
  inputs(from: number, to: number): FailingInput | null {
    for (let number = from; number < to; number++) {
      const { text, lineage } = this.#next(number);
      const failure = this.#give(text, lineage);
      if (failure !== null) return failure;
    }
    return null;
  }

  /** Runs the input of a lineage. */
  only(lineage: readonly number[]): FailingInput | null {
    return this.#give(this.textOf(lineage), lineage);
  }

  /** Makes the input of a lineage. */
  textOf(lineage: readonly number[]): string {
    let text: string | undefined;
    for (const number of lineage) {
      text = inputOf(this.#corpus, this.#target.name, this.#seed, number, text);
    }
    return text ?? "";
  }

  #next(number: number): Kept {
    const { name } = this.#target;
    const g = createGenerator(this.#seed, `${name}:parent:${number}`);
    const parent = this.#kept.length > 0 && nextBelow(g, 2) === 0 ? pick(g, this.#kept) : undefined;
    const text = inputOf(this.#corpus, name, this.#seed, number, parent?.text);
    return { text, lineage: [...(parent?.lineage ?? []), number] };
  }

  #give(text: string, lineage: readonly number[]): FailingInput | null {
    const { tally } = this;
    this.#atWork(lineage, false);
    const began = performance.now();
    const answer = answerOf(this.#target, text);
    let took = performance.now() - began;
    // Other processes or a garbage collection may have interfered.
    if (took > NOTICEABLE_MS) took = Math.min(took, this.#time(text).ms, this.#time(text).ms);
    tally.inputs++;
    const { separator } = this.#target;
    tally.requests += separator === undefined ? 1 : text.split(separator).length;
    tally.characters += text.length;
    if (took > tally.slowestMs) {
      tally.slowestMs = took;
      tally.slowest = lineage.at(-1) ?? -1;
    }
    if (!answer.ok) return this.#failure(lineage, text, answer.problem);
    if (took > TOO_LONG_MS) {
      const problem = `takes ${took.toFixed(0)} ms of the processor for ${text.length} characters`;
      return { target: this.#target.name, lineage, growth: false, problem, input: text };
    }
    this.#keep(text, lineage, answer.traits);
    return null;
  }

  #keep(text: string, lineage: readonly number[], traits: readonly string[]): void {
    const before = this.#seen.size;
    for (const trait of traits) this.#seen.add(trait);
    if (this.#seen.size === before) return;
    this.tally.traits = this.#seen.size;
    if (lineage.length >= LINEAGE_MAX || text.length > this.#keptMax) return;
    this.#kept[this.tally.kept++ % KEPT_MAX] = { text, lineage };
  }

  #failure(lineage: readonly number[], text: string, problem: string): FailingInput {
    const head = firstLine(problem);
    const fails = (part: string): boolean => {
      const answer = answerOf(this.#target, part);
      return !answer.ok && firstLine(answer.problem) === head;
    };
    const input = shrink(text, fails);
    const again = answerOf(this.#target, input, FRAMES);
    const { name } = this.#target;
    return {
      target: name,
      lineage,
      growth: false,
      problem: again.ok ? problem : again.problem,
      input,
    };
  }

  /** Runs a growth test with one of the texts current at input `number`. */
  probe(number: number): FailingInput | null {
    return this.grow(this.#next(number).lineage);
  }

  /** Runs the growth test that the last number of a lineage selects, on a seed or on the text of the lineage. */
  grow(lineage: readonly number[]): FailingInput | null {
    const { name } = this.#target;
    this.#atWork(lineage, true);
    this.tally.probes++;
    const stream = `${name}:grow:${lineage.at(-1) ?? 0}`;
    const g = createGenerator(this.#seed, `${stream}:from`);
    const from = nextBelow(g, 2) === 0 ? pick(g, this.#corpus.seeds) : this.textOf(lineage);
    const text = growing(from, this.#seed, stream);
    let broken: string | null = null;
    const steep = superlinear(text, (input) => {
      const { ms, answer } = this.#time(input);
      if (!answer.ok) broken ??= `${input.length} characters: ${answer.problem}`;
      return ms;
    });
    const problem = broken ?? steep;
    if (problem === null) return null;
    return { target: name, lineage, growth: true, problem, input: text(1_024) };
  }

  /** Measures CPU time, which other processes do not influence. */
  #time(input: string): { readonly ms: number; readonly answer: Answer } {
    const began = process.cpuUsage();
    const answer = answerOf(this.#target, input);
    const { user, system } = process.cpuUsage(began);
    return { ms: (user + system) / 1_000, answer };
  }
}

/** Inputs that take less time than this are not measured again, in ms. */
const NOTICEABLE_MS = 60;

/** Maximum CPU time of an input, in ms. */
const TOO_LONG_MS = 2_000;

/** Number of stack frames in a failure. */
const FRAMES = 12;

const firstLine = (text: string): string => text.split("\n", 1)[0] ?? "";

type Answer =
  | { readonly ok: true; readonly traits: readonly string[] }
  | { readonly ok: false; readonly problem: string };

/**
 * Runs a target on an input. Returns the traits of its answer, or the problem.
 *
 * @param frames - number of stack frames in the problem; parsers create many errors, and stacks are slow
 */
function answerOf(target: Target, input: string, frames = 0): Answer {
  const before = Error.stackTraceLimit;
  Error.stackTraceLimit = frames;
  try {
    return { ok: true, traits: target.run(input) };
  } catch (error) {
    const problem = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { ok: false, problem };
  } finally {
    Error.stackTraceLimit = before;
  }
}
