/** The calls on users, groups and capabilities. */
import { fail, ints, struct } from "../abi/index.js";
import {
  CAP,
  type Calls,
  type Credentials,
  full,
  type Ids,
  isCapable,
  partial,
  sameIds,
  type Thread,
  withUser,
} from "../kernel/index.js";
import { ADDRESS, INT } from "./kinds.js";

type Kind = "uid" | "gid";

const UNCHANGED = -1;
const NGROUPS_MAX = 65_536;
const CAPABILITY = { version: 0x20080522, bytes: 24 } as const;
const PR = {
  GET_KEEPCAPS: 7,
  SET_KEEPCAPS: 8,
  CAPBSET_READ: 23,
  CAPBSET_DROP: 24,
  GET_SECUREBITS: 27,
  SET_NO_NEW_PRIVS: 38,
  GET_NO_NEW_PRIVS: 39,
  CAP_AMBIENT: 47,
} as const;
const PR_CAP_AMBIENT_RAISE = 2;
const SECBIT_KEEP_CAPS = 0x10;

function change({ task }: Thread, changes: Partial<Credentials>): number {
  task.credentials = { ...task.credentials, ...changes };
  return 0;
}

const maySetAny = ({ task }: Thread, kind: Kind): boolean =>
  isCapable(task.credentials, kind === "uid" ? CAP.SETUID : CAP.SETGID);

/** See setresuid(2). */
function setIds(thread: Thread, kind: Kind, given: Ids): void {
  const { kernel, task } = thread;
  const old = task.credentials[kind];
  const next = (role: keyof Ids): number =>
    given[role] === UNCHANGED ? old[role] : given[role] >>> 0;
  const ids = { real: next("real"), effective: next("effective"), saved: next("saved") };
  if (
    !maySetAny(thread, kind) &&
    Object.values(ids).some((id) => !Object.values(old).includes(id))
  ) {
    if (kernel.container === null) kernel.refuse("a change to another user or group", "EPERM");
    fail("EPERM");
  }
  change(thread, kind === "uid" ? withUser(task.credentials, ids) : { gid: ids });
}

function callsOn(kind: Kind): Calls {
  const idsOf = ({ task }: Thread): Ids => task.credentials[kind];
  return {
    [`get${kind}`]: full([], (thread) => idsOf(thread).real),
    [`gete${kind}`]: full([], (thread) => idsOf(thread).effective),
    [`getres${kind}`]: full([ADDRESS, ADDRESS, ADDRESS], (thread, realAt, effectiveAt, savedAt) => {
      const { real, effective, saved } = idsOf(thread);
      thread.memory.write(realAt, ints(real));
      thread.memory.write(effectiveAt, ints(effective));
      thread.memory.write(savedAt, ints(saved));
    }),
    [`set${kind}`]: full([INT], (thread, id) =>
      setIds(thread, kind, { ...sameIds(maySetAny(thread, kind) ? id : UNCHANGED), effective: id }),
    ),
    [`setre${kind}`]: full([INT, INT], (thread, real, given) => {
      const old = idsOf(thread);
      const effective = given === UNCHANGED ? old.effective : given;
      const saves = real !== UNCHANGED || (given !== UNCHANGED && given !== old.real);
      setIds(thread, kind, { real, effective, saved: saves ? effective : UNCHANGED });
    }),
    [`setres${kind}`]: full([INT, INT, INT], (thread, real, effective, saved) =>
      setIds(thread, kind, { real, effective, saved }),
    ),
    [`setfs${kind}`]: partial([], (thread) => idsOf(thread).effective, "No effect"),
  };
}

function getgroups({ task, memory }: Thread, room: number, at: number): number {
  const { groups } = task.credentials;
  if (room !== 0) memory.write(at, room < groups.length ? fail("EINVAL") : ints(...groups));
  return groups.length;
}

function setgroups(thread: Thread, count: number, at: number): void {
  if (!maySetAny(thread, "gid")) fail("EPERM");
  if (count < 0 || count > NGROUPS_MAX) fail("EINVAL");
  const groups = Array.from({ length: count }, (_, i) => thread.memory.int(at + 4 * i) >>> 0);
  change(thread, { groups: groups.sort((a, b) => a - b) });
}

function capget({ memory, task }: Thread, headerAt: number, at: number): void {
  const { effective, permitted, inheritable } = task.credentials;
  const bytes =
    memory.int(headerAt) === CAPABILITY.version ? CAPABILITY.bytes : CAPABILITY.bytes / 2;
  memory.write(headerAt, ints(CAPABILITY.version));
  memory.offer(at, struct(bytes, ints(effective, permitted, inheritable)));
}

function capset(thread: Thread, _: number, at: number): void {
  const { memory, task } = thread;
  const [effective, permitted, inheritable] = [
    memory.int(at),
    memory.int(at + 4),
    memory.int(at + 8),
  ];
  if (permitted & ~task.credentials.permitted || effective & ~permitted) fail("EPERM");
  change(thread, { effective, permitted, inheritable });
}

function bitOfCapability(capability: number): number {
  if (capability < 0 || capability > CAP.LAST) fail("EINVAL");
  return capability < 32 ? 1 << capability : 0;
}

/** Options of prctl(2). */
export const USER_OPTIONS: Readonly<Record<number, (thread: Thread, argument: number) => number>> =
  {
    [PR.GET_KEEPCAPS]: ({ task }) => Number(task.credentials.keepsCapabilities),
    [PR.SET_KEEPCAPS]: (thread, value) => change(thread, { keepsCapabilities: value !== 0 }),
    [PR.GET_SECUREBITS]: ({ task }) => (task.credentials.keepsCapabilities ? SECBIT_KEEP_CAPS : 0),
    [PR.GET_NO_NEW_PRIVS]: ({ task }) => Number(task.credentials.gainsNothing),
    [PR.SET_NO_NEW_PRIVS]: (thread) => change(thread, { gainsNothing: true }),
    [PR.CAPBSET_READ]: ({ task }, capability) =>
      Number((task.credentials.bounding & bitOfCapability(capability)) !== 0),
    [PR.CAPBSET_DROP](thread, capability) {
      const { credentials } = thread.task;
      if (!isCapable(credentials, CAP.SETPCAP)) fail("EPERM");
      return change(thread, { bounding: credentials.bounding & ~bitOfCapability(capability) });
    },
    [PR.CAP_AMBIENT]: ({ kernel }, action) =>
      action === PR_CAP_AMBIENT_RAISE ? kernel.refuse("ambient capabilities", "EPERM") : 0,
  };

export const USER_CALLS: Calls = {
  ...callsOn("uid"),
  ...callsOn("gid"),
  getgroups: full([INT, ADDRESS], getgroups),
  setgroups: full([INT, ADDRESS], setgroups),
  capget: full([ADDRESS, ADDRESS], capget),
  capset: full([ADDRESS, ADDRESS], capset),
};
