import type { Calls } from "../kernel/index.js";
import { ATTRIBUTE_CALLS } from "./attributes.js";
import { CLOCK_CALLS } from "./clocks.js";
import { DESCRIPTOR_CALLS } from "./descriptors.js";
import { FUTEX_CALLS } from "./futex.js";
import { MACHINE_CALLS } from "./machine.js";
import { MEMORY_CALLS } from "./memory.js";
import { MESSAGE_CALLS } from "./messages.js";
import { NAME_CALLS } from "./names.js";
import { OPEN_CALLS } from "./open.js";
import { POLL_CALLS } from "./poll.js";
import { PROCESS_CALLS } from "./processes.js";
import { READ_WRITE_CALLS } from "./read-write.js";
import { SCHEDULING_CALLS } from "./scheduling.js";
import { SIGNAL_CALLS } from "./signals.js";
import { SOCKET_CALLS } from "./sockets.js";
import { TIMER_CALLS } from "./timers.js";
import { TRANSFER_CALLS } from "./transfers.js";

/** The system calls that are served, by the subjects of the manual. Any other fails with ENOSYS and gives a warning. */
export const CALLS_BY_SUBJECT: Readonly<Record<string, Calls>> = {
  descriptors: { ...READ_WRITE_CALLS, ...TRANSFER_CALLS, ...DESCRIPTOR_CALLS, ...POLL_CALLS },
  files: { ...OPEN_CALLS, ...NAME_CALLS, ...ATTRIBUTE_CALLS },
  memory: MEMORY_CALLS,
  sockets: { ...SOCKET_CALLS, ...MESSAGE_CALLS },
  time: { ...CLOCK_CALLS, ...TIMER_CALLS },
  signals: SIGNAL_CALLS,
  processes: { ...PROCESS_CALLS, ...FUTEX_CALLS, ...SCHEDULING_CALLS },
  machine: MACHINE_CALLS,
};

export const CALLS: Calls = Object.assign({}, ...Object.values(CALLS_BY_SUBJECT));
