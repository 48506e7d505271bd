import { numberOf, textOf, textsOf } from "../../core/view/index.js";
import type { Past, PastFact } from "./past.js";
import {
  MOMENTS_MAX,
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { holdersPhrase, listed, phraseOf } from "./words.js";

const UNIT = /\bcopies of (\S+)$/;

/** A unit that runs on several hosts. */
export function unitTwice(past: Past, { detail, hosts }: Violation): ViolationStory | null {
  const [, unit] = UNIT.exec(detail) ?? [];
  if (unit === undefined) return null;
  const runs = hosts
    .map((host) => sinceWhen(past, host, unit))
    .filter((fact) => fact !== null)
    .sort((left, right) => left.seq - right.seq);
  const [first, last] = [runs[0], runs.at(-1)];
  if (first === undefined || last === undefined || first === last) return null;
  const placed = past.last(
    ["fleet.scheduled"],
    last.index,
    ({ data }) => textOf(data, "unit") === unit,
  );
  const taken = past.last(["fleet.unscheduled"], last.index, ({ data, index }) => {
    return textOf(data, "unit") === unit && index > first.index;
  });
  const why = taken === null ? "" : ` (${past.named(textOf(taken.data, "reason"))})`;
  const moved =
    placed !== null && placed.index > first.index
      ? `fleet moved it to ${last.host}${why}, but ${first.host} never stopped it`
      : `${first.host} runs it since before ${last.host} started it`;
  const faults = faultsBetween(past, first.host, first.index, last.index);
  return story(`${unit} runs on ${listed(runs.map(({ host }) => host))}: ${moved}`, [
    ...runs.map((fact) => moment(fact, `${unit} ran on ${fact.host}`)),
    ...faults,
    ...[taken, placed].map((fact) => (fact === null ? null : phrased(past, fact))),
  ]);
}

/** The start of the present run of a unit on a host. */
function sinceWhen(past: Past, host: string, unit: string): PastFact | null {
  let since: PastFact | null = null;
  for (const fact of past.back(["systemd.unit", "host.down"])) {
    if (fact.host !== host) continue;
    if (fact.kind === "host.down") break;
    if (textOf(fact.data, "unit") !== unit) continue;
    if (textOf(fact.data, "active") !== "active") break;
    since = fact;
  }
  return since;
}

function faultsBetween(past: Past, host: string, from: number, to: number): ViolationMoment[] {
  const moments: ViolationMoment[] = [];
  for (const fact of past.facts(["fault.begin", "fleet.presence-lost"], from)) {
    if (fact.index > to) break;
    const text = phraseOf(past, fact);
    if (text?.includes(host) === true) moments.push(moment(fact, text));
  }
  return moments;
}

/** An overlay subnet that two hosts use. */
export function sharedSubnet(past: Past, { detail, hosts }: Violation): ViolationStory | null {
  const [subnet] = /\b\d+\.\d+\.\d+\.\d+\/\d+$/.exec(detail) ?? [];
  if (subnet === undefined) return null;
  const about = [...past.back(["flannel.leased", "flannel.renew-failed"])]
    .filter(({ host, data }) => hosts.includes(host) && textOf(data, "subnet") === subnet)
    .slice(0, MOMENTS_MAX - 2);
  const first = about.at(-1);
  const faults = first === undefined ? [] : faultsBetween(past, first.host, first.index, past.end);
  return story(`${listed(hosts)} use the same subnet, ${subnet}`, [
    ...about.map((fact) => phrased(past, fact)),
    ...faults,
  ]);
}

/** A reboot lock with too many holders. */
export function lockHeldByTooMany(past: Past, violation: Violation): ViolationStory | null {
  const { timeline } = past;
  const now = past.last(["lock.semaphore"], past.end, () => true);
  if (now === null) return null;
  const name = (id: string) => timeline.names.ofMachine(id);
  const holders = textsOf(now.data, "holders").map(name);
  const taken = holders
    .map((holder) => ({ holder, fact: sinceHeld(past, now, holder, name) }))
    .sort((left, right) => left.fact.seq - right.fact.seq);
  const last = taken.at(-1);
  if (last === undefined || taken.length < 2) return null;
  const others = taken.slice(0, -1).map(({ holder }) => holder);
  const max = numberOf(now.data, "max", 1);
  const sentence =
    `${listed(holders)} hold the reboot lock, which ${max} may hold: ` +
    `${last.holder} took it while ${listed(others)} had it`;
  const about = [...past.back(["operator.action", "lock.released", "host.rebooting"])]
    .filter(({ index }) => index > (taken[0]?.fact.index ?? 0))
    .filter(({ host }) => host === "" || holders.includes(host))
    .slice(0, 4);
  return story(sentence, [
    ...taken.map(({ holder, fact }) => {
      return moment(fact, `${holder} took the reboot lock: ${holdersPhrase(past, fact.data)}`);
    }),
    ...about.map((fact) => phrased(past, fact)),
    moment(violation.fact, sentence),
  ]);
}

function sinceHeld(
  past: Past,
  now: PastFact,
  holder: string,
  name: (id: string) => string,
): PastFact {
  let since = now;
  for (const fact of past.back(["lock.semaphore"], now.index)) {
    if (!textsOf(fact.data, "holders").some((id) => name(id) === holder)) break;
    since = fact;
  }
  return since;
}

function phrased(past: Past, fact: PastFact): ViolationMoment | null {
  const text = phraseOf(past, fact);
  return text === null ? null : moment(fact, text);
}
