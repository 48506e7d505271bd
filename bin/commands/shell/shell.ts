import { Command, InvalidArgumentError } from "commander";
import type { Micros } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { formatTime, HostNames, parseTime, printable } from "../../../core/view/index.js";
import { type Arrival, CONTAINER_VIEW, pathsOf, TIME_FILE } from "../../../sim/simulation/index.js";
import { collect } from "../../flags/option-table.js";
import { logInFolder } from "../../input/failure-folder.js";
import { loadCodeOfRun } from "../../input/log-code.js";
import { commandLine } from "../../terminal/invocation.js";
import { refuseIn } from "../../terminal/refuse.js";
import { COMPARED } from "../log/trace.js";
import { ask, attend, terminalSize } from "./session.js";
import {
  type Consent,
  checkSameRun,
  consentWords,
  placesOf,
  readStoredRun,
  type StoredRun,
} from "./stored-run.js";

interface ShellFlags extends Consent {
  readonly at: Micros;
  readonly host: string;
  readonly disk?: true;
  readonly tools?: true;
  readonly withoutFaults?: true;
}

/** `orrery shell LOG --at TIME --host NAME [-- COMMAND]`: a shell in a host of a stored run. */
export function shellCommand(): Command {
  return new Command("shell")
    .description("open a shell in a host of a simulated run, at any moment")
    .argument("<log>", "the log of a run of programs, or the folder of check --out")
    .argument(
      "[command...]",
      "after --: a program with its arguments, or one line for sh (default: an interactive shell)",
    )
    .requiredOption("--at <time>", "the moment, such as 9s or 0:02:11.500", timeOf)
    .requiredOption("--host <name>", "a host, a pod, POD/CONTAINER or HOST/UNIT")
    .option("--disk", "only the files, without a network; this also works on a host that is down")
    .option(
      "--tools",
      `beside a container, use this machine's programs; its files are in ${CONTAINER_VIEW}`,
    )
    .option("--without-faults", "leave out the faults that begin after that moment")
    .option(
      "--plugin <file>",
      "allow a program or an image of the run that is installed, or in another folder",
      collect,
    )
    .option(
      "--tests <command>",
      "allow the command that the run has recorded, which is then started again",
    )
    .addHelpText(
      "after",
      `
Executes the run again up to that moment, and compares it with the log. Files, processes and connections in the
shell are simulated, so nothing real changes. Time stands still at the prompt, and passes while a command waits:
sleep 1 steps one second forward. Ctrl-D leaves the shell, and Ctrl-\\ leaves it at any time.

Exit codes:
  that of the command; 137 if its host or container went down first
  2  no shell: the log, the host or the time does not fit, or a file has changed
  3  no shell: another version wrote the log, and this one runs it differently

Examples:
  orrery shell failure --at 9s --host web
  orrery shell failure --at 9s --host db -- psql -c 'select * from invoices'
  orrery shell failure --at 8s --host web -- 'ss -tn; sleep 5; ss -tn'`,
    )
    .action(openShell);
}

function timeOf(text: string): Micros {
  const at = parseTime(text);
  if (at === null)
    throw new InvalidArgumentError(
      "Expected a time of the run, such as 9s, 2m11.5s or 0:02:11.500.",
    );
  return at;
}

const DOWN = {
  off: "is down",
  booting: "is down (booting)",
  paused: "is paused",
  gone: "has ended",
} as const;

/** The command as it was typed, with further options. */
function withOptions(...options: readonly string[]): string {
  const typed = process.argv.slice(process.argv.indexOf("shell") + 1);
  const end = typed.includes("--") ? typed.indexOf("--") : typed.length;
  return printable(commandLine("shell", ...typed.toSpliced(end, 0, ...options)));
}

function checkFlags(run: StoredRun, flags: ShellFlags): void {
  const { at, host } = flags;
  const { path, endsAt, origin } = run;
  const places = placesOf(run);
  const named = places.filter((place) => !place.includes("/")).join(", ");
  if (!places.includes(host))
    refuseIn(
      "--host",
      printable(host),
      "a host or a pod of the run",
      `It has ${printable(named)}.`,
    );
  if (at > endsAt)
    refuseIn(
      "--at",
      formatTime(at),
      `a time up to ${formatTime(endsAt)}, when the run ends`,
      "To see what follows, open the shell at the end and use sleep.",
    );
  const consent = consentWords(origin.scenario, path, flags);
  if (consent.length > 0)
    refuseIn(
      path,
      "a run that starts commands, installed programs, or programs of another folder",
      "your consent to them",
      `If you trust the log, run: ${withOptions(...consent)}`,
    );
}

