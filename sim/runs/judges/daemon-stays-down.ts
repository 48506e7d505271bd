import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields, formatTime } from "../../../core/view/index.js";
import { CrashLoops } from "../counts/crash-loops.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

const NAME = "no daemon stays down";

/** The log does not have the exit code, so all errors count as the same. */
const ERROR_EXIT = {
  reason: "exit",
  detail: "1",
  place: "",
  count: 1,
  seed: 0,
  error: "",
  lastLine: "",
};

/** Fails a run at whose end a copy of a daemon still fails at each start. `now.states` has only living copies, so `every` misses that. */
export class DaemonStaysDown implements RunJudge {
  readonly #loops = new CrashLoops();
  readonly #programs = new Set<string>();
  readonly #endings: LogRecord[] = [];
  #activeFaults = 0;
  #calmSince: Micros = 0;

  /** @param spared - programs whose copies may stay down */
  constructor(private readonly spared: readonly string[]) {}

  record(record: LogRecord): void {
    const { kind, host, at } = record;
    if (kind === "fault.begin") this.#activeFaults++;
    else if (kind === "fault.end") {
      this.#activeFaults--;
      this.#calmSince = at;
    } else if (kind === "host.daemon-started") {
      const { program, unit } = factFields(kind, record.data);
      this.#programs.add(program);
      this.#loops.started(`${host} ${unit}`, host, program, at);
    } else if (kind === "systemd.unit") this.#noteUnit(record);
  }

  /** Only its unit says how a process has ended. */
  #noteUnit(record: LogRecord): void {
    const { unit, result } = factFields("systemd.unit", record.data);
    if (result !== "exit-code") return;
    this.#endings.push(record);
    const life = { hasWorked: true, isAfterFault: true };
    this.#loops.ended(`${record.host} ${unit}`, ERROR_EXIT, record.at, life);
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (!ends || this.#activeFaults > 0 || this.#endings.length === 0) return null;
    for (const program of this.#programs) {
      const [loop] = this.spared.includes(program)
        ? []
        : this.#loops.of(program, this.#calmSince, at);
      if (loop === undefined) continue;
      const { host, since } = loop;
      const first = this.#endings.filter((each) => each.host === host && each.at === since);
      return {
        kind: "eventually",
        name: NAME,
        detail: `${program} stayed down on ${host}; from ${formatTime(since).trim()} it exited with an error at each start`,
        at,
        claims: first.map(({ seq }) => seq),
      };
    }
    return null;
  }
}
