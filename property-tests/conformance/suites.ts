import { bottlerocketUpdates } from "./bottlerocket.js";
import { butane } from "./butane.js";
import { butaneBoot } from "./butane-boot.js";
import { cloudConfig } from "./cloud-config.js";
import { driverDrain } from "./driver-drain.js";
import { etcdIncidents } from "./etcd-incidents/suite.js";
import { fcosGraphSuite } from "./fcos-graph.js";
import { fleetAgent } from "./fleet-agent.js";
import { fleetEngine } from "./fleet-engine.js";
import { fleetUnits } from "./fleet-units.js";
import { fleetLock } from "./fleetlock.js";
import { kubernetes } from "./kubernetes.js";
import { kured } from "./kured.js";
import { linearizability } from "./linearizability.js";
import { locksmith } from "./locksmith.js";
import { logProperties } from "./logs/properties.js";
import { realLogs } from "./logs/suite.js";
import { longhorn } from "./longhorn.js";
import { nebraskaApi } from "./nebraska/admin-api.js";
import { nebraskaHttp } from "./nebraska/http.js";
import { nebraska } from "./nebraska/model.js";
import { openb } from "./openb.js";
import { fcosRollouts } from "./plan/fcos.js";
import { planLaws } from "./plan/laws.js";
import { programPairs } from "./programs.js";
import { raftConfChange } from "./raft-confchange.js";
import { raftInteraction } from "./raft-interaction.js";
import { raftQuorum } from "./raft-quorum.js";
import type { Suite } from "./suite.js";
import { zincatiSuite } from "./zincati.js";

/** All suites, in the order of `--list` and of a run without names. */
export const SUITES: readonly Suite[] = [
  raftInteraction,
  raftQuorum,
  raftConfChange,
  etcdIncidents,
  locksmith,
  nebraska,
  nebraskaHttp,
  nebraskaApi,
  fcosGraphSuite,
  zincatiSuite,
  fleetLock,
  bottlerocketUpdates,
  fcosRollouts,
  planLaws,
  openb,
  kubernetes,
  driverDrain,
  kured,
  longhorn,
  cloudConfig,
  butane,
  butaneBoot,
  fleetEngine,
  fleetAgent,
  fleetUnits,
  linearizability,
  realLogs,
  logProperties,
  programPairs,
];
