/** `kubectl drain` can run on any machine, and its errors about pods name no node. So its earlier lines must say whose they are. */
import type { Entry } from "../entry.js";
import type { Context, Message } from "../program.js";

const CORDON = /^node\/(?<node>\S+) (?:already )?cordoned/;

const DAEMON = /^(?:kured|machine-config-daemon|update-agent)/;

/** The cordoned nodes whose drain has not ended. The last one stays, because kubectl repeats its errors at the end. */
const pendingIn = ({ memory }: Context): readonly string[] =>
  (memory.get("pending") as readonly string[] | undefined) ?? [];

/** kubectl cordons all its nodes, and then drains them in that order. */
export const CORDONED: Message = {
  match: CORDON,
  says: ({ node = "" }, _, context) => {
    const isSameDrain = CORDON.test(context.previous()?.message ?? "");
    context.memory.set("pending", [...(isSameDrain ? pendingIn(context) : []), node]);
    return [];
  },
};

/** Gives the fact of a row to the node that is being drained. A row with the group `node` ends the drain of that node. */
export function aboutDrainedNode({ match, says }: Message): Message {
  return {
    match,
    says: (groups, entry, context) => {
      const said = says?.(groups, entry, context) ?? null;
      const pending = pendingIn(context);
      const node = groups.node ?? pending[0];
      if (groups.node !== undefined) {
        const others = pending.filter((name) => name !== node);
        context.memory.set("pending", others.length > 0 ? others : [node]);
      }
      if (said === null || node === undefined || isOwnNode(entry, node)) return said;
      return [said].flat().map((each) => ({ ...each, host: node }));
    },
  };
}

/** A daemon drains the node on which it runs, and its journal may know that host by another name. */
function isOwnNode({ host, program }: Entry, node: string): boolean {
  return DAEMON.test(program) || node.split(".", 1)[0] === host;
}
