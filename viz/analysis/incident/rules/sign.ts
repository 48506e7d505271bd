import type { LoggedKind } from "../../../../core/view/index.js";
import { isFact, type LoggedFact, type Timeline } from "../../timeline/index.js";

/** What a harmful fact shows. */
export interface Harm {
  /** A kind of `causes.ts`; `unknown` if the fact is only an effect. */
  readonly cause: string;
  /** What went wrong, as a main clause. Default: the sentence of the fact. */
  readonly text?: string;
  /** Why, as a clause that follows "because". Default: nothing, since the text says it. */
  readonly because?: string;
  /** The causes that it leaves open, in words. Default: the fact states its cause. */
  readonly oneOf?: readonly string[] | undefined;
  /** The hosts at fault. Default: the host of the fact. */
  readonly hosts?: readonly string[];
  /** A further fact, from which the cause is inferred. */
  readonly evidence?: LoggedFact | undefined;
}

/** Facts that are a problem even if the log is too short to measure an outage, such as a fatal error. */
export interface Sign {
  readonly kinds: readonly string[];
  /** Returns null if this fact is harmless. */
  readonly harm: (fact: LoggedFact, timeline: Timeline) => Harm | null;
}

/** The sign that facts of one kind may be. */
export function signOf<Kind extends LoggedKind>(
  kind: Kind,
  harm: (fact: LoggedFact<Kind>, timeline: Timeline) => Harm | null,
): Sign {
  return {
    kinds: [kind],
    harm: (fact, timeline) => (isFact(fact, [kind]) ? harm(fact, timeline) : null),
  };
}
