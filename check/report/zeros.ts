import { nameMatches } from "../../core/kernel/index.js";
import { counted, printable } from "../../core/view/index.js";
import { type Obstacle, obstacleTo, requestedGlobs } from "../../sim/faults/index.js";
import {
  howEnded,
  type Tested,
  type TestedEnding,
  type TestedFault,
  type TestedTransactions,
} from "../../sim/runs/index.js";
import {
  dependenciesOf,
  hasOnlyDeploy,
  REAL_ADDONS,
  type Scenario,
} from "../../sim/scenario/index.js";
import type { Tally } from "../search/index.js";
import { limited } from "./tested.js";

/** Something that no run of a check has tested. */
export interface Zero {
  /** Its name in `accept`. */
  readonly name: string;
  /** What was not tested, why, and what to change. */
  readonly text: string;
  /** Whether it leaves the check without a verdict. False if chance or the user's intent can explain it, so that it is only a warning. */
  readonly isOpen: boolean;
  /** Present if one run proves it, so that other seeds cannot make up for it. */
  readonly isProven?: true;
}

/** So many faults don't all miss by chance: for a target on one of three hosts, the odds are 1 in 3,000. */
const MISSES_MIN = 20;

const OBSTACLES: Readonly<Record<Obstacle, string>> = {
  quorum:
    "it would cost etcd its quorum, which the budget keeps; use three or more members, or a budget with keep: nothing",
  "hosts-at-once": "it affects more hosts than the budget allows; raise hosts_at_once",
  time: "it lasts longer than the time between the budget's from and until; shorten it, or allow more time",
  hosts: "the cluster has no hosts or links for it; add hosts",
};

/** Kinds of faults that were asked for and never struck. */
export function faultZeros({ subject: { scenario }, tested }: Tally): Zero[] {
  const isOptional = scenario.faults.kind === "budget" && scenario.faults.budget.optional === true;
  return tested.faults.flatMap((fault) => {
    const { kind: name, planned, struck } = fault;
    const idle = isOptional ? [] : unmatched(fault, scenario, tested);
    if (struck > 0 || idle.length > 0) return idle;
    const obstacle = planned === 0 ? obstacleTo(scenario, name) : null;
    if (obstacle === null) return isOptional ? [] : missed(fault, tested);
    // Nobody expects a partition of a single host.
    if (isOptional && obstacle === "hosts" && scenario.hosts.length === 1) return [];
    const text = `no ${name} fault can strike, because ${OBSTACLES[obstacle]}`;
    return { name, text, isOpen: !isOptional };
  });
}

/** Units and calls that a kind of fault names, and that no run had. */
function unmatched(
  { kind: name, struck, unknownUnits = [] }: TestedFault,
  scenario: Scenario,
  { runs, programs }: Tested,
): Zero[] {
  const calls = [...new Set(programs.flatMap(({ points = [] }) => points.map(({ name }) => name)))];
  const seen = limited(calls.map((call) => `"${call}"`)).join(", ") || "none";
  const reasons = [
    ...unknownUnits.map((unit) => `${unit}, because no host had such a unit; check its name`),
    ...requestedGlobs(scenario, name, "call")
      .filter((glob) => !calls.some((call) => mayMatch(glob, call)))
      .map((glob) => `"${glob}", because no program made such a call; they made ${seen}`),
  ];
  // One list of targets may serve several clusters, each of which has some of them.
  const isOpen = runs > 1 && struck === 0;
  return reasons.map((reason) => ({ name, text: `no ${name} fault can match ${reason}`, isOpen }));
}

/** False only if a glob matches no call of a point. Both can have wildcards, and then only their ends are compared. */
function mayMatch(glob: string, point: string): boolean {
  if (!point.includes("*")) return nameMatches(glob, point);
  const ends = (text: string): [string, string] => {
    const parts = text.split(/[*?[\]\\]/);
    return [parts[0] ?? "", parts.at(-1) ?? ""];
  };
  const [head, tail] = ends(glob);
  const [first, last] = ends(point);
  return (
    (head.startsWith(first) || first.startsWith(head)) &&
    (tail.endsWith(last) || last.endsWith(tail))
  );
}

const NOTHING_TO_DAMAGE =
  "it damages only a minority, so at least three servers must have written a file that matches; check its glob and its time";

