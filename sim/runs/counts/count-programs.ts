import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import {
  type FactFields,
  typedFact,
  type VersionChange,
  Versions,
} from "../../../core/view/index.js";
import type { ClaimSite } from "../../faults/index.js";
import { IO_AT_LOAD, REFUSED, UNCALLED_EXPORT } from "../../simulation/index.js";
import { addCalls, addCrashLoops, addEndings, addPoints, addSpins } from "./add-tested.js";
import { CrashLoops } from "./crash-loops.js";
import { Excuses } from "./excuses.js";
import type { TestedEnding, TestedProgram } from "./tested.js";

type Counts = { -readonly [Field in keyof TestedProgram]: TestedProgram[Field] };

/** Longest error or printed line that is kept. */
const TEXT_MAX = 300;

/** Counts what the processes of users' programs do in one run, and how they end. */
export class ProgramCounter {
  /** The claims with the traced word. */
  readonly traced: ClaimSite[] = [];
  readonly #tracedWord: string | undefined;
  /** The claims whose word differs from the one before. */
  readonly #words: { readonly at: Micros; readonly word: string }[] = [];
  readonly #seed: number;
  readonly #programs = new Map<string, Counts>();
  readonly #versions = new Versions();
  /** The latest process of each unit of each host. */
  readonly #processes = new Map<
    string,
    {
      readonly program: Counts;
      readonly isChange: boolean;
      lastLine: string;
      hasWorked: boolean;
      refusal?: string | undefined;
    }
  >();
  readonly #loops = new CrashLoops();
  readonly #excuses = new Excuses();
  /** How many faults had ended when each program first worked. */
  readonly #endedBeforeWork = new Map<Counts, number>();
  readonly #faults = { begun: 0, ended: 0 };
  #lastFaultEnd: Micros = 0;
  /** The first call that only the native engine could have served. */
  beyondEngine: { readonly host: string; readonly what: string } | undefined;

  constructor(seed: number, tracedWord?: string) {
    this.#tracedWord = tracedWord;
    this.#seed = seed;
  }

