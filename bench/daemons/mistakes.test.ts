import { expect, test } from "vitest";
import { client } from "./client.js";
import { broker, type InSyncMistake } from "./in-sync.js";
import { controller } from "./in-sync-controller.js";
import { MISTAKES, type Mistake } from "./mistakes.js";
import { Schedule } from "./schedule.js";
import { replica, type ViewstampedMistake } from "./viewstamped.js";

const [X, Y, CONTROLLER] = ["client-1", "client-2", "controller-1"];
const [R1, R2, R3] = ["replica-1", "replica-2", "replica-3"];
const [B1, B2, B3] = ["broker-1", "broker-2", "broker-3"];
const SILENT = "primary is silent";

const SCHEDULES: Record<ViewstampedMistake | InSyncMistake, (run: Schedule) => void> = {
  "truncates-before-transfer"(run) {
    run.fire(X, "next", [R1, R3]);
    run.fire(R2, SILENT, [R1], { lose: "start-view" });
    run.fire(R2, "heartbeat", [R3], { lose: "get-state" });
    run.fire(R1, SILENT, [R3]);
    run.fire(Y, "next", [R1, R3], { lose: "appended" });
    run.fire(Y, "retry", [R1, R3]);
  },
  "client-table-outlives-view"(run) {
    run.fire(X, "next", [R1]);
    run.fire(R2, SILENT, [R3]);
    run.fire(R3, SILENT, [R2]);
    run.fire(R2, SILENT, [R1, R3]);
    for (let tries = 0; tries < 20; tries++) {
      run.fire(R1, "heartbeat", [R2, R3, X]);
      if (run.said.length === 0) run.fire(X, "retry", [R1, R2, R3]);
    }
  },
  "ok-before-view-is-stored"(run) {
    run.fire(R2, SILENT, [R1]);
    run.fire(X, "next", [R2]);
    run.stall(R3);
    run.fire(R2, "heartbeat", [R3, X]);
    run.restart(R3);
    run.fire(R1, SILENT, [R3]);
    run.fire(Y, "next", [R1, R3]);
  },
  "truncates-to-watermark"(run) {
    run.fire(X, "next", [B1]);
    run.fire(B2, "fetch", [B1]);
    run.fire(B3, "fetch", [B1, X]);
    run.restart(B2);
    run.fire(CONTROLLER, B1, [B2, B3]);
    run.fire(Y, "next", [B2]);
    run.fire(B3, "fetch", [B2, Y]);
  },
  "joins-at-old-watermark"(run) {
    run.fire(CONTROLLER, B3, [B1, B2]);
    run.fire(X, "next", [B1]);
    run.fire(B2, "fetch", [B1, X], { until: "appended" });
    run.fire(CONTROLLER, B1, [B2]);
    run.fire(B3, "heartbeat", [CONTROLLER]);
    run.fire(B3, "fetch", [B2, CONTROLLER], { lose: "records" });
    run.fire(CONTROLLER, B2, [B3]);
    run.fire(B1, "heartbeat", [CONTROLLER]);
    run.fire(B1, "fetch", [B3, CONTROLLER]);
    run.fire(Y, "next", [B3]);
    run.fire(B1, "fetch", [B3, Y]);
  },
  "diverged-fetch-counted"(run) {
    run.fire(X, "next", [B1]);
    run.fire(CONTROLLER, B1, [B2, B3]);
    run.fire(Y, "next", [B2]);
    run.fire(B3, "fetch", [B2, Y]);
    run.fire(B1, "heartbeat", [CONTROLLER]);
    run.fire(B1, "fetch", [B2, CONTROLLER], { lose: "diverged" });
    run.fire(CONTROLLER, B3, [B1]);
    run.fire(CONTROLLER, B2, [B1]);
    run.fire(B2, "heartbeat", [CONTROLLER]);
    run.fire(B2, "fetch", [B1, CONTROLLER, X]);
  },
};

/** Plays the schedule of a mistake, and returns the offsets that the clients were given. */
function offsetsOf({ protocol, name }: Mistake, args: readonly string[]): unknown[] {
  const run = new Schedule();
  if (protocol === "viewstamped") {
    run.add(replica, 3, args);
    run.add(client, 2, [R1, R2, R3]);
  } else {
    run.add(broker, 3, args);
    run.add(controller, 1, [B1, B2, B3]);
    run.add(client, 2, [B1, B2, B3]);
    for (const host of [B1, B2, B3]) run.fire(host, "heartbeat", [CONTROLLER]);
  }
  SCHEDULES[name](run);
  return run.said;
}

test.each(MISTAKES)(
  "$name does harm under a schedule that the correct protocol survives",
  (mistake) => {
    const harm = mistake.name === "client-table-outlives-view" ? [] : [0, 0];
    expect(offsetsOf(mistake, [mistake.name])).toEqual(harm);
    expect([[0], [0, 1]]).toContainEqual(offsetsOf(mistake, []));
  },
);
