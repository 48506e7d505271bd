import { defineFault } from "./define.js";
import { HOST } from "./targets.js";

/** A member is cut off from its peers only. Its clients get stale reads and silent watches. */
export const isolateMember = defineFault({
  kind: "isolate-member",
  about: "The host is cut off from the other etcd members, but clients still reach it",
  aboutBudget: "A host is cut off from the other etcd members, but clients still reach it",
  on: HOST,
  aims: true,
  silences: true,
  downUntil: (_, __, end) => end,
  begin({ host }, world) {
    const peers = world.hosts.flatMap(({ member }, node) => (member === null ? [] : [node]));
    world.cut([host], peers, false, 1);
    return () => world.cut([host], peers, false, -1);
  },
});
