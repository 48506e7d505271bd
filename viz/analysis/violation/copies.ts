import { SEVERAL_COPIES, SHARED_SUBNET } from "../../../core/checks/cluster/index.js";
import { listNames } from "../../../core/view/index.js";
import {
  facts,
  factsBack,
  type LoggedFact,
  lastFact,
  phraseOf,
  type Timeline,
  withNames,
} from "../timeline/index.js";
import {
  MOMENTS_MAX,
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { hostsIn, phrased } from "./words.js";

/** A unit that runs on several hosts. */
export function unitTwice(
  timeline: Timeline,
  { detail, fact: end, hosts }: Violation,
): ViolationStory | null {
  const unit = SEVERAL_COPIES.read(detail)?.unit;
  if (unit === undefined) return null;
  const runs = hosts
    .map((host) => sinceWhen(timeline, host, unit, end.index))
    .filter((fact) => fact !== null)
    .sort((left, right) => left.seq - right.seq);
  const [first, last] = [runs[0], runs.at(-1)];
  if (first === undefined || last === undefined || first === last) return null;
  const placed = lastFact(
    timeline,
    ["fleet.scheduled"],
    last.index,
    ({ fields }) => fields.unit === unit,
  );
  const taken = lastFact(timeline, ["fleet.unscheduled"], last.index, ({ fields, index }) => {
    return fields.unit === unit && index > first.index;
  });
  const why = taken === null ? "" : ` (${withNames(timeline, taken.fields.reason)})`;
  const moved =
    placed !== null && placed.index > first.index
      ? `fleet moved it to ${last.host}${why}, but ${first.host} never stopped it`
      : `${first.host} runs it since before ${last.host} started it`;
  const faults = faultsBetween(timeline, first.host, first.index, last.index);
  return story(`${unit} runs on ${listNames(runs.map(({ host }) => host))}: ${moved}`, [
    ...runs.map((fact) => moment(fact, `${unit} ran on ${fact.host}`)),
    ...faults,
    ...[taken, placed].map((fact) => phrased(timeline, fact)),
  ]);
}

/** The start of the present run of a unit on a host. */
function sinceWhen(
  timeline: Timeline,
  host: string,
  unit: string,
  end: number,
): LoggedFact<"systemd.unit"> | null {
  let since: LoggedFact | null = null;
  for (const fact of factsBack(timeline, ["systemd.unit", "host.down"], end, { host })) {
    if (fact.kind === "host.down") break;
    if (fact.fields.unit !== unit) continue;
    if (fact.fields.active !== "active") break;
    since = fact;
  }
  return since;
}

function faultsBetween(
  timeline: Timeline,
  host: string,
  from: number,
  to: number,
): (ViolationMoment | null)[] {
  return [...facts(timeline, ["fault.begin", "fleet.presence-lost"], from, { until: to })]
    .filter((fact) => hostsIn(timeline, fact).includes(host))
    .map((fact) => phrased(timeline, fact));
}

/** An overlay subnet that two hosts use. */
export function sharedSubnet(
  timeline: Timeline,
  { detail, fact: end, hosts }: Violation,
): ViolationStory | null {
  const subnet = SHARED_SUBNET.read(detail)?.subnet;
  if (subnet === undefined) return null;
  const about = [...factsBack(timeline, ["flannel.leased", "flannel.renew-failed"], end.index)]
    .filter(({ host, fields }) => hosts.includes(host) && fields.subnet === subnet)
    .slice(0, MOMENTS_MAX - 2);
  const first = about.at(-1);
  const faults =
    first === undefined ? [] : faultsBetween(timeline, first.host, first.index, end.index);
  return story(`${listNames(hosts)} use the same subnet, ${subnet}`, [
    ...about.map((fact) => phrased(timeline, fact)),
    ...faults,
  ]);
}

/** A reboot lock with too many holders. */
export function lockHeldByTooMany(timeline: Timeline, violation: Violation): ViolationStory | null {
  const now = lastFact(timeline, ["lock.semaphore"], violation.fact.index, () => true);
  if (now === null) return null;
  const name = (id: string) => timeline.names.ofMachine(id);
  const holders = now.fields.holders.map(name);
  const taken = holders
    .map((holder) => ({ holder, fact: sinceHeld(timeline, now, holder, name) }))
    .sort((left, right) => left.fact.seq - right.fact.seq);
  const last = taken.at(-1);
  if (last === undefined || taken.length < 2) return null;
  const others = taken.slice(0, -1).map(({ holder }) => holder);
  const max = now.fields.max ?? 1;
  const sentence =
    `${listNames(holders)} hold the reboot lock, which ${max} may hold: ` +
    `${last.holder} took it while ${listNames(others)} had it`;
  const about = [
    ...factsBack(
      timeline,
      ["operator.action", "lock.released", "host.rebooting"],
      violation.fact.index,
    ),
  ]
    .filter(({ index }) => index > (taken[0]?.fact.index ?? 0))
    .filter(({ host }) => host === "" || holders.includes(host))
    .slice(0, 4);
  return story(sentence, [
    ...taken.map(({ holder, fact }) => {
      return moment(fact, `${holder} took the reboot lock: ${phraseOf(timeline, fact)}`);
    }),
    ...about.map((fact) => phrased(timeline, fact)),
    moment(violation.fact, sentence),
  ]);
}

function sinceHeld(
  timeline: Timeline,
  now: LoggedFact<"lock.semaphore">,
  holder: string,
  name: (id: string) => string,
): LoggedFact<"lock.semaphore"> {
  let since = now;
  for (const fact of factsBack(timeline, ["lock.semaphore"], now.index)) {
    if (!fact.fields.holders.some((id) => name(id) === holder)) break;
    since = fact;
  }
  return since;
}
