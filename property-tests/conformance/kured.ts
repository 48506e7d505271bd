import { readControllerManifest, settingsIn } from "../../adapters/inventory/index.js";
import { createGenerator, HOUR, type Micros, SECOND } from "../../core/kernel/index.js";
import {
  type ControllerFact,
  type ControllerSettings,
  controllerConfig,
  createMaintenance,
  Maintenance,
} from "../../core/models/drain-controller/index.js";
import {
  Cluster,
  ControlPlane,
  type PodEvent,
  type Snapshot,
} from "../../core/models/kubernetes/index.js";
import { UTC_TABLE } from "../../core/models/update/index.js";
import { zoneTable } from "../../sim/scenario/index.js";
import { snapshotOf } from "./kubernetes.js";
import type { Suite } from "./suite.js";
import { witnessFile } from "./witness.js";

/** Times are in seconds. */
interface Event {
  readonly t: number;
  readonly event: string;
  readonly node?: string;
}

interface Outcome {
  readonly end: number;
  readonly rebooted: readonly string[];
  readonly lock_holders: readonly string[];
  readonly cordoned: readonly string[];
  readonly most_away: number;
  readonly most_down: number;
  readonly fewest_ready: Readonly<Record<string, number>>;
}

interface Run {
  readonly first_poll: Readonly<Record<string, number>>;
  readonly events: readonly Event[];
  readonly outcome: Outcome;
}

interface Story extends Run {
  readonly id: string;
  readonly flags: string[];
  readonly start: string;
  readonly objects: { readonly items: readonly object[] };
  readonly emulated: {
    readonly sentinel_at: Readonly<Record<string, number>>;
    readonly down: number;
    readonly pod_stop: number;
    readonly pod_ready: number;
    readonly never_returns: readonly string[];
    readonly pod_succeeds_at?: Readonly<Record<string, number>>;
  };
  readonly repeats: readonly Run[];
}

interface Setup {
  readonly story: Story;
  readonly snapshot: Snapshot;
  readonly settings: ControllerSettings;
}

const TOLERANCE_SECONDS = 2;

/** The emulated kubelets acted about this long after each thing that they watched for. */
const LAG_SECONDS = 0.1;

/** kured writes its lock about this long after the request before. That decides about a poll at the same moment. */
const REQUEST_SECONDS = 0.04;

/** Its three real runs ended differently. */
const A_MATTER_OF_CHANCE = "budget-timeout-over-period";

const KNOWN: ReadonlyMap<string, string> = new Map([
  ["ttl-shorter-than-reboot, run 1", "a poll comes within 0.1 s of the lock's expiry"],
]);

/** The names in the recordings. Polls that change nothing and repeated refusals aren't simulated, so they aren't compared. */
const EVENTS: Partial<Record<ControllerFact["kind"] | PodEvent, string>> = {
  "drain.lock-taken": "lock_taken",
  "drain.lock-released": "lock_released",
  "drain.cordoned": "cordon",
  "drain.uncordoned": "uncordon",
  "drain.failed": "drain_failed",
  "drain.reboot-ordered": "reboot",
  evicted: "eviction",
  created: "pod_created",
  "no-place": "pod_no_place",
  bound: "pod_bound",
  ready: "pod_ready",
  gone: "pod_gone",
};

export const kured: Suite = {
  name: "kured",
  about: "locks, drains and reboots, and what happens to pods, against runs of kured 1.23",
  run(dataDir, report) {
    for (const line of witnessFile(dataDir, "kured/stories.jsonl", report)?.trim().split("\n") ??
      []) {
      const story = JSON.parse(line) as Story;
      if (story.id === A_MATTER_OF_CHANCE) {
        report.note(`${story.id} is left out, because its real runs differ`);
        continue;
      }
      const setup = {
        story,
        snapshot: snapshotOf(story.objects.items),
        settings: settingsOf(story),
      };
      for (const [i, run] of [story, ...story.repeats].entries()) {
        const replayed = replay(setup, run);
        const [expected, actual] = compared(run, replayed);
        const name = `${story.id}, run ${i + 1}`;
        const reason = expected === actual ? undefined : KNOWN.get(name);
        if (expected === actual) report.pass();
        else
          report.fail(
            { name, input: story.flags.join(" "), expected, actual },
            reason !== undefined,
          );
        if (reason !== undefined) report.note(`known difference in ${name}: ${reason}`);
      }
    }
  },
};

