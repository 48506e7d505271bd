/** Lists the scenarios that come with the package. */
import { dirname } from "node:path/posix";
import type { Command, Option } from "commander";
import { scenarioNames, scenarioSummary } from "../../input/scenarios.js";
import { commandLine } from "../../terminal/invocation.js";
import { printRows } from "../../terminal/rows.js";

/** The group of the scenarios that are in no folder. */
const GENERAL = "general";

/** By group, what its scenarios show. Each other group is a folder of `scenarios`. */
const TOPICS: Readonly<Record<string, string>> = {
  [GENERAL]: "first examples, known incidents, and clusters to serve",
  butane: "mistakes in Butane configs",
  etcd: "etcd's members, elections, leases and authentication",
  fleet: "fleet's scheduling, its own tests and its known bugs",
  hosts: "full disks, hangs and other failures of a host",
  kubernetes: "drains and reboot locks of nodes",
  operators: "outages that an operator causes or prolongs",
  "partial-partition": "networks in which only some links fail",
  service: "a web service behind a load balancer",
  swarm: "clusters whose faults differ in every seed",
  systemd: "units, their dependencies and restarts",
  update: "OS updates, rollout policies and bad releases",
};

const groupOf = (name: string): string => /^([^/]+)\//.exec(name)?.[1] ?? GENERAL;

const groupsOf = (names: readonly string[]): string[] => [
  ...new Set([GENERAL, ...names.map(groupOf)]),
];

/** What a bare `orrery run` prints. No option of `run` applies to that. */
export function listGroups(command: Command): void {
  const [option] = typedOptions(command);
  if (option !== undefined) command.error(`error: option '${option.flags}' needs a scenario`);
  const all = scenarioNames();
  console.log(`${all.length} scenarios come with Orrery, in these groups:\n`);
  printRows(
    groupsOf(all).map((group) => {
      const count = all.filter((name) => groupOf(name) === group).length;
      return [group, `${String(count).padStart(3)}  ${TOPICS[group] ?? ""}`];
    }),
  );
  console.log(`\nList a group:    ${commandLine("run", "--list", GENERAL)}`);
  console.log(`List all:        ${commandLine("run", "--list")}`);
  printNextSteps("first-light");
}

/** `orrery run --list`. @param group - or a folder in a group; true for all scenarios */
export function listScenarios(command: Command, group: string | true): void {
  if (command.args.length > 0 || typedOptions(command).length > 1)
    command.error("error: option '--list [group]' takes no scenario and no other option");
  const all = scenarioNames();
  const wanted = group === true ? all : all.filter((name) => isIn(name, group));
  const [first] = wanted;
  if (first === undefined)
    command.error(
      `error: no group of scenarios is named '${group}'. The groups are ${groupsOf(all).join(", ")}.`,
    );
  console.log("Scenarios that come with Orrery:");
  for (const folder of [...new Set(wanted.map(dirname))].sort()) {
    console.log(folder === "." ? "" : `\n${folder}/`);
    const names = wanted.filter((name) => dirname(name) === folder);
    printRows(names.map((name) => [name, scenarioSummary(name)]));
  }
  console.log();
  printNextSteps(wanted.includes("first-light") ? "first-light" : first);
}

function isIn(name: string, group: string): boolean {
  const folder = group.replace(/\/$/, "");
  return groupOf(name) === folder || name.startsWith(`${folder}/`);
}

function typedOptions(command: Command): Option[] {
  return command.options.filter(
    (option) => command.getOptionValueSource(option.attributeName()) === "cli",
  );
}

function printNextSteps(scenario: string): void {
  console.log(`Run one:         ${commandLine("run", scenario)}`);
  console.log(`Write your own:  ${commandLine("init")}`);
}
