import {
  createGenerator,
  type Generator,
  nextBelow,
  permutation,
} from "../../core/kernel/index.js";

/** A fault or an action of an operator, with the action that repairs it. */
export interface Event {
  /** Seconds. No two events of an incident have the same, so that the time of a fact tells which one it belongs to. */
  readonly at: number;
  readonly fault?: object;
  readonly actions?: readonly object[];
}

/** A random cluster, and what happens to it. */
export interface Incident {
  readonly cluster: Readonly<Record<string, unknown>> & { readonly timeline: readonly object[] };
  readonly events: readonly Event[];
}

/** What an event may choose from. */
interface Choice {
  readonly at: number;
  readonly until: number;
  /** The members of etcd, in random order. */
  readonly hosts: readonly string[];
  readonly units: readonly string[];
  readonly pick: <Item>(items: readonly Item[]) => Item;
}

type Draw = (choice: Choice) => Omit<Event, "at">;

const fault = ({ at, until }: Choice, kind: string, fields: object) => ({
  fault: { at: `${at}s`, for: `${until - at}s`, kind, ...fields },
});
const act = (at: number, action: string, fields: object = {}) => ({
  at: `${at}s`,
  do: action,
  ...fields,
});
const systemctl = (at: number, verb: string, unit: string, hosts: unknown) =>
  act(at, "systemctl", { verb, unit, hosts });

/** Faults and actions that may do harm. */
const HARMFUL: readonly Draw[] = [
  (c) => fault(c, "crash", { host: c.hosts[0] }),
  (c) => fault(c, "crash", { host: c.hosts[0], lose_disk: true }),
  (c) => fault(c, "pause", { host: c.hosts[0] }),
  (c) => fault(c, "kill-process", { host: c.hosts[0], unit: "etcd2.service" }),
  (c) => fault(c, "kill-process", { host: c.hosts[0], unit: c.pick(c.units) }),
  (c) =>
    fault(c, "partition", {
      isolate: c.hosts.slice(0, c.pick([1, 1, 2])),
      one_way: c.pick([false, false, true]),
    }),
  (c) => fault(c, "partition", { between: [[c.hosts[0]], [c.hosts[1]]] }),
  (c) =>
    fault(c, "link", {
      isolate: c.hosts[0],
      ...c.pick<object>([{ loss: "90%" }, { loss: "10%" }, { delay: "3s" }, { delay: "20ms" }]),
    }),
  (c) => fault(c, "slow-disk", { host: c.hosts[0], delay: c.pick(["20ms", "800ms", "5s"]) }),
  (c) => fault(c, "clock-step", { host: c.hosts[0], by: c.pick(["2s", "5m", "-5m"]) }),
  (c) => fault(c, "member-change", { host: c.hosts[0] }),
  (c) => fault(c, "damaged-log", { host: c.hosts[0] }),
  (c) => fault(c, "reset-connections", { host: c.hosts[0] }),
  ({ at, until, hosts, pick }) => {
    const some = hosts.slice(0, pick([1, 1, 2]));
    return {
      actions: [act(at, "power-off", { hosts: some }), act(until, "power-on", { hosts: some })],
    };
  },
  ({ at, hosts, pick }) => ({
    actions: [act(at, "reboot", { hosts: hosts.slice(0, pick([1, 2])) })],
  }),
  ({ at, hosts }) => ({ actions: [act(at, "terminate", { hosts: hosts[0] })] }),
  ({ at, until, hosts, units, pick }) => {
    const unit = pick([...units, "etcd2.service", "etcd2.service"]);
    return {
      actions: [systemctl(at, "stop", unit, hosts[0]), systemctl(until, "start", unit, hosts[0])],
    };
  },
  ({ at, until, hosts }) => ({
    actions: [act(at, "partition", { isolate: hosts[0] }), act(until, "heal")],
  }),
  ({ at, hosts }) => ({ actions: [act(at, "member-remove", { host: hosts[0] })] }),
  ({ at }) => ({ actions: [act(at, "member-add", { host: "spare" })] }),
];

