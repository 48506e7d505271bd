import { defineCheck, TRIAL_INVARIANTS } from "../../checks/index.js";
import { drawTrial } from "../draw-trial.js";
import { ACCESS_TRIALS, tryAccess } from "./access.js";
import { RACE_TRIALS, tryRace } from "./races.js";
import { ETCD_TRIALS, tryEtcd } from "./trial.js";

/** Tries etcd members on their own, with requests that few scenarios have. */
export const etcdTrialsCheck = defineCheck({
  invariants: { "etcd-trial": TRIAL_INVARIANTS["etcd-trial"] },
  situations: {},
  create(hosts, { violate }) {
    let hasRun = false;
    return {
      on: {
        "etcd.ready": () => {
          hasRun = true;
        },
      },
      finish(at) {
        const config = hosts.find(({ member }) => member !== null)?.member?.config;
        if (!hasRun || config === undefined) return;
        const { bugs, plantedBugs } = config;
        // They take as long as a short run, so only some runs have them.
        const access = drawTrial(hosts, at, "access", 3 * ACCESS_TRIALS);
        const etcd = drawTrial(hosts, at, "etcd", 3 * ETCD_TRIALS);
        const race = drawTrial(hosts, at, "race", 2 * RACE_TRIALS);
        const differences = [
          race < RACE_TRIALS ? tryRace(race, { bugs, ...(plantedBugs && { plantedBugs }) }) : null,
          access < ACCESS_TRIALS ? tryAccess(access, plantedBugs) : null,
          etcd < ETCD_TRIALS ? tryEtcd(etcd, plantedBugs) : null,
        ];
        for (const difference of differences) {
          if (difference !== null) violate("etcd-trial", difference, []);
        }
      },
    };
  },
});
