import { type FactFields, factFields } from "../../../core/view/index.js";

/** The transactions of the built-in client. */
export interface TestedTransactions {
  /** Those that have committed. */
  readonly committed: number;
  /** Those that have surely aborted. */
  readonly aborted: number;
  /** Those whose outcome is unknown. */
  readonly unknown: number;
  /** The hosts that were asked, and those of them at which a transaction has committed. */
  readonly servers: readonly string[];
  /** The hosts at which a transaction has committed. */
  readonly committers: readonly string[];
  /** Runs that have read all their lists after the faults. */
  readonly audited: number;
  /** The first error at a host that has committed nothing in its run; "" if there is none. */
  readonly error: string;
}

export const transactionsOfFact = ({
  isAudited,
  ...counts
}: FactFields<"program.transacted">): TestedTransactions => ({
  ...counts,
  audited: Number(isAudited),
});

const NONE = transactionsOfFact(factFields("program.transacted", {}));

export function addTransactions(
  one: TestedTransactions = NONE,
  other: TestedTransactions = NONE,
): TestedTransactions {
  return {
    committed: one.committed + other.committed,
    aborted: one.aborted + other.aborted,
    unknown: one.unknown + other.unknown,
    servers: [...new Set([...one.servers, ...other.servers])],
    committers: [...new Set([...one.committers, ...other.committers])],
    audited: one.audited + other.audited,
    error: one.error || other.error,
  };
}
