import { join } from "node:path";
import { type Property, PropertyMistake } from "../../../adapters/cluster/index.js";
import { counted, RealRun, storyOf } from "../../../adapters/exec/index.js";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { formatDuration, printable } from "../../../core/view/index.js";
import { withVerdict } from "../../../viz/incident/index.js";
import { loadProperties } from "../../flags/properties.js";
import { openScenario } from "../../flags/scenario.js";
import { EXIT } from "../../terminal/exit.js";
import { Interruption, interruptedLine } from "../../terminal/interruption.js";
import { commandLine } from "../../terminal/invocation.js";
import type { CheckFlags } from "./flags.js";
import { saveInFolders, writeLog } from "./out.js";
import { progressLine } from "./report.js";
import { changesOf, choiceOf } from "./subjects.js";

/** Time of a check without `--for` and `--seeds`. */
const TIME: Micros = 120 * SECOND;

/** Length of a run, unless leases are long or the time is short. */
const RUN: Micros = 60 * SECOND;

/** A run is at least so many times as long as a lease, so that several faults can outlast one. */
const LEASES_IN_A_RUN = 6;

/** Longer leases, such as those of cached values, do not lengthen a run. */
const TTL_MAX: Micros = 120 * SECOND;

/** The options of `check --exec`. */
export interface ExecFlags extends CheckFlags {
  readonly exec: string;
  readonly properties: string;
}

/** Sums over the runs so far. */
class Totals {
  runs = 0;
  time: Micros = 0;
  claims = 0;
  faults = 0;
  longestFault: Micros = 0;
  readonly exits: string[] = [];
  readonly reached = new Set<Property>();
  readonly ttls = new Set<Micros>();

  add({ elapsed, claims, faults, copies, monitor }: RealRun): void {
    this.runs++;
    this.time += elapsed;
    this.claims += claims;
    this.faults += faults?.count ?? 0;
    this.longestFault = Math.max(this.longestFault, faults?.longest ?? 0);
    this.exits.push(...copies.flatMap(({ exits }) => exits));
    for (const property of monitor.reached) this.reached.add(property);
  }
}

/** `orrery check [SCENARIO] --exec COMMAND --properties FILE`: one run for each seed, until one fails or the time is up. */
export async function checkCommandLine(path: string | undefined, flags: ExecFlags): Promise<void> {
  const scenario = await openScenario(path ?? "serve-three", flags);
  const properties = await loadProperties(flags.properties);
  const { exec: command, seeds = Number.POSITIVE_INFINITY } = flags;
  const interruption = new Interruption();
  const { signal } = interruption;
  const show = progressLine(flags);
  const totals = new Totals();
  let left = flags.for ?? (flags.seeds === undefined ? TIME : Number.POSITIVE_INFINITY);
  let run: RealRun;
  let seed = flags.from - 1;
  do {
    const length = lengthOfRun(left, totals.ttls);
    left -= length;
    seed++;
    const onTick = ({ elapsed, claims, faults }: RealRun) =>
      show(
        `seed ${seed}: ${Math.floor(elapsed / SECOND)} of ${Math.round(length / SECOND)} s, ${claims} claims, ${faults?.count} faults`,
      );
    const options = { command, scenario, properties, seed, length, signal, onTick };
    run = await RealRun.carryOut({ ...options, ttls: totals.ttls }).catch(refuseMistake);
    totals.add(run);
  } while (left > 0 && totals.runs < seeds && !signal.aborted && isClean(run));
  show("");

  const { broken } = run.monitor;
  const refusal = run.refusal ?? (signal.aborted ? null : whyUseless(run));
  const violated = refusal === null ? broken : null;
  const isComplete = refusal === null && violated === null && !signal.aborted;
  const untested = isComplete ? untestedIn(totals, properties) : [];
  const log = flags.out === undefined ? null : saveLog(run, join(flags.out, "failure.orlog"));
  const reproduce = violated === null ? null : againOf(path, flags, seed);
  const { runs, claims, faults } = totals;
  interruption.finish(violated !== null || untested.length > 0);
  if (refusal !== null) {
    console.error(`nothing was checked: ${refusal}`);
    process.exitCode = EXIT.badInput;
  } else if (flags.json === true) {
    const result = {
      interrupted: signal.aborted,
      runs,
      claims,
      faults,
      violated: violated === null ? null : { seed, ...violated },
      untested,
      notes: notesOn(totals),
      reproduce,
      log,
    };
    console.log(JSON.stringify(result, null, 2));
  } else {
    const verdict =
      violated !== null
        ? "1 failed"
        : isComplete && untested.length === 0
          ? "0 failed"
          : "no verdict";
    const lines = [
      ...(violated === null ? [] : [...storyOf(run, violated, seed), ""]),
      ...(signal.aborted ? [interruptedLine(runs - 1)] : []),
      `${printable(command)}: ${counted(runs, "run")} in ${formatDuration(totals.time)}, ${counted(faults, "fault")}, ${counted(claims, "claim")}, ${verdict}`,
      ...[...untested, ...(violated === null ? notesOn(totals) : [])].map((line) => `  ${line}`),
      ...(reproduce === null
        ? []
        : [
            "",
            "Real processes do not repeat exactly. The same seed tries the same faults, and may need several runs:",
            `  ${reproduce}`,
          ]),
      ...(log === null ? [] : ["", "The log of the last run:", `  ${commandLine("replay", log)}`]),
    ];
    console.log(lines.join("\n"));
  }
}

