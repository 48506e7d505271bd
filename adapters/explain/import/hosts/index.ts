/** What takes more than one line to see on a host: its boots, the failures of its units, its updates and its reboot lock. */
import type { Pass } from "../program.js";
import { followBoots } from "./boots.js";
import { byHost } from "./by-host.js";
import { dropFileNames, followLock, nameKuredNodes, nameMachines } from "./locks.js";
import { dropRelayedErrors } from "./relayed.js";
import { joinKills, joinUpdateErrors } from "./reports.js";
import { joinCycles, joinFailures, nameUnits, placeStatusHeads } from "./units.js";

/** They need the facts in the order of their files, and run before the clocks are aligned. */
export const HOST_PASSES: readonly Pass[] = [
  nameUnits,
  nameKuredNodes,
  dropFileNames,
  dropRelayedErrors,
  byHost(
    followBoots,
    placeStatusHeads,
    joinFailures,
    joinCycles,
    joinKills,
    joinUpdateErrors,
    followLock,
  ),
  nameMachines,
];
