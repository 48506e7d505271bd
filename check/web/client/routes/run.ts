/** The client's work in a run that tries routes, from the start of the servers to its result. */
import { SECOND } from "../../../../core/kernel/index.js";
import { formatDuration } from "../../../../core/view/index.js";
import { outside } from "../../../../sim/programs/runtime/index.js";
import {
  type AuditResult,
  NO_TRIALS,
  type RouteProgress,
  type RouteResult,
  type TrialFinding,
} from "../../../../sim/runs/index.js";
import {
  dependenciesOf,
  isOfRoute,
  parseTrial,
  purposeOf,
  type RouteKind,
  startTimeOf,
} from "../../../../sim/scenario/index.js";
import type { Client, Lives, Server } from "../../../client/index.js";
import { isFromApplication, needsHelp, PATIENCE, settle, unfit } from "../../../client/index.js";
import { StoreError, Stores } from "../stores/index.js";
import {
  boundOfLoops,
  HEALING_TIMES,
  NoVerdict,
  resultOf,
  Wire,
  withoutVerdict,
} from "../trials/index.js";
import { Bench, Stuck, Untested } from "./bench.js";
import { doubtAboutRowless, hiddenIn, onlyLogsIn, racesLeftOut, storingReads } from "./gaps.js";
import { isConfirmed, lacksViews, type Route, rivalOf, routesOf, viewsOf } from "./plan.js";
import { sendProgress } from "./progress.js";
import { record, type Step } from "./record.js";
import { type Account, Series } from "./series.js";
import { learn } from "./usual.js";
import { Views } from "./views.js";

class OutOfTime extends Error {}

const NO_STORE =
  "no rows could be put back: the servers have no PostgreSQL, MariaDB or Redis, and no file of SQLite in the project's folder";
const UNJUDGED = "a trial has left other rows than usual, and no read shows its effect; add one";

/** A route, with what has become of it. */
interface Tried extends Account {
  readonly route: Route;
  readonly position: number;
  /** For how many of its requests all trials have run. */
  done: number;
  /** Whether a read shows what one of its requests does. */
  isSeen?: boolean | undefined;
  /** Why its first request could not be judged. */
  obstacle?: string | undefined;
}

/** The ports of the user's own hosts that reply in HTTP. Empty unless one of the workload's is among them in time. */
async function httpServers(client: Client, lives: Lives): Promise<Server[]> {
  const { scenario } = client.process.run.simulation;
  const replies = async (server: Server): Promise<boolean> =>
    isFromApplication(await client.send(server, "GET /", []));
  await settle(client, lives);
  for (const end = startTimeOf(scenario) + 2 * PATIENCE; ; await client.sleep(SECOND / 2)) {
    const [first] = lives.problem === null ? client.servers : [];
    if (first !== undefined && (await replies(first))) break;
    if (client.now >= end || needsHelp(client, lives)) return [];
  }
  const own = client.network.outerPorts.filter(
    ({ host }) => !dependenciesOf(scenario).includes(host),
  );
  const answers = await Promise.all(own.map(replies));
  return own.filter((_, i) => answers[i]);
}

export async function runRoutes(client: Client, lives: Lives): Promise<AuditResult> {
  const bench = new Bench(client, new Wire(client), new Stores(client));
  bench.wire.followSqlite();
  const servers = await httpServers(client, lives);
  if (servers.length === 0) {
    const problem =
      lives.problem ??
      `no server replies in HTTP on port ${client.workload.ports.join(" or ")}; check the ports`;
    return unfit(lives, `Even without faults, ${problem}.`, [], false);
  }
  try {
    return await tryRoutes(bench, servers);
  } catch (error) {
    if (!(error instanceof NoVerdict || error instanceof StoreError)) throw error;
    // A server that has ended during the recording may have told what it lacks.
    if (needsHelp(client, lives))
      return unfit(lives, `Even without faults, ${lives.problem ?? error.message}.`, [], false);
    return withoutVerdict(client.hide(error.message), NO_TRIALS);
  }
}

