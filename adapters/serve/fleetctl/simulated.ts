import { isEtcdReply, type Packet } from "../../../core/host/index.js";
import { MILLISECOND, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { ClientReply } from "../../../core/models/etcd/index.js";
import type { FleetHttpResponse } from "../../../core/models/fleet/index.js";
import { formatTime } from "../../../core/view/index.js";
import type { FaultPlan, Scenario } from "../../../sim/scenario/index.js";
import { Simulation } from "../../../sim/simulation/index.js";
import { type FleetTransport, Unreachable } from "../../protocols/fleet/index.js";
import { answerExtension, clockOf, isServing, UnitJournal } from "../cluster/index.js";

/** The run whose fleet is used. */
export interface SimulatedFleetOptions {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly plan: FaultPlan;
  /** Simulated time at which the command runs. */
  readonly at: Micros;
  /** Name of the host whose fleetd receives the requests. Null for the first host with one. */
  readonly host: string | null;
}

/** Simulated time between two checks for a reply. */
const STEP: Micros = 10 * MILLISECOND;

/** Timeout of a request. fleetd tries etcd a few times, for at most a second each. */
const PATIENCE: Micros = 60 * SECOND;

/** How long a command may wait after the end of the scenario. */
const GRACE: Micros = 10 * MINUTE;

/**
 * A fleet in a separate run in memory. The run advances to the requested time, and beyond it only
 * while a command waits. Rejects with `Unreachable` if no fleetd runs at that time.
 */
export async function simulatedTransport(options: SimulatedFleetOptions): Promise<FleetTransport> {
  const { seed, plan, at } = options;
  const end = Math.max(options.scenario.duration, at) + GRACE;
  const scenario: Scenario = { ...options.scenario, duration: end };
  const responses = new Map<number, FleetHttpResponse>();
  const replies = new Map<number, ClientReply>();
  const journal = new UnitJournal((host) => clockOf(simulation, host));
  const simulation: Simulation = new Simulation({
    scenario,
    seed,
    plan,
    observer: { record: (record) => journal.note(record) },
    outside: (_, packet) => {
      if (packet.kind === "fleet-response") responses.set(packet.call, packet.response);
      else if (packet.kind === "etcd-response") replies.set(packet.call, packet.reply);
    },
  });
  simulation.advance(at);
  const name = `${scenario.name} at ${formatTime(simulation.at)}`;
  const running = simulation.hosts.filter(({ fleet }) => fleet !== null);
  const chosen = running.find(
    ({ config }) => options.host === null || config.name === options.host,
  );
  if (chosen === undefined) {
    const names = running.map(({ config }) => config.name).join(", ") || "no host";
    throw new Unreachable(
      `${name}: no fleetd runs on ${options.host ?? "any host"}; one runs on ${names}`,
    );
  }
  const node = chosen.config.index;
  let calls = 0;
  /** Sends a packet and advances the run until there is a reply. */
  const ask = <Answer>(host: number, packet: Packet, answer: () => Answer | undefined): Answer => {
    simulation.intervene({ kind: "packet", host, packet });
    const last = simulation.at + PATIENCE;
    for (let more = true; ; more = simulation.advance(simulation.at + STEP)) {
      const heard = answer();
      if (heard !== undefined) return heard;
      if (!more || simulation.at >= last) {
        throw new Unreachable(`${name}: no reply by ${formatTime(simulation.at)}`);
      }
    }
  };
  return {
    name,
    exchange: async (request) => {
      const beside = answerExtension(simulation.hosts, journal, request);
      if (beside !== null) return beside;
      const call = ++calls;
      return ask(node, { kind: "fleet-request", call, request }, () => responses.get(call));
    },
    etcd: async (request) => {
      const member = simulation.hosts.find(isServing);
      if (member === undefined) throw new Unreachable(`${name}: no etcd member runs`);
      const call = ++calls;
      const packet = { kind: "etcd-request", call, request } as const;
      const reply = ask(member.config.index, packet, () => replies.get(call));
      if (isEtcdReply(reply)) return reply;
      throw new Unreachable(`${name}: the reply of etcd is not one of the v2 API`);
    },
    sleep: async (ms) => {
      if (simulation.advance(simulation.at + ms * MILLISECOND)) return;
      throw new Unreachable(`${scenario.name} ends at ${formatTime(simulation.at)}`);
    },
    close: () => {},
  };
}
