/** Anti-entropy for a map whose last writer wins. Each copy makes a few changes, and keeps sending its map to a random peer. */
import { type Cluster, cluster } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { nextBelow, pick } from "../../core/kernel/index.js";
import { type Copy, copyOf, Deeds } from "./kit.js";

export type GossipMistake = "keeps no tombstones" | "breaks no ties";

/** A value of null is a tombstone. */
type Entry = { version: number; by: string; value: number | null };
type Entries = Record<string, Entry>;
type Stored = { entries: Entries; changes: number };

interface State extends Copy<Entries> {
  disk: Stored;
  /** What is durable, and so may be passed on. */
  shared: Entries;
}

const KEYS = ["a", "b", "c"];
const CHANGES = 8;

const isNewer = (one: Entry, other: Entry): boolean =>
  one.version === other.version ? one.by > other.by : one.version > other.version;

export function gossip(mistake: GossipMistake | null): Cluster {
  const daemon = defineDaemon<State, Entries, Stored>({
    program: "gossip",
    create(process) {
      const disk = process.stored ?? { entries: {}, changes: 0 };
      return { ...copyOf<Entries>(process), disk, shared: { ...disk.entries } };
    },
    step(state, stimulus, _now, { facts, effects }) {
      const { disk, host, random } = state;
      const { entries } = disk;
      const deeds = new Deeds<Entries, Stored>(state, effects);
      if (stimulus.kind === "start") {
        deeds.within(500, "gossip");
        deeds.within(3_000, "change");
      } else if (stimulus.kind === "stored") {
        deeds.sendStored();
        for (const [key, entry] of Object.entries(stimulus.value.entries)) {
          const known = state.shared[key];
          if (entry.by === host && (known === undefined || isNewer(entry, known)))
            facts.push({ kind: "changed", key, entry });
        }
        state.shared = stimulus.value.entries;
      } else if (stimulus.kind === "message") {
        const news = Object.entries(stimulus.message).filter(([key, entry]) => {
          const own = entries[key];
          if (own === undefined) return true;
          return mistake === "breaks no ties" ? entry.version > own.version : isNewer(entry, own);
        });
        Object.assign(entries, Object.fromEntries(news));
        if (news.length > 0) deeds.storeThen(disk, []);
      } else if (stimulus.kind === "timer" && stimulus.timer === "gossip") {
        const to = pick(
          random,
          state.peers.filter((peer) => peer !== host),
        );
        deeds.send([{ to, message: state.shared }]);
        deeds.within(500, "gossip");
      } else if (disk.changes < CHANGES) {
        const key = pick(random, KEYS);
        const value = nextBelow(random, 4) === 0 ? null : ++disk.changes;
        const entry = { version: (entries[key]?.version ?? 0) + 1, by: host, value };
        entries[key] = entry;
        if (value === null && mistake === "keeps no tombstones") {
          delete entries[key];
          facts.push({ kind: "changed", key, entry });
        }
        deeds.storeThen(disk, []);
        deeds.within(3_000, "change");
      }
    },
  });
  return cluster({ etcd: false, duration: "100s" })
    .daemon(daemon)
    .eventually("all copies agree", (now) => {
      const values = now
        .states(daemon)
        .map(({ shared }) => KEYS.map((key) => shared[key]?.value ?? null));
      return new Set(values.map(String)).size === 1;
    })
    .eventually("no change is undone", (now) =>
      now.said<{ key: string; entry: Entry }>("changed").every(({ value: { key, entry } }) =>
        now.states(daemon).every(({ shared }) => {
          const kept = shared[key];
          return kept === undefined ? entry.value === null : kept.version >= entry.version;
        }),
      ),
    );
}
