import {
  everyHost,
  type ForecastAnswer,
  type ForecastQuestion,
  type HostFilter,
  type HostPage,
  type HostQuery,
  type HostRow,
  type HostView,
  hostPage,
  hostView,
  type Overview,
  type RolloutView,
  rolloutView,
  serviceOverview,
  type VersionView,
  versionView,
} from "../../../core/dashboard/index.js";
import { APP_ID } from "../../../core/host/index.js";
import { DAY, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type Change,
  type ChangeResult,
  MIRRORED_CHANGES,
  type Refusal,
  type ServerFact,
  type ServerState,
  ServiceMirror,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import { listNames } from "../../../core/view/index.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { type Scenario, START, zoneTable } from "../../../sim/scenario/index.js";
import type { Simulation } from "../../../sim/simulation/index.js";
import { BANDWIDTH } from "../../../sim/world/index.js";
import type { DashboardSource } from "../../protocols/web/index.js";
import type { Control, ControlAnswer, ServedWorld } from "../cluster/index.js";
import { clusterView } from "../cluster/index.js";

/** The commands of `orrery ctl` that stay within the simulation. A new one is refused until it is listed here. */
const COMMANDS: readonly string[] = [
  "status",
  "updates",
  "speed",
  "publish",
  "set-policy",
  "end",
  "heal",
  "partition",
  "link",
  "crash",
  "start",
  "reboot",
  "kill-process",
  "pause",
  "resume",
  "slow-disk",
  "clock",
  "discovery-down",
  "update-down",
  "registry-down",
];

/** For so long, a time zone that an operator names has the right offsets. */
const ZONE_SPAN: Micros = 366 * DAY;

/** A served cluster, for the web interface. Create it before the time starts. Its instants are times of the run. */
export class SimulatedSource implements DashboardSource {
  readonly #world: ServedWorld;
  readonly #control: Control;
  /** Null without an update service. */
  readonly #mirror: ServiceMirror | null;
  readonly #state: ServerState;
  readonly #forecaster: ServiceForecaster;
  /** What the service's clock shows when the run begins. */
  readonly #date: Micros;
  /** Rollouts whose band is being computed. */
  readonly #planned = new Set<number>();

  constructor(world: ServedWorld, control: Control) {
    const { scenario } = world.simulation;
    const { date = START } = scenario;
    this.#world = world;
    this.#control = control;
    this.#date = date;
    this.#forecaster = new ServiceForecaster(habitsOf(scenario));
    this.#mirror = mirrorOf(world.simulation, date, (fact) => {
      if (fact.kind === "server.rollout" && fact.event === "started")
        queueMicrotask(() => void this.#plan(fact.rollout));
    });
    this.#state = this.#mirror?.state ?? updateServer.create({ profile: "fixed", epoch: 0 });
  }

  get #now(): Micros {
    return this.#date + this.#world.simulation.at;
  }

  overview(): Overview {
    const { simulation } = this.#world;
    this.#mirror?.tick();
    return {
      mode: "simulation",
      title: simulation.scenario.name,
      changes: this.#mirror === null ? [] : MIRRORED_CHANGES,
      hasForecasts: this.#mirror !== null,
      problems: this.#mirror === null ? [] : problemsOf(simulation),
      ...serviceOverview(this.#state, this.#now, -this.#date),
      cluster: clusterView(this.#world, this.#control),
    };
  }

  rollout(id: number): RolloutView | null {
    this.#mirror?.tick();
    // The first rollouts of a scenario begin before the service knows any host.
    void this.#plan(id);
    return rolloutView(this.#state, id, this.#now, -this.#date);
  }

  release(appId: string, version: string): VersionView | null {
    this.#mirror?.tick();
    return versionView(this.#state, appId, version, this.#now, -this.#date);
  }

  everyHost(filter: HostFilter): Iterable<HostRow> {
    return everyHost(this.#state, filter, this.#now, -this.#date);
  }

  hosts(query: HostQuery): HostPage {
    return hostPage(this.#state, query, this.#now, -this.#date);
  }

  host(appId: string, id: string): HostView | null {
    const host = hostView(this.#state, appId, id, this.#now, -this.#date);
    return (
      host && { ...host, actions: host.actions.filter((kind) => MIRRORED_CHANGES.includes(kind)) }
    );
  }

  async change(change: Change, author: string): Promise<ChangeResult> {
    const mirror = this.#mirror;
    if (mirror === null)
      return { ok: false, problem: "invalid", message: "This scenario has no update service." };
    const policy = change.kind === "put-group" ? change.group.policy : null;
    const zone = policy?.officeHours ? zoneTable(policy.timezone, this.#now, ZONE_SPAN) : null;
    const result = this.#world.atOnce((simulation) => {
      const { activity } = mirror.state;
      const last = activity.at(-1)?.id ?? 0;
      const made = mirror.change({ change, author, ...(zone && { zone }) });
      // The orders are for the service. These are for readers of the log.
      for (const { text } of activity.filter(({ id }) => id > last))
        simulation.intervene({
          kind: "action",
          action: { kind: "mark", label: `${author} ${text}` },
        });
      return made;
    });
    return result ?? { ok: false, problem: "conflict", message: "The cluster is not running." };
  }

  forecast(question: ForecastQuestion, signal: AbortSignal): Promise<ForecastAnswer | Refusal> {
    return this.#forecaster.forecast(this.#state, this.#now, question, signal);
  }

  async control(words: readonly string[]): Promise<ControlAnswer> {
    const [command = ""] = words;
    if (COMMANDS.includes(command)) return this.#control.run(words);
    const text = `The web interface has no command ${JSON.stringify(command)}; expected one of ${COMMANDS.join(", ")}. Use orrery ctl for the others.`;
    return { ok: false, text };
  }

  close(): void {
    this.#forecaster.close();
  }

  /** Gives a rollout its forecast band, if it has none. */
  async #plan(id: number): Promise<void> {
    const rollout = this.#state.rollouts.get(id);
    if (rollout?.band !== null || this.#planned.has(id)) return;
    if ((rollout.progress.at(-1)?.waiting ?? 0) === 0) return;
    this.#planned.add(id);
    rollout.band = await this.#forecaster.band(this.#state, this.#now, id);
    this.#planned.delete(id);
  }
}

/** When the scenario's hosts check, and how long an update takes if it has the line to itself and waits for no lock. */
function habitsOf({
  hosts,
  network,
  releases,
  update,
}: Scenario): ConstructorParameters<typeof ServiceForecaster>[0] {
  if (update === null || releases.length === 0) return {};
  const { first, every } = update.checks;
  const line = network.services.bandwidth ?? BANDWIDTH;
  const spanOf = (times: readonly Micros[]) => [Math.min(...times), Math.max(...times)] as const;
  const installs = hosts.flatMap(({ disk }) =>
    releases.map(({ size }) => Math.ceil((size / line + size / disk.bandwidth) * SECOND)),
  );
  const reboots = hosts.flatMap(({ boot }) => [boot.low + first.low, boot.high + first.high]);
  return {
    checks: { first: [first.low, first.high], every: [every.low, every.high] },
    guess: { install: spanOf(installs), reboot: spanOf(reboots) },
  };
}

function mirrorOf(
  simulation: Simulation,
  date: Micros,
  push: (fact: ServerFact) => void,
): ServiceMirror | null {
  const { services, scenario } = simulation;
  const app = services.update?.applications.get(APP_ID);
  if (services.update === null || app === undefined) return null;
  const bad = scenario.releases.filter(({ defects }) => defects.length > 0);
  const mirror = new ServiceMirror({
    service: services.update,
    app,
    name: "Simulated OS",
    contacts: new Map(
      scenario.hosts.map(({ machineId, name, address }) => [machineId, { alias: name, address }]),
    ),
    descriptions: new Map(
      bad.map(({ version, defects }) => [
        version,
        `Bad in this scenario: ${defects.map(({ kind }) => kind).join(", ")}`,
      ]),
    ),
    facts: { push },
    now: () => date + simulation.at,
    order: (stimulus) => simulation.intervene({ kind: "update", stimulus }),
  });
  services.watchUpdates(mirror);
  return mirror;
}

function problemsOf({ hosts, services }: Simulation): string[] {
  const unseen = hosts.filter(({ config }) => config.agent ?? config.agentless);
  const names = listNames(unseen.map(({ config }) => config.name));
  return [
    !services.isUp("update") && "The update service is down, so hosts get no reply.",
    unseen.length > 0 &&
      `Groups, rollouts and forecasts leave out ${names}, because only simulated hosts with update_engine report to the update service.`,
  ].filter((problem) => problem !== false);
}
