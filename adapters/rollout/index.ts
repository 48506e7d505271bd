/**
 * Carries out the effects of the rollout controller on real hosts, as scripts of `sh`.
 *
 *     const host = new DrivenHost("h1", shell, { image: null, stateDir: null, stepTimeoutMs: 900_000 });
 *     const reply = await host.perform({ kind: "look", host: "h1" });
 *
 * A new update system is one row in backends.ts.
 */
export { BACKENDS, type Image } from "./backends.js";
export { DrivenHost } from "./host.js";
export { kubectlFor } from "./kubectl.js";
export { DrivenNodes } from "./nodes.js";
export { surveyNodes } from "./survey.js";
