import type { Scenario, Stage } from "../scenario/index.js";
import type { ActivityFeed } from "./activity.js";
import type { Clock } from "./clock.js";
import type { Disks } from "./disks.js";
import type { Network } from "./network.js";

/** The interface of the simulator for its parts: faults, services, operators and clients. */
export interface World extends Stage {
  readonly scenario: Scenario;
  readonly network: Network;
  readonly disks: Disks;
  readonly activity: ActivityFeed;
  readonly clocks: readonly Clock[];
}
