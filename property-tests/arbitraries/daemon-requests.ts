import * as fc from "fast-check";
import type { DaemonRequest } from "../../check/cluster/index.js";
import { refuseUnknownOptions } from "../../check/cluster/index.js";
import { groupOfDaemon } from "../../sim/scenario/index.js";

/** Limits of {@link daemonRequests}. */
export interface RequestLimits {
  /** Number of the daemon's copies, as in `cluster().daemon`: 3. */
  readonly copies?: number;
  /** Most requests of a run: 20. */
  readonly requestsMax?: number;
  /** Latest time of a request: 40,000, when the default faults end. */
  readonly untilMs?: number;
}

/**
 * Requests for `cluster().daemon(daemon, { requests })`, each to any copy at any time. A failure shrinks to fewer and earlier
 * requests, to the first copy, and to simpler values.
 */
export function daemonRequests<Request>(
  daemon: { readonly program: string },
  values: fc.Arbitrary<Request>,
  limits: RequestLimits = {},
): fc.Arbitrary<DaemonRequest<Request>[]> {
  refuseUnknownOptions("daemonRequests", limits, {
    copies: true,
    requestsMax: true,
    untilMs: true,
  });
  const { copies = 3, requestsMax = 20, untilMs = 40_000 } = limits;
  const one = fc.tuple(fc.nat(untilMs), fc.integer({ min: 1, max: copies }), values);
  return fc.array(one, { minLength: 1, maxLength: requestsMax, size: "max" }).map((drawn) =>
    drawn
      .toSorted(([one], [other]) => one - other)
      .map(([ms, copy, request]) => ({
        at: `${ms}ms`,
        to: `${groupOfDaemon(daemon)}-${copy}`,
        request,
      })),
  );
}
