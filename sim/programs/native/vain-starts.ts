/**
 * Spares a run the starts of a server that exits while its database is down, as Spring Boot does. A start takes no simulated time, so an
 * outage of 40 s would pay for twenty. Two starts in a row must have failed alike, with nothing but refused connections, and the second
 * must have met no file that either has changed. A further start then has the same input, except for the time and chance. That is milder
 * than Linux for a failure that depends on those.
 */
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import { LastWords } from "../../runs/index.js";
import type { Fault } from "../../scenario/index.js";
import type { FileNode } from "../files/index.js";
import type { SimulatedProcess } from "../runtime/index.js";
import { type Failure, failAgain } from "./failed-starts.js";

/** One start of a line, with the steps before its server. */
interface Start {
  readonly at: Micros;
  readonly beganMs: number;
  /** The latest step, or the server. */
  process: SimulatedProcess;
  words: LastWords;
  /** The connections that it has made, tried or taken. */
  contacts: number;
  /** A host for each connection that was refused. */
  readonly refusers: string[];
  /** The files that it has come across and has not created. */
  readonly files: Set<FileNode>;
  /** Present once it has failed. Equal failures have the same key. */
  failure?: Failure & { readonly key: string };
  /** Whether it has depended on a file that it or the start before it has changed. */
  remembers?: boolean;
}

/** A JVM removes the files with which dead JVMs have shown their counters. */
const OF_DEAD_JVM = "/hsperfdata_";

/** Tomcat leaves a new folder in /tmp at each start, so a folder counts only if it is new or gone. */
function hasChanged(
  { isDirectory, nlink, times }: FileNode,
  fromMs: number,
  toMs: number,
): boolean {
  const ms = isDirectory ? times.birthtime : times.ctime;
  return nlink === 0 || (fromMs <= ms && ms <= toMs);
}

/** The nodes whose servers are down for all of this time. Empty if any fault begins or ends in it, or may change how a start goes. */
export function downThroughout(faults: readonly Fault[], from: Micros, to: Micros): number[] {
  const active = faults.filter(({ at, duration }) => at <= to && from < at + duration);
  const isSteady = ({ kind, at, duration }: Fault): boolean =>
    (kind === "kill-process" || kind === "slow-start") && at <= from && to < at + duration;
  return active.every(isSteady)
    ? active.flatMap((fault) => (fault.kind === "kill-process" ? fault.host : []))
    : [];
}

export class VainStarts {
  #present: Start | undefined;
  /** The latest two that were executed, if they have failed with nothing but refused connections. */
  #failed: readonly Start[] = [];

  metPeer(): void {
    if (this.#present !== undefined) this.#present.contacts++;
  }

  sawFile(node: FileNode, path: string): void {
    const start = this.#present;
    if (start === undefined || this.#failed.length === 0 || path.includes(OF_DEAD_JVM)) return;
    if (node.real !== null || node.times.birthtime < start.beganMs) start.files.add(node);
  }

  /** Takes a fact of its host. */
  fact({ kind, data }: LogRecord): void {
    const [start, fields] = [this.#present, fieldsOf(data)];
    if (kind === "host.down") [this.#present, this.#failed] = [undefined, []];
    if (start === undefined) return;
    if (kind === "program.printed") start.words.add(textOf(fields, "text"));
    if (kind === "program.disconnected" && fields.why === "refused")
      start.refusers.push(textOf(fields, "peer"));
    if (kind === "program.ended") this.#ended(start, fields.reason === "exit" ? fields.code : 0);
  }

  #ended(start: Start, code: unknown): void {
    const { process, words, refusers, contacts, files } = start;
    const before = this.#failed.at(-1);
    const isVain = code !== 0 && contacts === refusers.length;
    const key = JSON.stringify([process.argv, code, refusers, words.last.replace(/\d+/g, "")]);
    const ending = { reason: "exit", code: Number(code) } as const;
    start.failure = { key, ending, words, took: process.uptime };
    start.remembers = [...files].some((node) =>
      hasChanged(node, before?.beganMs ?? 0, process.wallMs),
    );
    files.clear();
    this.#present = undefined;
    this.#failed = isVain ? [...this.#failed.slice(-1), start] : [];
  }

  /** Lets a process fail as those before it have, if that is due. Returns false if the caller must execute it. */
  repeatFor(process: SimulatedProcess): boolean {
    const failure = this.#failureDueFor(process);
    if (failure !== undefined) {
      this.#present = undefined;
      failAgain(process, failure, this.#failed.length);
      return true;
    }
    this.#present = {
      at: process.run.at,
      beganMs: process.wallMs,
      contacts: 0,
      refusers: [],
      files: new Set(),
      ...this.#present,
      process,
      words: new LastWords(),
    };
    return false;
  }

  #failureDueFor({ argv, node, run: { simulation, at } }: SimulatedProcess): Failure | undefined {
    const [first, second] = this.#failed;
    const failure = second?.failure;
    if (first === undefined || second === undefined || failure === undefined) return undefined;
    if (failure.key !== first.failure?.key || second.remembers) return undefined;
    if (`${argv}` !== `${second.process.argv}` || simulation.scenario.timeline.length > 0)
      return undefined;
    const down = downThroughout(simulation.plan.faults, first.at, at + failure.took);
    // A container that is down has no name, so a start may fail without any connection.
    const isExplained =
      down.length > 0 &&
      !down.includes(node) &&
      second.refusers.every((host) => down.includes(simulation.nodeNamed(host)));
    return isExplained ? failure : undefined;
  }
}