/** Both runs as text, in which an event that is close enough has the recorded time. */
function compared(real: Run, model: Omit<Run, "first_poll">): [string, string] {
  const names = new Set(Object.values(EVENTS));
  const keyOf = ({ event, node }: Event): string => `${event} ${node ?? ""}`;
  const recorded = real.events.filter(({ event }) => names.has(event));
  const unmatched = [...recorded];
  const matched = model.events.map((event) => {
    const at = unmatched.findIndex(
      (other) => keyOf(other) === keyOf(event) && Math.abs(other.t - event.t) <= TOLERANCE_SECONDS,
    );
    return at < 0 ? event : (unmatched.splice(at, 1)[0] as Event);
  });
  const text = (events: readonly Event[], outcome: Outcome): string =>
    [
      ...events.map((event) => `${event.t.toFixed(2).padStart(7)} ${keyOf(event)}`).sort(),
      ...Object.keys(model.outcome).map(
        (key) => `${key} ${JSON.stringify(outcome[key as keyof Outcome])}`,
      ),
    ].join("\n");
  return [text(recorded, real.outcome), text(matched, model.outcome)];
}

const isBinding = ({ event }: Event): boolean => event === "pod_bound";

const micros = (seconds: number): Micros => Math.round(seconds * SECOND);

/** The recording gives what is chance: the phases of polls, the scheduler's choices, when nodes return, and how long kured sleeps. */
function replay({ settings, snapshot, story }: Setup, run: Run): Omit<Run, "first_poll"> {
  const { emulated } = story;
  const epoch = Date.parse(story.start) * 1_000;
  const random = createGenerator(1, "scheduler");
  const cluster = new Cluster(snapshot);
  const plane = new ControlPlane(cluster, {
    choice: "emptiest",
    preferred() {
      const next = events.filter(isBinding).length;
      const node = names.indexOf(run.events.filter(isBinding)[next]?.node ?? "");
      return node < 0 ? null : node;
    },
    random,
    startTime: () => micros(emulated.pod_ready + LAG_SECONDS),
    stopTime: () => micros(emulated.pod_stop + LAG_SECONDS),
  });
  const names = snapshot.nodes.map(({ name }) => name);
  const events: Event[] = [];
  const most = { away: 0, down: 0 };
  const fewest: Record<string, number> = {};
  const note = (kind: keyof typeof EVENTS, node: string | undefined): void => {
    const event = EVENTS[kind];
    if (event !== undefined) events.push({ t: plane.now / SECOND, event, ...(node && { node }) });
  };
  const measure = (): void => {
    const { nodes, pods } = cluster;
    most.down = Math.max(most.down, nodes.filter(({ isReady }) => !isReady).length);
    most.away = Math.max(most.away, nodes.filter((n) => n.isCordoned || !n.isReady).length);
    for (const [id, { name }] of snapshot.owners.entries()) {
      const ready = pods.filter((pod) => pod.owner === id && pod.isReady && !pod.isTerminating);
      const key = name.slice(name.indexOf("/") + 1);
      fewest[key] = Math.min(fewest[key] ?? ready.length, ready.length);
    }
  };
  plane.listener = (event, pod) => note(event, names[cluster.pod(pod).node ?? -1]);
  const tasks: [at: Micros, task: (now: Micros) => void][] = [];
  const state = createMaintenance(controllerConfig(settings, snapshot.nodes, epoch, random));
  const maintenance = new Maintenance(state, plane, {
    fact: ({ kind, node }) => note(kind, node),
    reboot(node, now) {
      maintenance.tell({ kind: "down", node }, now);
      maintenance.tell({ kind: "ready", node, isReady: false }, now);
      if (emulated.never_returns.includes(names[node] ?? "")) return;
      tasks.push([
        Math.max(now + micros(emulated.down), upTimeOf(run, names[node] ?? "")),
        (at) => {
          maintenance.tell({ kind: "ready", node, isReady: true }, at);
          maintenance.tell({ kind: "back", node }, at);
        },
      ]);
    },
    draw(min, _max, node, purpose) {
      const name = names[node] ?? "";
      if (purpose === "return") return returnDelayOf(run, name) ?? min;
      const { period } = settings;
      return (((micros(run.first_poll[name] ?? 0) - plane.now) % period) + period) % period;
    },
  });
  for (const [name, at] of Object.entries(emulated.sentinel_at)) {
    const node = names.indexOf(name);
    tasks.push([micros(at), (now) => maintenance.tell({ kind: "needs-reboot", node }, now)]);
  }
  for (const [name, at] of Object.entries(emulated.pod_succeeds_at ?? {})) {
    const pod = snapshot.pods.findIndex((each) => each.name.endsWith(`/${name}`));
    tasks.push([micros(at), () => plane.complete(pod)]);
  }
  for (;;) {
    measure();
    const due = tasks.sort(([a], [b]) => a - b)[0]?.[0] ?? Number.POSITIVE_INFINITY;
    const now = Math.min(due, maintenance.next);
    if (now > micros(run.outcome.end)) break;
    if (now === due) {
      plane.advance(now);
      tasks.shift()?.[1](now);
    }
    maintenance.advance(now);
  }
  const outcome: Outcome = {
    end: run.outcome.end,
    rebooted: events.flatMap(({ event, node }) => (event === "reboot" ? (node ?? []) : [])),
    lock_holders: names.filter((_, id) => state.controller.nodes[id]?.hasPlace),
    cordoned: names.filter((_, id) => cluster.node(id).isCordoned),
    most_away: most.away,
    most_down: most.down,
    fewest_ready: Object.fromEntries(
      Object.keys(run.outcome.fewest_ready).map((name) => [name, fewest[name] ?? -1]),
    ),
  };
  return { events, outcome };
}

