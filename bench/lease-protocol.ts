/** A lease by majority, which relies on the hosts' clocks. `peers/lease` has the same protocol in Rust. */
import type { DaemonDefinition } from "../core/host/index.js";

const SECOND = 1_000_000;
const LEASE = 5 * SECOND;

type Message = { readonly ask: number } | { readonly grant: number };

interface State {
  readonly host: string;
  readonly peers: readonly string[];
  granted: { readonly to: string | null; readonly until: number };
  asked: number;
  votes: string[];
  leads: boolean;
}

export const lease: DaemonDefinition<State, Message> = {
  program: "lease",
  create: ({ host, peers }) => ({
    host,
    peers,
    granted: { to: null, until: 0 },
    asked: 0,
    votes: [],
    leads: false,
  }),
  step(state, stimulus, now, { effects }) {
    if (stimulus.kind === "message") {
      const { from, message } = stimulus;
      if ("ask" in message) {
        if (state.granted.to !== from && now < state.granted.until) return;
        state.granted = { to: from, until: now + LEASE };
        effects.push({ kind: "send", to: from, message: { grant: message.ask } });
      } else if (message.grant === state.asked && !state.votes.includes(from)) {
        state.votes.push(from);
        const left = state.asked + LEASE - SECOND / 2 - now;
        if (2 * state.votes.length <= state.peers.length || left <= 0) return;
        state.leads = true;
        effects.push({ kind: "arm-timer", timer: "expire", delay: left });
      }
      return;
    }
    if (stimulus.kind === "timer" && stimulus.timer === "expire") {
      state.leads = false;
      return;
    }
    // A new process has forgotten its last grant, so it grants nothing for one lease.
    if (stimulus.kind === "start") state.granted = { to: null, until: now + LEASE };
    else {
      state.asked = now;
      state.votes = [];
      for (const to of state.peers) effects.push({ kind: "send", to, message: { ask: now } });
    }
    const turn = state.leads ? 0 : (state.peers.indexOf(state.host) + 1) * 170_000;
    effects.push({ kind: "arm-timer", timer: "ask", delay: SECOND + turn });
  },
};
