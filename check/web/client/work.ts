import { parseTrial } from "../../../sim/scenario/index.js";
import { type Client, FirstRun, type Lives, type Work } from "../../client/index.js";
import { Deploy } from "./deploy/index.js";
import { discover, tryOtherPorts } from "./discovery/index.js";
import { runRoutes } from "./routes/index.js";
import { runTrials } from "./trials/index.js";
import { Replay } from "./visit/index.js";

/** Gives the client the recorded requests of a web application. Returns what it does in place of writing and auditing, if anything. */
export function webWork(own: Client, lives: Lives): Work | undefined {
  const { replay, purpose, onlyReads } = own.workload;
  if (replay) own.replay = new Replay(own, own.workload);
  const trial = parseTrial(own.workload.trial);
  if (trial?.kind === "upgrade") {
    const deploy = new Deploy(own, lives);
    return { deploys: true, run: () => deploy.run(), fact: (record) => deploy.fact(record) };
  }
  if (trial?.kind === "routes") return { run: () => runRoutes(own, lives) };
  if (trial?.kind === "steps" || trial?.kind === "start")
    return { run: () => runTrials(own, lives, trial) };
  if (purpose?.kind !== "first-run" || onlyReads) return undefined;
  const { discovery, entrances } = purpose;
  if (discovery !== undefined) return { run: () => discover(own, lives, discovery, entrances) };
  if (entrances === undefined) return undefined;
  const firstRun = () => new FirstRun(own, lives).run();
  return { run: () => firstRun().then((result) => tryOtherPorts(own, lives, entrances, result)) };
}
