import { Command } from "commander";
import type { ListedHost } from "../../../adapters/inventory/index.js";
import { printableJson } from "../../../adapters/terminal/index.js";
import { readAll } from "../../../adapters/twin/status/index.js";
import { surveyNodes } from "../../../adapters/twin/steps/index.js";
import { type HostReading, survey } from "../../../core/operate/status/index.js";
import { formatSurvey } from "../../../viz/status/index.js";
import {
  checkContext,
  checkStateDir,
  HOSTS_OPTION,
  type Hosts,
  type HostsFlags,
  readHosts,
} from "../../flags/hosts.js";
import { guarded } from "../../flags/live.js";
import { type LookFlags, lookOptions, readLook } from "../../flags/look.js";
import { isSimulated } from "../../flags/simulate.js";
import { type DataFlags, dataText, formatOption } from "../../terminal/data.js";
import { type Ending, EXIT } from "../../terminal/exit.js";
import { liveScreen } from "../../terminal/live-screen.js";
import { surveyJson } from "./json.js";

interface StatusFlags extends HostsFlags, LookFlags, DataFlags {
  readonly simulate?: true;
  readonly all?: true;
  readonly context?: string;
  readonly stateDir?: string;
}

/** `orrery status`: looks at real hosts once. */
export function statusCommand(): Command {
  const command = new Command("status")
    .description(
      "show the version, slots, update agent and etcd role of real hosts, and why each waits",
    )
    .requiredOption(...HOSTS_OPTION)
    .option(
      "--context <name>",
      "also show each host's node in this context of kubectl, and what blocks its drain",
    )
    .option(
      "--state-dir <path>",
      "folder on the hosts that a rollout was given (default: detected on each host)",
    )
    .option("--simulate", "show the simulated hosts that rollout --simulate begins with")
    .option("--all", "print a row for every host, also if there are more than 20")
    .option("--json", "print everything that was read as JSON")
    .addOption(formatOption());
  return lookOptions(command)
    .addHelpText(
      "after",
      `
The command runs one script over SSH on each host. It installs and changes nothing.

Exit codes:
  0  all hosts answered, and there is no warning
  1  there is a warning
  2  invalid input, or no host answered
  3  there is no warning, but something is unknown

Examples:
  orrery status --hosts sample:hosts
  orrery status --hosts hosts.txt
  orrery status --hosts inventory.ini --only etcd --ssh-user core --jump bastion
  orrery status --hosts hosts.txt --context prod
  kubectl get nodes,daemonsets -A -o json | orrery status --hosts -`,
    )
    .action((flags: StatusFlags) => guarded(() => status(flags)));
}

const VERDICTS = { ok: "passed", warning: "failed", unknown: "unknown" } as const;

async function status(flags: StatusFlags): Promise<Ending> {
  checkContext(flags.context);
  checkStateDir(flags.stateDir);
  const simulates = isSimulated(flags);
  const list = readHosts(flags, readLook(flags).connectMs, simulates);
  const { hosts, locks } = list;
  const readings = simulates ? await readSimulated(list) : await readReal(list, flags);
  const annotated = readings.map((reading, i) => withAnnotations(reading, hosts[i]));
  const nodes =
    flags.context === undefined ? undefined : await surveyNodes(flags.context, readings);
  const found = survey(annotated, { locks, nodes, isPartial: flags.only !== undefined });
  process.stdout.write(
    flags.json === true
      ? `${printableJson(dataText(surveyJson(found), flags))}\n`
      : formatSurvey(found, flags.all),
  );
  if (readings.every((reading) => reading.status === null)) return EXIT.badInput;
  return VERDICTS[found.verdict];
}

async function readReal(
  { hosts, shellOf }: Hosts,
  flags: StatusFlags,
): Promise<readonly HostReading[]> {
  const { options, parallel } = readLook(flags);
  const reached = hosts.map((host) => ({ name: host.name, shell: shellOf(host, false) }));
  const screen = liveScreen();
  const total = hosts.length;
  let done = 0;
  const readings = await readAll(
    reached,
    parallel,
    { ...options, nextBoot: true, stateDir: flags.stateDir ?? null },
    () => {
      screen.show({ title: `${++done} of ${total} hosts`, done, total });
    },
  );
  screen.close();
  return readings;
}

async function readSimulated({ described, hosts }: Hosts): Promise<readonly HostReading[]> {
  const { standIns } = await import("../../../sim/twin/index.js");
  const chosen = new Set(hosts.map(({ name }) => name));
  return standIns(described).filter(({ name }) => chosen.has(name));
}

/** Adds what FLUO and kured have noted on a node, which the host itself doesn't know. */
function withAnnotations(reading: HostReading, host: ListedHost | undefined): HostReading {
  const { agents = [], needsReboot = false } = host ?? {};
  if (reading.status === null) {
    const said = agents.map(({ name, state }) => ` (${name}: ${state})`).join("");
    return { ...reading, error: reading.error + said };
  }
  const own = reading.status.agents.filter(({ name }) => agents.every((one) => one.name !== name));
  const status = { ...reading.status, agents: [...own, ...agents] };
  return { name: reading.name, status: needsReboot ? { ...status, needsReboot } : status };
}
