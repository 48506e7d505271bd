import type { TrialRow } from "../../../../sim/runs/index.js";
import type { Client } from "../../../client/index.js";
import type { Executed } from "./wire.js";

interface Row extends TrialRow {
  /** Of a statement: its connection and its shape. */
  readonly form?: string;
  readonly isRead?: boolean;
}

const ROWS_MAX = 30;
/** A worker that retries for minutes would fill the log. */
const FACTS_MAX = 300;
const ROWS_BEFORE_KILL = 6;
/** Of more reads in a row, only the first and the last ones are shown. */
const READS_MAX = 4;

const isFault = ({ text }: Row): boolean => text.startsWith("!");

export class Story {
  /** While the views are read only to judge them. */
  isMuted = false;
  readonly #rows: Row[] = [];
  /** Their order numbers the connections of a pair of hosts. */
  readonly #connections = new Map<string, Executed["connection"][]>();
  #facts = 0;

  constructor(
    private readonly client: Client,
    readonly trial: string,
    /** Whether the fault is told with the user's line. */
    readonly wantsSites = false,
  ) {}

  /** Something that the client or the fault has done. */
  say(text: string): void {
    if (this.isMuted) return;
    this.#rows.push({ at: this.client.now, text });
    this.client.record("program.trial", { trial: this.trial, text });
  }

  fault(text: string): void {
    this.#rows.push({ at: this.client.now, text: `! ${text}` });
    this.client.record("program.trial", { trial: this.trial, text, isFault: true });
  }

  /** Of many kills, only the last one is told. */
  forgetEarlier(): void {
    const latest = this.#rows.findLastIndex(isFault);
    this.#rows.splice(0, Math.max(latest + 1, this.#rows.length - ROWS_BEFORE_KILL));
    this.#facts = 0;
  }

  executed({ caller, peer, connection, statement, answer }: Executed): void {
    if (this.isMuted) return;
    const { host, unit, run } = caller;
    const pair = `${host} → ${peer}`;
    const known = this.#connections.getOrInsert(pair, []);
    if (!known.includes(connection)) known.push(connection);
    const text = `  ${pair} #${known.indexOf(connection) + 1}: ${statement.text}${answer && ` ⇒ ${answer}`}`;
    this.#rows.push({
      at: run.at,
      text,
      form: `${pair} ${statement.shape}`,
      isRead: !statement.mayWrite,
    });
    if (this.#facts++ < FACTS_MAX)
      run.record(host, "program.statement", { unit, peer, text: statement.text, answer });
  }

  /** Those around the fault, with runs of reads and of equal statements folded. */
  get rows(): TrialRow[] {
    const rows = folded(this.#rows);
    const fault = rows.findIndex(isFault);
    const from = Math.max(0, Math.min(fault - ROWS_MAX / 2, rows.length - ROWS_MAX));
    return rows.slice(from, from + ROWS_MAX).map(({ at, text }) => ({ at, text }));
  }
}

function folded(rows: readonly Row[]): Row[] {
  const runs: Row[][] = [];
  for (const row of rows) {
    const run = runs.at(-1) ?? [];
    const last = run.at(-1);
    const continues =
      row.form !== undefined && (last?.form === row.form || (last?.isRead && row.isRead));
    if (continues) run.push(row);
    else runs.push([row]);
  }
  return runs.flatMap((run) => {
    const [first, second] = run;
    if (first === undefined || second === undefined || run.length <= READS_MAX) return run;
    const text = `  … ${run.length - 3} more ${first.isRead ? "reads" : "times"}`;
    return [first, { at: second.at, text }, ...run.slice(-2)];
  });
}
