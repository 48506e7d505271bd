import { textOf } from "../../../core/view/index.js";
import { factsBack, type LoggedFact, type Timeline, withNames } from "../timeline/index.js";
import {
  MOMENTS_MAX,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { hostsIn, phrased } from "./words.js";

/** Facts that may matter to any violation. */
const COMMON = ["fault.begin", "operator.action", "host.down", "host.up"];

/** Facts that matter to the invariants of a program, by the first word of their names. */
const KINDS: Readonly<Record<string, readonly string[]>> = {
  raft: ["etcd.role", "etcd.stopped", "raft.vote-cast", "raft.snapshot-restored"],
  etcd: ["etcd.role", "etcd.stopped", "etcd.member-removed"],
  fleet: [
    "fleet.scheduled",
    "fleet.unscheduled",
    "fleet.engine-leader",
    "fleet.presence-lost",
    "fleet.task",
    "fleet.unit-state",
  ],
  systemd: ["systemd.unit", "systemd.job"],
  update: ["update.status", "update.failed", "update.marked-good", "host.slot-chosen"],
  rollout: ["service.granted", "service.denied", "service.rollout", "update.status"],
  reboot: ["lock.semaphore", "lock.waiting", "host.rebooting", "update.status"],
  flannel: ["flannel.leased", "flannel.renew-failed", "flannel.revoked"],
  discovery: ["discovery.registered", "discovery.joined", "discovery.failed"],
};

/** An invariant without a story of its own: its detail, and the last moments of the hosts that it names. */
export function otherViolation(timeline: Timeline, violation: Violation): ViolationStory {
  const detail = withNames(timeline, shortened(violation.detail));
  const where = violation.hosts.filter((host) => !detail.includes(host));
  const sentence = where.length === 0 ? detail : `${where.join(" and ")}: ${detail}`;
  return story(sentence, momentsOfHosts(timeline, violation));
}

/** A detail may quote replies with values of many kilobytes. */
function shortened(detail: string): string {
  return detail.replace(/\w{200,}/g, (word) => `${word.slice(0, 20)}… (${word.length} characters)`);
}

function momentsOfHosts(timeline: Timeline, violation: Violation): readonly ViolationMoment[] {
  const { hosts, invariant, detail } = violation;
  const [program = ""] = invariant.split("-", 1);
  const units = detail.match(UNIT);
  const moments: ViolationMoment[] = [];
  for (const fact of factsBack(
    timeline,
    [...COMMON, ...(KINDS[program] ?? ["etcd.role"])],
    violation.fact.index,
  )) {
    if (hosts.length > 0 && !hostsIn(timeline, fact).some((name) => hosts.includes(name))) continue;
    if (!isAbout(fact, units)) continue;
    const told = phrased(timeline, fact);
    if (told !== null) moments.push(told);
    if (moments.length === MOMENTS_MAX) break;
  }
  return moments;
}

/** A match begins only at the start of a word. Otherwise a long word takes quadratic time. */
const UNIT = /(?<![\w@\\:.-])[\w@\\:.-]+\.(?:service|socket|timer|target|mount|path)\b/g;

/** Facts of units matter only if the violation names these units, or none at all. */
function isAbout({ data }: LoggedFact, units: readonly string[] | null): boolean {
  const unit = textOf(data, "unit");
  return unit === "" || units === null || units.includes(unit);
}
