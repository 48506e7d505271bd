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
import { DAY, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type Change,
  type ChangeResult,
  type Refusal,
  type ServerState,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import { listNames } from "../../../core/view/index.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { type Scenario, START, zoneTable } from "../../../sim/scenario/index.js";
import type { Simulation } from "../../../sim/simulation/index.js";
import { BANDWIDTH, simulatedRelease } from "../../../sim/world/index.js";
import { type DashboardSource, OPERATOR_CHANGES } from "../../protocols/web/index.js";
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

/** Simulated hosts belong to one application, and get their reboot slots from the scenario's lock servers. */
const FIXED_BY_SCENARIO: readonly Change["kind"][] = [
  "put-app",
  "delete-app",
  "put-reboot-group",
  "delete-reboot-group",
  "free-slot",
];

const CHANGES: readonly Change["kind"][] = OPERATOR_CHANGES.filter(
  (kind) => !FIXED_BY_SCENARIO.includes(kind),
);

/** For so long, a time zone that an operator names has the right offsets. */
const ZONE_SPAN: Micros = 366 * DAY;

/** Returns a scenario whose update service is `orrery update-service`, because the web interface shows no other. */
export function withOwnService(scenario: Scenario): Scenario {
  if (scenario.update === null) return scenario;
  return { ...scenario, safeguards: { ...scenario.safeguards, updateProfile: "fixed" } };
}

/** A served cluster, for the web interface. Its scenario comes from `withOwnService`. Its instants are times of the run. */
export class SimulatedSource implements DashboardSource {
  readonly #world: ServedWorld;
  readonly #control: Control;
  readonly #ctl: string;
  readonly #hasService: boolean;
  /** Without an update service it is empty. */
  readonly #state: ServerState;
  readonly #forecaster: ServiceForecaster;
  /** What the service's clock shows when the run begins. */
  readonly #date: Micros;
  /** Rollouts whose band is being computed. */
  readonly #planned = new Set<number>();
  /** The service's answer to its last change. */
  #result: ChangeResult = { ok: true };

  /** @param ctl - see `Overview` */
  constructor(world: ServedWorld, control: Control, ctl: string) {
    const { scenario, services } = world.simulation;
    const { server } = services;
    const { date = START } = scenario;
    this.#world = world;
    this.#control = control;
    this.#ctl = ctl;
    this.#date = date;
    this.#forecaster = new ServiceForecaster(habitsOf(scenario));
    this.#hasService = server !== null;
    this.#state = server?.state ?? updateServer.create({ profile: "fixed", epoch: 0 });
    if (server === null) return;
    server.watcher = (facts, answer) => {
      if (answer !== undefined && "ok" in answer) this.#result = answer as ChangeResult;
      for (const fact of facts) {
        if (fact.kind === "server.rollout" && fact.event === "started")
          queueMicrotask(() => void this.#plan(fact.rollout));
      }
    };
  }

  get #now(): Micros {
    return this.#date + this.#world.simulation.at;
  }

  overview(): Overview {
    const { simulation } = this.#world;
    return {
      mode: "simulation",
      title: simulation.scenario.name,
      changes: this.#hasService ? CHANGES : [],
      hasForecasts: this.#hasService,
      problems: this.#hasService ? problemsOf(simulation) : [],
      ...serviceOverview(this.#state, this.#now, -this.#date),
      ctl: this.#ctl,
      cluster: clusterView(this.#world, this.#control),
    };
  }

  rollout(id: number): RolloutView | null {
    // The first rollouts of a scenario begin before the service knows any host.
    void this.#plan(id);
    return rolloutView(this.#state, id, this.#now, -this.#date);
  }

  release(appId: string, version: string): VersionView | null {
    return versionView(this.#state, appId, version, this.#now, -this.#date);
  }

  everyHost(filter: HostFilter): Iterable<HostRow> {
    return everyHost(this.#state, filter, this.#now, -this.#date);
  }

  hosts(query: HostQuery): HostPage {
    return hostPage(this.#state, query, this.#now, -this.#date);
  }

  host(appId: string, id: string): HostView | null {
    return hostView(this.#state, appId, id, this.#now, -this.#date);
  }

  async change(asked: Change, author: string): Promise<ChangeResult> {
    if (!this.#hasService) return invalid("This scenario has no update service.");
    if (!CHANGES.includes(asked.kind))
      return invalid(`The change ${asked.kind} is not possible in a simulation.`);
    const change = asked.kind === "put-release" ? this.#withPayload(asked) : asked;
    return "ok" in change ? change : this.#send(change, author);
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

  /** The log gets the change, so that the run can be repeated. */
  #send(change: Change, author: string): ChangeResult {
    const policy = change.kind === "put-group" ? change.group.policy : null;
    const zone = policy?.officeHours ? zoneTable(policy.timezone, this.#now, ZONE_SPAN) : null;
    // The service gets exactly what the log will give it again.
    const question = JSON.parse(
      JSON.stringify({ kind: "change", change, author, ...(zone && { zone }) }),
    );
    const result = this.#world.atOnce((simulation) => {
      const host = simulation.scenario.update?.node;
      if (host === undefined) throw new Error("no update service in this scenario");
      simulation.intervene({
        kind: "packet",
        host,
        packet: { kind: "operator-request", question },
      });
      return this.#result;
    });
    return result ?? { ok: false, problem: "conflict", message: "The cluster is not running." };
  }

  /** Simulated hosts download nothing real, so a release gets the size of the scenario's first one. */
  #withPayload(change: Extract<Change, { kind: "put-release" }>): Change | Refusal {
    const { id, version, description, channelsBlacklist } = change.release;
    const [first] = this.#world.simulation.scenario.releases;
    if (/[-+]/.test(version))
      return invalid(
        `Found the version ${JSON.stringify(version)}; expected only numbers in a simulation, such as ${first?.version}.`,
      );
    const release = simulatedRelease({ id, version, description, sizeBytes: first?.size ?? 1 });
    return { ...change, release: { ...release, channelsBlacklist } };
  }

  /** Gives a rollout its forecast band, if it has none. */
  async #plan(id: number): Promise<void> {
    const rollout = this.#state.rollouts.get(id);
    if (rollout?.band !== null || this.#planned.has(id)) return;
    if ((rollout.progress.at(-1)?.waiting ?? 0) === 0) return;
    this.#planned.add(id);
    const band = await this.#forecaster.band(this.#state, this.#now, id);
    if (band !== null) this.#send({ kind: "set-forecast", rollout: id, band }, "orrery");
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

const invalid = (message: string): Refusal => ({ ok: false, problem: "invalid", message });

function problemsOf({ hosts, services }: Simulation): string[] {
  const unseen = hosts.filter(({ config }) => config.agent ?? config.agentless);
  const names = listNames(unseen.map(({ config }) => config.name));
  const [refusal] = services.server?.refusals ?? [];
  return [
    refusal !== undefined && `The update service has refused a part of the scenario: ${refusal}`,
    !services.isUp("update") && "The update service is down, so hosts get no reply.",
    unseen.length > 0 &&
      `Groups, rollouts and forecasts leave out ${names}, because only simulated hosts with update_engine report to the update service.`,
  ].filter((problem) => problem !== false);
}
