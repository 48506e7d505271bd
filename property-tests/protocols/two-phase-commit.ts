/** Two-phase commit with presumed abort. The first copy coordinates one transaction after the other, and the others take part. */
import { type Cluster, cluster } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { nextBelow } from "../../core/kernel/index.js";
import { type Copy, copyOf, Deeds } from "./kit.js";

export type CommitMistake = "gives up after its vote" | "forgets its decision";

type Outcome = "committed" | "aborted";

type Message =
  | { kind: "prepare" | "ask"; id: number }
  | { kind: "vote"; id: number; isYes: boolean }
  | { kind: "outcome"; id: number; outcome: Outcome };

/** The coordinator has the last ID and its commits, and a participant the transactions for which it has voted yes. */
type Stored = { last: number; committed: number[]; prepared: number[] };

interface State extends Copy<Message> {
  disk: Stored;
  /** The yes votes for the last transaction; null once that is decided. */
  votes: Set<string> | null;
}

export function twoPhaseCommit(mistake: CommitMistake | null): Cluster {
  const daemon = defineDaemon<State, Message, Stored>({
    program: "commit",
    create: (process) => ({
      ...copyOf<Message>(process),
      disk: process.stored ?? { last: 0, committed: [], prepared: [] },
      votes: null,
    }),
    step(state, stimulus, _now, { facts, effects }) {
      const { disk } = state;
      const [coordinator = "", ...participants] = state.peers;
      const deeds = new Deeds<Message, Stored>(state, effects);
      const tell = (message: Message) => participants.map((to) => ({ to, message }));
      const store = (letters: Parameters<typeof deeds.send>[0]): void =>
        deeds.storeThen(mistake === "forgets its decision" ? { ...disk, committed: [] } : disk, [
          ...letters,
        ]);
      const finish = (id: number, outcome: Outcome): void => {
        if (!disk.prepared.includes(id)) return;
        disk.prepared = disk.prepared.filter((each) => each !== id);
        facts.push({ kind: outcome, value: id });
        store([]);
      };
      if (stimulus.kind === "stored") deeds.sendStored();
      if (stimulus.kind === "start" || stimulus.kind === "timer") {
        deeds.within(2_000, "tick");
        if (state.host === coordinator) {
          state.votes = new Set();
          store(tell({ kind: "prepare", id: ++disk.last }));
        }
        for (const id of disk.prepared) {
          if (mistake === "gives up after its vote" && id < disk.last - 1) finish(id, "aborted");
          else deeds.send([{ to: coordinator, message: { kind: "ask", id } }]);
        }
      }
      if (stimulus.kind !== "message") return;
      const { from: to, message } = stimulus;
      const { id } = message;
      if (message.kind === "outcome") finish(id, message.outcome);
      else if (message.kind === "prepare") {
        if (id <= disk.last) return;
        const isYes = nextBelow(state.random, 10) > 0;
        disk.last = id;
        if (isYes) disk.prepared.push(id);
        store([{ to, message: { kind: "vote", id, isYes } }]);
      } else if (message.kind === "vote") {
        if (id !== disk.last || state.votes === null) return;
        if (message.isYes && state.votes.add(to).size < participants.length) return;
        state.votes = null;
        if (message.isYes) disk.committed.push(id);
        store(tell({ kind: "outcome", id, outcome: message.isYes ? "committed" : "aborted" }));
      } else if (id !== disk.last || state.votes === null) {
        const outcome = disk.committed.includes(id) ? "committed" : "aborted";
        store([{ to, message: { kind: "outcome", id, outcome } }]);
      }
    },
  });
  return cluster({ etcd: false })
    .daemon(daemon)
    .never("a transaction has both outcomes", (now) => {
      const aborted = new Set(now.said("aborted").map(({ value }) => value));
      return now.said("committed").some(({ value }) => aborted.has(value));
    })
    .sometimes("one commits", (now) => now.said("committed").length > 0);
}
