/** Finds the nodes that their peers have lost, although their own logs show no end. It abstains where the witnesses could be at fault. */
import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { isLoss } from "../changes/index.js";
import type { Node, Sample } from "./nodes.js";
import type { Report } from "./reports.js";

/** A time in which a node was not with its peers. */
export interface Away {
  readonly node: Node;
  readonly from: Micros;
  /** Infinity if it is not back. */
  readonly until: Micros;
}

export interface Loss {
  /** Null if it is not known whose name the witnesses have lost. */
  readonly node: Node | null;
  readonly how: "vanished" | "silent" | "unreachable" | "unknown";
  readonly from: Micros;
  /** The first complaint of each witness. */
  readonly firsts: readonly Report[];
  /** The time of the last complaint. */
  readonly last: Micros;
  /** The line that shows its return. */
  readonly back: Sample | undefined;
}

/** All peers notice a loss within this time. They also take as long to settle afterwards. */
export const NOTICE: Micros = 30 * SECOND;

/** A shorter loss is a hiccup, and a shorter pause is no silence. */
const AWAY_MIN: Micros = 8 * SECOND;

/** Attempts that were under way fail for so long after a return. */
const STRAGGLE: Micros = 10 * SECOND;

/** A node that is ending still writes for so long after its peers have lost it. */
const LAST_WORDS: Micros = 2 * SECOND;

/** A vague complaint this shortly before a clear one is of the same loss. */
const PRELUDE: Micros = 5 * SECOND;

/** Each onset is compared with all reports, so only the last ones are tried. */
const ONSETS_MAX = 500;

const isAboutSame = (a: Report, b: Report): boolean =>
  a.about === null ? a.name === b.name : a.about === b.about;

const witnessesOf = (reports: readonly Report[]): Report[] =>
  reports.filter((one) => one === reports.find(({ witness }) => witness === one.witness));

/** The first line of a node after a time. Within a run, its `at` is the latest time that the line can have. */
function nextLine({ samples }: Node, after: Micros): Sample | undefined {
  let next: Sample | undefined;
  for (const one of samples) {
    if (!one.hasTime || one.to <= after) continue;
    const at = one.at > after ? one.at : Math.min(one.to, after + one.run.longestGap);
    if (at < (next?.at ?? Infinity)) next = { ...one, at };
  }
  return next;
}

const writes = (node: Node, from: Micros, to: Micros): boolean =>
  (nextLine(node, from)?.at ?? Infinity) <= to;

/** A steady writer has a line at least this often. */
const BEAT: Micros = 10 * SECOND;

/** It wrote steadily before a time, and then stopped. */
const breaksRhythm = (node: Node, at: Micros): boolean =>
  [1, 2, 3].every((i) => writes(node, at - (i + 1) * BEAT, at - i * BEAT)) &&
  !writes(node, at + LAST_WORDS, at + 2 * BEAT);

/** The complaints about one name or node, up to the first long pause, and the line that ends them. */
function courseOf(first: Report, reports: readonly Report[]) {
  const own = reports.filter((one) => one.at >= first.at && isAboutSame(one, first));
  let last = first.at;
  const lost = own.filter(({ tone }) => tone === "lost");
  for (const { at, to } of lost) if (at <= last + MINUTE) last = Math.max(last, to);
  const back = own.find(
    ({ tone, at }) => tone === "back" && at > first.at && at >= last - STRAGGLE,
  );
  return { last, back };
}

/** The new complaints around the first one about a node. */
interface Hearing {
  readonly node: Node;
  readonly near: readonly Report[];
  /** The first complaint of each witness, whatever its tone. */
  readonly firsts: readonly Report[];
  /** Its own reports of a loss. */
  readonly own: readonly Report[];
}

/** A node that is cut off complains of all its peers, and they outvote it. */
function isOutvoted({ node, near, firsts, own }: Hearing): boolean {
  const against = (peer: Node, until: Micros): Report[] =>
    witnessesOf(
      near.filter(({ about, tone, at }) => about === peer && tone === "lost" && at <= until),
    );
  const accused = [...new Set(own.map(({ about }) => about).filter((peer) => peer !== null))];
  const votes = against(node, Infinity);
  if (accused.length === 0) return firsts.length > 1;
  // In the election that follows, healthy peers complain of each other too.
  const until = (votes[1]?.at ?? Infinity) + SECOND;
  const limit = accused.length > 1 ? Math.max(2, votes.length) : votes.length;
  return accused.every((peer) => against(peer, until).length < limit);
}