/** One word is a line for the shell, as with ssh. Several words reach their program unchanged, as with `docker exec`. */
function scriptOf(words: readonly string[], label: string, hasTerminal: boolean): string {
  // With PROC_ROOT, ss reads /proc instead of asking netlink.
  const term = hasTerminal ? ` TERM=${quoteWord(process.env.TERM ?? "dumb")}` : "";
  const start = `export PROC_ROOT=/proc PAGER=cat${term}`;
  if (words.length > 0)
    return `${start}; ${words.length === 1 ? words[0] : words.map(quoteWord).join(" ")}`;
  const prompt = `${label.replace(/[^\w./ -]/g, "?")} $(read -r t <${TIME_FILE}; echo $t) \${PWD##*/}/ $ `;
  const shells = "command -v bash >/dev/null && exec bash --norc; exec sh";
  return `${start} HISTFILE= PS1=${quoteWord(prompt)}; ${shells}`;
}

function containerText({ name, isRunning, hasShell }: NonNullable<Arrival["container"]>): string {
  const lack = isRunning ? (hasShell ? "" : " has no sh") : " does not run";
  const files = `this machine's programs, and the container's files in ${CONTAINER_VIEW}`;
  return lack === ""
    ? `The shell has ${files}`
    : `${printable(name)}${lack}, so the shell has ${files}`;
}

async function openShell(
  given: string,
  words: readonly string[],
  flags: ShellFlags,
): Promise<void> {
  const { at, host: place } = flags;
  const run = readStoredRun(logInFolder(given));
  checkFlags(run, flags);
  await loadCodeOfRun(run.origin, run.path, flags.plugin ?? [], flags.tests);
  const { scenario, seed, plan } = run.origin;
  const setup = { scenario, seed, plan, paths: pathsOf(scenario), suspects: [], reseeds: [] };
  const size = terminalSize();
  const isInteractive = words.length === 0 && size !== null;
  const moment = formatTime(at);
  if (isInteractive) console.error(`executing the run again up to ${moment}`);
  const arrival = ask<Arrival>({
    kind: "reach",
    setup,
    reach: { at, place, kinds: COMPARED },
  });
  const count = checkSameRun(run, arrival, at);
  const { state, container } = arrival;
  if (state === "absent")
    refuseIn(
      "--host",
      `${printable(place)}, which has not started at ${moment}`,
      "a pod of that moment",
      "Choose a later time.",
    );
  if (state !== "up") {
    const down = `${printable(place)} ${DOWN[state]} at ${moment}`;
    // A script must not take a refused connection for the state of a host that runs.
    if (!isInteractive && !flags.disk)
      refuseIn(
        run.path,
        `that ${down}`,
        "a host that runs",
        `Its disk can still be read: ${withOptions("--disk")}`,
      );
    console.error(`${down}. This shell has only its disk.`);
  }
  const isOfImage = container?.hasShell === true && !flags.tools;
  const way = state !== "up" || flags.disk ? "disk" : isOfImage ? "image" : "tools";
  if (container !== null && way !== "image") console.error(`${containerText(container)}.`);
  if (arrival.containers.length > 0)
    console.error(
      `ps and ss leave out the containers of this host. To enter one, give it as --host: ${printable(arrival.containers.join(", "))}`,
    );
  if (isInteractive && way === "image")
    console.error("The shell has the image's programs. For those of this machine, add --tools.");
  if (isInteractive)
    console.error(
      `The run has repeated ${count} facts of the log. Nothing real changes here.\nsleep lets time pass, and Ctrl-D leaves.`,
    );
  else if (words.length === 0 && process.stdin.isTTY)
    console.error(
      "The output is no terminal, so there is no prompt. Type commands, and end with Ctrl-D.",
    );
  const script = scriptOf(words, way === "disk" ? `${place} disk` : place, size !== null);
  const dropsFaults = flags.withoutFaults === true;
  process.exit(
    await attend(
      { step: "enter", script, size, way, dropsFaults },
      HostNames.of(run.reader.header),
    ),
  );
}
