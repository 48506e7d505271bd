import { defineCheck, TRIAL_INVARIANTS } from "../../checks/index.js";
import { drawTrial } from "../draw-trial.js";
import { RAFT_TRIALS, tryRaft } from "./trial.js";

/** Tries Raft on its own, with settings that etcd doesn't have. */
export const raftTrialsCheck = defineCheck({
  invariants: { "raft-trial": TRIAL_INVARIANTS["raft-trial"] },
  situations: {},
  create(hosts, { violate }) {
    return {
      on: {},
      finish(at) {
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
