import { hasReady, RaftPanic } from "../../core/models/raft/index.js";
import { type Command, runCommand } from "../conformance/raft/commands.js";
import { parseDirective } from "../conformance/raft/datadriven.js";
import { EndlessError, Environment, type Member } from "../conformance/raft/environment.js";

/** Directives of an interaction script, each with its input lines but without its output. */
export type Script = readonly string[];

/** The result of a script in our machine. */
export interface Played {
  /** One output per directive, up to a panic, whose output is `panic: ` and its text. */
  readonly outputs: readonly string[];
  /**
   * False if the output is undefined: for an unknown node, for a tick whose effect depends on the random election timeout, or
   * if the group never comes to rest.
   */
  readonly sound: boolean;
}

/** The result of one directive. */
export interface Step {
  readonly output: string;
  /** True if the machine panicked or failed, which makes its state invalid. */
  readonly dead: boolean;
  /** True if the Go library would never return. */
  readonly endless: boolean;
}

/** Runs a script. With tracing, each output ends with the events of the directive. */
export function play(script: Script, traced = false): Played {
  const env = new Environment({ traced });
  const outputs: string[] = [];
  let sound = true;
  let pinned = "";
  for (const source of script) {
    const command = commandOf(source);
    const id = command.args[0]?.key ?? "";
    const member = env.members[Number(id) - 1];
    if (member !== undefined && mayFire(member, ticksOf(member, command)) && pinned !== id) {
      sound = false;
    }
    pinned = command.command === "set-randomized-election-timeout" ? id : "";
    const { output, dead, endless } = carryOut(env, source);
    if (endless || output.startsWith("error: Error: unknown node")) sound = false;
    outputs.push(traced ? comparable([output, ...env.trace.splice(0)].join("\n")) : output);
    if (dead) break;
  }
  return { outputs, sound };
}

/** Runs one directive. Unexpected exceptions become output too, which then differs. */
export function carryOut(env: Environment, source: string): Step {
  try {
    return { output: runCommand(env, commandOf(source)), dead: false, endless: false };
  } catch (error) {
    const text =
      error instanceof RaftPanic
        ? comparable(`panic: ${error.message}`)
        : `error: ${error instanceof Error ? error.stack : String(error)}`;
    return { output: text, dead: true, endless: error instanceof EndlessError };
  }
}

/** The further lines of this panic contain memory addresses, so only its first line is compared. */
const ADDRESS_PANIC = "panic: ConfStates not equivalent after sorting:";

/** The compared part of an output: without memory addresses and the trace after them. */
export function comparable(output: string): string {
  return output.startsWith(`${ADDRESS_PANIC}\n`) ? ADDRESS_PANIC : output;
}

function commandOf(source: string): Command {
  const [line = "", ...input] = source.split("\n");
  const parsed = parseDirective(line);
  if (parsed === null) throw new Error(`not a directive: ${source}`);
  return { ...parsed, input: input.join("\n").trim() };
}

function ticksOf({ node }: Member, { command }: Command): number {
  if (command === "tick-election") return node.config.electionTick;
  return command === "tick-heartbeat" ? node.config.heartbeatTick : 0;
}

/**
 * True if that many ticks can reach the election timeout, which is at least the configured one
 * unless set. Ticks of a leader do not use it. A timeout that is drawn during a directive cannot expire in the
 * same directive, because a directive has at most as many ticks as the smallest timeout.
 */
export function mayFire({ node }: Member, ticks: number): boolean {
  return (
    ticks > 0 && node.role !== "leader" && node.electionElapsed + ticks >= node.config.electionTick
  );
}

/** True if the member has a Ready to handle. */
export function isDue({ node }: Member): boolean {
  return hasReady(node);
}

/** A script as datadriven reads it, with outputs if given. */
export function scriptText(script: Script, outputs: readonly string[] = []): string {
  const output = (at: number) => (outputs[at] ?? "").replace(/\n*$/, "\n").replace(/^\n$/, "");
  return script.map((source, at) => `${source}\n----\n${output(at)}`).join("\n");
}
