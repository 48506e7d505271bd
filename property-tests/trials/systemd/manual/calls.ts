import { type Generator, nextBelow, pick, SECOND } from "../../../../core/kernel/index.js";
import { APP, Stage, toss } from "./stage.js";

const OTHER = "other.service";
const SERVICE = ["[Service]", "ExecStart=/bin/app"];

/** Operators enable and mask a unit. A boot starts it if it is enabled and not masked, and forgets --runtime (systemctl(1)). */
export function enableAndReboot(g: Generator): void {
  const install = ["[Install]", "WantedBy=multi-user.target"];
  const stage = new Stage({
    [APP]: [...SERVICE, ...install, `Also=${OTHER}`],
    [OTHER]: [...SERVICE, ...install],
  });
  let isEnabled = false;
  /** The values of --runtime with which it is masked. */
  const masks = new Set<boolean>();
  const history: string[] = [];
  for (let i = 0; i < 8; i++) {
    const call = pick(g, ["enable", "enable", "disable", "mask", "unmask", "boot"] as const);
    const runtime = toss(g);
    history.push(runtime && call !== "boot" ? `${call} --runtime` : call);
    const when = `after ${history.join(", ")}`;
    if (call === "boot") {
      stage.boot();
      masks.delete(true);
      stage.expect(APP, isEnabled && masks.size === 0 ? "running" : "dead", when);
      stage.expect(OTHER, isEnabled ? "running" : "dead", when);
      continue;
    }
    const isAccepted = stage.accepts({ call, unit: APP, runtime });
    if (isAccepted === (call === "enable" && masks.size > 0)) {
      stage.fail(`systemctl ${isAccepted ? "succeeds" : "fails"} ${when}`);
    }
    if (call === "mask") masks.add(runtime);
    else if (call === "unmask") masks.delete(runtime);
    else if (!runtime && masks.size === 0) isEnabled = call === "enable";
  }
  stage.call({ call: "daemon-reload" });
  if (stage.accepts({ call: "start", unit: APP, mode: "replace" }) === (masks.size === 0)) return;
  stage.fail(`a start overlooks what is masked after ${history.join(", ")}`);
}

/** A unit above its start limit runs again after `systemctl reset-failed`. */
export function resetFailed(g: Generator): void {
  const burst = 1 + nextBelow(g, 3);
  const [unit, program, ...settings] = pick(g, [
    [APP, "app", ...SERVICE],
    ["data.mount", "mount", "[Mount]", "What=/dev/sdb", "Where=/data"],
  ] as const);
  const stage = new Stage({ [unit]: ["[Unit]", `StartLimitBurst=${burst}`, ...settings] });
  for (let round = 0; round < 2; round++) {
    for (let i = 0; i < burst; i++) {
      stage.ask("start", unit);
      stage.exit(stage.started(program).pid, 1);
    }
    stage.ask("start", unit);
    stage.expectNoStart("above the start limit");
    stage.expect(unit, "failed", "above its start limit");
    stage.call({ call: "reset-failed", unit });
    stage.expect(unit, "dead", "after reset-failed");
  }
}

/** `systemctl kill` reaches the processes that --kill-whom= names. */
export function killByHand(g: Generator): void {
  const stage = new Stage({ [APP]: [...SERVICE, "ExecStartPost=/bin/post"], [OTHER]: SERVICE });
  stage.ask("start", OTHER);
  const stranger = stage.started("app").pid;
  stage.ask("start");
  const [main, control] = [stage.started("app").pid, stage.started("post").pid];
  const pids = { main, control, child: stage.fork(main) };
  const who = pick(g, ["all", "main", "control"] as const);
  const when = `for --kill-whom=${who}`;
  stage.call({ call: "kill", unit: APP, who, signal: "SIGHUP" });
  for (const [role, pid] of Object.entries(pids)) {
    stage.expectSignals(pid, who === "all" || who === role ? ["SIGHUP"] : [], when);
  }
  stage.expectSignals(stranger, [], when);
}

