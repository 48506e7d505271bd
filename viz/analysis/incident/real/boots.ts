import { MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { groupBy, numberOf } from "../../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { complaintsOf, wordsOf } from "./complaints.js";
import { logOf, said } from "./host-facts.js";
import { type Release, Releases } from "./releases.js";

/** One boot of one host. */
export interface Boot {
  readonly up: LoggedFact;
  readonly to: Micros;
  readonly release: Release;
  /** No line of this boot shows its release. */
  readonly isAssumed: boolean;
  /** The newer release that the host ran or installed just before, if it went back. */
  readonly left: Release | null;
  /** The log has its start up to multi-user.target and is not filtered, so a missing line means something. */
  readonly isWhole: boolean;
  /** All units that a line names. */
  readonly units: ReadonlySet<string>;
  /** The units that first show after multi-user.target, such as the jobs of timers. */
  readonly late: ReadonlySet<string>;
  /** The units that started, and are not among `troubles`. */
  readonly ran: ReadonlySet<string>;
  /** The services that started with the host, and ran until its shutdown. */
  readonly services: ReadonlySet<string>;
  /** By `troubleOf`, when each first showed. A unit counts only if it stayed down or kept failing. */
  readonly troubles: ReadonlyMap<string, Micros>;
}

const KINDS = [
  "host.up",
  "host.down",
  "host.rebooting",
  "host.powering-off",
  "host.kernel-bug",
  "host.out-of-memory",
  "journal.suppressed",
  "systemd.unit",
  "systemd.job",
  "update.status",
  "update.failed",
] as const;

/** A unit that fails less often and then runs has only waited for something. */
const FAILURES_MIN = 3;

/** systemd waits 90 s for a unit to stop, and some units wait for others. */
const SHUTDOWN_MAX = 5 * MINUTE;

/** What a fact has in common with the same trouble in another boot: a unit, a template or a kind. "" if it shows none. */
export function troubleOf(fact: LoggedFact): string {
  if (fact.kind === "log.complaint") return `${fact.fields.program}: ${wordsOf(fact)}`;
  const { kind, data } = fact;
  if (kind === "systemd.job" || data.active === "failed") return said(fact, "unit");
  const isFault = kind === "host.kernel-bug" || kind === "host.out-of-memory";
  return isFault || data.reason === "panic" ? kind : "";
}

/** The table of boots: by host, and in order of time. */
export const bootsOf = cached((timeline: Timeline): ReadonlyMap<string, readonly Boot[]> => {
  const hosts = groupBy([...facts(timeline, KINDS)], ({ host }) => host);
  return new Map([...hosts].map(([host, all]) => [host, bootsOfHost(timeline, host, all)]));
});

function bootsOfHost(timeline: Timeline, host: string, all: readonly LoggedFact[]): Boot[] {
  const parts: [LoggedFact, ...LoggedFact[]][] = [];
  for (const fact of all) {
    if (fact.kind === "host.up") parts.push([fact]);
    else parts.at(-1)?.push(fact);
  }
  const complaints = complaintsOf(timeline).filter((one) => one.host === host);
  const releases = new Releases();
  let before: Release | null = null;
  return parts.map(([up, ...own], i) => {
    const next = parts[i + 1]?.[0];
    const to =
      own.find(({ kind }) => kind === "host.down")?.at ?? next?.at ?? logOf(timeline, host).to;
    const { release, expected, isAssumed } = releases.boot(up);
    const left = [expected, before].find((one) => one && one.order > release.order) ?? null;
    before = release;
    releases.leave(up, installedIn(own, next));
    const found = unitsIn(up, own, to);
    const note = (trouble: string, at: Micros): void => {
      if (trouble !== "" && !found.troubles.has(trouble)) found.troubles.set(trouble, at);
    };
    for (const fact of own) if (fact.kind.startsWith("host.")) note(troubleOf(fact), fact.at);
    // A burst may go on across a reboot.
    for (const one of complaints)
      if (one.from <= to && one.to >= up.at) note(troubleOf(one.fact), Math.max(one.from, up.at));
    const isWhole =
      "startedIn" in up.data && !own.some(({ kind }) => kind === "journal.suppressed");
    return { up, to, release, isAssumed, left, isWhole, ...found };
  });
}

/** The version that a boot left for the next one; "" if no line names it, and null if it installed none. */
function installedIn(own: readonly LoggedFact[], next: LoggedFact | undefined): string | null {
  const last = own.findLast(
    ({ kind, data }) => kind === "update.failed" || data.status === "UPDATED_NEED_REBOOT",
  );
  if (last?.kind !== "update.status") return null;
  // update_engine reports zeros if the server's answer has no version.
  return (said(last, "version") || said(next, "staged")).replace(/^[0.]+$/, "");
}

function unitsIn(
  up: LoggedFact,
  own: readonly LoggedFact[],
  to: Micros,
): Pick<Boot, "units" | "late" | "ran" | "services"> & { readonly troubles: Map<string, Micros> } {
  const shutdown = own.find(({ kind }) => /^host\.(?:rebooting|powering-off)$/.test(kind));
  const started = up.at + numberOf(up.data, "startedIn");
  const units = groupBy(
    own.filter(({ kind }) => kind.startsWith("systemd.")),
    (fact) => said(fact, "unit"),
  );
  const [late, ran, services] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const troubles = new Map<string, Micros>();
  for (const [unit, all] of units) {
    if ("startedIn" in up.data && all[0].at > started) late.add(unit);
    const during = all.filter(({ index }) => shutdown === undefined || index < shutdown.index);
    const failures = during.filter((fact) => troubleOf(fact) !== "");
    const success = during.findLast((fact) => /^(?:in)?active$/.test(said(fact, "active")));
    const staysDown = (failures.at(-1)?.index ?? -1) > (success?.index ?? -1);
    if (failures[0] && (staysDown || failures.length >= FAILURES_MIN)) {
      troubles.set(unit, failures[0].at);
      continue;
    }
    const stop = all.findLast(({ data }) => data.active === "inactive");
    if (success ?? stop) ran.add(unit);
    const isEarly = all.some(({ data, at }) => data.sub === "running" && at <= started);
    if (isEarly && shutdown && stop && to - stop.at <= SHUTDOWN_MAX && unit.endsWith(".service"))
      services.add(unit);
  }
  return { units: new Set(units.keys()), late, ran, services, troubles };
}
