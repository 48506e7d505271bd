import { type Generator, HOUR, MINUTE, nextBelow, SECOND } from "../../../core/kernel/index.js";
import { APP, Stage, toss } from "./stage.js";

const TIMER = "app.timer";
const SERVICE = ["[Unit]", "StartLimitIntervalSec=0", "[Service]", "ExecStart=/bin/app"];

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
