import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { createInterface, type Interface } from "node:readline/promises";
import { Command, InvalidArgumentError, Option } from "commander";
import {
  type Answers,
  FAULTS,
  SYSTEMS,
  scenarioText,
} from "../../../adapters/files/starter/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { wholeNumber } from "../../flags/option-table.js";
import { OPTIONS_FILE } from "../../flags/options-file.js";
import { declareOutputs, isStream, saveOutput, statusOf } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { PACKAGE_FOLDER } from "../../terminal/package.js";
import { refuseIn } from "../../terminal/refuse.js";

/** Larger clusters take minutes to simulate. */
const HOSTS_MAX = 1_000;
const MEMBERS_MAX = 9;

interface InitFlags {
  readonly os?: Answers["os"];
  readonly hostCount?: number;
  readonly members?: number;
  readonly unit?: string;
  readonly update?: boolean;
  readonly fault?: Answers["fault"];
  readonly yes?: true;
  /** The folder, if the argument is one. */
  readonly project?: string | undefined;
}

/** `orrery init`: writes a first scenario, or the options of a project. */
export function initCommand(): Command {
  const command = new Command("init")
    .description("write the options for the check of a project, or a scenario to start from")
    .argument("[file]", "scenario to write, or the folder of a project", String, "cluster.yaml")
    .option("--host-count <n>", "number of hosts (default: 3)", wholeNumber(1, HOSTS_MAX))
    .option(
      "--members <n>",
      "how many hosts are etcd members (default: 3)",
      wholeNumber(1, MEMBERS_MAX),
    )
    .option("--unit <name>", "service to run, or none (default: web)", unitName)
    .option("--update", "update the OS of every host during the run (default)")
    .option("--no-update", "do not update the OS")
    .addOption(new Option("--fault <kind>", "fault to inject (default: crash)").choices(FAULTS))
    .addOption(
      new Option(
        "--os <name>",
        "flatcar with Butane, etcd in containers and kured, or coreos with a cloud-config and fleet (default: flatcar)",
      ).choices(SYSTEMS),
    )
    .option("-y, --yes", "use the defaults instead of asking")
    .addHelpText(
      "after",
      `
For a folder, starts the project in the simulation, writes what it finds to orrery.yaml, and marks what is missing.
For a scenario, prompts for each value that is not set by an option. Without a terminal, uses the defaults.

Examples:
  orrery init .
  orrery init
  orrery init --os coreos
  orrery init web.yaml --host-count 5 --fault partition --yes && orrery run web.yaml`,
    )
    .hook("preAction", resolveTarget)
    .action(init);
  return declareOutputs(command, { file: "file" }, "replace the file if it exists");
}

/** Turns the argument into the file to write, so that an existing file is refused before any work. */
async function resolveTarget(command: Command): Promise<void> {
  const given = String(command.processedArgs[0]);
  const isProject = await namesProject(given, command.opts());
  command.setOptionValue("project", isProject ? given : undefined);
  const file = /\.ya?ml$/.test(given) || isStream(given) ? given : `${given}.yaml`;
  command.processedArgs[0] = isProject ? join(given, OPTIONS_FILE) : file;
}

/** A plain name such as `web` also means `web.yaml`. It keeps that meaning beside an option of scenarios, or if that folder has no project. */
async function namesProject(given: string, flags: InitFlags): Promise<boolean> {
  if (statusOf(given)?.isDirectory() !== true) return false;
  if (/(?:^|[\\/])\.{0,2}$/.test(given)) return true;
  const hasOptions = Object.keys(flags).some((name) => name !== "overwrite");
  return !hasOptions && (await import("../check/project.js")).canStart(given);
}

