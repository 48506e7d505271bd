import type { FleetClient } from "../../../adapters/protocols/fleet/index.js";
import type { FleetContext, Voice } from "../../../adapters/serve/fleetctl/index.js";
import { type FleetFlags, keyPrefix } from "./flags.js";
import { inTerminal, runOnMachine } from "./ssh.js";

/** What a command of fleetctl gets from the flags and from this process. */
export function contextOf(client: FleetClient, voice: Voice, flags: FleetFlags): FleetContext {
  return {
    client,
    voice,
    options: {
      json: flags.json === true,
      compat: flags.compat === true,
      keyPrefix: keyPrefix(flags),
    },
    terminal: { stdout: process.stdout, stderr: process.stderr, attach: inTerminal },
    runOnMachine: (machine, command, run) => runOnMachine(flags, machine, command, run),
  };
}