function missed({ kind: name, wanted, planned }: TestedFault, { runs, faults }: Tested): Zero[] {
  // It misses for lack of servers or files, and seldom by chance.
  if (name === "damage-file" && planned > 0)
    return [
      { name, text: `no ${name} fault struck, because ${NOTHING_TO_DAMAGE}`, isOpen: runs > 1 },
    ];
  const isOpen = runs > 1 && (planned || wanted) >= MISSES_MIN;
  // A few seeds seldom have every kind, and the totals list those that are missing.
  if (!isOpen && planned === 0 && faults.some(({ struck }) => struck > 0)) return [];
  const why =
    planned > 0
      ? "none found its target; check its hosts, unit and time"
      : isOpen
        ? "other faults left no room in the budget; ask for fewer, or allow more time"
        : "no seed had one; run more seeds";
  return [{ name, text: `no ${name} fault struck, because ${why}`, isOpen }];
}

/** Says so if the timeline upgrades a program, but no host changed its version, or none changed it back. */
export function upgradeZeros({ subject: { scenario }, tested: { programs } }: Tally): Zero[] {
  const asked = scenario.timeline.flatMap(({ action }) =>
    action.kind === "upgrade-program" ? action : [],
  );
  if (hasOnlyDeploy(scenario))
    return [
      { name: "upgrades", text: "the drills of the upgrade need a write and a read", isOpen: true },
    ];
  if (asked.length === 0) return [];
  if (programs.every(({ upgrades }) => upgrades === undefined)) {
    const text =
      "no host was upgraded, because none started one version after the other; check that the hosts are up, and that the run is long enough";
    return [{ name: "upgrades", text, isOpen: true }];
  }
  const isTested = programs.some(({ rollbacks }) => rollbacks !== undefined);
  if (isTested || !asked.some(({ rollback }) => rollback)) return [];
  const text = "no host was rolled back; run more seeds, because only odd ones roll back";
  return [{ name: "rollbacks", text, isOpen: true }];
}

/** Programs that showed no sign of work. */
export function programZeros({ runs, programs, workload }: Tested): Zero[] {
  // The built-in client has seen them work.
  if (workload !== undefined) return [];
  const silent = programs.filter(
    ({ said, requests, hasAsserted }) => said + requests === 0 && !hasAsserted,
  );
  const idle = silent.filter(({ communicated }) => communicated === 0);
  // Beside a program that works, an idle one may be a standby.
  const isOpen = runs > 1 && idle.length === programs.length;
  return silent.flatMap(({ name, started, communicated, endings, upgrades }) => {
    const own = endings.filter(({ reason }) => reason === "exit" || reason === "error");
    const [usual] = own.sort((a, b) => b.count - a.count);
    const hasGivenUp = usual !== undefined && usual.detail !== "0" && 2 * usual.count > started;
    const advice = 'let it report its work by printing a line such as "say done"';
    const ended = usual === undefined ? "" : `, and ${endingText(usual, started)}`;
    if (communicated > 0) {
      // It may give up after reading its settings, or exit on purpose whenever a fault breaks its connection.
      const text = `${name} made no claim or write${ended}; ${advice}`;
      return hasGivenUp ? { name, text, isOpen: false } : [];
    }
    const fix = hasGivenUp
      ? "check its arguments and environment, which has none of your variables"
      : `${usual === undefined ? "" : "check that it calls its main function, and "}${advice}`;
    const text = `${name} never got to work: it made no claim and exchanged no data${ended}; ${fix}`;
    // A next version is no standby.
    return { name, text, isOpen: isOpen || hasGivenUp || upgrades !== undefined };
  });
}

/** Copies that fail at each start even without faults. Beside a living copy that may be a standby, and otherwise the setup is wrong. */
export function setupZeros({ subject: { scenario }, tested: { programs } }: Tally): Zero[] {
  return programs.flatMap(({ name, crashLoops = [] }): Zero[] => {
    const excused = [...(scenario.allowUntested ?? []), ...dependenciesOf(scenario)];
    const loops = crashLoops.filter(({ host }) => !excused.includes(host));
    const loop = loops.find(({ isTotal }) => isTotal) ?? loops[0];
    if (loop === undefined) return [];
    const { host, ending, isTotal } = loop;
    const where = name === host ? "" : ` on ${isTotal ? "all hosts" : host}`;
    const text = `${name} stayed down${where} even without faults: its last start ${howEnded(ending)}; check its arguments and environment`;
    return [{ name, text, isOpen: isTotal || scenario.procfile !== undefined, isProven: true }];
  });
}

