import { type Generator, nextBelow, pick } from "../../../../core/kernel/index.js";
import { APP, Stage, TIMEOUT, toss } from "./stage.js";

const PID_FILE = "/run/app.pid";

/** A daemon of Type=forking names its main process in PIDFile=, early, late or never (systemd.service(5)). */
export function findMainProcess(g: Generator): void {
  const hasPost = toss(g);
  const written = pick(g, ["early", "late", "never"] as const);
  const post = hasPost ? ["ExecStartPost=/bin/post"] : [];
  const stage = new Stage({
    [APP]: ["[Service]", "Type=forking", "ExecStart=/bin/app", `PIDFile=${PID_FILE}`, ...post],
  });
  stage.ask("start");
  const parent = stage.started("app").pid;
  const [worker, main] = [stage.fork(parent), stage.fork(parent)];
  if (written === "early") stage.write(PID_FILE, `${main}\n`);
  stage.exit(parent, 0);
  if (hasPost) stage.exit(stage.started("post").pid, 0);
  if (written !== "early") stage.expect(APP, hasPost ? "start-post" : "start", "without a PID");
  if (written === "never") {
    stage.timeOut(APP);
    stage.obeySignals();
    stage.expectResult(APP, "timeout", "without a PID");
    return;
  }
  if (written === "late") {
    stage.wait(nextBelow(g, TIMEOUT));
    stage.write(PID_FILE, `${main}\n`);
  }
  stage.expect(APP, "running", "with its PID");
  // A daemon can replace itself, as nginx does at an upgrade.
  const last = toss(g) ? main : stage.fork(main);
  if (last !== main) {
    stage.write(PID_FILE, `${last}\n`);
    stage.exit(main, 0);
  }
  expectMain(stage, last, worker);
}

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

/** With ExitType=cgroup, or without a known main process, a service runs until its last process ends. */
export function outliveMainProcess(g: Generator): void {
  const setting = pick(g, ["ExitType=cgroup", "Type=forking"]);
  const remains = toss(g);
  const stage = new Stage({
    [APP]: ["[Service]", "ExecStart=/bin/app", setting, `RemainAfterExit=${remains}`],
  });
  stage.ask("start");
  const parent = stage.started("app").pid;
  const children = Array.from({ length: 1 + nextBelow(g, 2) }, () => stage.fork(parent));
  stage.exit(parent, 0);
  for (const child of children) {
    stage.expect(APP, "running", "while a process is left");
    stage.exit(child, 1);
  }
  // A single process that a daemon leaves behind is guessed to be the main one.
  const isGuessed = setting === "Type=forking" && children.length === 1;
  if (isGuessed) stage.expectResult(APP, "exit-code", "after its only process has failed");
  else stage.expect(APP, remains ? "exited" : "dead", "after its last process has ended");
}
