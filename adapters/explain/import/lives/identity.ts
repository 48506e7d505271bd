/** Who is who: which node an address, an ID, a number or a name stands for. */
import { type Mention, type Name, namesIn } from "../changes/index.js";
import type { Node } from "./nodes.js";

/** A name in a line. */
export interface Use extends Name {
  /** The words around it, which are the same in the lines of all nodes. */
  readonly place: string;
  /** Its writer calls it its own. */
  readonly isOwn: boolean;
}

/** A mention with its writer and its names. */
export interface Statement extends Mention {
  readonly node: Node;
  readonly uses: readonly Use[];
}

const OWN_AFTER =
  /\b(?:listen\w*|bound|bind\w*|local|my|self|myself|advertis\w*|this (?:node|server)|node name)\b[^,;\d]{0,32}$|\bmyid\W$/i;

/** Go prints a connection as `local->remote`. */
const OWN_BEFORE = /^:\d+->/;

/** A name needs this many votes, and twice as many as for any other node. One template alone can be a ring, in which each node names the next. */
const FIRM = 3;

/** Words without a digit or a hyphen. The others vary. */
const fixedWords = (text: string): string[] =>
  text.match(/[\w.-]+/g)?.filter((word) => !/[\d-]/.test(word)) ?? [];

const labelOf = ({ host }: Node): string => host.toLowerCase().replace(/^([a-z][^.]*)\..*/, "$1");

/** The mentions of the nodes, with the names of their hosts too. */
export function statementsOf(nodes: readonly Node[]): Statement[] {
  const labels = nodes.map((node) => RegExp.escape(labelOf(node)));
  const hosts = new RegExp(String.raw`(?<![\w.-])(?:${labels.join("|")})(?![\w-])`, "gi");
  return nodes.flatMap((node) =>
    node.mentions.map((mention): Statement => {
      const { text } = mention;
      const named = [...text.matchAll(hosts)].map(({ 0: host, index: from }): Name => {
        return { kind: "host", text: host.toLowerCase(), from, to: from + host.length };
      });
      const others = namesIn(text).filter(({ from }) => named.every((one) => one.from !== from));
      const uses = [...named, ...others].map((name): Use => {
        const [before, after] = [text.slice(0, name.from), text.slice(name.to)];
        const around = [fixedWords(before).slice(-5), fixedWords(after).slice(0, 3)];
        const isOwn = OWN_AFTER.test(before.slice(-48)) || OWN_BEFORE.test(after);
        return { ...name, place: `${name.kind} ${isOwn} ${around.join("*")}`, isOwn };
      });
      return { ...mention, node, uses };
    }),
  );
}

/** The names that surely are a node's. Each place in a template votes. */
export function ownersOf(
  nodes: readonly Node[],
  statements: readonly Statement[],
): Map<string, Node> {
  const votes = new Map<string, Map<Node, number>>();
  const vote = (name: string, node: Node, weight: number): void => {
    const own = votes.getOrInsert(name, new Map());
    own.set(node, (own.get(node) ?? 0) + weight);
  };
  const uses = statements.flatMap(({ node, uses }) => uses.map((use) => ({ ...use, node })));
  for (const place of Map.groupBy(uses, (use) => use.place).values()) {
    const all = new Set(place.map(({ text }) => text));
    const writers = [...Map.groupBy(place, ({ node }) => node)].map(([node, own]) => {
      const names = new Set(own.map(({ text }) => text));
      return { node, names, isOwn: own.every(({ isOwn }) => isOwn) };
    });
    const isOneEach = all.size === writers.length && writers.every(({ names }) => names.size === 1);
    const isAllButOne =
      nodes.length > 2 &&
      all.size === nodes.length &&
      writers.every(({ names }) => names.size === nodes.length - 1) &&
      new Set(writers.map(({ names }) => [...names].sort().join())).size === writers.length;
    for (const { node, names, isOwn } of writers) {
      if (isAllButOne) for (const name of all.difference(names)) vote(name, node, FIRM);
      else if (isOwn && names.size === 1) for (const name of names) vote(name, node, FIRM);
      // Two nodes may well name each other.
      else if (isOneEach && writers.length > 2) for (const name of names) vote(name, node, 1);
    }
  }
  const owners = new Map<string, Node>();
  for (const [name, own] of votes) {
    const [best, second] = [...own].sort(([, a], [, b]) => b - a);
    if (best && best[1] >= Math.max(FIRM, 2 * (second?.[1] ?? 0))) owners.set(name, best[0]);
  }
  for (const node of nodes) owners.set(labelOf(node), node);
  return owners;
}
