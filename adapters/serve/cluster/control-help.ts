import { aligned } from "../../../core/view/index.js";

/** Usage and description of every command, in the order of `orrery ctl help`. */
export const CONTROL_COMMANDS: readonly (readonly [string, string])[] = [
  ["status", "show the hosts, the leader and the active faults"],
  [
    "partition A,B [| C,D] [--one-way] [--for 10s]",
    "cut the links between hosts and all others, or C,D; a side may be 'clients'",
  ],
  [
    "link A,B [| C,D] [--delay 50ms] [--loss 10%] [--for 10s]",
    "add delay and packet loss to the links between hosts",
  ],
  ["heal [ID ...]", "end all partitions and bad links, or only these"],
  ["crash HOST ... [--lose-disk] [--for 10s]", "cut the power; unsynced writes may be lost"],
  ["start HOST ...", "power crashed hosts on"],
  [
    "kill-process HOST [UNIT] [--for 10s]",
    "send SIGKILL to a unit's process (default: etcd); systemd restarts it",
  ],
  ["pause HOST ... [--for 10s]", "freeze the host like a paused virtual machine"],
  ["resume HOST ...", "resume paused hosts"],
  ["slow-disk HOST DELAY [--for 10s]", "delay every disk sync, by 20ms or 5ms..80ms for example"],
  ["clock HOST BY [--for 10s]", "step the host's clock, by 5s or -200ms for example"],
  ["discovery-down [--for 10s]", "stop the discovery service and close its port"],
  ["update-down [--for 10s]", "stop the update service and close its port"],
  ["registry-down [--for 10s]", "stop the container image registry"],
  ["publish VERSION [CHANNEL]", "point an update channel at a release of the scenario"],
  ["updates", "show the hosts of the update service, with their groups and versions"],
  [
    "set-policy KEY=VALUE ...",
    "change the update group's policy, by enabled=false or max_updates_per_period=1 for example",
  ],
  ["reboot HOST ...", "run systemctl reboot on the hosts"],
  ["end ID ... | end all", "end faults by their ID"],
  ["speed X", "simulated seconds per real second; 0 stops the time"],
  ["log FILE [--overwrite]", "save a copy of the log so far (needs orrery serve --out)"],
  ["stop", "stop the cluster"],
];

/** The commands as a table. */
export function controlHelp(): string {
  return aligned(CONTROL_COMMANDS)
    .map((line) => `  ${line}`)
    .join("\n");
}