/** Says so if faults struck, but only before or after all work of the programs. */
export function workZeros({ faults, programs }: Tested): Zero[] {
  const hasWorked = programs.some(
    ({ said, requests, communicated }) => said + requests + communicated > 0,
  );
  const hasStruck = faults.some(({ struck }) => struck > 0);
  if (!hasWorked || !hasStruck || programs.some(({ hasMetFault }) => hasMetFault)) return [];
  const text =
    "no fault met any work, because all claims and I/O of the programs came before the first fault or after the last; code takes no simulated time, so spread the work with timers, or move the faults";
  return [{ name: "work", text, isOpen: false }];
}

const DISK_ERRORS: Readonly<Record<string, string>> = {
  "disk-full": "ENOSPC",
  "disk-error": "EIO",
};

/** Faults of the disk that began, but during which no program wrote. */
export function diskZeros({ subject: { scenario }, tested: { faults, programs } }: Tally): Zero[] {
  const usesFiles = programs.some(({ points }) => points?.some(({ name }) => /^write /.test(name)));
  // Otherwise the faults are meant for the disks of etcd.
  if (programs.length === 0 || (!usesFiles && !scenario.withoutEtcd)) return [];
  return faults.flatMap(({ kind: name, struck }) => {
    const code = DISK_ERRORS[name];
    if (code === undefined || struck === 0) return [];
    if (programs.some(({ diskErrors }) => diskErrors?.includes(code))) return [];
    const text = `no write of a program met a ${name} fault; write more often, or make the faults longer`;
    return { name, text, isOpen: false };
  });
}

/** Says so if nothing could tell working programs from programs that merely run. */
export function verdictZeros({ subject: { scenario }, tested }: Tally): Zero[] {
  const { programs, properties, histories, workload } = tested;
  const hasJudge =
    properties.length > 0 ||
    scenario.expect.length > 0 ||
    histories !== null ||
    programs.some(({ hasAsserted }) => hasAsserted) ||
    workload !== undefined;
  // `programZeros` reports programs that do nothing at all.
  const hasTraffic = programs.some(({ requests, communicated }) => requests + communicated > 0);
  if (hasJudge || !hasTraffic || programs.some(({ said }) => said > 0)) return [];
  const text =
    "only crashes were looked for, because there is no property and no program made a claim; add a property, or let the built-in client judge with --ports, --write and --read";
  return [{ name: "properties", text, isOpen: false }];
}

/** The assertions of programs that must be true in some run, and were in none. A longer check may reach them, so they only warn. */
export function assertionZeros({ runs, assertions = [], unreadAssertion }: Tested): Zero[] {
  const when = runs === 1 ? "the run" : `any of ${runs} runs`;
  const zeros = assertions
    .filter(({ type, satisfied }) => satisfied === 0 && !type.endsWith("Unreachable"))
    .map(({ type, message, place }) => ({
      name: message,
      text: `${type} "${message}"${place && ` at ${place}`} was never ${type === "Sometimes" ? "true" : "reached"} in ${when}`,
      isOpen: false,
    }));
  if (unreadAssertion === undefined) return zeros;
  const text = `an assertion was not judged, because it is not valid JSON or has no known type: ${unreadAssertion}`;
  return [{ name: "assertions", text, isOpen: true }, ...zeros];
}

/** Runs in which the built-in client could not tell whether all writes were kept. */
export function workloadZeros({ runs, workload }: Tested): Zero[] {
  if (workload === undefined || workload.onlyReads) return [];
  const { audited, unclear, limit, commands } = workload;
  const why =
    limit ?? "no write was confirmed, reads got no clear reply, or the faults ended too late";
  const doubt = `${unclear}, and that write is gone. It does not count as lost, because no write with such a reply was read back`;
  const text = `in ${runs - audited} of ${counted(runs, "run")} a loss could not be ruled out, because ${why}`;
  return [
    ...(audited === runs ? [] : [{ name: "writes", text, isOpen: audited === 0 }]),
    ...(unclear === undefined ? [] : [{ name: "replies", text: doubt, isOpen: true }]),
    ...(commands?.succeeded === 0
      ? [
          {
            name: "operate",
            text: `no call of operate succeeded, of ${commands.calls}; the first failed with "${commands.error}"`,
            isOpen: true,
          },
        ]
      : []),
    ...(workload.transactions ? transactionZeros(workload.transactions, runs) : []),
  ];
}