/** How long kured slept after its start. Null if the recording doesn't show it, because kured did nothing afterwards. */
function returnDelayOf({ events }: Run, name: string): Micros | null {
  const own = events.filter(({ node }) => node === name);
  const up = own.find(({ event }) => event === "node_up")?.t ?? Number.POSITIVE_INFINITY;
  const awake = own.find(({ event, t }) => t > up && /^(uncordon|lock_released)$/.test(event));
  return awake === undefined ? null : micros(awake.t - up);
}

/** When the emulation started a node again; 0 if it never did. */
function upTimeOf({ events }: Run, name: string): Micros {
  return micros(events.find(({ event, node }) => event === "node_up" && node === name)?.t ?? 0);
}

/** Reads the settings from kured's DaemonSet, as `orrery plan` does. */
function settingsOf({ objects, start }: Story): ControllerSettings {
  const read = readControllerManifest(JSON.stringify(objects), "objects");
  if (!read?.ok) throw new Error(`no kured: ${JSON.stringify(read)}`);
  const zoneOf = (name: string) => zoneTable(name, Date.parse(start) * 1_000, HOUR) ?? UTC_TABLE;
  const settings = settingsIn(read.value, zoneOf);
  const { lockTtl, releaseDelay } = settings;
  const late = micros(REQUEST_SECONDS);
  return { ...settings, releaseDelay: releaseDelay + late, lockTtl: lockTtl && lockTtl + late };
}