  get counts(): readonly TestedProgram[] {
    return [...this.#programs.values()];
  }

  /** Judges the end of a complete run. @param spared - hosts whose loops do not count, and so must not stand for equal loops of others */
  finish(at: Micros, spared: readonly string[] = []): void {
    // A fault that lasts may explain any failure.
    if (this.#faults.begun > this.#faults.ended) return;
    for (const program of this.#programs.values()) {
      const loops = this.#loops
        .of(program.name, this.#lastFaultEnd, at)
        .filter(({ host }) => !this.#excuses.has(host) && !spared.includes(host));
      if (loops.length > 0) program.crashLoops = addCrashLoops([], loops);
    }
  }

  /** Takes the next record. */
  record(record: LogRecord): void {
    const { at, host } = record;
    if (record.kind === "fault.begin") this.#faults.begun++;
    if (record.kind === "fault.end") {
      this.#faults.ended++;
      this.#lastFaultEnd = at;
    }
    if (!record.kind.startsWith("program.")) return;
    this.#excuses.record(record);
    const { kind, fields } = typedFact(record);
    const key = `${host} ${"unit" in fields ? fields.unit : ""}`;
    if (kind === "program.started") {
      this.#loops.started(key, host, fields.module, at);
      this.#start(key, fields.module, this.#versions.started(host, fields));
    }
    if (kind === "program.confirmed") {
      for (const [each, server] of this.#processes)
        server.hasWorked ||= each.startsWith(`${fields.server} `);
    }
    const process = this.#processes.get(key);
    if (process === undefined) return;
    const { program, lastLine, hasWorked } = process;
    switch (kind) {
      case "program.started":
        if (/^(?:ba)?sh$/.test(program.name))
          program.shellHosts = addCalls(program.shellHosts, [host]);
        return;
      case "program.upgraded":
        // Both versions may have the same interpreter, so that its start has not shown the change.
        if (!process.isChange) countChange(program, fields.isRollback);
        return;
      case "program.said":
        program.said++;
        process.hasWorked = true;
        this.#noteWork(program);
        this.#noteClaim(fields.what, { at, host, unit: fields.unit });
        return;
      case "program.asserted":
        if (fields.outcome !== "declared") program.hasAsserted = true;
        return;
      case "program.wrote":
      case "program.read":
      case "program.watching":
      case "program.request":
        program.requests++;
        process.hasWorked = true;
        this.#noteWork(program);
        return;
      case "program.printed":
        noteWarning(program, fields.text);
        process.refusal ??= refusalIn(fields.text, program);
        process.lastLine = fields.text.trim() || lastLine;
        return;
      case "program.file-inherited":
        program.realFiles = addCalls(program.realFiles, [fields.file]);
        return;
      case "program.muted":
        program.outputLimit = fields.limit;
        return;
      case "program.randomized":
        program.hasRandomAddresses = true;
        return;
      case "program.cpu":
        if (fields.isExperimental) program.experimentalCpu = fields.name;
        if (fields.hasRealCounter) program.hasRealCounter = true;
        return;
      case "program.spun":
        program.spins = addSpins(program.spins, [fields.place]);
        return;
      case "program.lacked":
        if (fields.needsNative) this.beyondEngine ??= { host, what: fields.what };
        else program.lacked = addCalls(program.lacked, [fields.what]);
        return;
      case "program.addon": {
        const file = [fields.file];
        program.addons = addCalls(program.addons, file);
        if (fields.hasFiles) program.fileAddons = addCalls(program.fileAddons, file);
        if (fields.isStopped) program.stoppedAddons = addCalls(program.stoppedAddons, file);
        return;
      }
      case "program.file-failed":
        program.diskErrors = addCalls(program.diskErrors, [fields.code]);
        return;
      case "program.struck":
        this.#noteWork(program);
        program.points = addPoints(program.points, [{ name: fields.point, struck: 1 }]);
        return;
      case "program.ended": {
        const ending = endingOf(fields, this.#seed, lastLine);
        program.endings = addEndings(program.endings, [ending]);
        const what = refusalIn(ending.error, program) ?? process.refusal;
        if (what !== undefined && Number(fields.code) > 0) this.beyondEngine ??= { host, what };
        this.#loops.ended(key, ending, at, { hasWorked, isAfterFault: this.#faults.begun > 0 });
      }
    }
  }

  /** Counts a process that has exchanged data with a peer. */
  communicated(host: string, unit: string): void {
    const process = this.#processes.get(`${host} ${unit}`);
    if (process !== undefined) process.program.communicated++;
  }

  /** Notes a point of I/O at which a fault could strike. */
  reachedPoint(host: string, unit: string, name: string): void {
    const program = this.#processes.get(`${host} ${unit}`)?.program;
    if (program === undefined) return;
    this.#noteWork(program);
    program.points = addPoints(program.points, [{ name, struck: 0 }]);
  }

  /** The word of the last claim up to a time; null if there was none. */
  lastWordBy(time: Micros): string | null {
    return this.#words.findLast(({ at }) => at <= time)?.word ?? null;
  }

  #noteWork(program: Counts): void {
    const missed = this.#endedBeforeWork.getOrInsert(program, this.#faults.ended);
    if (this.#faults.begun > missed) program.hasMetFault = true;
  }

  #noteClaim(word: string, site: ClaimSite): void {
    if (word !== this.#words.at(-1)?.word) this.#words.push({ at: site.at, word });
    if (word === this.#tracedWord) this.traced.push(site);
  }

  #start(key: string, name: string, change: VersionChange | null): void {
    const program = this.#programs.getOrInsert(name, {
      name,
      started: 0,
      said: 0,
      requests: 0,
      communicated: 0,
      endings: [],
    });
    program.started++;
    if (change !== null) countChange(program, change.isRollback);
    this.#processes.set(key, {
      program,
      lastLine: "",
      hasWorked: false,
      isChange: change !== null,
    });
  }
}

/** The runtime prints its warnings as lines of the process. */
function noteWarning(program: Counts, line: string): void {
  if (line === UNCALLED_EXPORT) program.hasUncalledExport = true;
  if (line.startsWith(REFUSED))
    program.refused = addCalls(program.refused, [shortened(line.slice(REFUSED.length))]);
  if (!line.startsWith(IO_AT_LOAD)) return;
  program.ioAtLoad = addCalls(program.ioAtLoad, [shortened(line.slice(IO_AT_LOAD.length))]);
}

/** The call whose error a text quotes. A call that is refused while a package loads fails no run, but its error may end the process. */
function refusalIn(text: string, { ioAtLoad = [] }: Counts): string | undefined {
  // No engine reaches an address outside of the simulation.
  return ioAtLoad.find(
    (call) =>
      !call.startsWith("the address") &&
      text.includes(`${call.replace(/ at .*/, "")} is not simulated`),
  );
}

function endingOf(
  fields: FactFields<"program.ended">,
  seed: number,
  lastLine: string,
): TestedEnding {
  // The fact has an error as one text: `TypeError: x is not a function (app.mjs:6)`.
  const { reason, error: text } = fields;
  const [suffix = "", place = ""] = / \(([^()\n]+:\d+)\)$/.exec(text) ?? [];
  const errorClass = /^\w+(?=:)/.exec(text)?.[0];
  return {
    reason,
    detail: reason === "exit" ? String(fields.code) : (errorClass ?? fields.signal),
    place,
    count: 1,
    seed,
    error: shortened(text.slice(0, text.length - suffix.length)) + suffix,
    lastLine: shortened(lastLine),
  };
}

function shortened(text: string): string {
  const line = text.replace(/\s+/g, " ").trim();
  return line.length <= TEXT_MAX ? line : `${line.slice(0, TEXT_MAX)}…`;
}

function countChange(
  program: { upgrades?: number; rollbacks?: number },
  isRollback: boolean,
): void {
  const count = isRollback ? "rollbacks" : "upgrades";
  program[count] = (program[count] ?? 0) + 1;
}
