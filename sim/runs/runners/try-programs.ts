import { programNames } from "../../../core/host/index.js";
import {
  createHash,
  hashHex,
  hashText,
  type LogRecord,
  type Micros,
  SECOND,
} from "../../../core/kernel/index.js";
import {
  describe,
  factFields,
  formatTime,
  printable,
  typedFact,
} from "../../../core/view/index.js";
import { imageOfProgram, NO_FAULTS, runsGoTests, type Scenario } from "../../scenario/index.js";
import { strideOf } from "../../simulation/index.js";
import type { ProgramDoubts } from "../counts/tested.js";
import type { RunVerdict } from "../judges/judge.js";
import { createSimulation, type RepeatedRun, type RunOrigin } from "../run.js";
import { tryDaemons } from "./try-daemons.js";
import { factsFromThread, type KeptFacts } from "./whole-run.js";

function factsOf(origin: RepeatedRun, onProgress: () => void): LogRecord[] {
  const known = factsFromThread(origin, onProgress).facts;
  if (known !== undefined) return known;
  const facts: LogRecord[] = [];
  const record = (each: LogRecord) => void (each.type === "fact" && facts.push(each));
  const simulation = createSimulation(origin, { record });
  while (simulation.advance(simulation.at + strideOf(origin.scenario, simulation.at, SECOND)))
    onProgress();
  return facts;
}

function lineOf(fact: LogRecord | undefined): string {
  if (fact === undefined) return "nothing more";
  const { at, host, kind, data } = fact;
  return `${formatTime(at)}  ${host}  ${kind} ${describe(kind, data)}`;
}

/** With the microseconds and all data, for two facts whose usual lines are the same. */
function exactLineOf(fact: LogRecord | undefined): string {
  if (fact === undefined) return lineOf(fact);
  const { at, host, kind, data } = fact;
  const micros = String(at % 1000).padStart(3, "0");
  return `${formatTime(at)}${micros}  ${host}  ${kind} ${printable(JSON.stringify(data))}`;
}

const key = (fact?: LogRecord): string =>
  JSON.stringify([fact?.at, fact?.host, fact?.kind, fact?.data]);

/** Equal for two runs between which `tryPrograms` would find no difference. */
export function hashOfFacts(facts: readonly LogRecord[]): string {
  const hash = createHash();
  for (const fact of facts) hashText(hash, key(fact));
  return hashHex(hash);
}

/** Covers the facts before a time. @param callHashes - of the system calls before that time */
export function hashOfBeginning(
  facts: readonly LogRecord[],
  callHashes: readonly number[],
  before: Micros,
): string {
  const hash = createHash();
  hashText(hash, callHashes.join());
  return hashHex(hash) + hashOfFacts(facts.filter(({ at }) => at < before));
}

/** Executes only the beginning of a run, for a caller that judges the run in its own thread. */
export function hashedBeginning(
  origin: RunOrigin,
  onProgress: () => void,
  before: Micros,
): Pick<RunVerdict, "beginningHash"> {
  const { facts, callHashes = [] } = factsFromThread(origin, onProgress, { endedAt: before - 1 });
  return facts === undefined ? {} : { beginningHash: hashOfBeginning(facts, callHashes, before) };
}

/** Says where two runs first differ. Null if they do not. */
export function differenceOf(seed: number, first: LogRecord[], second: LogRecord[]): string | null {
  const longer = first.length < second.length ? second : first;
  const index = longer.findIndex((_, i) => key(first[i]) !== key(second[i]));
  if (index < 0) return null;
  const show = lineOf(first[index]) === lineOf(second[index]) ? exactLineOf : lineOf;
  return [
    `The program is not deterministic: two runs of seed ${seed} differ, first in this fact.`,
    `  first run:   ${show(first[index])}`,
    `  second run:  ${show(second[index])}`,
    "Look for a value that outlives a process: in a shared package such as etcd3, in an ES module that is loaded by require(), or in a real file.",
    "Keys and primes that node:crypto generates don't follow the seed either. Load fixed ones from a file.",
  ].join("\n");
}

