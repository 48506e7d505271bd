import { listNames } from "../../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import { membersAt } from "../members.js";
import { quorumOutages } from "../problems/outages.js";
import { isImported } from "../real/imported.js";
import { History } from "../real/member-history.js";
import { nextStep, type Situation } from "./causes.js";
import { stepLeft } from "./precautions.js";
import { basisOf, type RootCause } from "./root-cause.js";

/** What the operator should do about a cause, as things stand at the end of the log. */
export function adviceOn(timeline: Timeline, cause: RootCause): string {
  const { kind, hosts, unit = "", next } = cause;
  const isSeen = basisOf(cause) === "seen";
  const quorum = () => quorumWithout(timeline, hosts);
  const situation = { hosts: listNames(hosts), unit, isSeen, quorum };
  return next ?? nextStep(kind, situation, stepLeft(timeline, cause));
}

function quorumWithout(
  timeline: Timeline,
  hosts: readonly string[],
): ReturnType<Situation["quorum"]> {
  const { voters, alive, needed } = isImported(timeline)
    ? History.of(timeline).membersAtEnd()
    : membersAt(timeline, "", timeline.length - 1);
  if (voters.length === 0) return "unknown";
  const isQuorum = (names: readonly string[]): boolean =>
    names.filter((name) => !hosts.includes(name)).length >= needed;
  if (!isQuorum(voters)) return "impossible";
  const isLost = quorumOutages(timeline).some(({ spans }) => spans.at(-1)?.to === null);
  return isQuorum(alive) && !isLost ? "remains" : "unknown";
}
