import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Fields } from "../../../../core/view/index.js";
import type { Writers } from "../changes/index.js";
import { type Kept, keptOf } from "../series.js";
import { isSameProgram, type Node, nodesIn, type Sample } from "./nodes.js";
import {
  headOf,
  LISTENS_MAX,
  looksLikeStart,
  type Start,
  settledAfter,
  startsOf,
} from "./starts.js";

const FAREWELL =
  /\bSIG(?:TERM|INT)\b|\b(?:caught|received|got|by a|trapped)\W.{0,20}signal\b(?!.{0,20}(?:hup|hangup|usr|segv|abrt|\b(?:1|6|11)\b))|\b(?:normal|graceful|initiating|request(?:ed|ing)) shut ?down|shut ?down (?:is )?complete|exiting normally|^(?:\S+ )?shutting down\W*$/i;

/** Peers report a death at any level, so only the words tell. */
const LOSS =
  /refused|timed? ?out|unreachable|not reachable|unavailable|no route|reset by|broken pipe|\bEOF\b|(?<!shut|shut |ting |step|ping |ped )down\b|\blost\b|\bdead\b|\bfail(?:ed|ure|ing)?\b|suspect|inactive|nonlive|not respond|disconnect|connection.closed/i;

/** A process ends within this time of its farewell. */
const STOPPING_MAX: Micros = MINUTE;

/** An error is the last word of a process if nothing follows it after this time. */
const DYING_MAX: Micros = SECOND;

/** A complaint is news if its template has not come for so long. */
const NEWS_AFTER: Micros = 2 * MINUTE;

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
    return hasTime && isNew && at > after && LOSS.test(text);
  });
}

/** The first line of the largest episode of losses while a node was away. Null if another node's absence explains it as well. */
function witnessOf(end: End, ends: readonly End[], losses: readonly Sample[]): Sample | null {
  // Lines with whole seconds may seem to precede their cause.
  const isDuring = ({ at, until }: End, loss: Sample): boolean =>
    loss.at > at - (loss.at % SECOND === 0 ? SECOND : 0) && loss.at < until;
  const episodes: Sample[][] = [];
  for (const loss of losses.filter((one) => isDuring(end, one))) {
    const open = episodes.at(-1);
    if (open && loss.at - (open.at(-1) as Sample).at <= PAUSE) open.push(loss);
    else episodes.push([loss]);
  }
  if (end.how !== "vanished") return episodes[0]?.find(({ at }) => at < end.at + MINUTE) ?? null;
  const first = episodes.sort((a, b) => b.length - a.length)[0]?.[0];
  return first && !ends.some((other) => other !== end && isDuring(other, first)) ? first : null;
}

function factOf(kind: string, { run, at: own }: Sample, data: Fields, at: Micros = own): Kept {
  const { entry, guess, from } = run;
  // The times of a fact are corrected later.
  return keptOf({ kind, data, host: entry.host, at: from + at - own, entry }, guess);
}

function factsOfCluster(nodes: readonly Node[]): Kept[] {
  const { program } = nodes[0] as Node;
  const heads = nodes
    .map(headOf)
    .filter((head) => head !== null)
    .slice(0, HEADS_MAX);
  const lives = nodes.map((node) => ({ node, starts: startsOf(node, heads) }));
  const firsts = lives.flatMap(({ starts }) => starts.filter(({ index }) => index === 0));
  const began = Math.min(
    ...nodes.flatMap(({ samples }) => samples.find((one) => one.hasTime)?.at ?? []),
  );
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
  // Nodes that all stop for good have been shut down, and miss each other in vain.
  const losses = nodes
    .filter((node) => !ends.some((end) => end.node === node && end.until === Infinity))
    .flatMap((node) => newLosses(node, formed).map((loss) => ({ node, loss })))
    .sort((a, b) => a.loss.at - b.loss.at);
  const ofEnds = ends.flatMap((end) => {
    const { node, how, line, at } = end;
    const ofPeers = losses.filter((one) => one.node !== node).map(({ loss }) => loss);
    const witness = witnessOf(end, ends, ofPeers);
    if (witness === null && end.until === Infinity) return [];
    const ended = factOf("node.ended", line, { program, how }, at);
    if (witness === null) return [ended];
    const data = { program, node: node.host };
    return [ended, factOf("node.missed", witness, data, Math.max(at, witness.at))];
  });
  const ofStarts = lives.flatMap(({ node, starts }) =>
    starts
      .filter(({ first }) => nodes.length > 1 || ends.some(({ until }) => until === first.at))
      .map(({ first, ready, isVague }) => {
        const settled = first.at <= formed ? formed : settledAfter(first.at, ready, [node]);
        const startUp = isVague ? 0 : settled - first.at;
        return factOf("node.started", first, { program, startUp, nodes: nodes.length });
      }),
  );
  return [...ofEnds, ...ofStarts];
}

/**
 * The facts `node.started`, `node.ended` and `node.missed`.
 *
 * @param logs - each with the name of its host. Their times must be settled
 */
export function lifeFacts(logs: readonly (readonly [string, Writers])[]): Kept[] {
  const clusters: Node[][] = [];
  for (const node of nodesIn(logs)) {
    const peers = clusters.find(
      (nodes) =>
        nodes.some((peer) => isSameProgram(peer, node)) &&
        nodes.every(({ host }) => host !== node.host),
    );
    if (peers === undefined) clusters.push([node]);
    else peers.push(node);
  }
  return clusters.flatMap(factsOfCluster);
}
