import { defineDaemon } from "../../check/index.js";

type Message = { kind: "ask" | "grant"; round: number };

interface State {
  peers: readonly string[];
  /** The host that has this copy's grant, or null if the grant is free. */
  granted: string | null;
  round: number;
  votes: Set<string>;
  /** The last round in which a majority has granted the lease to this copy. */
  won: number;
  leads: boolean;
}

export const lease = defineDaemon<State, Message>({
  program: "lease",
  create: ({ peers, seed }) => ({
    peers,
    // A new process has forgotten its last grant, so it waits until that has expired.
    granted: "unknown",
    // Each process counts from a random number, so that replies to an earlier process do not count.
    round: seed,
    votes: new Set(),
    won: 0,
    leads: false,
  }),
  step(state, stimulus, _now, { facts, effects }) {
    const send = (to: string, message: Message) => effects.push({ kind: "send", to, message });
    const after = (ms: number, timer: string) =>
      effects.push({ kind: "arm-timer", timer, delay: 1000 * ms });

    if (stimulus.kind === "start") {
      after(5000, "grant expires");
      after(state.round % 1000, "ask");
    } else if (stimulus.kind === "timer") {
      if (stimulus.timer === "grant expires") state.granted = null;
      if (stimulus.timer === `round ${state.won} expires`) state.leads = false;
      if (stimulus.timer !== "ask") return;
      state.round++;
      state.votes.clear();
      for (const peer of state.peers) send(peer, { kind: "ask", round: state.round });
      after(4000, `round ${state.round} expires`);
      after(1000, "ask");
    } else if (stimulus.kind === "message") {
      const { from, message } = stimulus;
      if (message.kind === "ask" && (state.granted ?? from) === from) {
        state.granted = from;
        after(5000, "grant expires");
        send(from, { kind: "grant", round: message.round });
      }
      if (message.kind !== "grant" || message.round !== state.round) return;
      if (2 * state.votes.add(from).size <= state.peers.length) return;
      if (!state.leads) facts.push({ kind: "elected" });
      state.won = state.round;
      state.leads = true;
    }
  },
});
