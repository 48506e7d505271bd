import type { Subscription } from "rxjs";
import {
  everyHost,
  hostPage,
  hostView,
  rolloutView,
  serviceOverview,
  versionView,
} from "../../core/dashboard/index.js";
import {
  type Change,
  hasSameDownloads,
  isFull,
  unreadNodes,
} from "../../core/operate/update-server/index.js";
import type { ServiceForecaster } from "../../sim/plan/index.js";
import { type DashboardSource, OPERATOR_CHANGES } from "../protocols/web/index.js";
import type { BackgroundTask } from "./background.js";
import { type PayloadFolder, refusingUnusable } from "./hosts/index.js";
import { type ServicePort, Unavailable } from "./port.js";
import { ProxiedClient, verifyDownloads } from "./upstream/index.js";

/** The parts of a running service. */
export interface Service {
  readonly port: ServicePort;
  readonly forecaster: ServiceForecaster;
  /** A service on a database may have none. */
  readonly payloads: PayloadFolder | undefined;
  /** The webhook, the upstream, the drains and the watch of the payloads, as far as they run. */
  readonly tasks: Record<string, BackgroundTask>;
  /** Those of the cluster, if there is one. */
  readonly policyProblems?: readonly string[] | undefined;
}

/** Returns what is wrong besides the log, in sentences. */
export function troublesOf({ port, tasks, policyProblems = [] }: Service): string[] {
  const { hostsMax } = port.state.settings;
  const full = `The limit of ${hostsMax} hosts is reached, so new ones get no update. Forget hosts that are gone, or raise --max-hosts.`;
  const left = [...(port.state.drains?.values() ?? [])].filter(
    ({ phase }) => tasks.kubernetes === undefined && phase !== "freed",
  );
  return [
    ...policyProblems,
    ...(isFull(port.state) ? [full] : []),
    ...left.map(
      ({ node }) =>
        `The node ${node} may still be cordoned. Start the service with --context or --service-account, or uncordon it and free its slot.`,
    ),
    ...[...(port.state.rebootWatch?.alarms.values() ?? [])].map(({ text }) => `The ${text}.`),
    ...unreadNodes(port.state),
    ...Object.values(tasks).flatMap(({ problem }) => problem ?? []),
  ];
}

/** Returns what the web interface shows of a service. */
export function sourceOf(service: Service): DashboardSource {
  const { port, forecaster, payloads } = service;
  const checked = refusingUnusable(port, payloads);
  const client = new ProxiedClient();
  return {
    overview: () => ({
      mode: "service",
      title: "Update service",
      changes: OPERATOR_CHANGES,
      hasForecasts: true,
      problems: [...(port.problem === null ? [] : [port.problem]), ...troublesOf(service)],
      ...serviceOverview(port.state, port.now()),
    }),
    rollout: (id) => rolloutView(port.state, id, port.now()),
    release: (appId, version) => versionView(port.state, appId, version, port.now()),
    hosts: (query) => hostPage(port.state, query, port.now()),
    everyHost: (filter) => everyHost(port.state, filter, port.now()),
    host: (appId, id) => hostView(port.state, appId, id, port.now()),
    change: (change, author) => checked.ask({ kind: "change", change, author }),
    forecast: (question, signal) => forecaster.forecast(port.state, port.now(), question, signal),
    verify: async (appId, releaseId, signal) => {
      const current = () => port.state.apps.get(appId)?.releases.get(releaseId)?.spec;
      const spec = current();
      if (spec === undefined) return null;
      const result = await verifyDownloads(spec, client, signal);
      if (!result.ok || hasSameDownloads(spec, current() ?? spec)) return result;
      const message = `${spec.version} was edited during its download. Verify it again.`;
      return { ok: false, problem: "conflict", message };
    },
    ...(payloads && { payloads }),
  };
}

/** Makes a change of the service's own. Returns false if the log cannot be written. */
export async function ownChange(port: ServicePort, change: Change): Promise<boolean> {
  try {
    return (await port.ask({ kind: "change", change, author: "orrery" })).ok;
  } catch (error) {
    if (error instanceof Unavailable) return false;
    throw error;
  }
}

/** Stores the planner's forecast with each rollout when it first runs, so that its progress can be compared with it. */
export function keepBands({ port, forecaster }: Service): Subscription {
  const forecast = async (rollout: number): Promise<void> => {
    if (port.state.rollouts.get(rollout)?.band !== null) return;
    const band = await forecaster.band(port.state, port.now(), rollout);
    if (band !== null) await ownChange(port, { kind: "set-forecast", rollout, band });
  };
  for (const id of port.state.rollouts.keys()) void forecast(id);
  return port.facts.subscribe((fact) => {
    if (fact.kind === "server.rollout") void forecast(fact.rollout);
  });
}
