import { ServiceLog } from "../../adapters/explain/service-log/index.js";
import { DataProblem } from "../../adapters/update-service/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { EXIT } from "../terminal/exit.js";

/** Opens the log of an update service, whose methods end the program if it is damaged. */
export function readServiceLog(path: string, isWhole: boolean): ServiceLog | null {
  return ServiceLog.open(path, isWhole, end);
}

function end(error: unknown): never {
  if (!(error instanceof DataProblem)) throw error;
  // The screen of a replay is left first; otherwise it would hide the message.
  process.once("exit", () => console.error(diagnosticText(error.diagnostic)));
  return process.exit(EXIT.badInput);
}
