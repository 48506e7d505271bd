/**
 * The check of flannel and of balancers. `trial.ts` runs daemons of their own through failures that the simulator rarely
 * has.
 */
import { defineCheck } from "../check.js";
import { tryBalancer, tryFlannel } from "./trial.js";

/** Trials of a balancer at the end of each run with containers. They take a few milliseconds. */
const TRIALS = 5;

/** Checks flannel's leases, and the backends of balancers. */
export const networkCheck = defineCheck({
  invariants: {
    "flannel-trial": "each host has a subnet of its own, whatever fails for a short time",
    "balancer-trial":
      "a balancer's backends are the announced servers, whatever fails for a short time",
  },
  situations: {},
  create(hosts, { violate }) {
    return {
      on: {},
      runTrials() {
        const config = hosts[0]?.config;
        if (config?.containers === undefined) return;
        const flannel = tryFlannel(config.seed);
        if (flannel !== null) violate("flannel-trial", flannel, []);
        for (let i = 0; i < TRIALS; i++) {
          const balancer = tryBalancer(config.seed + i);
          if (balancer !== null) violate("balancer-trial", balancer, []);
        }
      },
    };
  },
});