/** Faults and actions that a healthy cluster takes without harm. */
const HARMLESS: readonly Draw[] = [
  (c) => fault(c, "slow-disk", { host: c.hosts[0], delay: "20ms" }),
  (c) => fault(c, "link", { isolate: c.hosts[0], delay: "10ms", duplicate: "10%" }),
  (c) => fault(c, "clock-step", { host: c.hosts[0], by: "500ms" }),
  (c) => fault(c, "clock-drift", { host: c.hosts[0], by: "200ppm" }),
  ({ at, hosts }) => ({ actions: [act(at, "move-leader", { to: hosts[0] })] }),
  ({ at }) => ({ actions: [act(at, "etcd-set", { key: "/a", value: "b" })] }),
  ({ at, hosts }) => ({ actions: [act(at, "defragment", { host: hosts[0] })] }),
  ({ at, hosts, pick }) => ({
    actions: [systemctl(at, "restart", pick(["db.service", "api.service"]), hosts[0])],
  }),
  ({ at, hosts }) => ({ actions: [systemctl(at, "stop", "api.service", hosts[0])] }),
];

function drawCluster(pick: Choice["pick"], members: readonly string[]): Incident["cluster"] {
  const hasFleet = pick([true, false]);
  const restart = () => pick(["Restart=always\nRestartSec=3", "Restart=on-failure", "Restart=no"]);
  const tie = pick(["BindsTo", "Requires", "Wants", "PartOf"]);
  const coreos = {
    update: { "reboot-strategy": "off" },
    etcd2: {
      "initial-cluster": members.map((name, i) => `${name}=http://10.1.0.${i + 1}:2380`).join(),
      "initial-advertise-peer-urls": "http://$private_ipv4:2380",
    },
    units: [
      {
        name: "db.service",
        command: "start",
        content: `[Service]\nExecStart=/opt/db\n${restart()}\n`,
      },
      {
        name: "api.service",
        command: "start",
        content: `[Unit]\n${tie}=db.service\nAfter=db.service\n[Service]\nExecStart=/opt/api\n${restart()}\n`,
      },
      { name: "etcd2.service", command: "start" },
      ...(hasFleet ? [{ name: "fleet.service", command: "start" }] : []),
    ],
  };
  const os = { version: "1.0.0" };
  return {
    orrery: 1,
    name: "incident",
    duration: "100s",
    etcd: {
      version: pick(["3.3", "3.4", "3.5"]),
      heartbeat: "200ms",
      election: pick(["1s", "2s"]),
    },
    fleet: { agent_ttl: "15s" },
    hosts: [
      {
        group: "h",
        count: members.length,
        address: "10.1.0.1",
        os,
        boot: "2s..6s",
        cloud_config: `#cloud-config\ncoreos: ${JSON.stringify(coreos)}\n`,
      },
      { name: "spare", address: "10.1.0.9", os, present: false },
    ],
    units: {
      "web@.service": `[Service]\nExecStart=/opt/web\n${restart()}\n[X-Fleet]\nConflicts=web@*.service\n`,
    },
    timeline: hasFleet ? [act(18, "fleet-start", { units: "web@{1..2}.service" })] : [],
  };
}

/** Draws a cluster of three to five hosts, and one to three events, which may overlap. */
export function drawIncident(seed: number, isHarmless: boolean): Incident {
  const generator: Generator = createGenerator(seed, isHarmless ? "harmless" : "incident");
  const pick = <Item>(items: readonly Item[]): Item =>
    items[nextBelow(generator, items.length)] as Item;
  const members = Array.from({ length: pick([3, 3, 4, 5]) }, (_, i) => `h-${i + 1}`);
  const cluster = drawCluster(pick, members);
  const units = [
    "db.service",
    "api.service",
    ...(cluster.timeline.length > 0 ? ["fleet.service", "web@1.service"] : []),
  ];
  const events = permutation(generator, 15)
    .slice(0, pick([1, 2, 3]))
    .map((slot): Event => {
      // Events begin at even seconds, and end at odd ones.
      const at = 30 + 2 * slot;
      const hosts = permutation(generator, members.length).flatMap((i) => members[i] ?? []);
      return {
        at,
        ...pick(isHarmless ? HARMLESS : HARMFUL)({
          at,
          until: at + pick([7, 15, 25, 35]),
          hosts,
          units,
          pick,
        }),
      };
    });
  return { cluster, events: events.sort((a, b) => a.at - b.at) };
}

/** The scenario of a cluster with some of its events. */
export function scenarioText({ cluster }: Incident, events: readonly Event[]): string {
  const timeline = [...cluster.timeline, ...events.flatMap(({ actions = [] }) => actions)];
  return JSON.stringify({
    ...cluster,
    timeline,
    faults: { plan: events.flatMap(({ fault }) => fault ?? []) },
  });
}
