import {
  type Generator,
  HOUR,
  MINUTE,
  nextBelow,
  pick,
  SECOND,
} from "../../../../core/kernel/index.js";
import { APP, Stage, toss } from "./stage.js";

const TIMER = "app.timer";
const SERVICE = ["[Unit]", "StartLimitIntervalSec=0", "[Service]", "ExecStart=/bin/app"];

/** A timer that counts from its unit waits until an operator has run that once (systemd.timer(5)). */
export function repeatAfterUnit(g: Generator): void {
  const key = pick(g, ["OnUnitActiveSec", "OnUnitInactiveSec"]);
  const stage = new Stage({ [APP]: SERVICE, [TIMER]: ["[Timer]", `${key}=1min`] });
  stage.ask("start", TIMER);
  stage.wait(2 * MINUTE);
  stage.expectNoStart("before its unit has ever run");
  stage.ask("start");
  for (let round = 0; round < 3; round++) {
    const { pid } = stage.started("app");
    const takes = SECOND + nextBelow(g, 30 * SECOND);
    stage.wait(takes);
    stage.exit(pid, nextBelow(g, 2));
    stage.timeOut(APP, key === "OnUnitActiveSec" ? MINUTE - takes : MINUTE);
  }
}

/** A calendar timer fires on the hour. With Persistent= it makes up for the hours it has missed, once. */
export function fireOnTheHour(g: Generator): void {
  const isPersistent = toss(g);
  const stage = new Stage({
    [APP]: SERVICE,
    [TIMER]: ["[Timer]", "OnCalendar=hourly", `Persistent=${isPersistent}`],
  });
  const expectRun = (): void => {
    const { pid } = stage.started("app");
    stage.wait(SECOND);
    stage.exit(pid, 0);
  };
  stage.wait(MINUTE);
  stage.ask("start", TIMER);
  for (let round = 0; round < 3; round++) {
    stage.timeOut(APP, HOUR - (stage.now % HOUR));
    expectRun();
    const missed = nextBelow(g, 3);
    stage.ask("stop", TIMER);
    stage.wait(missed * HOUR + MINUTE);
    stage.boot();
    stage.ask("start", TIMER);
    if (isPersistent && missed > 0) expectRun();
    stage.expectNoStart("before the hour");
  }
}

/** A timer fires once for each start with OnActiveSec=, and then ends unless it has RemainAfterElapse=. */
export function fireOnce(g: Generator): void {
  const remains = toss(g);
  const stage = new Stage({
    [APP]: SERVICE,
    [TIMER]: ["[Timer]", "OnActiveSec=1min", `RemainAfterElapse=${remains}`],
  });
  for (let round = 0; round < 2; round++) {
    stage.ask("restart", TIMER);
    stage.timeOut(APP, MINUTE);
    stage.exit(stage.started("app").pid, 0);
    stage.wait(2 * MINUTE);
    stage.expectNoStart("a second time");
    stage.expect(TIMER, remains ? "elapsed" : "dead", "after it has fired");
  }
}
