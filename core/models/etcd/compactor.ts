import { HOUR, MINUTE, type Micros } from "../../kernel/index.js";
import type { Revision } from "./api/index.js";
import type { AutoCompaction, Compactor, EtcdOut, EtcdState, Running } from "./server/index.js";
import { newOrigin, proposeFor } from "./server/index.js";

/** How often mode `revision` compacts. */
const REVISION_INTERVAL: Micros = 5 * MINUTE;

/** Longer retention periods are still compacted once an hour. */
const COMPACT_INTERVAL_MAX: Micros = HOUR;

/** Revisions that mode `periodic` records between two compactions. */
const RECORDS_PER_INTERVAL = 10;

/** Automatic compaction as it is when the process starts. */
export function createCompactor(
  settings: AutoCompaction,
  revision: Revision,
  now: Micros,
): Compactor {
  const revisions = settings.mode === "periodic" ? [revision] : [];
  return {
    revisions,
    nextAt: now + turnOf(settings),
    succeededAt: now,
    begun: false,
    pending: null,
  };
}

function turnOf(settings: AutoCompaction): Micros {
  if (settings.mode === "revision") return REVISION_INTERVAL;
  return Math.floor(Math.min(settings.retention, COMPACT_INTERVAL_MAX) / RECORDS_PER_INTERVAL);
}

/**
 * Compacts the key space as --auto-compaction-retention says. Every member records revisions, but only the
 * leader proposes compactions. Source: etcd 3.4 etcdserver/api/v3compactor.
 */
export function compactWhenDue(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { autoCompaction: settings } = state.config;
  const { compactor } = run;
  if (settings === undefined || compactor === undefined) return;
  const { pending } = compactor;
  if (pending !== null) {
    if (run.requests.has(pending.request)) return;
    compactor.pending = null;
    if (run.stores.mvcc.compactRevision >= pending.revision) compactor.succeededAt = now;
  } else if (now < compactor.nextAt) {
    return;
  } else if (run.node.role === "leader") {
    const revision = revisionToCompact(settings, compactor, run, now);
    if (revision !== null && proposeCompaction(state, run, compactor, revision, now, out)) return;
  }
  compactor.nextAt = now + turnOf(settings);
  if (settings.mode === "revision") return;
  compactor.revisions.push(run.stores.mvcc.revision);
  const kept = Math.floor(settings.retention / turnOf(settings)) + 1;
  if (compactor.revisions.length > kept) compactor.revisions.shift();
}

/** The revision to compact at; null if no compaction is due. */
function revisionToCompact(
  settings: AutoCompaction,
  compactor: Compactor,
  run: Running,
  now: Micros,
): Revision | null {
  const { mvcc } = run.stores;
  if (settings.mode === "revision") {
    const revision = mvcc.revision - settings.retention;
    return revision <= 0 || revision === mvcc.compactRevision ? null : revision;
  }
  const interval = compactor.begun
    ? Math.min(settings.retention, COMPACT_INTERVAL_MAX)
    : settings.retention;
  return now - compactor.succeededAt < interval ? null : (compactor.revisions[0] ?? null);
}

function proposeCompaction(
  state: EtcdState,
  run: Running,
  compactor: Compactor,
  revision: Revision,
  now: Micros,
  out: EtcdOut,
): boolean {
  const origin = newOrigin(run);
  const write = { op: "kv-compact", revision } as const;
  compactor.begun = true;
  const error = proposeFor(state, run, null, "v3", { kind: "v3", origin, write }, now, out);
  if (error !== null) {
    run.requests.delete(origin.request);
    return false;
  }
  compactor.pending = { request: origin.request, revision };
  return true;
}
