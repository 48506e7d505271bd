/** What the nodes of a cluster say of each other. */
import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { BACK, LOST, type Tone, TROUBLED } from "../changes/index.js";
import { ownersOf, type Statement, statementsOf, type Use } from "./identity.js";
import { type Node, type Sample, sampleOf } from "./nodes.js";

/** A run of lines in which a node says that it has lost another, has trouble with it, or has it back. */
export interface Report extends Sample {
  readonly witness: Node;
  readonly tone: Tone;
  /** What the line calls the other node. */
  readonly name: string;
  /** Null if no log is known to be that of `name`. */
  readonly about: Node | null;
  /** Only elimination ties `name` to `about`. */
  readonly isGuess: boolean;
  /** The witness has not said so for a while. */
  readonly isNews: boolean;
}

/** A complaint is news if its template has not come for so long. */
export const NEWS_AFTER: Micros = 2 * MINUTE;

/** A complaint that comes again within this time of a start-up is still its noise. */
const RETRY_MAX: Micros = 10 * SECOND;

/** Without these words, an unknown name is more likely that of a client or of another service. */
const OF_CLUSTER =
  /peer|member|\bnodes?\b|replica|leader|follower|master|slave|cluster|\broute(?! to host)|raft|gossip|quorum|heartbeat|election/i;

/** A word of return is common, so it must be this close to its name. */
const BACK_DISTANCE_MAX = 100;

/** A line may also name its writer and bystanders. Its subjects are, of each kind, the name that is nearest to the telling word. */
function subjectsOf(
  { node, text, tone, uses }: Statement,
  owners: ReadonlyMap<string, Node>,
): Use[] {
  const word = (LOST.exec(text) ?? TROUBLED.exec(text) ?? BACK.exec(text))?.index ?? 0;
  const distance = ({ from, to }: Use): number => Math.max(from - word, word - to);
  const others = uses
    .filter((use) => !use.isOwn && owners.get(use.text) !== node)
    .filter((use) => tone !== "back" || distance(use) <= BACK_DISTANCE_MAX)
    .sort((a, b) => distance(a) - distance(b));
  return others.filter((use) => use === others.find(({ kind }) => kind === use.kind));
}

/** A node does not lose itself. So a name of a peer that all nodes but one have lost is that one's, unless that one has another. */
function guessOwners(
  nodes: readonly Node[],
  losses: readonly (Use & { readonly statement: Statement })[],
  owners: ReadonlyMap<string, Node>,
): Map<string, Node> {
  const guesses = new Map<string, Node>();
  const ownerOf = (name: string): Node | undefined => owners.get(name) ?? guesses.get(name);
  const byPlace = Map.groupBy(losses, ({ place }) => place);
  const withAddress = [...owners].filter(([name]) => /^[\d.]+$/.test(name)).map(([, node]) => node);
  const unknown = [...Map.groupBy(losses, ({ text }) => text)]
    .filter(([name]) => !owners.has(name))
    .map(([name, uses]) => ({ name, uses, by: new Set(uses.map((use) => use.statement.node)) }))
    .sort((a, b) => b.by.size - a.by.size);
  for (const { name, uses, by } of unknown) {
    const alike = [...new Set(uses.map(({ place }) => place))]
      .flatMap((place) => byPlace.get(place) ?? [])
      .map(({ text }) => ownerOf(text));
    const isPeer = uses.some((use) => use.kind === "number" || OF_CLUSTER.test(use.statement.text));
    const taken = uses[0]?.kind === "address" ? [...alike, ...withAddress] : alike;
    const [only, other] = nodes.filter((node) => !by.has(node) && !taken.includes(node));
    if (isPeer && only && !other && nodes.length > 2) guesses.set(name, only);
  }
  return guesses;
}

/** A node that starts misses its peers, and is missed. */
type IsStarting = (node: Node, at: Micros) => boolean;

/** The runs of a statement outside of start-ups. */
function runsOf({ node, runs }: Statement, isStarting: IsStarting) {
  const all = runs.all.map((run) => sampleOf(run, 0, true));
  return all
    .map((run, i) => {
      const before = all[i - 1]?.to ?? -Infinity;
      return {
        ...run,
        isNews: run.at - before > (isStarting(node, before) ? RETRY_MAX : NEWS_AFTER),
      };
    })
    .filter(({ at }) => !isStarting(node, at));
}

/** The reports of all nodes, in order of time. */
export function reportsOf(nodes: readonly Node[], isStarting: IsStarting): Report[] {
  const statements = statementsOf(nodes);
  const owners = ownersOf(nodes, statements);
  const said = statements
    .filter(({ tone }) => tone !== "plain")
    .map((statement) => ({
      statement,
      subjects: subjectsOf(statement, owners),
      runs: runsOf(statement, isStarting),
    }))
    .filter(({ runs }) => runs.length > 0);
  const losses = said
    .filter(({ statement }) => statement.tone === "lost")
    .flatMap(({ statement, subjects }) => subjects.map((use) => ({ ...use, statement })));
  const guesses = guessOwners(nodes, losses, owners);
  return said
    .flatMap(({ statement: { node: witness, tone, text }, subjects, runs }) => {
      const name = (
        subjects.find((use) => owners.has(use.text) || guesses.has(use.text)) ??
        subjects.find(({ kind }) => kind === "number" || OF_CLUSTER.test(text))
      )?.text;
      if (name === undefined) return [];
      const about = owners.get(name) ?? guesses.get(name) ?? null;
      const isGuess = guesses.has(name);
      return runs.map((run): Report => ({ ...run, text, witness, tone, name, about, isGuess }));
    })
    .filter(({ witness, about }) => about !== witness)
    .filter(({ about, at, tone }) => about === null || tone === "back" || !isStarting(about, at))
    .sort((a, b) => a.at - b.at);
}
