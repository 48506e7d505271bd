import { cached } from "./cached.js";
import type { Timeline } from "./timeline.js";

/** The kinds of facts by which a log shows each subject. */
const KINDS = {
  etcd: /^(?:etcd|raft)\./,
  updates: /^(?:service|graph|zincati|bottlerocket|brupop|rollout)\./,
  lock: /^(?:lock|fleetlock)\./,
  kubernetes: /^(?:kubernetes\.|drain\.|node\.condition$|pod\.not-ready$|rollout\.node$)/,
  driver: /^rollout\.started$/,
  programs: /^program\./,
  daemons: /^host\.daemon-stepped$/,
} as const;

export type Subject = keyof typeof KINDS;

/** What a log is about. The whole log decides, so that a screen keeps its layout during playback. One that grows may gain subjects. */
export const subjectsOf = cached((timeline: Timeline): ReadonlySet<Subject> => {
  const { store, latest, chronicle, header } = timeline;
  const all = Object.keys(KINDS) as Subject[];
  const subjects = new Set(all.filter((one) => store.kinds.some((kind) => KINDS[one].test(kind))));
  // Recordings have the states of hosts in place of such facts. A simulated host has an updater, even if nothing ever updates.
  const hasUpdater =
    header.kind !== "run" && latest.hosts.some((host) => host.updateStatus || host.updateError);
  const hasUpdate = latest.hosts.some(
    ({ slots }) => slots.filter(({ version }) => version).length > 1,
  );
  if (hasUpdater || hasUpdate) subjects.add("updates");
  if (latest.hosts.some(({ etcd }) => etcd !== null)) subjects.add("etcd");
  if (chronicle.locks.length > 0) subjects.add("lock");
  // A node has many containers, which the rows of the pods show.
  if (store.kinds.includes("kubelet.status")) subjects.delete("programs");
  return subjects;
});
