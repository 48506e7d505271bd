/** A primary that appends to a log, and confirms an entry once its backup has it on the disk too. */
import { type Cluster, cluster } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { nextBelow } from "../../core/kernel/index.js";
import { type Copy, copyOf, Deeds } from "./kit.js";

export type BackupMistake = "appends whatever arrives" | "replicates what it has not stored";

type Message = { kind: "append"; index: number; entry: number } | { kind: "has"; length: number };

interface State extends Copy<Message> {
  log: number[];
  /** How many entries are on this copy's disk, and how many the primary has confirmed. */
  durable: number;
  confirmed: number;
}

export function primaryBackup(mistake: BackupMistake | null): Cluster {
  const daemon = defineDaemon<State, Message, number[]>({
    program: "log",
    create(process) {
      const log = process.stored ?? [];
      return { ...copyOf<Message>(process), log, durable: log.length, confirmed: 0 };
    },
    step(state, stimulus, _now, { facts, effects }) {
      const { log } = state;
      const [primary = "", backup = ""] = state.peers;
      const deeds = new Deeds<Message, number[]>(state, effects);
      const replicate = (): void => {
        const index = state.confirmed;
        const entry = log[index];
        const end = mistake === "replicates what it has not stored" ? log.length : state.durable;
        if (entry !== undefined && index < end)
          deeds.send([{ to: backup, message: { kind: "append", index, entry } }]);
      };
      if (stimulus.kind === "stored") {
        state.durable = stimulus.value.length;
        deeds.sendStored();
        if (state.host === primary) replicate();
      } else if (stimulus.kind === "message") {
        const { message } = stimulus;
        if (message.kind === "append") {
          if (message.index === log.length || mistake === "appends whatever arrives")
            log.push(message.entry);
          deeds.storeThen(log, [{ to: primary, message: { kind: "has", length: log.length } }]);
          return;
        }
        const length = Math.min(message.length, log.length);
        if (length <= state.confirmed) return;
        state.confirmed = length;
        facts.push({ kind: "confirmed", length, entry: log[length - 1] });
        replicate();
      } else if (state.host === primary) {
        log.push(nextBelow(state.random, 1_000_000));
        deeds.storeThen(log, []);
        replicate();
        deeds.within(2_000, "write");
      }
    },
  });
  return cluster({ etcd: false })
    .daemon(daemon, { copies: 2 })
    .always("both copies have the last confirmed entry", (now) => {
      const last = now.said<{ length: number; entry: number }>("confirmed").at(-1)?.value;
      return (
        last === undefined ||
        now.states(daemon).every(({ log }) => log[last.length - 1] === last.entry)
      );
    })
    .sometimes("an entry is confirmed", (now) => now.said("confirmed").length > 0);
}