export async function tryRoutes(bench: Bench, servers: readonly Server[]): Promise<AuditResult> {
  const { client, stores } = bench;
  const { share = { index: 0, count: 1 } } = purposeOf(client.workload, "trials") ?? {};
  const trial = parseTrial(client.workload.trial);
  const { route: chosen, finding } = trial?.kind === "routes" ? trial : {};
  await stores.open(servers);
  if (stores.isEmpty) {
    const [refusal] = [...stores.refusals].map(
      ([host, text]) => `${host} cannot be rewound (${text})`,
    );
    // A visit to an application that keeps files has still given the drills and the steps their write.
    if (refusal === undefined && client.workload.replay)
      return resultOf({
        ...NO_TRIALS,
        gaps: [`of the requests of --tests, only the write was tried, because ${NO_STORE}`],
      });
    throw new NoVerdict(`${refusal ?? NO_STORE}; give --step and --view, which need none`);
  }
  const { steps, gaps } = await record(bench, servers);
  const obstacles = storingReads(bench, steps);
  const writes = routesOf(steps);
  const all = [
    ...writes,
    ...[...obstacles.keys()]
      .filter((name) => writes.every((each) => each.name !== name))
      .map((name): Route => ({ name, steps: [], leftOut: 0 })),
  ];
  for (const step of steps) {
    const isRowless = writes.find(({ name }) => name === step.route)?.steps.length === 0;
    const doubt = isRowless ? doubtAboutRowless(bench, step) : undefined;
    if (doubt !== undefined) obstacles.set(step.route, client.hide(doubt));
  }
  const rowless = all
    .filter((each) => each.steps.length === 0 && !each.refused && !obstacles.has(each.name))
    .map(({ name }) => name);
  const routes = all.filter(
    ({ name }) => !rowless.includes(name) && (chosen === undefined || isOfRoute(name, chosen)),
  );
  if (routes.length === 0) {
    const which = chosen === undefined ? "no request" : `no request ${chosen}`;
    throw new NoVerdict([`${which} has changed a row`, ...gaps].join("; "));
  }
  const tried = routes
    .map(
      (route, position): Tried => ({
        route,
        position,
        trials: 0,
        missed: 0,
        unrepeated: 0,
        notes: new Set(),
        gaps: new Set(
          steps
            .filter((step) => step.route === route.name && isConfirmed(step))
            .flatMap((step) => [...hiddenIn(bench, step), ...racesLeftOut(bench, step)])
            .map(client.hide),
        ),
        found: new Map(),
        done: 0,
        obstacle: obstacles.get(route.name),
      }),
    )
    .filter(({ position }) => position % share.count === share.index);
  const limit = await tryInTurns(bench, steps, tried, finding);
  const findings = await afterHealing(bench, tried);
  const sum = (name: "trials" | "missed" | "unrepeated"): number =>
    tried.reduce((total, each) => total + each[name], 0);
  const counts = { trials: sum("trials"), missed: sum("missed"), unrepeated: sum("unrepeated") };
  const rows = tried.map((each) => rowOf(bench, each, limit));
  const requests = routes.flatMap((each) => each.steps);
  const isUnseen = requests.some((step) => racesLeftOut(bench, step).length > 0);
  const bounds = boundOfLoops(requests.flatMap(({ points }) => points));
  const result = {
    ...NO_TRIALS,
    ...counts,
    ...findings,
    gaps,
    routes: rows,
    rowless,
    ...(purposeOf(client.workload, "trials") && bounds.length > 0 && { bounds }),
    ...(isUnseen && { hasUnseenStatements: true as const }),
  };
  if (findings.failures.length > 0) return resultOf(result);
  const [first] = rows;
  // Only the check knows whether another worker has tried a route.
  const isVain = share.count === 1 && rows.every(({ untested }) => untested !== undefined);
  const doubt =
    limit ??
    (isVain
      ? `no route could be tried: ${first?.name} was not, because ${first?.untested}`
      : undefined);
  return doubt === undefined ? resultOf(result) : withoutVerdict(doubt, result);
}

/** Each route gets one request before any gets a second. Gives the reason if the servers have stopped working. */
async function tryInTurns(
  bench: Bench,
  all: readonly Step[],
  routes: readonly Tried[],
  chosen: RouteKind | undefined,
): Promise<string | undefined> {
  const { workload, hide } = bench.client;
  const { deadlineMs = Infinity } = purposeOf(workload, "trials") ?? {};
  const keepTime = (): void => {
    if (outside(() => Date.now()) > deadlineMs) throw new OutOfTime();
  };
  const turns = routes
    .flatMap((tried) => tried.route.steps.map((step, turn) => ({ tried, step, turn })))
    .sort((a, b) => a.turn - b.turn);
  sendProgress(
    bench.client,
    routes.map((tried) => progressOf(bench, tried, tried.route.steps.length === 0)),
  );
  for (const { tried, step } of turns) {
    const known = [...tried.found.keys()];
    const { trials, missed, unrepeated } = tried;
    try {
      await bench.paced(async () => {
        Object.assign(tried, { trials, missed, unrepeated });
        keepTime();
        await tryRequest(bench, all, tried, step, (kind) => {
          keepTime();
          return kind === (chosen ?? kind);
        });
      });
      tried.done++;
    } catch (error) {
      if (error instanceof OutOfTime) return undefined;
      if (error instanceof NoVerdict || error instanceof StoreError) return hide(error.message);
      if (!(error instanceof Untested)) throw error;
      tried.obstacle ??= hide(error.message);
      for (const kind of tried.found.keys()) if (!known.includes(kind)) tried.found.delete(kind);
    }
    sendProgress(bench.client, [progressOf(bench, tried, step === tried.route.steps.at(-1))]);
  }
  return undefined;
}

