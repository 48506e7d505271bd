import {
  describeVersions,
  isOfOtherVersion,
  originOf,
  type RerunOptions,
} from "../../../adapters/explain/rerun/index.js";
import type { LogReader } from "../../../adapters/files/orlog/index.js";
import { clusterIdOf } from "../../../core/checks/cluster/index.js";
import { type Diagnostic, globMatches, type Micros } from "../../../core/kernel/index.js";
import { type TraceEvent, traceJson } from "../../../core/models/raft/index.js";
import { formatTime } from "../../../core/view/index.js";
import { type RunOrigin, simulateHosts } from "../../../sim/runs/index.js";
import { errorIn } from "../../../sim/scenario/index.js";
import { allowsLockstep, type Simulation } from "../../../sim/simulation/index.js";
import { rerunLog } from "../../input/log-code.js";
import { saveOutput } from "../../output/index.js";
import { conclude } from "../../terminal/exit.js";
import { accept, refuseIn } from "../../terminal/refuse.js";

/** Which part of a run to trace. */
export interface TraceFilter {
  /** A glob for names of hosts. */
  readonly host?: string;
  /** Stop after this time. */
  readonly until?: Micros;
}

/** Number of the first line. All numbers have the same length, because etcd's `validate.sh` sorts lines as text. */
const FIRST_LINE = 1_000_000_000;

/** Characters buffered before they are written. */
const CHUNK = 1 << 16;

/**
 * Executes a run again and writes the events of its etcd members for etcd's TLA+ specification, one JSON
 * object per line (etcd-io/raft, tla/README.md). A trace covers one cluster. An existing file is
 * replaced only if this succeeds.
 */
export function writeTlaTrace(
  reader: LogReader,
  path: string,
  file: string,
  filter: TraceFilter,
): void {
  if (reader.header.kind !== "run") {
    const found = "a recording";
    const expected = "the log of a run, which can be executed again";
    const advice = "Members of a real cluster have to write their own trace.";
    refuseIn(path, found, expected, advice);
  }
  let traced: Traced = { clusters: new Map(), preVotes: false, events: 0, until: null };
  const content = (write: Write): Diagnostic | null => {
    traced = trace(reader, path, write, filter);
    return traced.clusters.size === 1 ? null : notOneCluster(path, traced);
  };
  if (!saveOutput({ path: file, kind: "trace", content })) return;
  console.error(`${traced.events} events of raft in ${file}`);
  if (traced.until !== null) {
    const isOther = isOfOtherVersion(reader);
    const reason = isOther ? ` It was ${describeVersions(reader)}.` : "";
    console.error(
      `The trace ends at ${formatTime(traced.until)}, because this version produces different records after that.${reason}`,
    );
    conclude(isOther ? "unknown" : "failed");
  }
  if (traced.preVotes) {
    console.error(
      "The specification has no pre-votes, but these members used them, so it will reject this trace. " +
        "Run the scenario with --safeguard pre_vote=off.",
    );
  }
}

type Write = (text: string) => void;

interface Traced {
  /** A host of each cluster, by the cluster's ID. */
  readonly clusters: ReadonlyMap<string, string>;
  readonly preVotes: boolean;
  readonly events: number;
  /** When this version began to run the scenario differently; null if it did not. */
  readonly until: Micros | null;
}

function trace(reader: LogReader, path: string, write: Write, filter: TraceFilter): Traced {
  const lines = new Lines(write);
  const clusters = new Map<string, string>();
  let preVotes = false;
  const note: NonNullable<RerunOptions["trace"]> = (simulation, node, event) => {
    const name = simulation.name(node);
    if (filter.host !== undefined && !globMatches(filter.host, name)) return;
    clusters.set(clusterIdOf(simulation.hosts[node]) ?? "", name);
    preVotes ||= event.role === "pre-candidate";
    lines.add(event);
  };
  const origin = accept(originOf(reader, path));
  const { divergence } = allowsLockstep(origin.scenario)
    ? traceInFull(origin, note, filter.until)
    : rerunLog(reader, path, {
        trace: note,
        ...(filter.until === undefined ? {} : { until: filter.until }),
      });
  lines.flush();
  const isEnd = divergence?.recorded.type === "end";
  const until = divergence === null || isEnd ? null : divergence.recorded.at;
  return { clusters, preVotes, events: lines.count, until };
}

/** The specification needs every message, and a run in lockstep has sent few. */
function traceInFull(
  origin: Required<RunOrigin>,
  note: NonNullable<RerunOptions["trace"]>,
  until: Micros = Infinity,
): { divergence: null } {
  console.error(
    "This run skipped the messages of a healthy etcd, so the trace is that of its seed and faults with --quiet-time simulate.",
  );
  // A warm-up traces while the simulation is constructed.
  let simulation: Simulation | undefined;
  simulation = simulateHosts(
    { ...origin, scenario: { ...origin.scenario, quietTime: "simulate" } },
    {
      skipsHosts: true,
      record() {},
      trace: (node, event) => simulation && note(simulation, node, event),
    },
  );
  simulation.advance(Math.min(until, origin.scenario.duration));
  return { divergence: null };
}

function notOneCluster(path: string, { clusters }: Traced): Diagnostic {
  const hosts = [...clusters.values()].join(", ");
  return errorIn(
    path,
    clusters.size === 0 ? "no etcd member" : `members of ${clusters.size} clusters (${hosts})`,
    "members of one cluster",
    "Choose them with --host.",
  );
}

/** Writes events to a file, numbered in order. */
class Lines {
  count = 0;
  readonly #write: Write;
  #text = "";

  constructor(write: Write) {
    this.#write = write;
  }

  add(event: TraceEvent): void {
    const ts = FIRST_LINE + this.count++;
    this.#text += `{"level":"debug","ts":${ts},"tag":"trace","event":${traceJson(event)}}\n`;
    if (this.#text.length >= CHUNK) this.flush();
  }

  flush(): void {
    this.#write(this.#text);
    this.#text = "";
  }
}