function transactionZeros(counts: TestedTransactions, runs: number): Zero[] {
  const { committed, aborted, servers, committers, audited, error } = counts;
  const why = error === "" ? "" : `; transact threw ${printable(error)}`;
  const name = "transactions";
  if (committed === 0)
    return [{ name, text: `no transaction committed, and ${aborted} aborted${why}`, isOpen: true }];
  const unused = servers.filter((host) => !committers.includes(host));
  const unread = `in ${runs - audited} of ${counted(runs, "run")} a lost commit could not be ruled out, because not all lists were read after the faults`;
  return [
    ...unused.map((host) => ({
      name,
      text: `no transaction committed at ${host}, so its isolation is not tested${why}`,
      isOpen: true,
    })),
    ...(audited >= runs ? [] : [{ name, text: unread, isOpen: audited === 0 }]),
  ];
}

/** Servers that ran beside the service, so that a pass says little about them. A spare may do so on purpose. */
export function serverZeros({ runs, workload }: Tested, drilled: readonly string[] = []): Zero[] {
  // A dependency joins no cluster, and the rows of its drills say whether the requests use it.
  const servers = (workload?.idle ?? []).filter(({ host }) => !drilled.includes(host));
  return servers.map(({ host: name, evidence, runs: idleRuns, inFirstRun }) => {
    const share = runs === 1 ? "the run" : `${idleRuns} of ${counted(runs, "run")}`;
    const when = [
      ...(inFirstRun ? ["in the first run, without faults"] : []),
      ...(idleRuns > 0 ? [`at the end of ${share}`] : []),
    ].join(", nor ");
    const advice =
      'check its addresses, and that it retries its join or starts late enough ("sleep 4 &&" in a Procfile)';
    const text = `${name} took no part ${when}: it showed no new write (${printable(evidence)}), and exchanged no data with the servers that did; ${advice}`;
    return { name, text, isOpen: false };
  });
}

/** The addons of Node that only compute. Any other addon is stopped, which leaves its run without a verdict. */
export function addonZeros({ tested, subject: { scenario } }: Tally): Zero[] {
  if (scenario.allowUntested?.includes(REAL_ADDONS)) return [];
  return tested.programs.flatMap(({ name, addons = [], fileAddons = [] }) =>
    addons
      .filter((addon) => !fileAddons.includes(addon))
      .map((addon) => ({
        name: "computing-addons",
        text: `${name} loaded the addon ${addon}, whose own calls are not simulated; --native tests it too`,
        isOpen: false,
      })),
  );
}

function endingText(ending: TestedEnding, started: number): string {
  return `${ending.count} of ${counted(started, "process", "processes")} ${howEnded(ending)}`;
}

/** Says so if the clients' histories show nothing about linearizability. */
export function historyZeros({
  subject: { scenario },
  tested: { runs, histories, properties },
}: Tally): Zero[] {
  if (histories === null) return [];
  const { decided, undecided, succeeded, reads } = histories;
  const zero = (text: string, isOpen: boolean) => [{ name: "histories", text, isOpen }];
  if (decided === 0 && undecided > 0) {
    const advice = "use fewer clients or more keys";
    return zero(`no client history was decided within the search limit; ${advice}`, runs > 1);
  }
  const roles = new Set(scenario.clients.map(({ does }) => does.kind));
  if (!roles.has("requests")) return [];
  if (succeeded === 0) {
    const advice = "set their from and until to a time at which etcd is up";
    return zero(`no request of the clients succeeded; ${advice}`, runs > 1);
  }
  // Writes are often only the load for something else that is checked.
  const isLoad =
    roles.has("watches") ||
    properties.length > 0 ||
    scenario.expect.some(({ kind }) => kind !== "invariant");
  if (reads > 0 || isLoad) return [];
  return zero("the clients read nothing, so no stale read could show; add get to their mix", false);
}
