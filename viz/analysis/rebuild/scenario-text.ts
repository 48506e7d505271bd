import { Document, isMap, isScalar, visit } from "yaml";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { type Fields, printable } from "../../../core/view/index.js";
import type { Disturbance } from "./disturbances.js";
import { type Incident, slackOf } from "./incident.js";

const UNIT = "etcd2.service";

/** Disturbances for which a variant is written that lacks them: the last ones. */
const WITHOUT_MAX = 6;

/** The share of lost packets, which logs do not show. */
const LOSS = "60%";

/** In seconds, to the millisecond. */
const time = (micros: Micros): string => `${Math.max(1, Math.round(micros / 1_000)) / 1_000}s`;

/** Names of scenarios have only small letters, digits and hyphens. */
function namesOf(members: readonly string[]): ReadonlyMap<string, string> {
  const plain = members.map((host) =>
    host
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, "-")
      .slice(0, 50)
      .replace(/^-|-$/g, ""),
  );
  const areGood =
    new Set(plain).size === plain.length && plain.every((name) => /^(?!extra-)[a-z]/.test(name));
  return new Map(members.map((host, i) => [host, areGood ? (plain[i] ?? "") : `member-${i + 1}`]));
}

function cluster(names: readonly string[]): Fields {
  const address = (i: number) => `10.0.0.${i + 1}`;
  const config = `#cloud-config
coreos:
  etcd2:
    initial-cluster: ${names.map((name, i) => `${name}=http://${address(i)}:2380`).join(",")}
    initial-advertise-peer-urls: http://$private_ipv4:2380
  update: { reboot-strategy: "off" }
  units:
    - name: ${UNIT}
      command: start
      drop-ins:
        - { name: restart.conf, content: "[Service]\\nRestartSec=100ms\\nStartLimitInterval=0\\nTimeoutStopSec=500ms" }
`;
  const hosts = names.map((name, i) => ({
    name,
    address: address(i),
    os: { version: "1.0.0" },
    boot: "1s",
  }));
  return { hosts, cloud_config: { "*": config } };
}

/** The same disturbances, if each orderly stop waited until all other members are back. */
function gated({ disturbances, electionTimeout }: Incident): Disturbance[] {
  const all = disturbances.filter(({ kind }) => kind !== "stop");
  for (const stop of disturbances.filter(({ kind }) => kind === "stop")) {
    let { from } = stop;
    for (const other of all.toSorted((a, b) => a.from - b.from)) {
      const healthy = (other.to ?? Number.POSITIVE_INFINITY) + 2 * electionTimeout;
      if (other.from <= from && from < healthy) from = healthy;
    }
    if (Number.isFinite(from))
      all.push({ ...stop, from, to: stop.to === null ? null : stop.to + from - stop.from });
  }
  return all.sort((a, b) => a.from - b.from);
}

/** Writes an incident as a scenario file, with a variant for each change that might have prevented it. */
export function scenarioText(incident: Incident): string {
  const { window, electionTimeout, disturbances, lasted, members } = incident;
  const names = namesOf(members);
  const named = (hosts: readonly string[]) => hosts.map((host) => names.get(host) ?? host);
  // The cluster forms, and the leader of the real one takes over.
  const formed = 10 * Math.max(SECOND, Math.ceil(electionTimeout / SECOND) * SECOND);
  const at = (real: Micros) => time(real - window.from + formed);

  const events = (all: readonly Disturbance[]): Fields => {
    const actions = incident.leaders.map(({ at: real, host }) => ({
      real,
      action: { do: "move-leader", to: names.get(host) } as Fields,
    }));
    const plan: Fields[] = [];
    for (const { kind, hosts: real, from, to, delay = 0 } of all.filter(
      (one) => one.from < window.to,
    )) {
      const hosts = named(real);
      const until = Math.min(to ?? window.to, window.to);
      const when = { at: at(from), for: time(until - from) };
      const others = named(members).filter((name) => !hosts.includes(name));
      const systemctl = (verb: string) => ({ do: "systemctl", verb, unit: UNIT, hosts });
      if (kind === "stop") actions.push({ real: from, action: systemctl("stop") });
      if (kind === "stop" && until < window.to)
        actions.push({ real: until, action: systemctl("start") });
      const faults: Readonly<Record<Disturbance["kind"], readonly Fields[]>> = {
        stop: [],
        kill: hosts.map((host) => ({ kind: "kill-process", host, unit: UNIT })),
        pause: hosts.map((host) => ({ kind: "pause", host })),
        "slow-disk": hosts.map((host) => ({ kind: "slow-disk", host, delay: time(delay) })),
        isolate: (others.length === 0 ? hosts : [hosts]).map((isolate) => ({
          kind: "partition",
          isolate,
        })),
        cut: [{ kind: "partition", between: [hosts.slice(0, 1), hosts.slice(1)] }],
        deafen: [{ kind: "partition", between: [others, hosts], one_way: true }],
        loss: [{ kind: "link", isolate: hosts, loss: LOSS }],
      };
      plan.push(...faults[kind].map((fault) => ({ ...when, ...fault })));
    }
    const timeline = actions
      .sort((a, b) => a.real - b.real)
      .map(({ real, action }) => ({ at: at(real), ...action }));
    // In a variant, null removes what the scenario has.
    return {
      timeline: timeline.length > 0 ? timeline : null,
      faults: plan.length > 0 ? { plan } : null,
    };
  };

  // An election after an earlier fault is not this outage.
  const watched = Math.max(window.from - electionTimeout / 2, incident.from - 2 * electionTimeout);
  const during = `${at(watched)}..${at(window.to)}`;
  const variant = (about: string, changes: Fields) => ({
    about: printable(about),
    ...changes,
    expect: [{ outage: `..${time(SECOND)}`, during }],
  });
  const variants: Record<string, Fields> = {};
  if (!incident.hasPreVote)
    variants["pre-vote"] = variant("with --pre-vote", { etcd: { pre_vote: true } });
  if (members.length < 5) {
    const extra = Array.from({ length: 5 - members.length }, (_, i) => `extra-${i + 1}`);
    variants["five-members"] = variant("with five members", cluster([...names.values(), ...extra]));
  }
  const waiting = gated(incident);
  if (
    waiting.length < disturbances.length ||
    waiting.some((one, i) => one.from !== disturbances[i]?.from)
  ) {
    const about = "with a lock that lets a member stop or reboot only while all others are healthy";
    variants.lock = variant(about, events(waiting));
  }
  // Without its only fault, nothing happens to a cluster.
  for (const [i, one] of (disturbances.length > 1
    ? disturbances.slice(-WITHOUT_MAX)
    : []
  ).entries())
    variants[`without-${i + 1}`] = variant(
      `without ${one.words}`,
      events(disturbances.filter((other) => other !== one)),
    );

  const slack = slackOf(incident);
  const isLossy = disturbances.some(({ kind }) => kind === "loss");
  const document = new Document(
    {
      orrery: 1,
      name: "rebuilt",
      about: `Rebuilt from real logs: ${printable(incident.sentence)}.`,
      assumptions: [
        "The network is fast and loses nothing, apart from the faults.",
        ...incident.assumptions,
        ...(isLossy ? [`${LOSS} of the packets are lost.`] : []),
      ].map(printable),
      duration: at(window.to),
      etcd: {
        version: incident.version,
        pre_vote: incident.hasPreVote,
        heartbeat: time(incident.heartbeat),
        election: time(electionTimeout),
      },
      ...cluster([...names.values()]),
      probe: { every: "250ms" },
      ...Object.fromEntries(
        Object.entries(events(disturbances)).filter(([, part]) => part !== null),
      ),
      expect: [
        { outage: `${time(Math.max(SECOND, lasted - slack))}..${time(lasted + slack)}`, during },
      ],
      variants,
    },
    { aliasDuplicateObjects: false },
  );
  // One line for each host, action and fault.
  visit(document, {
    Seq: (_, list) => {
      for (const item of list.items) if (isMap(item)) item.flow = true;
    },
    Pair: (_, { key, value }) => {
      if (isScalar(key) && /^(?:etcd|probe)$/.test(String(key.value)) && isMap(value))
        value.flow = true;
    },
  });
  return document.toString({ lineWidth: 140, blockQuote: "literal" });
}
