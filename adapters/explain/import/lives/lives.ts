import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { isLoss, type Writers } from "../changes/index.js";
import type { Kept } from "../series.js";
import { type Away, type Loss, lossesOf, NOTICE } from "./losses.js";
import {
  factOf,
  firstTime,
  isSameProgram,
  layoutOf,
  type Node,
  nodesIn,
  type Sample,
} from "./nodes.js";
import { NEWS_AFTER, type Report, reportsOf } from "./reports.js";
import {
  FAREWELL,
  headOf,
  LISTENS_MAX,
  looksLikeStart,
  mayBeginWithStart,
  type Start,
  settledAfter,
  startsOf,
} from "./starts.js";

/** A process ends within this time of its farewell. */
const STOPPING_MAX: Micros = MINUTE;

/** An error is the last word of a process if nothing follows it after this time. */
const DYING_MAX: Micros = SECOND;

/** Complaints with shorter pauses are one episode. */
const PAUSE: Micros = 20 * SECOND;

/** The nodes of a program start alike, so a few of their heads are enough. */
const HEADS_MAX = 8;

/** How a life ended. */
interface End {
  readonly node: Node;
  readonly how: "stopped" | "failed" | "vanished";
  /** Its farewell, its error, or the last line that was kept. */
  readonly line: Sample;
  /** The last time at which it is known to have run. */
  readonly at: Micros;
  /** The next start; Infinity if there is none. */
  readonly until: Micros;
}

/** Null if the life may not have ended. */
function endOf(node: Node, start: Start | undefined, next: Start | undefined): End | null {
  const life = node.samples.slice(start?.index ?? 0, next?.index).filter((one) => one.hasTime);
  const last = life.at(-1);
  if (last === undefined) return null;
  const until = next?.first.at ?? Infinity;
  const at = life.reduce((at, { to }) => (to < until ? Math.max(at, to) : at), last.at);
  const farewell = life.find(
    (one) => one.at >= at - STOPPING_MAX && one.at > (start?.ready ?? 0) && FAREWELL.test(one.text),
  );
  const error = life.find(
    (one) => one.at >= at - DYING_MAX && /error|fatal/.test(one.run.entry.level),
  );
  // A node may complain of a peer until it is killed, so only a fatal error has ended it.
  const isFatal = error?.run.entry.level === "fatal" || /\bfatal\b/i.test(error?.text ?? "");
  if (next && error && isFatal) return { node, how: "failed", line: error, at: error.at, until };
  if (next?.isVague) return null;
  // The node may be back in a way that was not recognised.
  if (farewell && !next && looksLikeStart(life.slice(life.indexOf(farewell)))) return null;
  if (farewell) return { node, how: "stopped", line: farewell, at: farewell.at, until };
  return next ? { node, how: "vanished", line: last, at, until } : null;
}

/** The lines of loss whose template had not come for a while, after a time. */
function newLosses({ samples }: Node, after: Micros): Sample[] {
  const seen = new Map<number, Micros>();
  return samples.filter(({ shape, at, to, text, hasTime }) => {
    const isNew = at - (seen.get(shape) ?? -Infinity) > NEWS_AFTER;
    if (to > after) seen.set(shape, to);
    return hasTime && isNew && at > after && isLoss(text);
  });
}

/** The first of some losses after an orderly end, or else the first line of their largest episode. */
function firstLoss(end: End, losses: readonly Sample[]): Sample | undefined {
  const episodes: Sample[][] = [];
  let last = -Infinity;
  for (const loss of losses.filter((one) => isDuring(end, one))) {
    if (loss.at - last > PAUSE) episodes.push([]);
    episodes.at(-1)?.push(loss);
    last = Math.max(last, loss.to);
  }
  if (end.how !== "vanished") return episodes[0]?.find(({ at }) => at < end.at + MINUTE);
  return episodes.sort((a, b) => b.length - a.length)[0]?.[0];
}

