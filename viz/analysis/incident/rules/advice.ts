import { isTerminated, listNames } from "../../../../core/view/index.js";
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
  if (next !== undefined) return next;
  if (kind === "switched-off" && hosts.length > 0) return adviceOnPower(timeline, cause, situation);
  return nextStep(kind, situation, stepLeft(timeline, cause));
}

/** Only a host that is still off can be switched on. A terminated one may have left its member in etcd. */
function adviceOnPower(timeline: Timeline, cause: RootCause, situation: Situation): string {
  const views = timeline.latest.hosts.filter(({ name }) => cause.hosts.includes(name));
  const gone = views.filter(isTerminated).map(({ name }) => name);
  const off = views
    .filter((view) => view.power === "down" && !isTerminated(view))
    .map(({ name }) => name);
  const { voters } = membersAt(timeline, "", timeline.length - 1);
  const members = gone.filter((name) => voters.includes(name));
  const others = gone.filter((name) => !voters.includes(name));
  const step = (kind: string, hosts: readonly string[], instead?: string) => {
    const quorum = () => quorumWithout(timeline, hosts);
    if (hosts.length === 0) return [];
    return [nextStep(kind, { ...situation, hosts: listNames(hosts), quorum }, instead)];
  };
  const steps = [
    ...step(cause.kind, off),
    ...step("member-not-removed", members),
    ...step(cause.kind, others, "replace what ran on HOST"),
  ];
  return (
    steps.join("; ") || `before the next shutdown, check that nothing needs ${situation.hosts}`
  );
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
