import { type Generator, pick, SECOND } from "../../../../core/kernel/index.js";
import { APP, Stage } from "./stage.js";

/** The exit code or signal of a process. */
type End = 0 | 1 | 3 | 4 | "SIGTERM" | "SIGKILL";

/** The table of systemd.service(5): the ends after which each value of Restart= restarts. */
const RESTARTS: Readonly<Record<string, readonly End[]>> = {
  no: [],
  always: [0, 1, "SIGTERM", "SIGKILL"],
  "on-success": [0, "SIGTERM"],
  "on-failure": [1, "SIGKILL"],
  "on-abnormal": ["SIGKILL"],
  "on-abort": ["SIGKILL"],
};

const [PREVENTS, FORCES] = [3, 4];

/** A service ends several times. RestartPreventExitStatus= and RestartForceExitStatus= apply only to its last main process. */
export function restartByStatus(g: Generator): void {
  const [restart, ends] = pick(g, Object.entries(RESTARTS));
  const stage = new Stage({
    [APP]: [
      "[Unit]",
      "StartLimitIntervalSec=0",
      "[Service]",
      "ExecStartPre=/bin/pre",
      "ExecStart=/bin/app",
      `Restart=${restart}`,
      "RestartSec=1",
      `RestartPreventExitStatus=${PREVENTS}`,
      `RestartForceExitStatus=${FORCES}`,
    ],
  });
  stage.ask("start");
  for (let run = 0; run < 6; run++) {
    const main = pick<End | null>(g, [0, 1, 3, 4, "SIGTERM", "SIGKILL", null, null, null]);
    stage.exit(stage.started("pre").pid, main === null ? 1 : 0);
    if (main !== null) stage.exit(stage.started("app").pid, main);
    const when =
      main === null ? "after ExecStartPre= has failed" : `after it has ended with ${main}`;
    if (main === FORCES || ends.includes(main ?? 1)) {
      stage.expect(APP, "auto-restart", when);
      stage.wait(SECOND);
    } else {
      stage.expect(APP, main === 0 || main === "SIGTERM" ? "dead" : "failed", when);
      stage.ask("start");
    }
  }
}

/** A service ends while its stop waits for another unit. It must not restart. */
export function endBeforeQueuedStop(g: Generator): void {
  const stage = new Stage({
    [APP]: ["[Service]", "ExecStart=/bin/app", "Restart=always", "RestartSec=1"],
    "user.service": [
      "[Unit]",
      `Requires=${APP}`,
      `After=${APP}`,
      "[Service]",
      "ExecStart=/bin/user",
    ],
  });
  stage.ask("start", "user.service");
  const [app, user] = [stage.started("app"), stage.started("user")];
  stage.ask("stop");
  stage.expectSignals(app.pid, [], "before the unit that comes after it has stopped");
  stage.exit(app.pid, pick<End>(g, [0, 1, "SIGKILL"]));
  stage.wait(pick(g, [0, 2 * SECOND]));
  stage.exit(user.pid, 0);
  stage.wait(2 * SECOND);
  stage.expectNoProcess("after a stop");
}
