import { expect, test } from "vitest";
import { recordDeliveries } from "../../property-tests/checks/hosts-again.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { hashState } from "../kernel/index.js";
import { receiveAlone, syncAlone } from "./alone.js";
import { createHost } from "./create.js";
import type { HostEffect, HostFact } from "./events.js";
import { completeStep, stepFully } from "./host.js";
import type { MemberOutput } from "./member-output.js";
import { stepQuietly } from "./quiet.js";

const members = [0, 1, 2].map((i) => `core-${i + 1}=http://10.0.0.${i + 10}:2380`).join(",");
const scenario = scenarioOf(`orrery: 1
name: quiet
duration: 50s
etcd: { snapshot_count: 20 }
hosts:
  - group: core
    count: 3
    os: {version: 1000.0.0}
    boot: 1s..2s
    disk: {fsync: 1ms..50ms}
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: ${members}
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - {name: etcd2.service, command: start}
          - {name: fleet.service, command: start}
faults:
  budget:
    from: 10s
    until: 45s
    keep: nothing
    hosts_at_once: 2
    crash: { count: 2..4, for: 1s..3s, lose_unsynced: 50% }
    partition: { count: 2..4, for: 1s..9s, one_way: 50% }
`);

const output = () => ({ facts: [] as HostFact[], effects: [] as HostEffect[] });

/** Steps the member alone as the simulator does. False for events that are not for the member. */
function stepAlone(...[host, stimulus, now, out]: Parameters<typeof stepQuietly>): boolean {
  let member: MemberOutput;
  if (stimulus.kind === "disk-synced") member = syncAlone(host, stimulus.token, now);
  else if (stimulus.kind === "packet" && stimulus.packet.kind === "peer") {
    member = receiveAlone(host, stimulus.packet.from, stimulus.packet.message, now);
  } else return false;
  const { effects, facts } = output();
  completeStep(host, member, now, { effects, facts });
  if (member.isPlain) {
    const others = [...facts, ...effects].filter(({ kind }) => kind !== "send" && kind !== "fsync");
    if (others.length > 0) expect(others).toEqual([]);
  }
  for (const fact of facts) out.facts.push(fact);
  for (const effect of effects) out.effects.push(effect);
  return true;
}

test.each([
  ["quiet steps (a heartbeat answered while a write is pending)", stepQuietly],
  ["steps of the member alone (a reply to a client in a plain output)", stepAlone],
])("%s have the result of full ones", (_, stepShortly) => {
  const seed = 1;
  const plan = drawFaultPlan(scenario, seed);
  const { deliveries, states } = recordDeliveries(scenario, seed, plan);
  const hosts = states.map(({ config }) => createHost(config));
  const twins = states.map(({ config }) => createHost(config));
  let quiet = 0;
  for (const { node, stimulus, now } of deliveries) {
    const [host, twin] = [hosts[node], twins[node]];
    if (host === undefined || twin === undefined) throw new Error(`no host ${node}`);
    const [usual, short] = [output(), output()];
    stepFully(host, stimulus, now, usual);
    if (stepShortly(twin, stimulus, now, short)) {
      quiet++;
      if (JSON.stringify(short) !== JSON.stringify(usual)) expect(short).toEqual(usual);
    } else stepFully(twin, stimulus, now, short);
  }
  expect(twins.map(hashState)).toEqual(hosts.map(hashState));
  // The simulator's own hosts took every fast path, also the one for members that are known to be idle.
  expect(states.map(hashState)).toEqual(hosts.map(hashState));
  expect(quiet).toBeGreaterThan(deliveries.length / 4);
});
