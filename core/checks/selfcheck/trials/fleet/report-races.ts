import { type Generator, nextBelow, pick, SECOND } from "../../../../kernel/index.js";
import { saveUnitState } from "../../../../models/fleet/index.js";
import { Difference } from "../difference.js";
import { AGENT_TTL, command, JOB, PREFIX, runners, SETTLE, startMany, wait } from "./race-steps.js";
import type { TrialWorld } from "./world.js";

/** An agent polls systemd every second, and writes all states again every 4.8 s. Both coincide after this time. */
const COINCIDENCE = 24 * SECOND;

/** A unit stops just before its last state is written again. That write must not overtake the removal of the state. */
export function unloadAtRepublish(world: TrialWorld, g: Generator): void {
  wait(world, 2 * SECOND);
  command(world, "start", JOB);
  wait(world, SETTLE);
  const [host] = runners(world, JOB);
  if (host === undefined) throw new Difference(`${JOB} doesn't run after a start`);
  world.run(host.state.generator.startedAt + COINCIDENCE - SECOND + nextBelow(g, SECOND / 4));
  command(world, "unload", JOB);
  wait(world, SETTLE);
}

/** Units end while their states wait for a lossy etcd. An agent must skip the states that are outdated by then. */
export function reportWhileSlow(world: TrialWorld, g: Generator): void {
  wait(world, 2 * SECOND);
  const units = startMany(world, 40);
  wait(world, SETTLE + nextBelow(g, AGENT_TTL));
  const host = pick(g, world.hosts);
  world.disturb(host, pick(g, ["lossy", "cut"]), AGENT_TTL);
  for (const unit of units) world.later(nextBelow(g, AGENT_TTL), () => host.systemd.end(unit));
  wait(world, 2 * AGENT_TTL);
}

/** Another machine still reports a unit. The unit must wait until the report is gone, because any state may be outdated. */
export function respectReports(world: TrialWorld, g: Generator): void {
  wait(world, 2 * SECOND);
  for (const active of ["inactive", "failed", "active", "activating", "deactivating"]) {
    const unit = `${active}.service`;
    const report = { load: "loaded", active, sub: "", hash: "" };
    const writes = saveUnitState(PREFIX, unit, "another", report, 100);
    for (const write of writes) world.etcd(write);
    command(world, "start", unit);
    wait(world, SETTLE / 2 + nextBelow(g, SECOND));
    if (runners(world, unit).length > 0)
      throw new Difference(`a unit that is ${active} elsewhere starts`);
    for (const { key } of writes) world.etcd({ op: "delete", key });
    wait(world, SETTLE);
    if (runners(world, unit).length === 0)
      throw new Difference(`a unit that was ${active} elsewhere doesn't start`);
  }
}
