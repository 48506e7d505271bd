import { Command, Option } from "commander";
import {
  FleetApiError,
  FleetClient,
  Unreachable,
} from "../../../adapters/protocols/fleet/index.js";
import type { FleetContext, SshPortFlag, Voice } from "../../../adapters/serve/fleetctl/index.js";
import {
  cat,
  destroy,
  explain,
  type JournalFlags,
  journal,
  type ListFlags,
  listMachines,
  listUnitFiles,
  listUnits,
  load,
  MACHINE_FIELDS,
  patience,
  restart,
  restartGlobal,
  type SshFlags,
  ssh,
  start,
  status,
  stop,
  submit,
  UNIT_FIELDS,
  UNIT_FILE_FIELDS,
  type UnitCommand,
  unload,
} from "../../../adapters/serve/fleetctl/index.js";
import { printableJson, printableLines } from "../../../adapters/terminal/index.js";
import { guarded } from "../../flags/live.js";
import { wholeNumber } from "../../flags/option-table.js";
import { commandLine } from "../../terminal/invocation.js";
import { contextOf } from "./context.js";
import { fdForward } from "./fd-forward.js";
import { type FleetFlags, withFleetFlags } from "./flags.js";
import { openFleet } from "./open.js";
import { TunnelFailed } from "./ssh.js";

/** The version of fleetctl that the commands follow. */
const VERSION_TEXT = "fleetctl version 1.0.0";