/** Lines with whole seconds may seem to precede their cause. */
const isDuring = ({ at, until }: End, loss: Sample): boolean =>
  loss.at > at - (loss.at % SECOND === 0 ? SECOND : 0) && loss.at < until;

/**
 * The first complaint about a node that has ended. One that does not name it counts only if no other end explains it as well.
 *
 * @param named - the complaints that name the node
 * @param unnamed - those that name no node
 */
function witnessOf(
  end: End,
  ends: readonly End[],
  named: readonly Sample[],
  unnamed: readonly Sample[],
): Sample | undefined {
  const [byName, byTime] = [firstLoss(end, named), firstLoss(end, unnamed)];
  const isShared = byTime && ends.some((other) => other !== end && isDuring(other, byTime));
  if (byTime === undefined || (end.how === "vanished" && isShared)) return byName;
  const isEarlier = byName && byTime.at < byName.at && byTime.at > byName.at - PAUSE;
  return isEarlier ? byTime : (byName ?? byTime);
}

/** The facts of a loss. A node that said farewell was stopped, and one that starts next had vanished. */
function factsOfLoss(loss: Loss, program: string, starts: readonly Start[]): Kept[] {
  const { from, last, back } = loss;
  const [first, ...others] = loss.firsts as [Report, ...Report[]];
  const node = loss.node?.host ?? "";
  const { name, isGuess } = first;
  const isRestart =
    loss.how !== "unreachable" &&
    starts.some(({ first: { at } }) => at > from && at <= (back?.at ?? 0) + NOTICE);
  const isStop = loss.node?.samples.some(
    ({ at, text }) => at > from - STOPPING_MAX && at <= from + DYING_MAX && FAREWELL.test(text),
  );
  const how = isStop ? "stopped" : isRestart ? "vanished" : loss.how;
  const witnesses = loss.firsts.map(({ witness }) => witness.host);
  const data = { program, node, name, how, isGuess, witnesses, lasted: last - from };
  return [
    factOf("node.lost", first, data, from),
    ...others.slice(0, 2).map((one) => factOf("node.missed", one, { program, node: node || name })),
    ...(back ? [factOf("node.back", back, { program, node: node || name })] : []),
  ];
}

