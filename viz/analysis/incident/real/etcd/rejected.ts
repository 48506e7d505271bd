import { listNames } from "../../../../../core/view/index.js";
import type { Span } from "../../../timeline/index.js";
import type { Reason } from "../../rules/reason.js";
import { type History, PROBE_MAX, peerOf, touch } from "../member-history.js";
import { isActive } from "./apart.js";
import { blame, firstOfEach, logOf } from "./blame.js";
import { refusalsIn } from "./symptoms.js";

/** A firewall that rejects looks like a crash. If a member that runs is refused at the same time, the peers' word for an end does not count. */
export function rejectedAlike(
  history: History,
  span: Span,
  unseen: readonly string[],
): Reason | null {
  if (unseen.some((host) => history.logOf(host) !== null)) return null;
  const refusals = firstOfEach(refusalsIn(history, span), peerOf).filter(
    (fact) =>
      fact.at - span.from < PROBE_MAX &&
      !history.downtimes.some((down) => down.host === peerOf(fact) && touch(down, span)) &&
      isActive(history, peerOf(fact), { from: fact.at, to: span.to }),
  );
  if (refusals.length === 0) return null;
  const running = refusals.map(peerOf).sort();
  const text = `${listNames(running)} ran but refused connections, and ${listNames(unseen)} did the same or had ended`;
  return {
    ...blame(history, "network", [...running, ...unseen], text, ...refusals),
    who: [],
    missing: unseen.map((host) => `whether etcd ran on ${host}: see ${logOf(history, host)}`),
  };
}
