import { withoutSecrets } from "../../secrets/index.js";
import type { Scenario } from "../scenario.js";
import { secretsOf } from "./files.js";

/** The beginning of a request as a log has it. The other requests of the client are in its scenario anyway. */
export function shownRequest(scenario: Scenario, text: string): string {
  const masked = secretsOf(scenario).hideCut(text);
  return scenario.workload?.tests === undefined ? masked : withoutSecrets(masked);
}
