import type { LogIndex } from "../../raft/index.js";
import { applierFor } from "../storage/index.js";
import type { EtcdState, Running } from "./state.js";

/** Notes on the disk that the end of the process restores the checks that an alarm has disabled (etcd 3.4). */
export function saveCrashEffects(state: EtcdState, run: Running): void {
  if (run.applier.checks) return;
  state.disk.durable.crashEffects.push({ index: run.stores.applied.index });
}

/** Applies the effects that followed an entry when it was applied for the first time. */
export function replayCrashEffects(state: EtcdState, run: Running, index: LogIndex): void {
  if (state.disk.durable.crashEffects.some((effect) => effect.index === index)) {
    run.applier = applierFor(run.stores.alarms);
  }
}
