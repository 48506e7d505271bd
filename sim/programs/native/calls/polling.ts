/**
 * Computing takes no simulated time. So a script that repeats a command until it succeeds, and never sleeps, would stop the clock and
 * reach the limit of processes. From some hundred repeats on, each start of that command takes longer.
 */
import { attached, type Kernel } from "../kernel/index.js";

/** An entry script may well run `date` so often. */
const FREE_REPEATS = 300;
/** A line that lets so much time pass between two starts has slept or waited. */
const PAUSE_NS = 20e6;
const DELAY_MAX_NS = 5e9;
/** A loop has few commands, and a build has many that never repeat. */
const COMMANDS_MAX = 1_000;

interface Repeats {
  readonly count: number;
  /** The line's `imposedNs` and its clock at the last start. */
  readonly imposedNs: number;
  readonly atNs: number;
}

const commandsOf = attached((_: Kernel) => new Map<string, Repeats>());

/** 1,000 repeats take two minutes in all, and 1,300 take six. */
const delayOfRepeatNs = (count: number): number =>
  Math.min(Math.round((Math.max(0, count - FREE_REPEATS) / 30) ** 2 * 1e6), DELAY_MAX_NS);

/** Notes the start of a command, and returns how long it takes. */
export function delayOfStartNs(kernel: Kernel, words: readonly string[]): number {
  const { owner, now } = kernel;
  const commands = commandsOf(kernel);
  const command = words.join(" ");
  const last = commands.get(command);
  const hasPaused =
    last === undefined || now - last.atNs - (kernel.imposedNs - last.imposedNs) >= PAUSE_NS;
  const count = hasPaused ? 1 : last.count + 1;
  if (commands.size >= COMMANDS_MAX) commands.clear();
  commands.set(command, { count, imposedNs: kernel.imposedNs, atNs: now });
  const delayNs = delayOfRepeatNs(count);
  kernel.imposedNs += delayNs;
  if (delayNs > 0) owner.polledCommand = command;
  else if (owner.polledCommand === command) owner.polledCommand = undefined;
  return delayNs;
}

/** A server that starts a command for each connection does not poll. */
export function noteConnection(kernel: Kernel): void {
  commandsOf(kernel).clear();
}
