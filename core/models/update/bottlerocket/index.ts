/**
 * Updates of Bottlerocket hosts.
 *
 * - `chooseUpdate`, `readyFrom`, `findMigrations`: the manifest of an update
 *   repository, and what the updater (`updog`) makes of it
 * - `addUpdate`, `setWaves`: how a repository's manifest is edited (`updata`)
 * - `bottlerocketUpdater`: the updater of a host, a machine
 * - `updateOperator`: the operator that updates a cluster's nodes one after the other, a machine
 *
 * ```ts
 * chooseUpdate(manifest, host, epoch); // { allowed: false, rule: "wave", earliest: … }
 * ```
 *
 * Sources: `sources/updater` of bottlerocket-os/bottlerocket-core-kit at a10182f.
 */
export { chooseUpdate, type HostSettings } from "./choose.js";
export { instantOf, microsOf } from "./instant.js";
export type { Manifest, ManifestResult, WaveStart } from "./manifest.js";
export { findMigrations } from "./migrations.js";
export { updateOperator } from "./operator.js";
export { mayBegin } from "./operator-decision.js";
export type {
  OperatorConfig,
  OperatorEffect,
  OperatorFact,
  OperatorState,
  OperatorStimulus,
} from "./operator-state.js";
export { addUpdate, type ImageName, setWaves, type WaveRow } from "./publish.js";
export { bottlerocketUpdater } from "./updater.js";
export {
  BOTTLEROCKET_SLOTS,
  type UpdaterCommand,
  type UpdaterConfig,
  type UpdaterEffect,
  type UpdaterFact,
  type UpdaterState,
  type UpdaterStimulus,
} from "./updater-state.js";
export { compareReleases, isVersion } from "./version.js";
export { readyFrom, SEED_MAX, waveOf } from "./waves.js";
