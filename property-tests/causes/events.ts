/** What can be planted in a generated cluster, each with what a right answer says about it. */

/** How a story names an event. This comes from what the event does, and not from what `explain` makes of it. */
export interface Mark {
  /** The kinds of root causes that it can be. */
  readonly kinds: RegExp;
  /** Words of the sentence. */
  readonly words: RegExp;
  /** The hosts at fault; absent if any may be named. */
  readonly hosts?: readonly string[];
}

/** A fault, an action with its repair, a defect of the release 2.0.0, or a wrong setting. */
export interface Event {
  /** Seconds. No two events of an incident have the same, so that the time of a fact tells which one it belongs to. */
  readonly at: number;
  readonly fault?: object;
  readonly actions?: readonly object[];
  readonly defect?: object;
  /** Keys of the scenario that it replaces. */
  readonly settings?: object;
  /** Absent if it is harmless, so that naming it is always false. */
  readonly mark?: Mark;
}

/** What an event may choose from. */
export interface Choice {
  readonly at: number;
  readonly until: number;
  /** The members of etcd, in random order. */
  readonly hosts: readonly string[];
  readonly units: readonly string[];
  readonly pick: <Item>(items: readonly Item[]) => Item;
}

/** Draws an event. It may choose a time of its own. */
export type Draw = (choice: Choice) => Partial<Event>;

const fault = ({ at, until }: Choice, kind: string, fields: object = {}) => ({
  fault: { at: `${at}s`, for: `${until - at}s`, kind, ...fields },
});

export const act = (at: number, action: string, fields: object = {}) => ({
  at: `${at}s`,
  do: action,
  ...fields,
});

const systemctl = (at: number, verb: string, unit: string, hosts: unknown) =>
  act(at, "systemctl", { verb, unit, hosts });

const mark = (kinds: string, words: RegExp, hosts?: readonly string[]) => ({
  mark: { kinds: new RegExp(`^(?:${kinds})$`), words, ...(hosts && { hosts }) },
});

/** A fault of one host. */
const onHost = (c: Choice, kind: string, fields: object, kinds: string, words: RegExp) => ({
  ...fault(c, kind, { host: c.hosts[0], ...fields }),
  ...mark(kinds, words, c.hosts.slice(0, 1)),
});

const CUT = mark("member-isolated|partition|partial-partition|one-way-block", /cut off/);

const crash: Draw = (c) => onHost(c, "crash", {}, "power-loss", /lost power/);

const kill = (c: Choice, unit: string) =>
  onHost(c, "kill-process", { unit }, "process-killed|member-killed", /killed/);

const reboot: Draw = ({ at, hosts, pick }) => {
  const some = hosts.slice(0, pick([1, 2]));
  return {
    actions: [act(at, "reboot", { hosts: some })],
    ...mark(
      "reboot-by-operator",
      /rebooted by an operator|operator (rebooted|asked for that reboot)/,
      some,
    ),
  };
};

const restartAll = ({ at, hosts }: Choice, unit: string) => ({
  actions: [systemctl(at, "restart", unit, hosts)],
  ...mark("stopped-from-outside", /restarted by an operator|systemctl restart/),
});

/** Faults and actions that may do harm. */
export const HARMFUL: readonly Draw[] = [
  crash,
  (c) =>
    onHost(c, "crash", { lose_disk: true }, "power-loss|data-dir-wiped", /lost (power|its disk)/),
  (c) => onHost(c, "pause", {}, "member-frozen", /stopped executing/),
  (c) => kill(c, "etcd2.service"),
  (c) => kill(c, c.pick(c.units)),
  (c) => ({
    ...fault(c, "partition", {
      isolate: c.hosts.slice(0, c.pick([1, 1, 2])),
      one_way: c.pick([false, false, true]),
    }),
    ...CUT,
  }),
  (c) => ({ ...fault(c, "partition", { between: [[c.hosts[0]], [c.hosts[1]]] }), ...CUT }),
  (c) => ({
    ...fault(c, "link", {
      isolate: c.hosts[0],
      ...c.pick<object>([{ loss: "90%" }, { loss: "10%" }, { delay: "3s" }, { delay: "20ms" }]),
    }),
    ...mark("packet-loss", /the network between/, c.hosts.slice(0, 1)),
  }),
  (c) =>
    onHost(c, "slow-disk", { delay: c.pick(["20ms", "800ms", "5s"]) }, "slow-disk", /disk .* slow/),
  (c) => onHost(c, "clock-step", { by: c.pick(["2s", "5m", "-5m"]) }, "clock-skew", /clock/),
  (c) => onHost(c, "member-change", {}, "member-replaced", /replace|removed/),
  (c) => onHost(c, "damaged-log", {}, "data-corrupt", /damaged|cannot read/),
  (c) => onHost(c, "reset-connections", {}, "network", /reset/),
  ({ at, until, hosts, pick }) => {
    const some = hosts.slice(0, pick([1, 1, 2]));
    return {
      actions: [act(at, "power-off", { hosts: some }), act(until, "power-on", { hosts: some })],
      ...mark("switched-off", /switched off|cut the power/, some),
    };
  },
  reboot,
  ({ at, hosts }) => ({
    actions: [act(at, "terminate", { hosts: hosts[0] })],
    ...mark("switched-off|stale-reboot-lock", /terminated|removed \S+ for good/, hosts.slice(0, 1)),
  }),
  ({ at, until, hosts, units, pick }) => {
    const unit = pick([...units, "etcd2.service", "etcd2.service"]);
    return {
      actions: [systemctl(at, "stop", unit, hosts[0]), systemctl(until, "start", unit, hosts[0])],
      ...mark("stopped-from-outside", /stopped by an operator|systemctl stop/, hosts.slice(0, 1)),
    };
  },
  ({ at, until, hosts }) => ({
    actions: [act(at, "partition", { isolate: hosts[0] }), act(until, "heal")],
    ...CUT,
  }),
  ({ at, hosts }) => ({
    actions: [act(at, "member-remove", { host: hosts[0] })],
    ...mark("removed-member-restarted|member-replaced", /removed/, hosts.slice(0, 1)),
  }),
  ({ at }) => ({
    actions: [act(at, "member-add", { host: "spare" })],
    ...mark("member-added-not-started", /added|no host runs the member/),
  }),
];