async function init(path: string, flags: InitFlags): Promise<void> {
  if (flags.project !== undefined) return (await import("./project.js")).initProject(flags.project);
  const isAsking = flags.yes !== true && process.stdin.isTTY === true;
  const answers = isAsking ? await ask(flags) : answersFor(flags);
  const schema = relative(dirname(resolve(path)), join(PACKAGE_FOLDER, "scenarios", "schema.json"));
  const text = scenarioText(nameFor(path), answers, {
    file: quoteWord(basename(path)),
    // A file that is moved or shared shouldn't name a folder of this machine.
    schema: schema.startsWith("..") || isAbsolute(schema) ? null : schema.replaceAll(sep, "/"),
  });
  if (!saveOutput({ path, kind: "file", content: text }) || isStream(path)) return;
  console.log(`Wrote ${path}. Run it:\n\n  ${commandLine("run", path)}`);
}

/** The answers that the options give, and the defaults for the rest. */
function answersFor(flags: InitFlags): Answers {
  const { os = "flatcar", unit = "web", update = true, fault = "crash" } = flags;
  const { hostCount: hosts = Math.max(3, flags.members ?? 3) } = flags;
  const { members = Math.min(hosts, 3) } = flags;
  if (members > hosts) {
    refuseIn(
      "--members",
      String(members),
      `at most the number of hosts, ${hosts}`,
      "Increase --host-count.",
    );
  }
  return { os, hosts, members, unit: unit === "none" ? null : unit, update, fault };
}

/** Asks for what the options leave open. */
async function ask(flags: InitFlags): Promise<Answers> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  // Without this, Ctrl-D would leave the question open for ever.
  terminal.on("close", () => process.exit(process.exitCode ?? 1));
  const hosts =
    flags.hostCount ?? (await question(terminal, "Hosts", 3, wholeNumber(1, HOSTS_MAX)));
  const membersMax = Math.min(hosts, MEMBERS_MAX);
  const members =
    flags.members ??
    (await question(
      terminal,
      "etcd members among them",
      Math.min(hosts, 3),
      wholeNumber(1, membersMax),
    ));
  const unit =
    flags.unit !== undefined
      ? flags.unit
      : await question(terminal, "Service to run, or none", "web", unitName);
  const update =
    flags.update ?? (await question(terminal, "Update the OS during the run", "yes", yesOrNo));
  const fault =
    flags.fault ??
    (await question(terminal, `Fault (${FAULTS.join(", ")})`, "crash", oneOf(FAULTS)));
  const os =
    flags.os ?? (await question(terminal, `OS (${SYSTEMS.join(", ")})`, "flatcar", oneOf(SYSTEMS)));
  terminal.removeAllListeners("close");
  terminal.close();
  return answersFor({ os, hostCount: hosts, members, unit, update, fault });
}

/** Asks until the answer is valid. An empty one is the default. */
async function question<T>(
  terminal: Interface,
  text: string,
  byDefault: string | number,
  parse: (answer: string) => T,
): Promise<T> {
  for (;;) {
    const answer = (await terminal.question(`${text} [${byDefault}]: `)).trim();
    try {
      return parse(answer === "" ? String(byDefault) : answer);
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      console.log(`  ${error.message}`);
    }
  }
}

function unitName(text: string): string {
  const name = text.replace(/\.service$/, "");
  if (/^[a-z][a-z0-9-]{0,40}$/.test(name)) return name;
  throw new InvalidArgumentError("expected lower-case letters, digits and dashes, or none.");
}

function yesOrNo(text: string): boolean {
  if (/^y(es)?$/i.test(text)) return true;
  if (/^no?$/i.test(text)) return false;
  throw new InvalidArgumentError("expected yes or no.");
}

function oneOf<T extends string>(choices: readonly T[]): (text: string) => T {
  return (text) => {
    const choice = choices.find((candidate) => candidate === text);
    if (choice !== undefined) return choice;
    throw new InvalidArgumentError(`expected ${choices.join(", ")}.`);
  };
}

/** The name of the scenario, from that of its file. */
function nameFor(path: string): string {
  const name = basename(path)
    .replace(/\.ya?ml$/, "")
    .toLowerCase();
  return (
    name
      .replace(/[^a-z0-9]+/g, "-")
      .replace(/^-+|-+$/g, "")
      .slice(0, 63) || "cluster"
  );
}
