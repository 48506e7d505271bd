/**
 * Updates of Bottlerocket hosts.
 *
 * - `parseManifest`, `chooseUpdate`, `readyFrom`, `findMigrations`: the manifest of an update
 *   repository, and what the updater (`updog`) makes of it
 * - `addUpdate`, `setWaves`: how a repository's manifest is edited (`updata`)
 * - `bottlerocketUpdater`: the updater of a host, a machine
 * - `updateOperator`: the operator that updates a cluster's nodes one after the other, a machine
 *
 * ```ts
 * const read = parseManifest(text); // manifest.json
 * if (read.ok) chooseUpdate(read.manifest, host, epoch); // { allowed: false, rule: "wave", earliest: … }
 * ```
 *
 * Sources: `sources/updater` of bottlerocket-os/bottlerocket-core-kit at a10182f.
 */
export {
  availableUpdates,
  chooseUpdate,
  type HostSettings,
  type UpdateDecision,
  type UpdateRule,
} from "./choose.js";
export { formatInstant, type Instant, instantOf, microsOf, parseInstant } from "./instant.js";
export {
  formatManifest,
  type Images,
  type Manifest,
  type ManifestResult,
  type Migration,
  parseManifest,
  type Update,
  type WaveStart,
} from "./manifest.js";
export { findMigrations, type MigrationPlan } from "./migrations.js";
export { updateOperator } from "./operator.js";
export { type BeginDecision, mayBegin } from "./operator-decision.js";
export type {
  Node,
  NodeAction,
  NodeStep,
  OperatorConfig,
  OperatorEffect,
  OperatorFact,
  OperatorState,
  OperatorStimulus,
} from "./operator-state.js";
export {
  addUpdate,
  type ImageName,
  removeUpdate,
  setMaxVersion,
  setWaves,
  type WaveRow,
} from "./publish.js";
export { bottlerocketUpdater } from "./updater.js";
export {
  BOTTLEROCKET_SLOTS,
  type CommandError,
  type UpdaterCommand,
  type UpdaterConfig,
  type UpdaterEffect,
  type UpdaterFact,
  type UpdaterPhase,
  type UpdaterState,
  type UpdaterStimulus,
} from "./updater-state.js";
export { compareReleases, isVersion } from "./version.js";
export { isReady, readyFrom, SEED_MAX, type Wave, type WaveProfile, waveOf } from "./waves.js";
