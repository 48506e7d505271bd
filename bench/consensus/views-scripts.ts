/** How each mistake of views.mjs does harm. The primaries of the first three views are `a`, `b` and `c`. */
import type { Heal, Script } from "./script.js";

/** Starts `a` first, because the others would replace a primary that boots late. */
async function startFirstView(script: Script): Promise<void> {
  const starts = [script.kill("b"), script.kill("c")];
  script.waitUntil(2500);
  for (const start of starts) start();
  // Both backups have joined by then.
  script.wait(1500);
  await script.untilConfirmed("a");
}

/** Ends when `b` and `c` are about to start the second view. `a` has ordered writes that they lack. */
function strandWritesOnA(script: Script): Record<"b" | "c", Heal> {
  const fromA = script.isolate("a");
  const heal = script.cut("b", "c");
  script.wait(1500);
  heal();
  return fromA;
}

async function oldPrimaryMeetsBackup(script: Script): Promise<void> {
  await startFirstView(script);
  const fromA = strandWritesOnA(script);
  await script.untilConfirmed("b");
  script.cut("b", "c");
  fromA.c();
  await script.untilPrinted("c", "normal view=3");
  script.wait(500);
}

/** `c` has reported its log for the second view, and then hears from `a` before that view's start reaches it. */
async function backupServesTwoViews(script: Script, meanwhile = (): void => {}): Promise<void> {
  await startFirstView(script);
  const strandedSince = script.now;
  const fromA = strandWritesOnA(script);
  await script.untilPrinted("b", "normal view=2");
  const heal = script.cut("b", "c");
  meanwhile();
  fromA.c();
  await script.untilConfirmed("a", 1, strandedSince);
  script.cut("a", "c");
  heal();
  script.wait(2000);
}

async function primaryLosesPower(script: Script): Promise<void> {
  await startFirstView(script);
  const healDisk = script.slowDisk("a");
  await script.untilConfirmed("a");
  // `b` alone cannot end the view while `a` boots.
  script.isolate("c");
  healDisk();
  script.losePower("a");
  script.wait(2000);
}

async function startOfViewIsLost(script: Script): Promise<void> {
  await startFirstView(script);
  const joinAC = script.cut("a", "c");
  await script.untilConfirmed("a");
  script.cut("a", "b");
  await script.untilPrinted("b", "normal view=2");
  const heal = script.cut("b", "c");
  script.restart("c");
  // So a heartbeat of `b` arrives before its reply to the next report.
  script.delay("c", "b", 300);
  heal();
  await script.untilPrinted("c", "normal view=2");
  script.cut("b", "c");
  joinAC();
  await script.untilPrinted("c", "normal view=3");
  script.wait(500);
}

async function primaryWakesToOldReplies(script: Script): Promise<void> {
  await startFirstView(script);
  // A write that waits at `a` would keep it from serving reads alone.
  const joinClient = script.cutWithBackoff("a", "client");
  script.delay("b", "a", 300);
  script.wait(600);
  const resume = script.pause("a");
  script.wait(300);
  script.isolate("a");
  await script.untilSharedKeyWritten();
  // The client sent its read in that very microsecond.
  script.wait(-0.01);
  joinClient();
  resume();
  script.wait(300);
}

export const VIEWS_SCRIPTS: Readonly<Record<string, (script: Script) => Promise<void>>> = {
  "old-view-prepared": (script) => backupServesTwoViews(script),
  "longest-log-chosen": oldPrimaryMeetsBackup,
  "view-forgotten": (script) => backupServesTwoViews(script, () => script.restart("c")),
  "primary-resumes": primaryLosesPower,
  "read-lease-from-receipt": primaryWakesToOldReplies,
  "truncates-before-transfer": startOfViewIsLost,
};
