import { defineCheck } from "../check.js";
import { drawTrial } from "../draw-trial.js";
import { RAFT_TRIALS, tryRaft } from "./trial/index.js";

/** Tries Raft on its own, with settings that etcd doesn't have. */
export const raftTrialsCheck = defineCheck({
  invariants: {
    "raft-trial": "Raft follows its rules also with tiny appends and in joint configurations",
  },
  early: true,
  situations: {},
  create(hosts, { violate }) {
    return {
      on: {},
      runTrials(at) {
        const config = hosts.find(({ member }) => member !== null)?.member?.config;
        // It takes a third as long as a typical run, so only some runs have one.
        const seed = drawTrial(hosts, at, "raft", 6 * RAFT_TRIALS);
        if (config === undefined || seed >= RAFT_TRIALS) return;
        const difference = tryRaft(seed, config.plantedBugs);
        if (difference !== null) violate("raft-trial", difference, []);
      },
    };
  },
});