/** `orrery fleet`: fleetctl's commands, for fleets that are simulated, served or real. */
export function fleetCommand(): Command {
  const fleet = withFleetFlags(new Command("fleet").enablePositionalOptions())
    .description("run fleetctl commands on a simulated, served or real fleet")
    .addHelpText(
      "after",
      `
Exit codes: 0 success, 1 failure, 2 invalid flags. Commands that run on a machine return its exit code.
Environment variables such as FLEETCTL_ENDPOINT set the defaults of the flags. Flags can be given before or
after the command. "orrery fleet COMMAND --help" lists the flags of a command.

Examples:
  orrery fleet --endpoint http://127.0.0.1:49153 list-machines
  orrery fleet --endpoint http://127.0.0.1:49153 start web.service
  orrery fleet --etcd http://127.0.0.1:2379 explain web.service
  orrery fleet --scenario scenarios/first-light.yaml --at 5m list-units
  orrery fleet --tunnel 10.0.0.1 journal --lines 50 web.service`,
    )
    .version(VERSION_TEXT, "--version", "print the compatible version of fleetctl");
  const asking: Command[] = [];
  const command = (name: string, description: string): Command => {
    const one = fleet.command(name).description(description);
    asking.push(one);
    return one;
  };

  for (const [name, { what, run, creates, blocks }] of Object.entries(UNIT_COMMANDS)) {
    const one = command(name, what).argument("[units...]", "unit files or unit names");
    if (blocks !== "no") {
      one.option(
        "--block-attempts <n>",
        "stop waiting after n attempts of 2 s (0: wait forever)",
        COUNT,
      );
    }
    if (blocks === "yes")
      one.option("--no-block", "don't wait until the units have reached the state");
    if (creates) {
      one.option("--replace", "overwrite units whose file is different");
      one.addOption(new Option("--sign", "deprecated").hideHelp());
    }
    one.action((units: string[], _: UnitFlags, self: Command) => {
      requireUnits(self, units);
      return answer(self, (context) => {
        const {
          client,
          voice,
          options: { compat, json },
        } = context;
        const all: UnitFlags = self.opts();
        if (all.sign === true) return Promise.resolve(signed(voice));
        const { replace = false } = all;
        const told = (to: Voice) =>
          run({
            client,
            voice: to,
            units,
            patient: patience(all),
            replace,
            compat,
            restartGlobal: restartGlobal.bind(null, { ...context, voice: to }),
            explainLine: (unit) => commandLine("fleet", "explain", unit),
          });
        return json ? asJson(voice, told) : told(voice);
      });
    });
  }

  for (const [name, { what, fields, run }] of Object.entries(LIST_COMMANDS)) {
    command(name, what)
      .option("-l, --full", "print IDs and hashes in full")
      .option("--no-legend", "omit the column headers")
      .option("--fields <names>", `columns to print, from ${fields.join(",")}`)
      .action((_: ListFlags, self: Command) =>
        answer(self, (context) => run(context, self.opts<ListFlags>())),
      );
  }

  command("cat", "print the file of a unit")
    .argument("[unit...]")
    .action((units: string[], _: object, self: Command) =>
      answer(self, (context) => cat(context, units)),
    );
  command("status", "show the systemd status of units on their machines")
    .argument("[units...]")
    .addOption(sshPort())
    .action((units: string[], flags: SshPortFlag, self: Command) => {
      requireUnits(self, units);
      return answer(self, (context) => status(context, units, flags));
    });
  command("explain", "explain where a unit runs, or why it doesn't run")
    .argument("<units...>")
    .action((units: string[], _: object, self: Command) =>
      answer(self, (context) => explain(context, units)),
    );
  command("journal", "print the journal of a unit")
    .argument("[unit...]")
    .option("--lines <n>", "number of lines to print", wholeNumber(0, 100_000), 10)
    .option("-f, --follow", "continue to print new lines")
    .option("--sudo", "run journalctl with sudo")
    .option("--output <mode>", "output mode of journalctl", "short")
    .addOption(sshPort())
    .action((units: string[], flags: JournalFlags, self: Command) =>
      answer(self, (context) => {
        const [unit] = units;
        if (unit !== undefined && units.length === 1) return journal(context, unit, flags);
        context.voice.err("One unit file must be provided.");
        return Promise.resolve(1);
      }),
    );
  command("ssh", "open a shell or run a command on a machine")
    .argument("[words...]", "machine ID or unit (unless set by a flag), then the command")
    .option("--machine <id>", "machine ID, in full or abbreviated")
    .option("--unit <name>", "use the machine that runs this unit")
    .option("-A, --forward-agent", "forward the connection to the SSH agent")
    .addOption(sshPort())
    .passThroughOptions()
    .action((words: string[], flags: SshFlags, self: Command) =>
      answer(self, (context) => ssh(context, words, flags)),
    );
  fleet
    .command("fd-forward")
    .description("connect standard input and output to a UNIX socket, for tunnels")
    .argument("[socket...]")
    .action((sockets: string[]) => guarded(() => fdForward(sockets)));
  fleet
    .command("verify")
    .description("deprecated: fleet no longer signs units")
    .argument("[units...]")
    .action(() => {
      process.exitCode = signed(VOICE);
    });
  fleet
    .command("version")
    .description("print the compatible version of fleetctl")
    .action(() => console.log(VERSION_TEXT));
  // Last, so that a command's own flags come first in its help.
  for (const one of asking) withFleetFlags(one);
  return fleet;
}

const COUNT = wholeNumber(0, 1_000_000);

const sshPort = (): Option =>
  new Option("--ssh-port <n>", "SSH port of the machines")
    .argParser(wholeNumber(1, 65_535))
    .default(22);

/** A `Voice` that is also told the exit code. */
interface EndingVoice extends Voice {
  end(exit: number): void;
}

/** Names, states and errors come from a server, and must not control the terminal. */
const VOICE: EndingVoice = {
  out: (line) => console.log(printableLines(line)),
  err: (line) => console.error(printableLines(line)),
  end: () => {},
};

/** `--json` always prints JSON: if a command has printed none, its result and warnings. */
class JsonVoice implements EndingVoice {
  readonly #warnings: string[] = [];
  #printed = false;

  out(line: string): void {
    this.#printed = true;
    console.log(printableJson(line));
  }

  err(line: string): void {
    this.#warnings.push(line);
    VOICE.err(line);
  }

