import { stringify } from "yaml";
import { quoteWord } from "../../../core/models/shell/index.js";
import { coreos } from "./coreos.js";
import { flatcar } from "./flatcar.js";
import { type Answers, minutesFor, type System } from "./system.js";

const SYSTEM_OF: Readonly<Record<Answers["os"], (answers: Answers) => System>> = {
  coreos,
  flatcar,
};

/**
 * A commented scenario that runs as it is.
 *
 * @param name - of the scenario: `a-z`, `0-9` and `-`
 * @param file - how commands in its comments name the file
 * @param schema - path of the JSON Schema, for editors; null if the file shouldn't name it
 */
export function scenarioText(
  name: string,
  answers: Answers,
  { file, schema }: { readonly file: string; readonly schema: string | null },
): string {
  const { os, update, fault } = answers;
  const system = SYSTEM_OF[os](answers);
  const minutes = minutesFor(answers);
  const parts = [
    `# ${system.summary}${schema === null ? "" : `\n# yaml-language-server: $schema=${schema}`}
#
#   orrery run ${quoteWord(file)}             run it
#   orrery run ${quoteWord(file)} --seed 2    run it with other random choices, such as boot times
#   orrery check ${quoteWord(file)}           run it with 100 seeds
#
# 'orrery list keys' explains every key.
orrery: 1 # version of the file format
name: ${stringify(name).trim()}
duration: ${minutes}m # simulated time
quiet_time: skip # fast-forward etcd and fleet between faults
`,
    system.discovery,
    `# A lost packet stalls its connection, and connections need some time to recover after a partition.
network: { transport: tcp }

hosts:
${system.groups}`,
    update ? updateText(system.versions) : "",
    ...system.services,
    timelineText(answers, system),
    fault === "none" ? "" : faultText(fault),
    expectationText(answers, system),
  ];
  return parts.filter((part) => part !== "").join("\n");
}

const updateText = ([
  old,
  next,
]: System["versions"]): string => `# Versions of the OS. The update service begins with the first one.
releases:
  - { version: ${old} }
  - { version: ${next} }
update: { version: ${old} }
`;

function timelineText({ update }: Answers, { actions, everyHost, versions }: System): string {
  const entries = [
    ...actions,
    ...(update
      ? [
          `{ at: 6m, do: publish, version: ${versions[1]} }`,
          `{ at: 6m, do: attempt-update, hosts: ${everyHost} }`,
        ]
      : []),
  ];
  if (entries.length === 0) return "";
  return [
    "# What an operator does.",
    "timeline:",
    ...entries.map((entry) => `  - ${entry}`),
    "",
  ].join("\n");
}

function faultText(fault: "crash" | "partition"): string {
  const [what, keys] =
    fault === "crash"
      ? ["node-1 loses power for a minute", "host: node-1"]
      : ["node-1 is cut off from the network for a minute", "isolate: node-1"];
  return `# What goes wrong: ${what}.
faults:
  plan:
    - { at: 4m, for: 1m, kind: ${fault}, ${keys} }
`;
}

function expectationText(answers: Answers, system: System): string {
  const { members, update } = answers;
  const expectations = [
    "{ leader: exactly-one, by: 2m }",
    // A smaller cluster has no quorum while a host is down.
    ...(members > 2 ? ["{ quorum: held, during: 2m.. }"] : []),
    ...system.expectations,
    ...(update
      ? [`{ hosts_on: ${system.versions[1]}, count: all, at: ${minutesFor(answers)}m }`]
      : []),
  ];
  return [
    "# What the run must show. If an expectation fails, the exit code is 1.",
    "# To see one fail, change by: 2m to by: 10s. No host boots that fast.",
    "expect:",
    ...expectations.map((expectation) => `  - ${expectation}`),
    "",
  ].join("\n");
}
