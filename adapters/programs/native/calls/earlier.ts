/** The rows that differ under rules 2. Each call that stops can switch threads, so stored logs depend on which calls do. */

import { ints } from "../abi/index.js";
import { absent, type Calls, full, ignored } from "../kernel/index.js";
import { ADDRESS, INT } from "./kinds.js";
import { NICE_ZERO } from "./scheduling.js";

export const CALLS_OF_RULES_2: Calls = {
  getpriority: full([], () => NICE_ZERO),
  sched_getparam: full([INT, ADDRESS], ({ memory }, _, at) => memory.write(at, ints(0))),
  ...ignored("setpriority sched_setaffinity sched_setparam sched_setscheduler", "No effect"),
  ...ignored("sched_getscheduler sched_get_priority_min sched_get_priority_max", "Always 0"),
  ...absent("copy_file_range", "ENOSYS", "Programs then read and write", "routine"),
  ...absent("splice", "EINVAL", "Programs then read and write"),
};
