import { textOf } from "../../core/view/index.js";
import type { Past, PastFact } from "./past.js";
import {
  MOMENTS_MAX,
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { hostsIn, phraseOf } from "./words.js";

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
export function otherViolation(past: Past, violation: Violation): ViolationStory {
  const detail = past.named(shortened(violation.detail));
  const where = violation.hosts.filter((host) => !detail.includes(host));
  const sentence = where.length === 0 ? detail : `${where.join(" and ")}: ${detail}`;
  return story(sentence, momentsOfHosts(past, violation));
}

/** A detail may quote replies with values of many kilobytes. */
function shortened(detail: string): string {
  return detail.replace(/\w{200,}/g, (word) => `${word.slice(0, 20)}… (${word.length} characters)`);
}

function momentsOfHosts(past: Past, violation: Violation): readonly ViolationMoment[] {
  const { hosts, invariant, detail } = violation;
  const [program = ""] = invariant.split("-", 1);
  const units = detail.match(UNIT);
  const moments: ViolationMoment[] = [];
  for (const fact of past.back([...COMMON, ...(KINDS[program] ?? ["etcd.role"])])) {
    if (hosts.length > 0 && !hostsIn(past, fact).some((name) => hosts.includes(name))) continue;
    if (!isAbout(fact, units)) continue;
    const text = phraseOf(past, fact);
    if (text !== null) moments.push(moment(fact, text));
    if (moments.length === MOMENTS_MAX) break;
  }
  return moments;
}

/** A match begins only at the start of a word. Otherwise a long word takes quadratic time. */
const UNIT = /(?<![\w@\\:.-])[\w@\\:.-]+\.(?:service|socket|timer|target|mount|path)\b/g;

/** Facts of units matter only if the violation names these units, or none at all. */
function isAbout({ data }: PastFact, units: readonly string[] | null): boolean {
  const unit = textOf(data, "unit");
  return unit === "" || units === null || units.includes(unit);
}
