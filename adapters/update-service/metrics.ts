import { type RequestHandler, Router } from "express";
import { Counter, Gauge, Registry } from "prom-client";
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type {
  AppRecord,
  Census,
  Comparison,
  RebootGroup,
  Rollout,
  ServerFact,
} from "../../core/operate/update-server/index.js";
import { ROLLOUT_STATUSES } from "./admin/index.js";
import type { BackgroundTask } from "./background.js";
import { type ServicePort, Unavailable } from "./port.js";

// A scrape never visits the hosts, but reads what the machine counted at its last tick. Of the labels, hosts choose only
// `version`, and a census keeps only the most common ones.

/** The result of a confirmation decides, also if the service knows of no problem by then. */
const UNCONFIRMED = "This process is a standby: it cannot confirm that it has the lock.";

const PREFIX = "orrery_update_";

/** Samples with the same labels are added up. */
type Sample = readonly [value: number, ...labels: string[]];

interface Metric {
  readonly help: string;
  readonly labelNames: readonly string[];
  samples(port: ServicePort): readonly Sample[];
}

/** Makes metrics that have samples for each of some objects, whose labels come first. */
function per<T>(
  names: readonly string[],
  objects: (port: ServicePort) => (readonly [T | undefined, ...string[]])[],
) {
  return (
    help: string,
    more: readonly string[],
    samples: (object: T) => readonly Sample[],
  ): Metric => ({
    help,
    labelNames: [...names, ...more],
    samples: (port) =>
      objects(port).flatMap(([object, ...first]) =>
        object === undefined
          ? []
          : samples(object).map(([value, ...rest]): Sample => [value, ...first, ...rest]),
      ),
  });
}

const groupsOf = ({ state }: ServicePort) =>
  [...state.apps.values()].flatMap(({ spec, groups }) =>
    [...groups.values()].map((group) => [group, spec.name, group.spec.name] as const),
  );

const perService = per<ServicePort>([], (port) => [[port]]);
const perApp = per<AppRecord>(["application"], ({ state }) =>
  [...state.apps.values()].map((app) => [app, app.spec.name]),
);
const perCensus = per<Census>(["application", "group"], (port) =>
  groupsOf(port).map(([{ censuses }, ...labels]) => [censuses.at(-1), ...labels]),
);
const perRollout = per<Rollout>(["application", "group"], (port) =>
  groupsOf(port).map(([{ rollout }, ...labels]) => [
    port.state.rollouts.get(rollout ?? -1),
    ...labels,
  ]),
);
const perComparison = per<Comparison>(["application", "version"], ({ state }) =>
  [...state.apps.values()].flatMap(({ spec, groups }) => {
    // All rollouts of a release have the same comparison, which must not be added up.
    const byVersion = new Map<string, Comparison>();
    for (const { rollout } of groups.values()) {
      const { version = "", comparison } = state.rollouts.get(rollout ?? -1) ?? {};
      if (comparison !== undefined) byVersion.set(version, comparison);
    }
    return [...byVersion].map(([version, comparison]) => [comparison, spec.name, version] as const);
  }),
);

/** Makes a metric with one value for each reboot group. */
const ofReboots = (
  help: string,
  value: (port: ServicePort, group: RebootGroup) => number,
): Metric =>
  perService(help, ["reboot_group"], (port) =>
    [...port.state.rebootGroups].map(([name, group]) => [value(port, group), name]),
  );

const oldestSeconds = (now: Micros, starts: readonly Micros[]): number =>
  (now - starts.reduce((a, b) => Math.min(a, b), now)) / SECOND;

const WRITABLE = perService(
  "1 if the log can be written. A standby has 0, and only the metrics of the process beside it.",
  [],
  ({ problem }) => [[Number(problem === null)]],
);

const GAUGES: Readonly<Record<string, Metric>> = {
  hosts_max: perService("Limit of registered hosts, from --max-hosts.", [], ({ state }) => [
    [state.settings.hostsMax],
  ]),
  hosts_registered: perApp("Hosts that have not expired.", [], ({ hosts }) => [[hosts.size]]),
  releases_waiting: perApp("Releases that wait for approval.", [], ({ releases }) => [
    [[...releases.values()].filter(({ approvedBy }) => approvedBy === null).length],
  ]),
  hosts: perCensus(
    "Hosts heard of within a day. Versions beyond eight count as `other`.",
    ["version"],
    ({ versions }) => versions.map(([version, hosts]) => [hosts, version || "other"]),
  ),
  rollout_status: perRollout(
    "1 for the status of the latest rollout, else 0.",
    ["version", "status"],
    ({ version, status }) =>
      ROLLOUT_STATUSES.map((each) => [Number(each === status), version, each]),
  ),
  rollout_stalled: perRollout("1 if the latest rollout has stalled.", [], ({ isStalled }) => [
    [Number(isStalled)],
  ]),
  rollout_hosts: perRollout("Hosts of the latest rollout.", ["standing"], ({ progress }) =>
    Object.entries<number>(progress.at(-1) ?? {})
      .filter(([key]) => key !== "at")
      .map(([standing, hosts]) => [hosts, standing]),
  ),
  compared_hosts: perComparison(
    "Hosts with a release (side `updated`), and without it (side `others`).",
    ["side"],
    ({ updated, others }) => [
      [updated.hosts, "updated"],
      [others.hosts, "others"],
    ],
  ),
  compared_silent: perComparison(
    "Compared hosts that fell silent or keep rebooting.",
    ["side"],
    ({ updated, others }) => [
      [updated.lost, "updated"],
      [others.lost, "others"],
    ],
  ),
  reboot_slots: ofReboots("Slots of FleetLock for reboots.", (_, { spec }) => spec.slots),
  reboot_slots_held: ofReboots("Slots that hosts hold.", (_, { holders }) => holders.size),
  reboot_held_seconds: ofReboots("Age of the oldest slot in use.", (port, { holders }) =>
    oldestSeconds(port.now(), [...holders.values()]),
  ),
  reboot_wait_seconds: ofReboots("Age of the oldest wait for a reboot.", (port, { spec }) => {
    const waits = [...(port.state.rebootWatch?.waits.values() ?? [])];
    return oldestSeconds(
      port.now(),
      waits.flatMap(({ group, since }) => (group === spec.name ? since : [])),
    );
  }),
  reboots_stalled: ofReboots("1 if reboots have stalled.", ({ state }, { spec }) =>
    Number(
      [...(state.rebootWatch?.alarms.values() ?? [])].some(({ group }) => group === spec.name),
    ),
  ),
};

