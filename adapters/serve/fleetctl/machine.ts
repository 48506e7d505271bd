import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { ApiMachine, ApiUnit } from "../../../core/models/fleet/index.js";
import { SshError, type SshTerminal } from "../../clients/ssh/index.js";
import type { FleetClient } from "../../protocols/fleet/index.js";
import { printableStream } from "../../terminal/index.js";
import type { FleetContext } from "./context.js";
import { isGlobalFile } from "./names.js";
import { machinesById } from "./wait.js";

/** The machine of a unit. For a global unit, all machines that have reported it. */
export async function machinesOf(client: FleetClient, unit: ApiUnit): Promise<ApiMachine[]> {
  const present = await machinesById(client);
  const ids = isGlobalFile(unit.file)
    ? (await client.unitStates()).filter((one) => one.unit === unit.name).map((one) => one.machine)
    : [unit.machine];
  return ids.flatMap(
    (id) => present.get(id) ?? (id === "" ? [] : [{ id, publicIp: "", metadata: {} }]),
  );
}

/** Flags of the commands that log in to machines. */
export interface SshPortFlag {
  readonly sshPort: number;
}

/**
 * Runs a command on a machine and returns its exit code. Errors use fleetctl's wording. Control characters in the
 * output are replaced, because it has whatever units have logged.
 *
 * @param isBinary - the output is for a program, so only a terminal is protected from it
 */
export async function runCommand(
  context: FleetContext,
  machine: ApiMachine,
  words: readonly string[],
  port: number,
  isBinary = false,
): Promise<number> {
  const { stdout, stderr } = context.terminal;
  const output = isBinary && !stdout.isTTY ? stdout : printableStream(stdout);
  const errors = printableStream(stderr);
  const run = ({
    input,
    isInteractive,
  }: Pick<SshTerminal, "input" | "isInteractive">): Promise<number> =>
    runWith(context, machine, words, port, { input, output, errors, isInteractive });
  // Only sudo gets a terminal, to ask for a password. systemctl would start a pager in it.
  return words[0] === "sudo"
    ? context.terminal.attach(run)
    : run({ input: new PassThrough().end(), isInteractive: false });
}

async function runWith(
  { voice, runOnMachine }: FleetContext,
  machine: ApiMachine,
  words: readonly string[],
  port: number,
  terminal: SshTerminal,
): Promise<number> {
  const here = isThisMachine(machine.id);
  try {
    if (here) return await runHere(words, terminal);
    const [program = "", ...args] = words;
    const command = [program, ...args.map((word) => JSON.stringify(word))].join(" ");
    return await runOnMachine(machine, command, { port, terminal });
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    const where = here ? "Error running local command" : "Unable to SSH to remote host";
    voice.err(`${where}: ${error.message}`);
    return 255;
  }
}

/** Runs a program on this machine. fleetctl does so if the requested machine is the local one. */
function runHere(words: readonly string[], terminal: SshTerminal): Promise<number> {
  const [program = "", ...args] = words;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
    child.stdout.pipe(terminal.output, { end: false });
    child.stderr.pipe(terminal.errors, { end: false });
    child.on("error", (error) => reject(new SshError(error.message)));
    child.on("close", (code) => resolve(code ?? 255));
  });
}

/** Whether the ID is that of the local machine. */
function isThisMachine(id: string): boolean {
  const path = "/etc/machine-id";
  return existsSync(path) && readFileSync(path, "utf8").trim() === id;
}

/** The output and exit status of a command. */
export interface Captured {
  readonly exit: number;
  readonly output: string;
  readonly errors: string;
}

/** Like `runCommand`, with empty input. Returns the output and prints the errors. */
export async function captured(
  context: FleetContext,
  machine: ApiMachine,
  words: readonly string[],
  port: number,
): Promise<Captured> {
  const taken = await capture((terminal) => runWith(context, machine, words, port, terminal));
  if (taken.errors !== "") context.voice.err(taken.errors.trimEnd());
  return taken;
}

/** Runs a command with empty input and captures its output. */
export async function capture(run: (terminal: SshTerminal) => Promise<number>): Promise<Captured> {
  const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
  input.end();
  const texts = { output: "", errors: "" };
  output.on("data", (chunk: Buffer) => {
    texts.output += chunk.toString("utf8");
  });
  errors.on("data", (chunk: Buffer) => {
    texts.errors += chunk.toString("utf8");
  });
  const exit = await run({ input, output, errors, isInteractive: false });
  // The last chunk arrives in the next turn of the event loop.
  await sleep(0);
  return { exit, ...texts };
}
