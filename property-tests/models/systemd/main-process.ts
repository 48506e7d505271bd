import { type Generator, pick } from "../../../core/kernel/index.js";
import { APP, Stage, toss } from "./stage.js";

/** The end of a worker changes nothing, and the end of the main process ends the service. */
function expectMain(stage: Stage, main: number, worker: number): void {
  stage.exit(worker, 1);
  stage.expect(APP, "running", "after a worker has ended");
  stage.exit(main, 1);
  stage.expectResult(APP, "exit-code", "after its main process has failed");
}

/** A child reports that it is ready and the main process. NotifyAccess= decides whether that counts. */
export function handOver(g: Generator): void {
  const access = pick(g, ["main", "exec", "all"]);
  const stage = new Stage({
    [APP]: ["[Service]", "Type=notify", "ExecStart=/bin/app", `NotifyAccess=${access}`],
  });
  stage.ask("start");
  const first = stage.started("app").pid;
  const child = stage.fork(first);
  const tags = ["READY=1", `MAINPID=${child}`];
  stage.tell({ kind: "process-notified", pid: child, tags });
  stage.expect(APP, access === "all" ? "running" : "start", "after READY=1 of a child");
  if (access !== "all" && toss(g)) {
    stage.exit(first, 0);
    stage.obeySignals();
    stage.expectResult(APP, "protocol", "after it has ended without READY=1");
    return;
  }
  if (access !== "all") stage.tell({ kind: "process-notified", pid: first, tags });
  expectMain(stage, child, first);
}
