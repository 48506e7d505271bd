import { parseJson } from "../../core/kernel/index.js";
import { withoutSecrets } from "../../sim/secrets/index.js";
import type { Line } from "./line.js";
import { type End, LINE_MAX, type ProcessGroup, type ProcessGroups } from "./processes.js";

/** The unit that facts name for all copies. */
const UNIT = "app.service";

const RESTART_MS = 1_000;

/** Longest printed line in a log, in characters. */
const PRINTED_MAX = 1_000;

/** A copy's printed lines after so many are not recorded. */
const PRINTED_LINES_MAX = 20_000;

/** Printed lines that are kept for the message about a command that does not work. */
const LAST_LINES = 8;

/** Receives the facts `program.*` of a copy. */
export type OnFact = (kind: string, data: object) => void;

/** One copy of the user's command. It is started again whenever it ends. */
export class Copy {
  /** Why it ended, each time that no fault was the cause. */
  readonly exits: string[] = [];
  readonly lastLines: string[] = [];

  readonly #command: string;
  readonly #start: () => ProcessGroup;
  readonly #onFact: OnFact;
  #group: ProcessGroup | null = null;
  #restart: NodeJS.Timeout | undefined;
  /** Stands for the process ID in facts. */
  #starts = 0;
  #printed = 0;
  #isKilled = false;
  #isPaused = false;

  constructor(
    readonly name: string,
    readonly line: Line,
    command: string,
    groups: ProcessGroups,
    onFact: OnFact,
  ) {
    const endpoints = line.endpoints.join(",");
    const env = {
      ...process.env,
      NAME: name,
      ETCD_ENDPOINTS: endpoints,
      ETCDCTL_ENDPOINTS: endpoints,
      // Python would keep its lines until it has 8 kB, since they go to a pipe.
      PYTHONUNBUFFERED: "1",
    };
    this.#command = command;
    this.#onFact = (kind, data) => onFact(kind, { unit: UNIT, pid: this.#starts, ...data });
    this.#start = () =>
      groups.start(command, env, {
        line: (text, stream) => this.#read(text, stream),
        ended: (end) => this.#ended(end),
      });
  }

  /** Starts the command, unless it runs. */
  start(): void {
    this.#isKilled = false;
    if (this.#group !== null || this.#isPaused) return;
    clearTimeout(this.#restart);
    this.#starts++;
    this.#group = this.#start();
    this.#onFact("program.started", { module: this.#command, args: [] });
  }

  /** Kills the command. It stays down until `start`. */
  kill(): void {
    this.#isKilled = true;
    clearTimeout(this.#restart);
    this.#group?.signal("SIGKILL");
  }

  pause(): void {
    this.#isPaused = true;
    this.#group?.signal("SIGSTOP");
  }

  resume(): void {
    this.#isPaused = false;
    this.#group?.signal("SIGCONT");
    this.start();
  }

  #read(text: string, stream: "out" | "err"): void {
    const claim = stream === "out" && text.length < LINE_MAX ? claimOf(text) : null;
    if (claim !== null) {
      this.#onFact("program.said", claim);
      return;
    }
    const short = withoutSecrets(text).slice(0, PRINTED_MAX);
    if (this.lastLines.push(short) > LAST_LINES) this.lastLines.shift();
    if (++this.#printed <= PRINTED_LINES_MAX)
      this.#onFact("program.printed", { stream, text: short });
  }

  #ended(end: End): void {
    this.#group = null;
    this.#onFact("program.ended", this.#isKilled ? { reason: "killed" } : end);
    if (this.#isKilled) return;
    this.exits.push(
      end.reason === "exit"
        ? `exit code ${end.code}`
        : end.reason === "signal"
          ? end.signal
          : end.error,
    );
    this.#restart = setTimeout(() => this.start(), RESTART_MS);
  }
}

/** Reads `say WHAT VALUE`. The value is returned as JSON; one that is not JSON is a string. Null for other lines. */
export function claimOf(line: string): Readonly<Record<string, string>> | null {
  const [, what, rest = ""] = /^\uFEFF?say[ \t]+(\S+)(.*)$/s.exec(line) ?? [];
  if (what === undefined) return null;
  const text = rest.trim();
  if (text === "") return { what };
  // As numbers, two different IDs of 64 bits could be equal.
  const isLong = /^-?\d+$/.test(text) && !Number.isSafeInteger(Number(text));
  return { what, value: !isLong && parseJson(text) !== undefined ? text : JSON.stringify(text) };
}
