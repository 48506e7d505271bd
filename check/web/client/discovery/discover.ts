import { SECOND } from "../../../../core/kernel/index.js";
import { formatDuration } from "../../../../core/view/index.js";
import type { AuditResult, Lack } from "../../../../sim/runs/index.js";
import {
  type Discovery,
  dependenciesOf,
  type Entrance,
  type FoundRequests,
} from "../../../../sim/scenario/index.js";
import type { Client, Lives, Requests, Server } from "../../../client/index.js";
import {
  lacksTable,
  needsHelp,
  PATIENCE,
  settle,
  splitRequest,
  unfit,
} from "../../../client/index.js";
import { holdDoor, proposalsIn, Replay, recordTests } from "../visit/index.js";
import { Attempts, type Pair } from "./attempts.js";
import { Explorer } from "./explorer.js";
import { servedApi } from "./sources.js";

const NO_WRITE = {
  lacks: "requests",
  problem: "No write was found that can be read back.",
} as const;

/** Each costs a few requests. */
const PROPOSALS_MAX = 30;

interface Search {
  readonly found: FoundRequests | null;
  /** The servers that have answered. */
  readonly tried: readonly Attempts[];
}

/**
 * Takes the place of the first run. It never ends as `ready`, because the check must begin again with what it has found.
 *
 * @param entrances - default: the given ports, or else all that the user's own hosts open
 */
export async function discover(
  client: Client,
  lives: Lives,
  discovery: Discovery,
  entrances: readonly Entrance[] = [entranceOf(client, discovery)],
): Promise<AuditResult> {
  const { write = "SET {key} {value}", read = "GET {key}" } = discovery;
  const { setup = [] } = client.workload;
  const ofRedis = { write, read, setup, headers: [], origin: "the protocol of Redis" };
  await settle(client, lives);
  const explorers: Explorer[] = [];
  const { found, tried } = await search(client, lives, entrances, (attempts) => {
    if (discovery.source === "tests" || discovery.door) return Promise.resolve(null);
    if (attempts.speaksRedis) return attempts.verified(ofRedis);
    const explorer = new Explorer(attempts, discovery);
    explorers.push(explorer);
    return explorer.run();
  });
  if (found !== null)
    return discovered({ ...found, ...(await apiOf(client, lives, found, discovery)) });
  const served = tried.filter((each) => !each.speaksRedis && !each.isOnlyProxy);
  if (discovery.door !== undefined && served.length > 0) {
    const servers = served.map(({ server }) => server);
    await holdDoor(
      client,
      discovery.door,
      servers,
      () => needsHelp(client, lives) || lacksTable(lives),
    );
    return unfit(lives, `${lives.problem ?? "The application has failed"}.`, [], true, "variable");
  }
  const recorded = await fromTests(client, lives, tried, entrances, discovery);
  if (recorded !== null) return recorded;
  if (tried.length === 0) {
    const { problem, lacks } = whyNobodyAnswers(client, lives);
    return unfit(lives, `Even without faults, ${problem}.`, [], false, lacks);
  }
  const [proxy] = tried;
  if (proxy !== undefined && tried.every(({ isOnlyProxy }) => isOnlyProxy))
    return unfit(lives, onlyProxyAt(proxy), [], false, "variable");
  const [{ lacks, problem } = NO_WRITE] = explorers.flatMap(({ obstacle }) => obstacle ?? []);
  const failures = tried.flatMap(({ failure }) => failure ?? []);
  return unfit(lives, problem, failures, true, lacks);
}

const onlyProxyAt = ({ server: { host, port }, greeting }: Attempts): string =>
  `Even without faults, ${host}:${port} still answers ${greeting} after ${formatDuration(PATIENCE)}, so the application behind it has not started.`;

/** The document by which the routes are walked, unless the user has chosen their requests. */
async function apiOf(
  client: Client,
  lives: Lives,
  { servers: [server], ...login }: FoundRequests,
  { hints }: Discovery,
): Promise<Pick<FoundRequests, "openapi">> {
  const { tests, openapi, steps } = client.workload;
  if (server === undefined || (tests ?? openapi ?? steps) !== undefined) return {};
  if (splitRequest(login.write) === null) return {};
  const visitor = new Attempts(client, lives, server).visitor(login);
  const served = await servedApi((request) => visitor.ask(server, request), hints);
  const place = served?.path ?? hints.apiFile;
  return place === undefined ? {} : { openapi: place };
}

/** Looks for a write among the requests of the user's command. Without one, only the routes are tried. Null without a command. */
async function fromTests(
  client: Client,
  lives: Lives,
  tried: readonly Attempts[],
  entrances: readonly Entrance[],
  { source }: Discovery,
): Promise<AuditResult | null> {
  const { tests, openapi } = client.workload;
  // Not even a guess has reached the application, so the routes cannot be tried either.
  if (source === "guesses" && tried.every(({ isOnlyProxy }) => isOnlyProxy)) return null;
  const servers = tried.flatMap(({ server, speaksRedis }) => (speaksRedis ? [] : server));
  const [first] = servers;
  if ((tests ?? openapi) === undefined || first === undefined) return null;
  if (needsHelp(client, lives) || lacksTable(lives)) return null;
  if (tests === undefined) return { outcome: "only-routes", server: first };
  const recording = await recordTests(client, servers, tests);
  const { visit, calls, ending } = recording;
  if (needsHelp(client, lives) || lacksTable(lives)) return null;
  if (ending?.isFatal) return unfit(lives, `${ending.problem}.`, [], true, "requests");
  const proposals = source === "guesses" ? [] : proposalsIn(visit).slice(0, PROPOSALS_MAX);
  for (const { step, ...templates } of proposals) {
    const pair = { ...templates, setup: [], headers: [], origin: "--tests", replay: true } as const;
    const visitor = (): Requests => new Replay(client, templates, recording).requests;
    const attempts = new Attempts(client, lives, calls[step.index]?.server ?? first);
    if (!(await attempts.verified(pair, visitor()))) continue;
    const groups = entrances.flatMap((entrance) => entrance.groups);
    return discovered({
      ...pair,
      servers: await replicasOf(pair, attempts, tried, groups, visitor),
    });
  }
  return { outcome: "only-routes", server: calls[0]?.server ?? first };
}