/** The time that is left is divided into runs of equal length. */
function lengthOfRun(left: Micros, ttls: ReadonlySet<Micros>): Micros {
  const ttl = Math.max(0, ...[...ttls].filter((each) => each <= TTL_MAX));
  const wanted = Math.max(RUN, LEASES_IN_A_RUN * ttl);
  return Number.isFinite(left) ? Math.ceil(left / Math.max(1, Math.floor(left / wanted))) : wanted;
}

function isClean(run: RealRun): boolean {
  return run.monitor.broken === null && run.refusal === null && whyUseless(run) === null;
}

/** Says why a run says nothing about the program; null if it does. */
function whyUseless({ claims, copies, monitor }: RealRun): string | null {
  const [first] = copies;
  const printed = (first?.lastLines ?? []).map((line) => `\n  ${first?.name}: ${printable(line)}`);
  if (claims === 0 && copies.every(({ exits }) => exits.length > 0)) {
    return `the command ended with ${first?.exits.at(-1)} before it said anything${printed.join("")}`;
  }
  if (monitor.broken !== null) return null;
  if (claims === 0) {
    return `no copy said anything. Print lines such as "say issued 7" to standard output, and flush them.${printed.join("")}`;
  }
  return copies.every(({ line }) => line.connections === 0)
    ? `no copy connected to the cluster. Take its addresses from ETCD_ENDPOINTS.${printed.join("")}`
    : null;
}

function untestedIn({ faults, reached }: Totals, properties: readonly Property[]): string[] {
  return [
    ...(faults === 0 ? ["the time was too short for a fault; raise --for"] : []),
    ...properties
      .filter((each) => each.kind === "sometimes" && !reached.has(each))
      .map(({ name }) => `"${name}" was never true`),
  ];
}

function notesOn({ ttls, longestFault, exits }: Totals): string[] {
  const ttl = Math.max(0, ...ttls);
  return [
    ...(ttl === 0 || ttl < longestFault
      ? []
      : [`not tested: no pause or cut outlasted a lease of ${formatDuration(ttl)}`]),
    ...(exits.length === 0
      ? []
      : [`copies ended by themselves ${exits.length} times, last with ${exits.at(-1)}`]),
  ];
}

function againOf(path: string | undefined, flags: ExecFlags, seed: number): string {
  return commandLine(
    "check",
    ...(path === undefined ? [] : [path]),
    "--exec",
    flags.exec,
    "--properties",
    flags.properties,
    "--from",
    String(seed),
    ...choiceOf(flags),
    ...changesOf(flags),
  );
}

/** Returns the path, or null if the log cannot be saved, which is reported after the result. */
function saveLog({ header: plain, records, monitor }: RealRun, path: string): string | null {
  const header = monitor.broken === null ? plain : withVerdict(plain, monitor.broken);
  const content = (write: (bytes: Uint8Array) => void) =>
    writeLog(path, header, write, (add) => records.forEach(add));
  return saveInFolders([{ path, kind: "file", content }]) ? path : null;
}

function refuseMistake(error: unknown): never {
  if (!(error instanceof PropertyMistake)) throw error;
  console.error(error.message);
  process.exit(EXIT.badInput);
}