/** A single witness may be cut off itself. But then nothing would refuse its connections, and the other node would go on writing. */
function isConfirmed({ node, own }: Hearing, first: Report, isRefused: boolean): boolean {
  const { at, witness, isGuess } = first;
  const hasStopped = breaksRhythm(node, at) && writes(witness, at + 2 * BEAT, at + MINUTE);
  return own.length === 0 && !isGuess && (isRefused || hasStopped);
}

/**
 * What the reports of one moment show of the node that `first` is about. Null if they show too little.
 *
 * @param isLast - all other peers of the witness are away already
 */
function lossOf(
  first: Report,
  near: readonly Report[],
  all: readonly Report[],
  isLast: boolean,
): Loss | null {
  const { about: node, at } = first;
  const { last, back } = courseOf(first, all);
  if (back && back.at - at < AWAY_MIN) return null;
  const lasts = last - at >= AWAY_MIN;
  const same = near.filter((one) => isAboutSame(one, first));
  const firsts = witnessesOf(same);
  const from = (firsts[0] as Report).at;
  if (node === null) {
    const witnesses = witnessesOf(same.filter(({ tone }) => tone === "lost"));
    return witnesses.length > 1 && lasts
      ? { node, how: "unknown", from, firsts, last, back }
      : null;
  }
  const own = near.filter(({ witness, tone }) => witness === node && tone === "lost");
  const hearing = { node, near, firsts, own };
  const loss = { node, from: Math.min(from, own[0]?.at ?? from), firsts, last };
  const next = nextLine(node, at + LAST_WORDS);
  const nextAt = next?.at ?? Infinity;
  if (nextAt < Math.max(at + AWAY_MIN, (back?.at ?? last) - STRAGGLE)) {
    const isTroubled = node.samples.some(
      (one) => Math.abs(one.at - at) <= NOTICE && isLoss(one.text),
    );
    const hasSuffered = own.length > 0 || (isTroubled && lasts && !first.isGuess);
    return hasSuffered && isOutvoted(hearing) ? { ...loss, how: "unreachable", back } : null;
  }
  // Nodes that are shut down together lose each other in their last lines.
  const goesOn = firsts.some(({ witness }) => nextLine(witness, at + LAST_WORDS));
  if (own.length > 0 && !goesOn) return null;
  const isRefused = same.some(({ text }) => /refused/i.test(text));
  if (!isOutvoted(hearing) && !isLast && !isConfirmed(hearing, first, isRefused && lasts))
    return null;
  const returned = back && back.at < nextAt ? back : next;
  return { ...loss, how: isRefused ? "vanished" : "silent", back: returned };
}

/** @param ended - the times that the nodes' own logs account for */
export function lossesOf(
  nodes: readonly Node[],
  reports: readonly Report[],
  ended: readonly Away[],
): Loss[] {
  const away = [...ended];
  const losses: Loss[] = [];
  const isAway = (node: Node | null, at: Micros, after: Micros): boolean =>
    away.some((one) => one.node === node && at >= one.from - SECOND && at <= one.until + after);
  // The word of a node that was away counts for nothing, also just after its return.
  const counts = ({ witness, about, at, isNews, tone }: Report): boolean =>
    isNews && tone !== "back" && !isAway(witness, at, NOTICE) && !isAway(about, at, NOTICE);
  const onsets = reports.filter(({ tone, isNews }) => tone === "lost" && isNews).slice(-ONSETS_MAX);
  for (const first of onsets) {
    const { at, name } = first;
    const isTold = losses.some(({ firsts, last }) => firsts[0]?.name === name && at <= last);
    if (!counts(first) || isTold) continue;
    const near = reports.filter(
      (one) => one.at >= at - PRELUDE && one.at <= at + NOTICE && counts(one),
    );
    const present = nodes.filter((node) => !isAway(node, at, 0));
    const loss = lossOf(first, near, reports, present.length === 2 && nodes.length > 2);
    if (loss === null) continue;
    losses.push(loss);
    const { node, how, from, back, last } = loss;
    if (node)
      away.push({ node, from, until: back?.at ?? (how === "unreachable" ? last : Infinity) });
  }
  // A name without a log may well be that of a node whose absence is known.
  return losses.filter(({ node, from }) => node || !nodes.some((one) => isAway(one, from, NOTICE)));
}