function whyNobodyAnswers(
  { network, process }: Client,
  lives: Lives,
): { problem: string; lacks?: Lack } {
  if (lives.problem !== null) return { problem: lives.problem };
  const { scenario } = process.run.simulation;
  const own = (scenario.procfile?.hosts ?? []).filter(
    (host) => !dependenciesOf(scenario).includes(host),
  );
  if (network.openedPorts.some(({ host }) => own.includes(host)))
    return {
      problem: "no server answers in HTTP; another protocol needs a client",
      lacks: "client",
    };
  if (own.length > 0 && own.every((host) => lives.hasCompleted(host)))
    return {
      problem: `${own.join(" and ")} ended without opening a port; the command must run a server in the foreground`,
      lacks: "command",
    };
  // Many projects keep their databases in a second Compose file.
  const isAlone =
    scenario.procfile?.services !== undefined && dependenciesOf(scenario).length === 0;
  return {
    problem: "none of your servers has opened a port",
    lacks: isAlone ? "service" : "variable",
  };
}

/** If the user's requests have failed at the default ports, looks for ports at which they work. Otherwise the first run's result stays. */
export async function tryOtherPorts(
  client: Client,
  lives: Lives,
  entrances: readonly Entrance[],
  firstRun: AuditResult,
): Promise<AuditResult> {
  if (firstRun.outcome !== "unfit") return firstRun;
  const { write, read, setup = [], headers, ports } = client.workload;
  const pair = { write, read, setup, headers, origin: "--write" };
  const { found } = await search(client, lives, entrances, (attempts) => attempts.verified(pair));
  // If a default port takes the requests, the first run has failed for another reason.
  const isElsewhere = found?.servers.every(({ port }) => !ports.includes(port));
  return found !== null && isElsewhere ? discovered(found) : firstRun;
}

const discovered = (requests: FoundRequests): AuditResult => ({ outcome: "discovered", requests });

function entranceOf({ process }: Client, { ports }: Discovery): Entrance {
  const { scenario } = process.run.simulation;
  const spared = ports === undefined ? dependenciesOf(scenario) : [];
  const hosts = scenario.hosts.map(({ name }) => name).filter((name) => !spared.includes(name));
  return { groups: [hosts], ports };
}

/** Goes through the entrances in order, so that a service which starts quickly does not take the place of its slower proxy. */
async function search(
  client: Client,
  lives: Lives,
  entrances: readonly Entrance[],
  pairAt: (attempts: Attempts) => Promise<Pair | null>,
): Promise<Search> {
  const tried: Attempts[] = [];
  for (const entrance of entrances) {
    const servers = await answeringAt(client, lives, entrance);
    for (const attempts of servers) {
      tried.push(attempts);
      const pair = await pairAt(attempts);
      if (pair === null) continue;
      const replicas = await replicasOf(pair, attempts, servers, entrance.groups);
      return { found: { ...pair, servers: replicas }, tried };
    }
  }
  return { found: null, tried };
}

function serversAt({ network, process }: Client, { groups, ports }: Entrance): Server[] {
  const { services = [] } = process.run.simulation.scenario.procfile ?? {};
  // The client sees a published port under its inner number too.
  const isPublished = ({ host, port }: Server): boolean =>
    services
      .flatMap((service) => (service.host === host ? service.ports : []))
      .some(({ published, target }) => port === published || port === target);
  const open = network.outerPorts.filter((server) =>
    ports === undefined ? !isPublished(server) : ports.includes(server.port),
  );
  return groups.flatMap((hosts) => open.filter(({ host }) => hosts.includes(host)));
}

/** Waits until a server answers, and no proxy answers in place of its application. Empty if none answers in time. */
async function answeringAt(client: Client, lives: Lives, entrance: Entrance): Promise<Attempts[]> {
  for (; ; await client.sleep(SECOND)) {
    const servers = lives.problem === null ? serversAt(client, entrance) : [];
    const all = servers.map((server) => new Attempts(client, lives, server));
    const answers = await Promise.all(all.map((attempts) => attempts.greet()));
    const answering = all.filter((_, i) => answers[i]);
    const isTooLate = client.now >= client.startTime + PATIENCE || needsHelp(client, lives);
    const isUp = answering.length > 0 && !answering.some(({ isOnlyProxy }) => isOnlyProxy);
    if (isUp || isTooLate)
      return answering.sort((a, b) => Number(a.speaksRedis) - Number(b.speaksRedis));
  }
}

/** The other hosts of its group that take the same requests are replicas, and the client writes to all. */
async function replicasOf(
  pair: Pair,
  first: Attempts,
  all: readonly Attempts[],
  groups: Entrance["groups"],
  visitor?: () => Requests,
): Promise<Server[]> {
  const group = groups.find((hosts) => hosts.includes(first.server.host));
  const peers = all.filter(({ server }) => group?.includes(server.host));
  const serving = [first.server];
  for (const attempts of peers) {
    const isNew =
      serving.every(({ host }) => host !== attempts.server.host) &&
      attempts.speaksRedis === first.speaksRedis;
    if (isNew && (await attempts.verified(pair, visitor?.()))) serving.push(attempts.server);
  }
  return serving;
}