const COUNTERS: readonly (readonly [ServerFact["kind"], name: string, help: string])[] = [
  ["service.granted", "grants_total", "Updates that were granted."],
  ["server.update-failed", "failures_total", "Updates that failed."],
  ["server.host-expired", "hosts_expired_total", "Hosts that were forgotten after a long silence."],
];

/** The only metrics of a standby, whose state is not current. */
const OF_STANDBY: readonly (readonly [typeof Gauge | typeof Counter, name: string, Metric])[] = [
  [Gauge, `${PREFIX}writable`, WRITABLE],
  // prom-client's own metrics of the process would start a timer of 10 ms that cannot be stopped.
  [
    Gauge,
    "process_resident_memory_bytes",
    perService("Resident memory.", [], () => [[process.memoryUsage.rss()]]),
  ],
  [
    Counter,
    "process_cpu_seconds_total",
    perService("User and system time.", [], () =>
      Object.values(process.cpuUsage()).map((time) => [time / SECOND]),
    ),
  ],
];

type Tasks = Readonly<Record<string, BackgroundTask | null | undefined>>;

function gaugesWith(tasks: Tasks): [name: string, Metric][] {
  const failing = perService(
    "1 if the last call to the `webhook`, the `upstream` or `kubernetes` failed, or one of the `payloads` is unusable.",
    ["peer"],
    () =>
      Object.entries(tasks).flatMap(([name, task]): Sample[] =>
        task ? [[Number(task.problem !== null), name]] : [],
      ),
  );
  return Object.entries({ ...GAUGES, peer_failing: failing });
}

/** Every metric, for the manual. */
export function describeMetrics(): (Omit<Metric, "samples"> & { readonly name: string })[] {
  return [
    ...OF_STANDBY.map(([, name, metric]) => ({ name, ...metric })),
    ...gaugesWith({}).map(([name, metric]) => ({ name: PREFIX + name, ...metric })),
    ...COUNTERS.map(([, name, help]) => ({ name: PREFIX + name, help, labelNames: [] })),
  ];
}

/**
 * `/metrics` for Prometheus, and `/health`. A standby refuses all routes that follow them.
 *
 * @param tasks - those of `Service`, by name, as far as they are in use
 */
export function monitoring(port: ServicePort, tasks: Tasks = {}): Router {
  const registry = new Registry();
  const registers = [registry];
  const add = (
    Type: typeof Gauge | typeof Counter,
    name: string,
    { samples, ...about }: Metric,
  ): void => {
    const collect = (): void => {
      metric.reset();
      for (const [value, ...labels] of samples(port)) metric.labels(...labels).inc(value);
    };
    const metric = new Type({ name, ...about, registers, collect });
  };
  for (const [Type, name, metric] of OF_STANDBY) add(Type, name, metric);
  const ofStandby = Registry.merge([registry]);
  for (const [name, metric] of gaugesWith(tasks)) add(Gauge, PREFIX + name, metric);
  const counters = new Map(
    COUNTERS.map(([kind, name, help]) => [
      kind,
      new Counter({ name: PREFIX + name, help, registers }),
    ]),
  );
  port.facts.subscribe(({ kind }) => counters.get(kind)?.inc());
  const whileServing: RequestHandler = async (_request, _response, next) => {
    next((await port.confirm()) ? null : new Unavailable(port.problem ?? UNCONFIRMED));
  };
  return Router()
    .get("/metrics", async (_, response) => {
      const current = (await port.confirm()) ? registry : ofStandby;
      response.type(registry.contentType).end(await current.metrics());
    })
    .get("/health", async (_, response) => {
      const isConfirmed = await port.confirm();
      const problem = port.problem ?? (isConfirmed ? null : UNCONFIRMED);
      response
        .status(problem === null ? 200 : 503)
        .type("text")
        .send(problem ?? "OK");
    })
    .use(whileServing);
}