/** @param empty - the hosts whose file is empty */
function factsOfCluster(nodes: readonly Node[], empty: readonly string[]): Kept[] {
  const { program } = nodes[0] as Node;
  const mute = empty.map(
    (host): Node => ({ host, program, samples: [], shapes: new Set(), mentions: [] }),
  );
  const heads = nodes
    .map(headOf)
    .filter((head) => head !== null)
    .slice(0, HEADS_MAX);
  const lives = nodes.map((node) => ({ node, starts: startsOf(node, heads) }));
  const firsts = lives.flatMap(({ starts }) => starts.filter(({ index }) => index === 0));
  const began = Math.min(...nodes.map(({ samples }) => firstTime(samples)));
  // A log that begins with a start is of the cluster's birth only if no peer was running before.
  const births = firsts.filter(({ first }) => first.at < began + LISTENS_MAX);
  const isBirth =
    births.length > nodes.length / 2 && births.some(({ first }) => first.at === began);
  const ready = Math.max(...births.map((start) => start.ready));
  const formed = isBirth ? settledAfter(began, ready, nodes) : -Infinity;
  const ends = lives
    .flatMap(({ node, starts }) =>
      [undefined, ...starts].map((start, i) => endOf(node, start, starts[i])),
    )
    .filter((end) => end !== null)
    .filter(({ how, until }) => how === "failed" || (nodes.length > 1 && until > formed));
  const startUps = lives.flatMap(({ node, starts }) =>
    starts.map((start) => {
      const { first, ready, isVague } = start;
      const settled = first.at <= formed ? formed : settledAfter(first.at, ready, [node]);
      return { node, start, from: first.at, until: isVague ? first.at : settled };
    }),
  );
  const unsure = lives
    .filter(({ node, starts }) => starts[0]?.index !== 0 && mayBeginWithStart(node))
    .map(({ node }) => {
      const from = firstTime(node.samples);
      return { node, from, until: from + NOTICE };
    });
  const noisy = [...startUps, ...unsure];
  const isStarting = (node: Node, at: Micros): boolean =>
    at <= formed || noisy.some((one) => one.node === node && at >= one.from && at <= one.until);
  const all = [...nodes, ...mute];
  const reports = all.length > 1 ? reportsOf(all, isStarting) : [];
  // Nodes that all stop for good have been shut down, and miss each other in vain.
  const staying = nodes.filter(
    (node) => !ends.some((end) => end.node === node && end.until === Infinity),
  );
  const complaints = reports.filter(({ about, tone }) => about !== null && tone !== "back");
  const naming = new Set(complaints.map(({ run }) => run.entry.original));
  const unnamed = staying
    .flatMap((node) => newLosses(node, formed).map((loss) => ({ ...loss, witness: node })))
    .filter(({ run }) => !naming.has(run.entry.original))
    .sort((a, b) => a.at - b.at);
  const ofEnds = ends.flatMap((end) => {
    const { node, how, line, at, until } = end;
    const named = complaints.filter(
      ({ about, witness, isNews }) =>
        about === node && isNews && (until < Infinity || staying.includes(witness)),
    );
    const witness = witnessOf(
      end,
      ends,
      named,
      unnamed.filter(({ witness }) => witness !== node),
    );
    if (witness === undefined && until === Infinity) return [];
    const ended = factOf("node.ended", line, { program, how }, at);
    if (witness === undefined) return [ended];
    const data = { program, node: node.host };
    return [ended, factOf("node.missed", witness, data, Math.max(at, witness.at))];
  });
  const ended = ends.map(({ node, at, until }): Away => ({ node, from: at, until }));
  const ofLosses = lossesOf(all, reports, ended).flatMap((loss) =>
    factsOfLoss(loss, program, lives.find(({ node }) => node === loss.node)?.starts ?? []),
  );
  const ofStarts = startUps
    .filter(({ from }) => nodes.length > 1 || ends.some(({ until }) => until === from))
    .map(({ start, from, until }) =>
      factOf("node.started", start.first, { program, startUp: until - from, nodes: nodes.length }),
    );
  return [...ofEnds, ...ofLosses, ...ofStarts];
}

/** Logs that were cut out of longer ones may share no template, so the same logger is enough. */
const arePeers = (a: Node, b: Node): boolean =>
  isSameProgram(a, b) ||
  (a.program === b.program && layoutOf(a) === layoutOf(b) && !(headOf(a) && headOf(b)));

/**
 * The facts `node.started`, `node.ended`, `node.missed`, `node.lost` and `node.back`.
 *
 * @param logs - each with the name of its host. Their times must be settled
 * @param empty - the hosts that have an empty file. A node that is dead or at rest writes nothing
 */
export function lifeFacts(
  logs: readonly (readonly [string, Writers])[],
  empty: readonly string[],
): Kept[] {
  const clusters: Node[][] = [];
  for (const node of nodesIn(logs)) {
    const peers = clusters.find(
      (nodes) =>
        nodes.some((peer) => arePeers(peer, node)) && nodes.every(({ host }) => host !== node.host),
    );
    if (peers === undefined) clusters.push([node]);
    else peers.push(node);
  }
  const mute = [...new Set(empty).difference(new Set(logs.map(([host]) => host)))];
  return clusters.flatMap((nodes) => factsOfCluster(nodes, namedAlike(mute, nodes)));
}

/** Beside `db-1` and `db-2`, an empty `db-3.log` is a node's, but not `slow.log`. */
function namedAlike(hosts: readonly string[], nodes: readonly Node[]): readonly string[] {
  const stemOf = (host: string): string => host.replace(/\d+|[-_][a-z]$/g, "");
  const stems = new Set(nodes.map(({ host }) => stemOf(host)));
  return stems.size > 1 ? hosts : hosts.filter((host) => stems.has(stemOf(host)));
}
