import { Subscription } from "rxjs";
import { type LiveClock, LiveWorld, type Recorder } from "../../../adapters/live/index.js";
import {
  Custody,
  changesSchedule,
  DriveOutcome,
  type DriveSetting,
  type EtcdPort,
  HostSession,
  type LostHostPolicy,
  type OpenSshHost,
  StartGate,
  SystemdShadow,
  withChanges,
} from "../../../adapters/twin/fleet/index.js";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import { stopRequests } from "../../terminal/stop-requests.js";
import { DrivePrinter } from "./print.js";

/** What `orrery drive` runs. */
export interface Run {
  readonly recorder: Recorder;
  readonly clock: LiveClock;
  readonly etcd: EtcdPort;
  readonly hosts: readonly OpenSshHost[];
  readonly fleet: DriveSetting["fleet"];
  readonly apply: boolean;
  readonly limit: Micros | null;
  /** Ends the run with its reason as an error. */
  readonly signal: AbortSignal;
  readonly lostHost: LostHostPolicy;
  readonly unloadOnExit?: boolean;
  readonly json?: boolean;
}

/** A shorter lease would end before a lost connection is noticed and made again. */
const LEASE_S_MIN = 15;

/** Runs a fleetd for each host until the time limit or a signal. Resolves to the exit code. */
export function runHosts(run: Run): Promise<number> {
  const { recorder, clock, hosts, apply, limit, signal } = run;
  return new Promise((resolve) => {
    const outcome = new DriveOutcome(hosts.map(({ name }) => name));
    const printer = new DrivePrinter({ apply, json: run.json === true });
    const sessions: HostSession[] = [];
    const stops = new Subscription();
    let open = hosts.length;
    const done = (code: number): void => {
      world.stop();
      stops.unsubscribe();
      printer.summary(outcome.problems());
      resolve(code);
    };
    const fail = (error: unknown): void => {
      console.error(error instanceof Error ? printable(error.message) : String(error));
      for (const session of sessions) session.drop();
      done(2);
    };
    const world = new LiveWorld(recorder, clock, fail);
    world.started("orrery drive", new Date());
    const closed = (host: string, leavesFence: boolean): void => {
      if (leavesFence)
        console.error(`${host}: its fence could not be removed, so it stops its units`);
      if (--open > 0) return;
      try {
        recorder.end();
      } catch (error) {
        fail(error);
        return;
      }
      done(outcome.code());
    };
    let stopping = false;
    const stop = (): void => {
      if (stopping) return;
      stopping = true;
      for (const session of sessions) session.stop(run.unloadOnExit === true && apply);
    };
    stops.add(stopRequests(clock, limit).subscribe(stop));
    signal.addEventListener("abort", () => fail(signal.reason));
    const setting = settingOf(run, world, printer, outcome);
    for (const host of hosts) {
      sessions.push(
        new HostSession(host, setting, (leavesFence) => closed(host.name, leavesFence)),
      );
    }
  });
}

function settingOf(
  { hosts, etcd, fleet, apply, lostHost, clock }: Run,
  world: LiveWorld,
  printer: DrivePrinter,
  outcome: DriveOutcome,
): DriveSetting {
  const names = hosts.map(({ name }) => name);
  const custody = new Custody(
    names,
    (held) => printer.held(held),
    () => clock.now() / 1000,
  );
  const holds = lostHost !== "move";
  const leaseS = Math.max(LEASE_S_MIN, fleet.agentTtl / SECOND);
  if (apply && lostHost === "fence") {
    console.error(
      `a host that hears nothing from here for ${leaseS} s stops its units (--lost-host fence)`,
    );
  }
  return {
    world,
    fleet,
    custody,
    etcd: holds ? custody.guard(etcd) : etcd,
    gate: new StartGate(names),
    ...(apply ? { fence: lostHost === "fence" ? { leaseS } : "remove" } : {}),
    view: (host, systemd) =>
      withChanges(apply ? systemd : new SystemdShadow(systemd), (request) =>
        printer.systemd(host, request),
      ),
    asked: (host, effect) => {
      if (effect.kind !== "etcd-call" || !changesSchedule(effect.request)) return;
      if (!holds || !custody.refuses(effect.request)) printer.etcd(host, effect.request);
    },
    heard: (host, fact) => {
      outcome.note(host, fact);
      printer.fact(host, fact);
    },
  };
}
