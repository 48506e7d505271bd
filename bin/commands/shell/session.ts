/** Joins the user's streams to a command in the programs' thread. */
import { setTimeout as sleep } from "node:timers/promises";
import { factSentence, formatTime, type HostNames, printable } from "../../../core/view/index.js";
import {
  type ProgramRequest,
  programThread,
  type Shown,
  type TerminalSize,
  type VisitProgress,
  type VisitStep,
} from "../../../sim/simulation/index.js";
import { EXIT } from "../../terminal/exit.js";

/** Ctrl-\ leaves a shell whatever its command does. */
const QUIT_KEY = 0x1c;
const QUIT_CODE = 131;
/** A command that waits for both keys and a peer gets simulated time at about the pace of real time. */
const PACE_MS = 100;

/** Null unless both the keys and the output are those of a terminal. */
export function terminalSize(): TerminalSize | null {
  const { stdin, stdout } = process;
  return stdin.isTTY && stdout.isTTY ? { rows: stdout.rows, columns: stdout.columns } : null;
}

/** Ends the program if the request fails. */
export function ask<Reply>(request: ProgramRequest): Reply {
  const thread = programThread(null);
  thread.post(request);
  const reply = thread.wait();
  if (typeof reply !== "number" && reply.result !== undefined) return reply.result as Reply;
  const why = (typeof reply !== "number" && reply.error) || "a program is in an endless loop";
  console.error(`error: the simulation cannot go on: ${why}`);
  process.exit(EXIT.badInput);
}

/** Waits for each write, because a pipe may be slow and the program exits right after the last one. */
async function show(all: readonly Shown[], at: number, names: HostNames): Promise<void> {
  const write = (stream: NodeJS.WriteStream, data: Uint8Array | string): Promise<unknown> =>
    new Promise((done) => stream.write(data, done));
  const tell = (time: number, text: string): Promise<unknown> =>
    write(process.stderr, `[${formatTime(time)} ${printable(text)}]\n`);
  for (const each of all) {
    if (each.kind === "note") await tell(at, each.text);
    else if (each.kind === "fact") await tell(each.fact.at, factSentence(each.fact, names));
    else await write(each.kind === "out" ? process.stdout : process.stderr, each.bytes);
  }
}

/** Starts the command, and returns its exit code. */
export async function attend(
  enter: Extract<VisitStep, { step: "enter" }>,
  names: HostNames,
): Promise<number> {
  const { stdin } = process;
  const hasTerminal = enter.size !== null;
  const input: (Buffer | null)[] = [];
  let wake = (): void => {};
  const take = (bytes: Buffer | null): void => {
    input.push(bytes);
    // A pipe is read only when the command asks, so that a loop around `orrery shell` keeps its input.
    if (!hasTerminal) stdin.pause();
    wake();
  };
  // The simulated terminal echoes, edits lines, and turns Ctrl-C into a signal.
  if (hasTerminal) stdin.setRawMode(true);
  const listen = (): void => {
    if (stdin.listenerCount("data") === 0)
      stdin
        .on("data", take)
        .on("end", () => take(null))
        .on("error", () => take(null));
    stdin.resume();
  };
  if (hasTerminal) listen();
  process.stdout.on("resize", () => wake());
  for (let progress = ask<VisitProgress>({ kind: "visit", visit: enter }); ;) {
    const { shown, at, code, waitsFor } = progress;
    await show(shown, at, names);
    if (code !== null) return code;
    if (waitsFor !== "time" && input.length === 0) {
      const typed = new Promise<void>((done) => {
        wake = done;
      });
      listen();
      await (waitsFor === "input" ? typed : Promise.race([typed, sleep(PACE_MS)]));
    } else await new Promise(setImmediate);
    if (hasTerminal && input.some((bytes) => bytes === null || bytes.includes(QUIT_KEY)))
      return QUIT_CODE;
    progress = ask({
      kind: "visit",
      visit: { step: "continue", input: input.splice(0), size: terminalSize() },
    });
  }
}
