import { unless } from "../../files/index.js";
import { aligned, fail, ints, O, POLL, RLIMIT, struct } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import {
  type Calls,
  Description,
  described,
  full,
  install,
  limitOf,
  partial,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import { Device, Seekable } from "../vfs/index.js";
import {
  ADDRESS,
  FD,
  fileOf,
  flagsOf,
  INT,
  oneOf,
  optional,
  SIGNAL_SET,
  UNSIGNED,
} from "./kinds.js";
import { afterMs, deadlineAt, TIMEVAL_NS, timeLeft } from "./timespec.js";

const POLLFD = { bytes: 8, events: 4, revents: 6 } as const;
const EPOLL_CTL = { ADD: 1, DEL: 2, MOD: 3 } as const;
const EPOLL = { ONESHOT: 1 << 30, ET: 1 << 31, dataAt: CPU.abi.epollDataAt } as const;
/** These are reported without being asked for. */
const ALWAYS = POLL.ERR | POLL.HUP;
/** What puts a descriptor into each set of `select`. */
const SELECTED = [POLL.IN | POLL.HUP | POLL.ERR, POLL.OUT | POLL.ERR, POLL.PRI];

function eventsOf(description: Description): number {
  const events = description.poll();
  return events | (events & POLL.IN ? POLL.RDNORM : 0) | (events & POLL.OUT ? POLL.WRNORM : 0);
}

function poll(thread: Thread, at: number, count: number, deadline: number, mask?: bigint): Wait {
  const { memory, task } = thread;
  if (count > limitOf(task, RLIMIT.NOFILE)[0]) fail("EINVAL");
  const bytes = memory.read(at, POLLFD.bytes * count);
  const fds = Array.from({ length: count }, (_, i) => bytes.readInt32LE(POLLFD.bytes * i));
  const attempt = (): number | null => {
    let ready = 0;
    for (const [i, fd] of fds.entries()) {
      const description = task.descriptors.get(fd)?.description;
      const wanted = bytes.readUInt16LE(POLLFD.bytes * i + POLLFD.events) | ALWAYS;
      const found =
        description === undefined ? POLL.NVAL * Number(fd >= 0) : eventsOf(description) & wanted;
      bytes.writeUInt16LE(found, POLLFD.bytes * i + POLLFD.revents);
      if (found !== 0) ready++;
    }
    return ready || null;
  };
  const queues = fds.flatMap((fd) => task.descriptors.get(fd)?.description ?? []);
  return { attempt, queues, deadline, mask, done: () => memory.write(at, bytes) };
}

function select(
  thread: Thread,
  count: number,
  setsAt: readonly number[],
  timeAt: number,
  unitNs: number,
  mask?: bigint,
): Wait {
  const { memory } = thread;
  if (count < 0) fail("EINVAL");
  const deadline = deadlineAt(thread, timeAt, unitNs);
  const size = aligned(count, 64) / 8;
  const sets = setsAt.map((at, i) => {
    const bits = memory.read(at, at === 0 ? 0 : size);
    const asked: { fd: number; description: Description }[] = [];
    for (let fd = 0; fd < count; fd++)
      if ((bits[fd >> 3] ?? 0) & (1 << (fd & 7)))
        asked.push({ fd, description: described(thread, fd) });
    return {
      at,
      asked,
      ready: () => asked.filter(({ description }) => description.poll() & (SELECTED[i] ?? 0)),
    };
  });
  const done = (result: number): void => {
    // Linux ignores it if the time is read-only.
    unless(() => memory.offer(timeAt, timeLeft(thread, deadline, unitNs)));
    for (const { at, ready } of result < 0 ? [] : sets) {
      const bits = Buffer.alloc(size);
      for (const { fd } of ready()) bits[fd >> 3] = bits.readUInt8(fd >> 3) | (1 << (fd & 7));
      memory.offer(at, bits);
    }
  };
  const queues = sets.flatMap(({ asked }) => asked.map(({ description }) => description));
  return {
    attempt: () => sets.flatMap(({ ready }) => ready()).length || null,
    queues,
    deadline,
    mask,
    done,
  };
}

interface Interest {
  readonly fd: number;
  readonly description: Description;
  readonly watcher: () => void;
  readonly data: Buffer;
  events: number;
}

/** See epoll(7). An interest lasts as long as its description, even if its descriptor is closed. */
class Epoll extends Description {
  readonly #interests = new Set<Interest>();
  /** Those that have changed, or were ready at the last look. */
  readonly #candidates = new Set<Interest>();

  find(fd: number, description: Description): Interest | undefined {
    for (const each of this.#interests)
      if (each.fd === fd && each.description === description) return each;
    return undefined;
  }

  contains(other: Description): boolean {
    return (
      other === this ||
      [...this.#interests].some(
        ({ description }) => description instanceof Epoll && description.contains(other),
      )
    );
  }

  add(fd: number, description: Description, event: Buffer): void {
    const watcher = (): void => {
      if (description.references === 0) this.remove(interest);
      else {
        this.#candidates.add(interest);
        this.changed();
      }
    };
    const interest: Interest = {
      fd,
      description,
      watcher,
      events: event.readInt32LE() | ALWAYS,
      data: event.subarray(EPOLL.dataAt),
    };
    this.#interests.add(interest);
    description.watchers.add(watcher);
    watcher();
  }

  remove(interest: Interest): void {
    this.#interests.delete(interest);
    this.#candidates.delete(interest);
    interest.description.watchers.delete(interest.watcher);
  }

  override poll(): number {
    return [...this.#candidates].some(({ description, events }) => eventsOf(description) & events)
      ? POLL.IN
      : 0;
  }

  take(max: number): Buffer[] {
    const found: Buffer[] = [];
    for (const interest of [...this.#candidates]) {
      if (found.length === max) break;
      const ready = eventsOf(interest.description) & interest.events;
      this.#candidates.delete(interest);
      if (ready === 0) continue;
      found.push(Buffer.concat([struct(EPOLL.dataAt, ints(ready)), interest.data]));
      if (interest.events & EPOLL.ONESHOT) interest.events = 0;
      else if (!(interest.events & EPOLL.ET)) this.#candidates.add(interest);
    }
    return found;
  }

  protected override close(): void {
    for (const interest of this.#interests) this.remove(interest);
  }
}

function epollCtl(thread: Thread, epoll: Epoll, operation: number, fd: number, at: number): void {
  const description = described(thread, fd);
  if (description instanceof Seekable || description instanceof Device) fail("EPERM");
  if (description === epoll) fail("EINVAL");
  if (description instanceof Epoll && description.contains(epoll)) fail("ELOOP");
  const known = epoll.find(fd, description);
  if (operation !== EPOLL_CTL.ADD) epoll.remove(known ?? fail("ENOENT"));
  else if (known !== undefined) fail("EEXIST");
  if (operation !== EPOLL_CTL.DEL)
    epoll.add(fd, description, thread.memory.read(at, EPOLL.dataAt + 8));
}

function epollWait(
  thread: Thread,
  epoll: Epoll,
  at: number,
  max: number,
  deadline: number,
  mask?: bigint,
): Wait {
  if (max <= 0) fail("EINVAL");
  const attempt = (): number | null => {
    const events = epoll.take(max);
    thread.memory.write(at, Buffer.concat(events));
    return events.length || null;
  };
  return { attempt, queues: [epoll], deadline, mask };
}

/**
 * Go's netpoller rounds its timeout down, wakes too early, and waits for one more millisecond. One wait reaches the same moment.
 * A timeout of 1 may already be rounded up. See `netpoll` in runtime/netpoll_epoll.go.
 */
const withGoRounding = (thread: Thread, ms: number): number =>
  ms > 1 && thread.task.sysmon?.isIdle(thread) ? ms + 1 : ms;

const EPOLL_FILE = fileOf(Epoll);
const MASK = optional(SIGNAL_SET);

export const POLL_CALLS: Calls = {
  poll: full([ADDRESS, UNSIGNED, INT], (thread, at, count, ms) =>
    poll(thread, at, count, afterMs(thread, ms)),
  ),
  ppoll: full([ADDRESS, UNSIGNED, ADDRESS, MASK], (thread, at, count, time, mask) =>
    poll(thread, at, count, deadlineAt(thread, time), mask),
  ),
  select: full(
    [INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS],
    (thread, count, reads, writes, others, time) =>
      select(thread, count, [reads, writes, others], time, TIMEVAL_NS),
  ),
  pselect6: full(
    [INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS],
    (thread, count, reads, writes, others, time, pairAt) => {
      // The last argument points at the address of the mask and its size.
      const mask = MASK.take(pairAt && thread.memory.word(pairAt), thread, "pselect6");
      return select(thread, count, [reads, writes, others], time, 1, mask);
    },
  ),
  epoll_create: full([INT], (thread, size) =>
    size > 0 ? install(thread, new Epoll()) : fail("EINVAL"),
  ),
  epoll_create1: full([flagsOf("EPOLL_", { CLOEXEC: O.CLOEXEC })], (thread, flags) =>
    install(thread, new Epoll(), flags),
  ),
  epoll_ctl: partial(
    [EPOLL_FILE, oneOf("EPOLL_CTL_", EPOLL_CTL), FD, ADDRESS],
    epollCtl,
    "Any change of a descriptor is an edge, which is milder for a program that misses one",
  ),
  epoll_wait: full([EPOLL_FILE, ADDRESS, INT, INT], (thread, epoll, at, max, ms) =>
    epollWait(thread, epoll, at, max, afterMs(thread, ms)),
  ),
  epoll_pwait: full([EPOLL_FILE, ADDRESS, INT, INT, MASK], (thread, epoll, at, max, ms, mask) =>
    epollWait(thread, epoll, at, max, afterMs(thread, withGoRounding(thread, ms)), mask),
  ),
  epoll_pwait2: full(
    [EPOLL_FILE, ADDRESS, INT, ADDRESS, MASK],
    (thread, epoll, at, max, time, mask) =>
      epollWait(thread, epoll, at, max, deadlineAt(thread, time), mask),
  ),
};
