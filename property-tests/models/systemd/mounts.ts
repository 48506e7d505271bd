import { type Generator, nextBelow, pick } from "../../../core/kernel/index.js";
import { Stage, TIMEOUT, toss } from "./stage.js";

const MOUNT = "data.mount";

/** Calls of mount(8) and umount(8) succeed, fail or hang. The unit shows what the kernel has mounted (systemd.mount(5)). */
export function mountAndUnmount(g: Generator): void {
  const stage = new Stage({
    [MOUNT]: ["[Unit]", "StartLimitIntervalSec=0", "[Mount]", "What=/dev/sdb", "Where=/data"],
  });
  let isMounted = false;
  /** Only a start clears the result, so a unit whose first stop has failed ends as failed. */
  let hasFailed = false;
  for (let i = 0; i < 6; i++) {
    const verb: "start" | "stop" | "reload" = isMounted ? pick(g, ["stop", "reload"]) : "start";
    const outcome = pick(g, ["succeeds", "succeeds", "fails", "hangs"] as const);
    const when = `after a ${verb} that ${outcome}`;
    stage.ask(verb, MOUNT);
    const { pid } = stage.started(verb === "stop" ? "umount" : "mount");
    if (outcome === "hangs") hang(stage, g, pid);
    else stage.exit(pid, outcome === "succeeds" ? 0 : 32);
    if (outcome === "succeeds") isMounted = verb !== "stop";
    if (verb === "start") hasFailed = false;
    hasFailed ||= verb !== "reload" && outcome !== "succeeds";
    const down = hasFailed ? "failed" : "dead";
    stage.expect(MOUNT, isMounted ? "mounted" : down, when);
    stage.expectJob(MOUNT, outcome === "succeeds" ? "done" : "failed", when);
  }
}

/** A program that hangs gets SIGTERM after one timeout, and SIGKILL after another. After a third, systemd gives up. */
function hang(stage: Stage, g: Generator, pid: number): void {
  for (const signal of ["SIGTERM", "SIGKILL"]) {
    const passed = nextBelow(g, TIMEOUT);
    stage.wait(passed);
    if (toss(g)) stage.call({ call: "daemon-reload" });
    stage.timeOut(MOUNT, TIMEOUT - passed);
    stage.expectSignals(pid, [signal], "after a timeout");
    if (toss(g)) {
      stage.exit(pid, signal);
      return;
    }
  }
  stage.timeOut(MOUNT);
}
