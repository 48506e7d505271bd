import type { Micros } from "./units.js";

/**
 * The answer of a command that judges. `unknown`: nothing has failed, but something that was asked for was never judged, or input that could
 * change the answer was not understood.
 */
export type Verdict = "passed" | "failed" | "unknown";

/** The words with which an answer begins. */
export const VERDICT_WORDS: Readonly<Record<Verdict, string>> = {
  passed: "Passed",
  failed: "Failed",
  unknown: "Could not tell",
};

/** Harm that was seen counts, whatever else is unknown. A pass needs all parts to have passed. */
export function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes("failed")) return "failed";
  return verdicts.includes("unknown") ? "unknown" : "passed";
}

/** Something that must hold, and what a command has found out about it. */
export interface JudgedProperty {
  /** The name that `--accept` takes. Several properties may share one. */
  readonly name: string;
  /** `broken`: Orrery saw harm that lasts. `open`: it was not judged, or input that could change the answer was not understood. */
  readonly state: "held" | "broken" | "open";
  /** What holds, the harm, or what is missing, as a clause. */
  readonly detail: string;
  /** Present if it is broken or open, and does not count because of `--accept`. */
  readonly isAccepted?: true;
}

/** A verdict with its reasons. */
export interface Judgement {
  /** `failed` if a property is broken, else `unknown` if one is open, else `passed`. Accepted properties do not count. */
  readonly verdict: Verdict;
  /** All that was judged. */
  readonly properties: readonly JudgedProperty[];
  /** The names of `--accept` that match no broken or open property. They never change the verdict. */
  readonly unmatched: readonly string[];
}

/** The judgement of a run as its log keeps it, with what a reader cannot learn from the records. */
export interface LoggedJudgement extends Judgement {
  /** The property that the run has violated, with its time and the records that show it. */
  readonly violated?: object;
  /** The run ended with problems, which had ended this long afterwards, in µs. */
  readonly recoveredWithin?: Micros;
}

/** Whether a value from a log has the shape of a judgement. */
export function isJudgement(value: unknown): value is LoggedJudgement {
  const { verdict, properties, unmatched } = Object(value) as Partial<Judgement>;
  const isProperty = (property: unknown): boolean => {
    const { name, state = "", detail } = Object(property) as Partial<JudgedProperty>;
    return typeof name === "string" && typeof detail === "string" && Object.hasOwn(VERDICTS, state);
  };
  return (
    Object.hasOwn(VERDICT_WORDS, verdict ?? "") &&
    Array.isArray(properties) &&
    properties.every(isProperty) &&
    Array.isArray(unmatched)
  );
}

const VERDICTS: Readonly<Record<JudgedProperty["state"], Verdict>> = {
  held: "passed",
  broken: "failed",
  open: "unknown",
};

/** The verdict that a property gives by itself. */
export const verdictOfProperty = ({ isAccepted, state }: JudgedProperty): Verdict =>
  isAccepted ? "passed" : VERDICTS[state];

/**
 * Gives the verdict on a list of properties. An empty list is `unknown`, because having judged nothing is no pass.
 *
 * @param accepted - the names of `--accept`
 */
export function judgeProperties(
  found: readonly JudgedProperty[],
  accepted: readonly string[] = [],
): Judgement {
  const properties = found.map(
    (property): JudgedProperty =>
      property.state !== "held" && accepted.includes(property.name)
        ? { ...property, isAccepted: true }
        : property,
  );
  const matched = new Set(
    properties.filter(({ isAccepted }) => isAccepted).map(({ name }) => name),
  );
  return {
    verdict: found.length === 0 ? "unknown" : worstVerdict(properties.map(verdictOfProperty)),
    properties,
    unmatched: [...new Set(accepted)].filter((name) => !matched.has(name)),
  };
}

/** The name of the built-in property that no harm outlasts the time that a cluster gets to recover. */
export const RECOVERY = "recovery";