const defect = (fields: object, words: RegExp) => ({
  defect: fields,
  ...mark("bad-release", words),
});

/** What may be wrong with an update. */
export const OF_UPDATES: readonly Draw[] = [
  ({ pick }) => {
    const unit = pick(["db", "api", "etcd2"]);
    const fields = { kind: "exit", unit: `${unit}.service`, after: pick(["100ms", "8s"]), code: 1 };
    return defect(fields, /crash(es)? on 2\.0\.0/);
  },
  () => defect({ kind: "hang", unit: "db.service", after: "5s" }, /hangs? on 2\.0\.0/),
  () => defect({ kind: "panic-on-boot", after: "2s" }, /panic\w* on 2\.0\.0|2\.0\.0 panicked/),
  () => defect({ kind: "hang-on-boot" }, /2\.0\.0, which hangs|boot hangs on 2\.0\.0/),
  ({ pick }) =>
    defect(
      { kind: "network", loss: pick(["100%", "60%"]) },
      /2\.0\.0, whose network|packets on 2\.0\.0/,
    ),
  () => ({
    settings: { reboot: { strategy: "reboot" } },
    ...mark("reboots-not-coordinated", /no lock/),
  }),
  (c) => ({
    ...fault({ ...c, at: 1, until: 999 }, "update-down"),
    at: 1,
    ...mark("service-unreachable", /update service was down/),
  }),
  ({ hosts }) => ({
    actions: [act(23, "lock", { host: hosts[0] })],
    at: 23,
    ...mark("reboot-lock-held", /operator took/),
  }),
];

/** The image of `api.service`, if it runs in a container. */
export const IMAGE = "example/api:1";

/** What may be wrong with containers. */
export const OF_CONTAINERS: readonly Draw[] = [
  (c) => kill(c, "docker.service"),
  (c) => ({
    ...fault({ ...c, at: 1 }, "registry-down"),
    at: 1,
    ...mark("service-unreachable", /registry was down/),
  }),
  (c) => restartAll(c, c.pick(["api.service", "docker.service"])),
  () => ({
    settings: { containers: { images: { "example/api:2": { layers: ["5MB"] } } } },
    ...mark("image-pull-failed", /no such image/),
  }),
  crash,
  reboot,
];

/** Faults and actions that a healthy cluster takes without harm. */
export const HARMLESS: readonly Draw[] = [
  (c) => fault(c, "slow-disk", { host: c.hosts[0], delay: "20ms" }),
  (c) => fault(c, "link", { isolate: c.hosts[0], delay: "10ms", duplicate: "10%" }),
  (c) => fault(c, "clock-step", { host: c.hosts[0], by: "500ms" }),
  (c) => fault(c, "clock-drift", { host: c.hosts[0], by: "200ppm" }),
  ({ at, hosts }) => ({ actions: [act(at, "move-leader", { to: hosts[0] })] }),
  ({ at }) => ({ actions: [act(at, "etcd-set", { key: "/a", value: "b" })] }),
  ({ at, hosts }) => ({ actions: [act(at, "defragment", { host: hosts[0] })] }),
  // For a program that no host runs.
  () => ({ defect: { kind: "exit", unit: "other.service", after: "1s", code: 1 } }),
];

/** Work on one copy of a service. It is harmless only while the other copies run. */
export const HARMLESS_ALONE: readonly Draw[] = [
  ({ at, hosts, pick }) => ({
    actions: [systemctl(at, "restart", pick(["db.service", "api.service"]), hosts[0])],
  }),
  ({ at, hosts }) => ({ actions: [systemctl(at, "stop", "api.service", hosts[0])] }),
];
