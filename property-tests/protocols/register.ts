/** Clients of a register, and the log of operations that its servers replicate. */
import { type Cluster, linearizable } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { nextBelow } from "../../core/kernel/index.js";
import { type Copy, copyOf, Deeds, type Letter } from "./kit.js";

/** `client id value`, without a value for a read. A text keeps a long log cheap to store. */
export type Entry = string;

export type Call = { kind: "call"; entry: Entry };
export type Done = { kind: "done"; id: string; value: string | null };

export const isRead = (entry: Entry): boolean => entry.endsWith(" ");

/** The reply to an operation that follows these entries. */
export function replyTo(entry: Entry, before: readonly Entry[]): Letter<Done> {
  const [to = "", id = ""] = entry.split(" ");
  const value = before.findLast((each) => !isRead(each))?.split(" ")[2] ?? null;
  return { to, message: { kind: "done", id, value } };
}

interface Client extends Copy<Call> {
  readonly session: number;
  count: number;
  pending: Entry | null;
  tries: number;
}

/** An operation is given up after so many calls. */
const TRIES_MAX = 6;

/** Adds two clients, which call all these servers, and demands that the register is linearizable. */
export function withClients(subject: Cluster, servers: readonly string[]): Cluster {
  const client = defineDaemon<Client, Call | Done>({
    program: "client",
    create: (process) => ({
      ...copyOf<Call>(process),
      session: process.seed,
      count: 0,
      pending: null,
      tries: 0,
    }),
    step(state, stimulus, _now, { facts, effects }) {
      const deeds = new Deeds<Call | Done, never>(state, effects);
      if (stimulus.kind === "message") {
        const { message } = stimulus;
        if (message.kind !== "done" || message.id !== state.pending?.split(" ")[1]) return;
        facts.push({ kind: "return", id: message.id, value: message.value });
        state.pending = null;
        deeds.within(1_000, "call");
        return;
      }
      if (state.pending === null || state.tries === TRIES_MAX) {
        const id = `${state.session}.${++state.count}`;
        const value = nextBelow(state.random, 2) === 0 ? "" : id;
        facts.push({ kind: "call", id, op: value === "" ? "read" : "write", value });
        state.pending = `${state.host} ${id} ${value}`;
        state.tries = 0;
      }
      const message = { kind: "call", entry: state.pending } as const;
      state.tries++;
      deeds.send(servers.map((to) => ({ to, message })));
      deeds.within(1_000, "call");
    },
  });
  return subject.daemon(client, { copies: 2 }).always("linearizable", linearizable());
}
