import { factFields } from "../../../view/index.js";
import type { Invariant } from "./invariant.js";

/** Setting the maximum below the current number of holders is allowed; taking the lock beyond it is not. */
export const rebootLockBound: Invariant = {
  about: "the reboot lock has no more holders than its maximum",
  watch({ violate }) {
    let before: readonly string[] = [];
    return {
      on: {
        "lock.semaphore"({ host, fields }) {
          const semaphore = factFields("lock.semaphore", fields);
          const { holders } = semaphore;
          const max = semaphore.max ?? holders.length;
          const isTaken = holders.some((holder) => !before.includes(holder));
          before = holders;
          if (!isTaken || holders.length <= Math.max(max, 0)) return;
          const detail = `${holders.length} hosts hold the reboot lock, whose maximum is ${max}`;
          violate(detail, host === "" ? [] : [host]);
        },
      },
    };
  },
};
