/** The options of commands that run a scenario. Their help must not load the simulator. */
import { type Command, Option } from "commander";
import { isPhrase, QUIET_TIMES, SAFEGUARDS } from "../../sim/scenario/index.js";
import { declareOutputs } from "../output/index.js";
import {
  addOptions,
  collect,
  listed,
  matching,
  oneOf,
  single,
  toggle,
  type Values,
} from "./option-table.js";
import type { CHOICES } from "./subject-options.js";

/** The options that choose among the forms of a scenario. */
export const VARIANTS = {
  counterfactual: toggle("--counterfactual", "run the scenario with its safeguards enabled"),
  variant: single("--variant <name>", "run this variant of the scenario", String),
};

/** The options that change a scenario before it runs. */
export const CHANGES = {
  safeguard: listed("--safeguard <name[=value]>", "enable a safeguard (disable it with name=off)"),
  bug: listed("--bug <name>", "enable a deliberate bug, which 'orrery bugs' lists"),
  accept: {
    ...listed(
      "--accept <name>",
      "a broken or open property that does not change the verdict, by the name that the report gives, such as 'db is killed'. An invariant named here is not checked, and a program may stay down or crash",
    ),
    // The name of a finding may have a comma.
    read: (text: string, before: readonly string[] = []): readonly string[] =>
      isPhrase(text) ? [...before, text] : collect(text, before),
  },
  etcdVersion: single(
    "--etcd <version>",
    "the version of the simulated etcd, such as 3.4. Default: that of the scenario, and 3.6 with --program",
    matching(/^\d+\.\d+(?:\.\d+)?$/, "a version such as 3.4"),
  ),
  realAddons: toggle("--real-addons", "let addons of Node use your real files and servers"),
  quietTime: oneOf(
    "--quiet-time <mode>",
    "override the scenario's quiet_time: skip fast-forwards etcd and fleet while they are idle and not served, and audit reports what skip would miss",
    QUIET_TIMES,
  ),
};

/** What changes a scenario. Only `run` and `check` have more than {@link scenarioOptions} adds. */
export type ScenarioFlags = Values<typeof VARIANTS & typeof CHANGES & typeof CHOICES>;

/** The argument of commands that take a scenario. */
export const SCENARIO_ARGUMENT = "scenario file, or the name of one that comes with Orrery";

/** Adds the options of both tables. */
export function scenarioOptions(command: Command): Command {
  addOptions(command, { ...VARIANTS, ...CHANGES });
  command.options.find(({ long }) => long === "--variant")?.conflicts("counterfactual");
  return command.addHelpText(
    "after",
    () => `\n${catalogueHelp(command, "Safeguards:", SAFEGUARDS)}`,
  );
}

/** Formats names and meanings as commander formats options. */
function catalogueHelp(
  command: Command,
  heading: string,
  catalogue: Readonly<Record<string, string>>,
): string {
  const help = command.createHelp();
  help.prepareContext({ helpWidth: command.configureOutput().getOutHelpWidth?.() ?? 80 });
  const width = Math.max(...Object.keys(catalogue).map((name) => name.length));
  const items = Object.entries(catalogue).map(([name, meaning]) => {
    return help.formatItem(name, width, meaning, help);
  });
  return [heading, ...items].join("\n");
}

/** Adds the options for the log of a run. */
export function logOptions(command: Command): Command {
  command.option("-o, --out <file>", "write the log to this file");
  return declareOutputs(command, { out: "log" }, "replace the log file if it exists");
}

/** Adds the options that choose a run's faults. */
export function planOptions(command: Command): Command {
  return command
    .option(
      "--faults <ids>",
      "inject only these faults of the seed's plan, such as 3,7 or 0-4 (or none, or all)",
    )
    .addOption(
      new Option(
        "--fault-plan <yaml>",
        "inject these faults instead, written as in a scenario",
      ).conflicts("faults"),
    );
}