/** @throws Untested */
async function tryRequest(
  bench: Bench,
  all: readonly Step[],
  tried: Tried,
  step: Step,
  isDue: (kind: RouteKind) => boolean,
): Promise<void> {
  // A table that cannot be put back only matters to the requests that change it.
  await bench.rewind(step.before).catch((error) => error instanceof Stuck || Promise.reject(error));
  const stuckIn = ({ changes }: Step): Step["changes"] =>
    changes.filter(({ key }) => bench.stuck.has(key));
  if (stuckIn(step).length > 0) throw new Stuck(stuckIn(step));
  const next = rivalOf(step, all);
  const usual = await learn(bench, step, next && stuckIn(next).length === 0 ? next : undefined);
  const seesStatements = !bench.stores.hasFiles;
  const views = new Views(bench, usual, viewsOf(step, all, seesStatements));
  const isSeen = await views.learn();
  tried.isSeen ||= isSeen;
  const series = new Series(bench, usual, views, tried, isDue);
  await series.run();
  // No read shows a session that a failed login has left, and the user simply logs in again.
  if (!series.hasNote || (!isSeen && onlyLogsIn(step))) return;
  if (!isSeen) tried.gaps.add(UNJUDGED);
  else if (lacksViews(step, all, seesStatements))
    tried.gaps.add(
      "a trial has left other rows than usual, and not all reads were sent to judge them",
    );
  else if (views.hasOversized)
    tried.gaps.add(
      "a trial has left other rows than usual, and a read was too large to judge them",
    );
}

/** The long waits come last, because the recorded logins expire in them. */
async function afterHealing(
  { client, wire, stores }: Bench,
  routes: readonly Tried[],
): Promise<{ failures: TrialFinding[]; warnings: TrialFinding[] }> {
  const [failures, warnings]: [TrialFinding[], TrialFinding[]] = [[], []];
  const time = wire.mayExpire ? HEALING_TIMES.ofCache : HEALING_TIMES.usual;
  let waits = !purposeOf(client.workload, "trials")?.skipsHealing;
  for (const { finding, heal } of routes.flatMap(({ found }) => [...found.values()])) {
    const [countBefore, beganAt] = [wire.statementCount, client.now];
    // A database that is locked for good has not healed.
    const took = waits
      ? await heal(time).catch((error) =>
          error instanceof StoreError || error instanceof Untested ? null : Promise.reject(error),
        )
      : null;
    const lasted = client.now - beganAt;
    if (took === null) failures.push({ ...finding, ...(lasted > 0 && { lasted }) });
    else warnings.push({ ...finding, what: `${finding.what}, for up to ${formatDuration(took)}` });
    // Servers that have sent no statement in one wait have no job that could mend anything.
    if (wire.statementCount === countBefore && !stores.hasFiles && !wire.mayExpire) waits = false;
  }
  return { failures, warnings };
}

function progressOf(bench: Bench, tried: Tried, hasEnded: boolean): RouteProgress {
  const row = rowOf(bench, tried, hasEnded ? undefined : "the check was interrupted");
  const found = [...tried.found.keys()];
  if (found.length === 0) return { row, hasEnded, found };
  const open = `it showed ${found.join(" and ")}, and the check was interrupted before it saw whether that heals`;
  return { row: { ...row, gaps: [open, ...(row.gaps ?? [])] }, hasEnded, found };
}

function rowOf(bench: Bench, tried: Tried, limit: string | undefined): RouteResult {
  const { route, position, trials, missed, notes, found, done, obstacle } = tried;
  const row = { name: route.name, position, trials: trials - missed, notes: [...notes] };
  if (found.size > 0 || (done > 0 && 2 * missed <= trials)) {
    const total = route.steps.length + route.leftOut;
    const why =
      obstacle ?? limit ?? (done < route.steps.length ? "the time ran out" : "that is the limit");
    const ofKinds = `only ${done} of its ${total} kinds of requests got all trials, because ${why}`;
    const gaps = [...tried.gaps, ...(done < total ? [ofKinds] : [])];
    const isUnseen = found.size === 0 && !tried.isSeen;
    return { ...row, ...(isUnseen && { isUnseen }), ...(gaps.length > 0 && { gaps }) };
  }
  const { refused } = route;
  const ofRefusal = refused?.reply
    ? `it was refused with ${bench.quote(refused.reply)}`
    : "its reply stays open";
  const untested =
    route.steps.length === 0
      ? (obstacle ?? ofRefusal)
      : done > 0
        ? "it does not repeat its statements"
        : (obstacle ?? limit);
  return untested === undefined
    ? { ...row, untested: "the time ran out", isLeft: true }
    : { ...row, untested };
}
