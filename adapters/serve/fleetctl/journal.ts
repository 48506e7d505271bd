import type { ApiUnit } from "../../../core/models/fleet/index.js";
import { type UnitMessage, Unreachable } from "../../protocols/fleet/index.js";
import type { FleetContext } from "./context.js";
import { captured, machinesOf, runCommand, type SshPortFlag } from "./machine.js";
import { isGlobalFile, unitName } from "./names.js";

/** Flags of `journal`, as fleetctl's. */
export interface JournalFlags extends SshPortFlag {
  readonly lines: number;
  readonly follow?: true;
  readonly sudo?: true;
  readonly output: string;
}

/** `fleetctl journal`: runs journalctl on the machine, or prints the messages of a simulated systemd. */
export async function journal(
  context: FleetContext,
  argument: string,
  journalFlags: JournalFlags,
): Promise<number> {
  const { client, voice, options } = context;
  const { lines, follow, sudo, output, sshPort } = journalFlags;
  const name = unitName(argument);
  const unit = await client.unit(name);
  const problem =
    unit === null
      ? `Unit ${name} does not exist.`
      : isGlobalFile(unit.file)
        ? `Unable to retrieve journal of global unit ${name}.`
        : unit.currentState === "inactive"
          ? `Unit ${name} does not appear to be running.`
          : null;
  if (unit === null || problem !== null) {
    voice.err(problem ?? "");
    return 1;
  }
  if (await client.isSimulated()) return simulatedJournal(context, unit, journalFlags);
  const [machine] = await machinesOf(client, unit);
  if (machine === undefined) {
    voice.err(`Error getting machine IP: ${unit.machine} is not present`);
    return 1;
  }
  const words = [
    ...(sudo === true ? ["sudo"] : []),
    "journalctl",
    "--unit",
    name,
    "--no-pager",
    "-n",
    String(lines),
    "--output",
    options.json ? "json" : output,
    ...(follow === true ? ["-f"] : []),
  ];
  if (!options.json || follow === true) {
    return runCommand(context, machine, words, sshPort, output === "export");
  }
  const taken = await captured(context, machine, words, sshPort);
  // If there are no entries, journalctl prints a sentence instead of JSON.
  const records = taken.output.split("\n").filter((line) => line.startsWith("{"));
  const entries = records.map((line): unknown => JSON.parse(line));
  voice.out(JSON.stringify(entries, null, 2));
  return taken.exit;
}

/** The output modes for simulated journals, named as journalctl's. */
const FORMATS: Readonly<Record<string, (entry: UnitMessage) => string>> = {
  short: ({ at, host, message }) => `${clockText(at)} ${host} systemd[1]: ${message}`,
  cat: ({ message }) => message,
  json: (entry) => JSON.stringify(entry),
};

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** `Mar 01 00:01:02`, UTC. */
function clockText(at: number): string {
  const date = new Date(at / 1_000);
  const two = (part: number): string => String(part).padStart(2, "0");
  const time = [date.getUTCHours(), date.getUTCMinutes(), date.getUTCSeconds()].map(two).join(":");
  return `${MONTHS[date.getUTCMonth()] ?? ""} ${two(date.getUTCDate())} ${time}`;
}

/** Interval for reading a followed journal, in ms of the fleet's time. */
const FOLLOW_MS = 500;

async function simulatedJournal(
  { client, voice, options }: FleetContext,
  unit: ApiUnit,
  { lines, follow, output }: JournalFlags,
): Promise<number> {
  const format = FORMATS[output];
  if (format === undefined) {
    const known = Object.keys(FORMATS).join(", ");
    voice.err(`Unsupported output mode ${output} for a simulated machine. Use one of: ${known}.`);
    return 1;
  }
  let entries = await client.messages(unit.machine, unit.name, lines);
  if (options.json && follow !== true) {
    voice.out(JSON.stringify(entries, null, 2));
    return 0;
  }
  const json = FORMATS.json ?? format;
  let [cursor, boot] = [0, 0];
  for (;;) {
    for (const entry of entries.filter((one) => one.cursor > cursor)) {
      if (boot !== 0 && entry.boot !== boot && output === "short") voice.out("-- Reboot --");
      ({ cursor, boot } = entry);
      voice.out((options.json ? json : format)(entry));
    }
    if (follow !== true) break;
    try {
      await client.transport.sleep(FOLLOW_MS);
    } catch (error) {
      // The run in memory has ended, so no more entries will follow.
      if (error instanceof Unreachable) break;
      throw error;
    }
    entries = await client.messages(unit.machine, unit.name, 1_000);
  }
  if (cursor === 0) voice.err("-- No entries --");
  return 0;
}
