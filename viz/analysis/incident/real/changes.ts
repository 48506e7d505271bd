import { HOUR } from "../../../../core/kernel/index.js";
import { compareNames, groupBy, listNames } from "../../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import { type Boot, bootsOf, troubleOf } from "./boots.js";
import { said } from "./host-facts.js";
import { isImported } from "./imported.js";
import { namesOf, type Release } from "./releases.js";

/** What the table of boots says about a problem. It shows "since", never "because". */
export interface Change {
  /** False if the previous release has the problem too. */
  readonly isNew: boolean;
  /** A clause that follows the problem and its cause. */
  readonly text: string;
  /** The first boot with it, and that in which its host went back. */
  readonly facts: readonly LoggedFact[];
  readonly next: string;
  readonly notKnown: readonly string[];
}

/** What begins later in the first boot of a release has too many other explanations. */
const ONSET_MAX = HOUR;

/** The other hosts that have booted the same version, with a boot of it that passes a test. */
function othersOn(
  timeline: Timeline,
  host: string,
  { version }: Release,
  passes: (boot: Boot) => boolean,
): string[] {
  if (version === "") return [];
  const isWitness = (boot: Boot): boolean => boot.release.version === version && passes(boot);
  return [...bootsOf(timeline)]
    .flatMap(([name, boots]) => (name !== host && boots.some(isWitness) ? name : []))
    .sort(compareNames);
}

const oldToo = (text: string): Change => ({
  isNew: false,
  text,
  facts: [],
  next: "",
  notKnown: [],
});

/** @param after - the first later boot without the problem */
function newWith(old: Boot, first: Boot, after: Boot | undefined, text: string): Change {
  const [oldName, name] = namesOf(old.release, first.release);
  const { host } = first.up;
  const doubt = `whether ${host} really booted ${name}: its log shows only the installation`;
  const change = { isNew: true, text, facts: [first.up], notKnown: first.isAssumed ? [doubt] : [] };
  if (after === undefined)
    return { ...change, next: `pause the rollout of ${name}, and try ${oldName} again on ${host}` };
  if (after.left === null) return { ...change, next: "" };
  return {
    ...change,
    text: `${text}, until ${host} went back`,
    facts: [first.up, after.up],
    next: `keep ${name} from other hosts until this is explained`,
  };
}

/** Compares the trouble that a fact shows with other boots and hosts. Null if they decide nothing. */
export function changeAt(timeline: Timeline, fact: LoggedFact): Change | null {
  const { host } = fact;
  const trouble = troubleOf(fact);
  const boots = bootsOf(timeline).get(host) ?? [];
  const has = ({ troubles }: Boot): boolean => troubles.has(trouble);
  const own = boots.findLastIndex(({ up }) => up.index <= fact.index);
  const start = boots.findLastIndex((boot, i) => i <= own && !has(boot)) + 1;
  const after = boots.find((boot, i) => i > own && !has(boot));
  const streak = boots.slice(start, after && boots.indexOf(after));
  const [old, first, last] = [boots[start - 1], streak[0], streak.at(-1)];
  if (start > own || !first || !last) return null;
  if (!old || old.release.order >= first.release.order) {
    if (first.release.order >= last.release.order) return null;
    return oldToo(`this happened on ${namesOf(first.release, last.release)[0]} too`);
  }
  const [oldName, name] = namesOf(old.release, first.release);
  const olds = boots.filter(({ release }) => release === old.release);
  if (olds.some(has)) return oldToo(`this happened on ${oldName} too`);
  const alike = othersOn(timeline, host, old.release, has);
  if (alike.length > 0) return oldToo(`${listNames(alike)} had this on ${oldName} too`);
  const onset = (first.troubles.get(trouble) ?? fact.at) - first.up.at;
  if (onset > ONSET_MAX || (after?.release === first.release && after.isWhole)) return null;
  const wouldShow = ({ up, to }: Boot): boolean => to - up.at >= onset;
  const hasRun = olds.some(({ ran }) => ran.has(trouble));
  if (!hasRun && !olds.some((boot) => boot.isWhole && wouldShow(boot))) return null;
  // The job of a timer fails now and then on any release.
  if (first.late.has(trouble) && !old.services.has(trouble)) return null;
  const text = hasRun
    ? `it ran on ${oldName}, but failed from the first boot of ${name}`
    : `this is new since the first boot of ${name}`;
  const change = newWith(old, first, after, text);
  const runs = (boot: Boot): boolean => boot.ran.has(trouble) && wouldShow(boot);
  const well = othersOn(timeline, host, first.release, runs);
  if (well.length === 0) return change;
  return {
    ...change,
    text: `${change.text}, but ${listNames(well)} ran it on ${name}`,
    next: `compare the settings of ${host} with those of ${well[0]}`,
  };
}

/** Instances follow devices and logins, and systemd starts most of its helpers on demand or under a condition. */
const OPTIONAL = /@|^systemd-(?!networkd\.|resolved\.|timesyncd\.)/;

