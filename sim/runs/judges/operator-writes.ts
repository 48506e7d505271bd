/** Chooses the writes of a run after which a check kills an operator. */
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import type { TestedOperators } from "../counts/tested.js";

/** The fields of `api.wrote`. It has either a `fault`, or the fields of its drain. */
export type WriteFact = {
  readonly workload: string;
  /** Such as `patch pods`. */
  readonly write: string;
  /** Of the object; "" if the request has none. */
  readonly name: string;
  /** When the drain began, and whether its node had a pod of the client's Service. */
  readonly since?: Micros;
  readonly movesService?: boolean;
  /** The fault that has killed the operator after this write. */
  readonly fault?: number;
};

/**
 * Takes the writes of the first drain that has moved the client's Service, because a failover is where a lost step hurts. If no such
 * drain has any, it takes those of the first drain with writes.
 *
 * @param records - of the kind `api.wrote`, in their order
 */
export function chooseWrites(
  records: readonly LogRecord[],
  seed: number,
): TestedOperators | undefined {
  const all = records
    .map(({ at, data }) => ({ ...(data as WriteFact), at }))
    .filter(({ since }) => since !== undefined);
  const { since } = all.find(({ movesService }) => movesService) ?? all[0] ?? {};
  if (since === undefined) return undefined;
  const writes = all
    .filter((each) => each.since === since)
    .map(({ workload, write, at }) => ({ workload, write, at }));
  return { seed, since, writes };
}
