/** Gives three real members and three simulated ones the same flags. All addresses are 127.0.0.x. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, test } from "vitest";
import { flagsOf, type Settings, simulate } from "../../core/host/testing/etcd-flags.js";
import { sampled } from "../../core/kernel/testing/sample.js";
import { freePorts, memoryFolder } from "./etcd-server.js";
import { whyNot } from "./needs.js";
import { until } from "./until.js";

const MEMBERS = [0, 1, 2];
const addressOf = (member: number) => `127.0.0.${member + 10}`;

/** One member's address, and the ports that all members share. */
interface Seat {
  readonly member: number;
  readonly address: string;
  readonly peer: number;
  readonly spare: number;
}

interface Combination {
  /** Changes to settings that work. Null leaves a setting out. */
  readonly change?: (seat: Seat) => Readonly<Record<string, string | null>>;
  readonly scheme?: "https";
  /** How many members must serve if a cluster forms. Default: all. */
  readonly serving?: number;
  /** If present, the settings are in a file, and these are the other flags. */
  readonly besideFile?: readonly string[];
}

const listen = (url: string) => ({ "listen-peer-urls": url });
const elsewhere = ({ member, peer }: Seat) => listen(`http://127.0.0.${member + 20}:${peer}`);
const V2 = { "enable-v2": "true" };

const COMBINATIONS: Readonly<Record<string, Combination>> = {
  "no v2 switch": {},
  "v2 on": { change: () => V2 },
  "v2 off": { change: () => ({ "enable-v2": "false" }) },
  "all listen at another address": { change: (seat) => ({ ...V2, ...elsewhere(seat) }) },
  "one listens at another address": {
    change: (seat) => ({ ...V2, ...(seat.member === 0 && elsewhere(seat)) }),
  },
  // If one of the two wins the election, the other never hears of it.
  "two listen at another address": {
    change: (seat) => (seat.member < 2 ? elsewhere(seat) : {}),
    serving: 2,
  },
  "all listen at another port": {
    change: ({ address, spare }) => listen(`http://${address}:${spare}`),
  },
  "the second listen URL is right": {
    change: ({ address, peer, spare }) =>
      listen(`http://${address}:${spare},http://${address}:${peer}`),
  },
  "https is advertised, but http is served": {
    scheme: "https",
    change: ({ address, peer }) => listen(`http://${address}:${peer}`),
  },
  "https with automatic certificates": {
    scheme: "https",
    change: () => ({ ...V2, "peer-auto-tls": "true" }),
  },
  "https without a certificate": { scheme: "https" },
  "no advertised client URL": { change: () => ({ "advertise-client-urls": null }) },
  "v2 on in a file": { change: () => V2, besideFile: [] },
  "v2 on beside a file": { besideFile: ["--enable-v2"] },
};

function settingsOf(one: Combination, member: number, ports: readonly number[]): Settings {
  const [client = 0, peer = 0, spare = 0] = ports;
  const address = addressOf(member);
  const peerUrl = (of: number) => `${one.scheme ?? "http"}://${addressOf(of)}:${peer}`;
  const all = {
    name: `h${member}`,
    "initial-cluster": MEMBERS.map((of) => `h${of}=${peerUrl(of)}`).join(),
    "initial-advertise-peer-urls": peerUrl(member),
    "listen-peer-urls": peerUrl(member),
    "listen-client-urls": `http://${address}:${client}`,
    "advertise-client-urls": `http://${address}:${client}`,
    "heartbeat-interval": "30",
    "election-timeout": "300",
    ...one.change?.({ member, address, peer, spare }),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null));
}

/** Returns the status of a reply, or 0 if none comes. */
async function statusOf(url: string): Promise<number> {
  try {
    const reply = await fetch(url, { signal: AbortSignal.timeout(3_000) });
    await reply.text();
    return reply.status;
  } catch {
    return 0;
  }
}

/** Twenty election timeouts. */
const NO_LEADER_MS = 6_000;

interface Outcome {
  readonly forms: boolean;
  readonly exits: boolean;
  /** Each member's HTTP status, if a cluster forms. */
  readonly v2: readonly number[];
}

async function runReal(
  one: Combination,
  ports: readonly number[],
  isExpected: boolean,
): Promise<Outcome> {
  const folder = mkdtempSync(join(memoryFolder(), "orrery-etcd-"));
  const children = MEMBERS.map((member) => {
    const { argv, file } = flagsOf(
      settingsOf(one, member, ports),
      `${member}.yaml`,
      one.besideFile,
    );
    writeFileSync(join(folder, `${member}.yaml`), file);
    return spawn("etcd", argv, { cwd: folder, env: { PATH: process.env.PATH }, stdio: "ignore" });
  });
  const closed = children.map((child) => once(child, "close"));
  const ask = (path: string) =>
    Promise.all(
      MEMBERS.map((member) => statusOf(`http://${addressOf(member)}:${ports[0]}${path}`)),
    );
  const isFormed = async () =>
    (await ask("/health")).filter((status) => status === 200).length >=
    (one.serving ?? MEMBERS.length);
  try {
    // The model's answer only decides how long to wait, so that a slow machine fails no test.
    if (isExpected) await until(3, "a leader", isFormed);
    else await sleep(NO_LEADER_MS);
    const forms = isExpected || (await ask("/health")).includes(200);
    const exits = children.every((child) => child.exitCode !== null);
    const replies = forms ? (await ask("/v2/keys/")).filter((status) => status !== 0) : [];
    return { forms, exits, v2: replies.slice(0, one.serving) };
  } finally {
    for (const child of children) child.kill("SIGKILL");
    await Promise.allSettled(closed);
    rmSync(folder, { recursive: true, force: true });
  }
}

describe.skipIf(whyNot("etcd") !== null)("a real etcd and the model", () => {
  const modelled = new Map<string, { ports: readonly number[]; outcome: Outcome }>();

  // A simulation blocks this process, so none may run while a request waits for its reply.
  beforeAll(async () => {
    for (const [name, one] of Object.entries(COMBINATIONS)) {
      const ports = await freePorts(3);
      const settings = MEMBERS.map((member) => settingsOf(one, member, ports));
      const { forms, exits, v2 } = simulate(settings, { addressOf, besideFile: one.besideFile });
      modelled.set(name, { ports, outcome: { forms, exits, v2: v2.slice(0, one.serving) } });
    }
  });

  test.concurrent.each(sampled(Object.entries(COMBINATIONS)))(
    "agree on the cluster and on v2 with: %s",
    { timeout: 50_000 },
    async (name, one) => {
      const { ports = [], outcome } = modelled.get(name) ?? {};
      expect(await runReal(one, ports, outcome?.forms === true)).toEqual(outcome);
    },
  );
});