/** RefuseManualStart= and RefuseManualStop= bind only operators, and --job-mode=fail never replaces a job. */
export function refuseJobs(g: Generator): void {
  const [refusesStart, refusesStop] = [toss(g), toss(g)];
  const refusals = [`RefuseManualStart=${refusesStart}`, `RefuseManualStop=${refusesStop}`];
  const stage = new Stage({
    [APP]: ["[Unit]", ...refusals, ...SERVICE],
    [OTHER]: ["[Unit]", `Wants=${APP}`, ...SERVICE, "Type=notify"],
  });
  stage.ask("start", OTHER);
  stage.expect(APP, "running", "after a unit that wants it was started");
  if (stage.accepts({ call: "stop", unit: OTHER, mode: "fail" })) {
    stage.fail("a stop with --job-mode=fail replaces a start");
  }
  const call = pick(g, ["start", "stop", "restart"] as const);
  const isRefused = (refusesStart && call !== "stop") || (refusesStop && call !== "start");
  if (stage.accepts({ call, unit: APP, mode: "replace" }) !== isRefused) return;
  stage.fail(`systemctl ${call} ${isRefused ? "succeeds" : "fails"}`);
}

/** `systemctl isolate` stops all units that the target doesn't need, except those with IgnoreOnIsolate=. */
export function isolate(g: Generator): void {
  const [isAllowed, isIgnored] = [toss(g) || toss(g), toss(g)];
  const stage = new Stage({
    "app.target": ["[Unit]", `Wants=${APP}`, `AllowIsolate=${isAllowed}`],
    [APP]: SERVICE,
    [OTHER]: ["[Unit]", `IgnoreOnIsolate=${isIgnored}`, ...SERVICE],
  });
  stage.ask("start", OTHER);
  if (toss(g)) stage.ask("start");
  if (stage.accepts({ call: "start", unit: "app.target", mode: "isolate" }) !== isAllowed) {
    stage.fail("systemctl isolate overlooks AllowIsolate=");
  }
  stage.obeySignals();
  if (isAllowed) stage.expect(APP, "running", "after an isolation");
  stage.expect(OTHER, isAllowed && !isIgnored ? "dead" : "running", "after an isolation");
}

/** A unit with StopWhenUnneeded= runs until the last unit that needs it has stopped (systemd.unit(5)). */
export function stopWhenUnneeded(g: Generator): void {
  const user = (): string[] => ["[Unit]", `${pick(g, ["Wants", "Requires", "BindsTo"])}=${APP}`];
  const users = { "a.target": user(), "b.target": user() };
  const stage = new Stage({ [APP]: ["[Unit]", "StopWhenUnneeded=yes", ...SERVICE], ...users });
  for (const unit of Object.keys(users)) stage.ask("start", unit);
  for (const unit of Object.keys(users)) {
    stage.expect(APP, "running", "while a unit needs it");
    stage.ask("stop", unit);
    stage.obeySignals();
  }
  stage.expect(APP, "dead", "after the last unit that needs it has stopped");
}

/** A unit whose start is still queued needs a unit with StopWhenUnneeded= already. */
export function keepForQueuedStart(g: Generator): void {
  const needs = `${pick(g, ["Wants", "Requires"])}=${APP}`;
  const stage = new Stage({
    [APP]: ["[Unit]", "StopWhenUnneeded=yes", ...SERVICE],
    "slow.service": ["[Service]", "Type=oneshot", "ExecStart=/bin/slow"],
    "user.target": ["[Unit]", needs, "After=slow.service"],
  });
  stage.ask("start", "slow.service");
  const slow = stage.started("slow");
  stage.ask("start", "user.target");
  stage.wait(SECOND);
  stage.expect(APP, "running", "while the start of a unit that needs it waits");
  stage.exit(slow.pid, 0);
  stage.expect("user.target", "active", "after the unit that it waited for");
}