function differenceInCalls(seed: number, call: string): string {
  return [
    `The program is not deterministic: two runs of seed ${seed} differ, first in this system call.`,
    `  ${printable(call)}`,
    "Look for the instructions rdrand and rdseed, which nothing can trap, or for a real file that has changed.",
    "With ORRERY_NATIVE_TRACE=FILE and --workers 1, that file gets all calls of both runs.",
  ].join("\n");
}

/** Whether a check runs the first seed of a scenario twice. */
export const hasOwnCode = (scenario: Scenario): boolean =>
  scenario.programs !== undefined || scenario.plugins !== undefined;

/** Returns the error that ended a process of the module last, if none of its processes said anything or exited well. */
function onlyCrash(facts: readonly LogRecord[], module: string): string | null {
  const units = new Set<string>();
  let error: string | null = null;
  for (const { kind, fields } of facts.map(typedFact)) {
    if (kind === "program.started" && fields.module === module) units.add(fields.unit);
    if (!("unit" in fields && units.has(String(fields.unit)))) continue;
    if (kind === "program.said" || (kind === "program.ended" && fields.code === 0)) return null;
    // Many programs throw after a false assertion, which is the better verdict.
    if (kind === "program.asserted" && fields.outcome === "violated") return null;
    if (kind === "program.ended" && fields.reason === "error") error = fields.error;
  }
  return error;
}

/**
 * Runs one seed twice, to see that the scenario's programs run at all, and that they or its daemons repeat. Returns null if they do.
 *
 * @param onProgress - called after each simulated second
 * @param first - the first run, if the caller has made it
 */
export function tryPrograms(
  origin: RunOrigin,
  onProgress = () => {},
  first?: KeptFacts,
): ProgramDoubts | null {
  const { programs } = origin.scenario;
  if (programs === undefined)
    return hasOwnCode(origin.scenario) ? tryDaemons(origin, onProgress) : null;
  const known = first ?? factsFromThread(origin, onProgress);
  const facts = known.facts ?? factsOf(origin, onProgress);
  // Where a spin is noticed depends on the machine, and the run has no verdict anyway.
  if (facts.some(({ kind }) => kind === "program.spun")) return null;
  // The repeat is not judged, because a property may remember the first run. So it goes on after a failure.
  const repeated = { ...origin, lastsUntil: first?.endedAt };
  const repeat = factsFromThread(repeated, onProgress, known);
  const again = (repeat.facts ?? factsOf(repeated, onProgress)).filter(
    ({ at }, i) => i < facts.length || at < (first?.endedAt ?? Infinity),
  );
  const difference =
    repeat.differentCall === undefined
      ? differenceOf(origin.seed, facts, again)
      : differenceInCalls(origin.seed, repeat.differentCall);
  // Servers and tests make no claims, and have judges of their own.
  const untried =
    origin.scenario.workload === undefined && !runsGoTests(origin.scenario) ? programs : [];
  // What prepares a database is no unit, and most runs begin after it.
  const steps = origin.scenario.procfile?.starts?.flatMap((start) => start.steps) ?? [];
  const untested = programNames(untried.map(({ module }) => module)).flatMap((module, i) => {
    if (steps.some(({ command }) => command?.module === untried[i]?.module)) return [];
    const starts = ({ kind, data }: LogRecord) =>
      kind === "program.started" && factFields(kind, data).module === module;
    if (facts.some(starts) && onlyCrash(facts, module) === null) return [];
    const calm = factsOf({ ...origin, plan: NO_FAULTS }, onProgress);
    if (!calm.some(starts)) {
      const image = imageOfProgram(origin.scenario, module);
      if (image !== undefined)
        return `no unit ran ${image}; start it with docker run, podman run or a quadlet`;
      return `no unit ran ${module}; start one with ExecStart=/usr/bin/node /opt/${module}`;
    }
    const error = onlyCrash(calm, module);
    return error === null ? [] : `${module} crashes even without faults: ${printable(error)}`;
  });
  return difference === null && untested.length === 0 ? null : { difference, untested };
}
