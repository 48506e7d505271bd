/**
 * Carries out the effects of the rollout controller on real hosts, as scripts of `sh`.
 *
 *     const host = new DrivenHost("h1", shell, { image: null, stateDir: null, stepTimeoutMs: 900_000 });
 *     const reply = await host.perform({ kind: "look", host: "h1" });
 *
 * A new update system is one row in backends.ts.
 */

export { BACKENDS } from "./backends.js";
export type { Commands } from "./commands.js";
export { askForBundle, type Contents, type Part, readBundle, readPayload } from "./contents.js";
export { labelOf, transportOf } from "./digests.js";
export { gateName } from "./gates.js";
export { DrivenHost } from "./host.js";
export { type Image, type ImageFile, imageName, type Pin, pinOf } from "./image.js";
export { DrivenNodes, listNodes } from "./nodes.js";
export { PATCH_LOG } from "./patch-output.js";
export { type Pending, readPending } from "./pending.js";
export { type Premises, readPremises } from "./premises.js";
export { DENIED, evictionCause, withoutSubject } from "./refusals.js";
export { isInRegistry, resolveImage } from "./registry.js";
export { listResidents } from "./residents.js";
export { podEnvironment } from "./service-account.js";
export { surveyNodes } from "./survey.js";
