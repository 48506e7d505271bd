/** The client of a replicated log. It appends one record at a time, and says at which offset. Its arguments are the servers. */
import type { DaemonDefinition } from "../../check/index.js";
import { after } from "./outbox.js";

export type ClientMessage =
  | { readonly kind: "append"; readonly record: string }
  | { readonly kind: "appended"; readonly record: string; readonly offset: number };

interface Client {
  readonly session: string;
  readonly servers: readonly string[];
  readonly pauseMs: number;
  /** The server that has replied last. */
  leader: string | null;
  count: number;
  pending: string | null;
}

/** A record begins with the host of its client, so that any server can reply. */
export const clientOf = (record: string): string => record.slice(0, record.indexOf("/"));

export const client: DaemonDefinition<Client, ClientMessage> = {
  program: "client",
  create: ({ host, seed, argv }) => ({
    session: `${host}/${seed}`,
    servers: argv.slice(1),
    pauseMs: 200 + (seed % 600),
    leader: null,
    count: 0,
    pending: null,
  }),
  step(state, stimulus, _now, out) {
    if (stimulus.kind === "start") after(out, state.pauseMs, "next");
    else if (stimulus.kind === "timer") {
      if (stimulus.timer === "retry") state.leader = null;
      state.pending ??= `${state.session}/${++state.count}`;
      for (const to of state.leader === null ? state.servers : [state.leader]) {
        out.effects.push({ kind: "send", to, message: { kind: "append", record: state.pending } });
      }
      after(out, 1000, "retry");
    } else if (stimulus.kind === "message") {
      const { from, message } = stimulus;
      if (message.kind !== "appended" || message.record !== state.pending) return;
      out.facts.push({ kind: "appended", value: message.offset });
      state.leader = from;
      state.pending = null;
      out.effects.push({ kind: "cancel-timer", timer: "retry" });
      after(out, state.pauseMs, "next");
    }
  },
};