/** The units of which the import has dropped facts. */
const thinnedUnits = cached((timeline: Timeline): ReadonlySet<string> => {
  const thinned = [...facts(timeline, ["systemd.unit"])].filter(({ data }) => data.repeats);
  return new Set(thinned.map((fact) => said(fact, "unit")));
});

/** In the first boot of a release: the services that ran throughout each boot of the previous one, and in none of this one. */
export function missingIn(timeline: Timeline, boot: Boot): string[] {
  const boots = bootsOf(timeline).get(boot.up.host) ?? [];
  const old = boots[boots.indexOf(boot) - 1];
  if (!old || old.release.order >= boot.release.order) return [];
  const olds = boots.filter(({ release, isWhole }) => release === old.release && isWhole);
  const news = boots.filter(({ release }) => release === boot.release);
  if (!news.some(({ isWhole }) => isWhole)) return [];
  return [...old.services]
    .filter((unit) => !OPTIONAL.test(unit) && !thinnedUnits(timeline).has(unit))
    .filter((unit) => olds.every(({ ran }) => ran.has(unit)))
    .filter((unit) => !news.some(({ units }) => units.has(unit)))
    .sort(compareNames);
}

/** One problem for the hosts that miss the same services since the same release. */
const missingServices = cached((timeline: Timeline): ReadonlyMap<Problem, Change> => {
  const found = [...bootsOf(timeline).values()].flatMap((boots) =>
    boots.flatMap((boot, i) => {
      const [old, names] = [boots[i - 1], missingIn(timeline, boot)];
      if (!old || names.length === 0) return [];
      const after = boots.slice(i).find(({ units }) => names.every((unit) => units.has(unit)));
      const [oldName, name] = namesOf(old.release, boot.release);
      const text = `${names.length === 1 ? "it" : "they"} ran from boot to shutdown on ${oldName}, but not since the first boot of ${name}`;
      const change = newWith(old, boot, after, text);
      const doubt = `whether ${name} was meant to drop or rename ${listNames(names)}: see its release notes`;
      const notKnown = [doubt, ...change.notKnown];
      return { up: boot.up, names, to: after?.up.at ?? null, change: { ...change, notKnown } };
    }),
  );
  const groups = groupBy(found, ({ names, to, change }) => `${names} ${to} ${change.text}`);
  return new Map(
    [...groups.values()].map((group) => {
      const [{ up, names, to, change }] = group;
      const hosts = group.map((one) => one.up.host).sort(compareNames);
      const span = { from: up.at, to };
      const text = `${listNames(names)} did not start on ${listNames(hosts)}`;
      const { index } = up;
      return [
        { kind: "unit", names, ...span, index, spans: [span], text, basis: "inferred" },
        change,
      ];
    }),
  );
});

/** The facts at which a problem that can be compared begins. */
const TROUBLES = [
  "systemd.unit",
  "systemd.job",
  "log.complaint",
  "host.kernel-bug",
  "host.out-of-memory",
  "host.down",
] as const;

/** Whether a problem of real logs is new with a release. Null if that is not known. */
export function changeOf(timeline: Timeline, problem: Problem): Change | null {
  if (!isImported(timeline) || !/^(?:unit|setup|error)$/.test(problem.kind)) return null;
  // The host that had it longest may be one without an update.
  const [change] = [problem, ...(problem.asks ?? [])]
    .flatMap(({ index }) => [...facts(timeline, TROUBLES, index, { until: index })])
    .flatMap((fact) => changeAt(timeline, fact) ?? []);
  return missingServices(timeline).get(problem) ?? change ?? null;
}

/** What only a comparison of boots shows: missing services, and the fallbacks that no other problem tells. */
export function changeProblems(timeline: Timeline, others: readonly Problem[]): Problem[] {
  if (!isImported(timeline)) return [];
  const missing = [...missingServices(timeline).keys()];
  const told = [...others, ...missing].flatMap((one) => changeOf(timeline, one)?.facts ?? []);
  const reported = [...facts(timeline, ["update.failed"])].filter(
    ({ data }) => data.step === "rollback",
  );
  const fallbacks = [...bootsOf(timeline)].flatMap(([host, boots]) =>
    boots.flatMap(({ up, to, left, release }, i): Problem[] => {
      if (left === null || told.includes(up)) return [];
      if (reported.some((one) => one.host === host && one.at >= up.at && one.at <= to)) return [];
      const [oldName, name] = namesOf(release, left);
      const text =
        boots[i - 1]?.release === left
          ? `${host} went back from ${name} to ${oldName}`
          : `${host} installed ${name}, but booted ${oldName} again`;
      const later = boots.slice(i + 1).find((one) => one.release !== release || one.left);
      const span = { from: up.at, to: later?.up.at ?? null };
      const { index } = up;
      const asks = [{ why: "error" as const, hosts: [host], name: "", index, ...span }];
      return [{ kind: "release", names: [host], ...span, index, spans: [span], text, asks }];
    }),
  );
  return [...missing, ...fallbacks];
}
