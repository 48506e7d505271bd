/**
 * Asks a cluster's API server by dry run whether it would evict pods and create their replacements, for `orrery plan drain --verify`.
 *
 *     const runs = await dryRuns(kubectlFor("prod"), snapshot, nodes, KUBECTL_DRAIN);
 *     const forecast = drainForecast(withReplacements(snapshot, runs), [nodes], KUBECTL_DRAIN);
 *     const verified = withVerdicts(forecast, runs);
 */
export { dryRuns } from "./requests.js";
export { verificationOf, withReplacements, withVerdicts } from "./verdicts.js";