  end(exit: number): void {
    if (!this.#printed) this.out(report(exit, [], this.#warnings));
  }
}

function report(exit: number, messages: readonly string[], warnings: readonly string[]): string {
  return JSON.stringify({ ok: exit === 0, messages, warnings }, null, 2);
}

interface UnitFlags extends FleetFlags {
  readonly block?: boolean;
  readonly blockAttempts?: number;
  readonly replace?: true;
  readonly sign?: true;
}

interface UnitCommandEntry {
  readonly what: string;
  readonly run: (command: UnitCommand) => Promise<number>;
  readonly creates: boolean;
  readonly blocks: "yes" | "attempts" | "no";
}

const UNIT_COMMANDS: Readonly<Record<string, UnitCommandEntry>> = {
  submit: {
    what: "add units to the cluster without scheduling them",
    run: submit,
    creates: true,
    blocks: "no",
  },
  load: { what: "schedule units without starting them", run: load, creates: true, blocks: "yes" },
  start: {
    what: "start units, and schedule them if necessary",
    run: start,
    creates: true,
    blocks: "yes",
  },
  stop: { what: "stop units and keep them scheduled", run: stop, creates: false, blocks: "yes" },
  unload: { what: "stop and unschedule units", run: unload, creates: false, blocks: "yes" },
  restart: { what: "restart units", run: restart, creates: false, blocks: "attempts" },
  destroy: {
    what: "stop units and remove them from the cluster",
    run: destroy,
    creates: false,
    blocks: "yes",
  },
};

interface ListCommandEntry {
  readonly what: string;
  readonly fields: readonly string[];
  readonly run: (context: FleetContext, flags: ListFlags) => Promise<number>;
}

const LIST_COMMANDS: Readonly<Record<string, ListCommandEntry>> = {
  "list-units": {
    what: "list the units on each machine with their state",
    fields: UNIT_FIELDS,
    run: listUnits,
  },
  "list-unit-files": {
    what: "list all units in the cluster",
    fields: UNIT_FILE_FIELDS,
    run: listUnitFiles,
  },
  "list-machines": {
    what: "list the machines in the cluster",
    fields: MACHINE_FIELDS,
    run: listMachines,
  },
};

/** Runs a command and prints its messages as one JSON object. */
async function asJson(voice: Voice, run: (to: Voice) => Promise<number>): Promise<number> {
  const messages: string[] = [];
  const warnings: string[] = [];
  const exit = await run({
    out: (line) => messages.push(line),
    err: (line) => warnings.push(line),
  });
  voice.out(report(exit, messages, warnings));
  return exit;
}

function signed(voice: Voice): number {
  voice.err("WARNING: The signed/verified units feature is DEPRECATED and cannot be used.");
  return 2;
}

/** Connects to the fleet, runs a command and reports errors. */
function answer(command: Command, run: (context: FleetContext) => Promise<number>): Promise<void> {
  return guarded(async () => {
    const flags = command.optsWithGlobals<FleetFlags>();
    const voice = flags.json === true ? new JsonVoice() : VOICE;
    try {
      const transport = await openFleet(flags, VOICE.err);
      try {
        const exit = await run(contextOf(new FleetClient(transport), voice, flags));
        voice.end(exit);
        return exit;
      } finally {
        transport.close();
      }
    } catch (error) {
      if (error instanceof FleetApiError) voice.err(`Error: ${error.message}`);
      else if (error instanceof Unreachable) voice.err(unreachableText(error, flags));
      else throw error;
      voice.end(1);
      return 1;
    }
  });
}

function unreachableText(error: Unreachable, flags: FleetFlags): string {
  const { message } = error;
  if (flags.scenario !== undefined) return message;
  if (error instanceof TunnelFailed) return `Unable to initialize client: ${message}`;
  return `${message}\nCheck that fleetd is running. Set its API with --endpoint (orrery serve prints it), or its etcd with --etcd.`;
}

/** Ends a command without units with its usage. fleetctl returns success, as `--compat` does. */
function requireUnits(command: Command, units: readonly string[]): void {
  if (units.length > 0 || command.optsWithGlobals<FleetFlags>().compat === true) return;
  command.error("error: missing required argument 'units'", { exitCode: 2 });
}
