/**
 * Makes a process a member or a proxy. While `etcd.joining`, the host has no member and the join timer is armed, because its question
 * may be lost. Every peer may answer, so `joining` ends before the member is created, and later answers are ignored.
 */

import { type NodeIndex, SECOND } from "../kernel/index.js";
import {
  DEFAULT_CLUSTER_TOKEN,
  type EtcdConfig,
  etcd,
  type InitialMember,
  type Member,
  memberIdOf,
  membersOf,
  reconfigureEtcd,
} from "../models/etcd/index.js";
import { armTimer, type HostStep } from "./context.js";
import { notifyReady } from "./etcd-container.js";
import { noteNotListening } from "./etcd-listeners.js";
import { stepMember } from "./etcd-member.js";
import { nodesOfUrls, ownMember, parseInitialCluster } from "./etcd-peers.js";
import { etcdConfigOf } from "./etcd-setup.js";
import { memberSettings } from "./etcdsettings.js";
import { type Packet, packetBytes } from "./packet.js";
import type { EtcdProcess } from "./state.js";

export const isJoining = (environment: Environment): boolean =>
  environment.ETCD_INITIAL_CLUSTER_STATE === "existing";

export type Environment = EtcdProcess["environment"];

/** Gives the settings of this process to a member that an earlier process has created. */
export function applySettings(step: HostStep): void {
  const { member } = step.host;
  if (member === null || member.run !== null) return;
  const { clusterState, initialCluster, clusterToken, existing } = member.config;
  const cluster = { clusterState, initialCluster, ...(existing === null ? {} : { existing }) };
  const config = memberConfig(step, cluster, clusterToken);
  if (config === null) return;
  const changed = reconfigureEtcd(member, config);
  if (JSON.stringify(changed.config) !== JSON.stringify(member.config)) step.host.member = changed;
}

/** Sends the member list of this host's cluster to a member that wants to join. */
export function sendMembers(step: HostStep, to: NodeIndex): void {
  const { host } = step;
  const run = host.member?.run ?? null;
  if (host.member === null || run === null || noteNotListening(step)) return;
  const packet = {
    kind: "members-response",
    clusterId: run.clusterId,
    members: membersOf(host.member),
  } as const;
  step.out.effects.push({ kind: "send", to, packet, bytes: packetBytes(packet) });
}

/** Handles the lack of a useful member list. A joining member asks again; a founding member starts. */
export function joinAgain(step: HostStep): void {
  const { etcd } = step.host;
  if (etcd?.joining !== true) return;
  if (isJoining(etcd.environment)) askForMembers(step);
  else bootstrapStatic(step, etcd.environment);
}

/** Name of the timer after which the cluster is asked again. */
export const JOIN_TIMER = "join";

/** Also etcd's bootstrap timeout. */
const JOIN_RETRY = SECOND;

export function bootstrap(
  step: HostStep,
  initial: readonly InitialMember[],
  token: string | undefined,
): void {
  createMember(step, { clusterState: "new", initialCluster: initial }, token);
}

/** Starts as one of the members of `--initial-cluster`. */
export function bootstrapStatic(step: HostStep, environment: Environment): void {
  if (step.host.etcd !== null) step.host.etcd.joining = false;
  const initial = parseInitialCluster(environment.ETCD_INITIAL_CLUSTER ?? "");
  const members = initial.length > 0 ? initial : [ownMember(step.host)];
  bootstrap(step, members, environment.ETCD_INITIAL_CLUSTER_TOKEN);
}

/**
 * Starts a founding member, unless the cluster knows that it has run before: without its log it would break its promises
 * (etcdserver/cluster_util.go, isMemberBootstrapped).
 */
function bootstrapOnce(step: HostStep, process: EtcdProcess, members: readonly Member[]): void {
  const { environment, pid } = process;
  armTimer(step, "host", { kind: "cancel-timer", timer: JOIN_TIMER });
  const token = environment.ETCD_INITIAL_CLUSTER_TOKEN || DEFAULT_CLUSTER_TOKEN;
  const id = memberIdOf(ownMember(step.host).peerUrls, token, null);
  if (!members.some((member) => member.id === id && member.clientUrls.length > 0)) {
    bootstrapStatic(step, environment);
    return;
  }
  const reason = `member ${id} has already been bootstrapped`;
  step.out.facts.push({ kind: "etcd.stopped", reason });
  step.inbox.push({ to: "exit", pid, code: 1 });
}

/** Asks the hosts of the initial cluster for their members. */
export function askForMembers(step: HostStep): void {
  const { host, out } = step;
  const { etcd, config } = host;
  if (etcd === null) return;
  const peers = parseInitialCluster(etcd.environment.ETCD_INITIAL_CLUSTER ?? "");
  const nodes = peers.flatMap((peer) => nodesOfUrls(step.host, peer.peerUrls));
  const others = nodes.filter((node) => node !== config.index);
  etcd.joining = true;
  const packet = { kind: "members-request" } as const;
  for (const node of others) {
    out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
  }
  armTimer(step, "host", { kind: "arm-timer", timer: JOIN_TIMER, delay: JOIN_RETRY });
}

/** Handles the member list of the cluster, and starts the member if the list contains it. */
export function joinCluster(step: HostStep, answer: Packet & { kind: "members-response" }): void {
  const process = step.host.etcd;
  if (process === null || !process.joining) return;
  const { members, clusterId } = answer;
  if (!isJoining(process.environment)) {
    bootstrapOnce(step, process, members);
    return;
  }
  const me = ownMember(step.host);
  const mine = members.find((member) => member.peerUrls.some((url) => me.peerUrls.includes(url)));
  if (mine === undefined) return;
  process.joining = false;
  armTimer(step, "host", { kind: "cancel-timer", timer: JOIN_TIMER });
  const initialCluster = members.map((member) => ({
    name: member.id === mine.id ? me.name : member.name,
    peerUrls: member.peerUrls,
  }));
  createMember(
    step,
    {
      clusterState: "existing",
      initialCluster,
      existing: {
        memberId: mine.id,
        clusterId,
        members: members.map(({ id, peerUrls }) => ({ id, peerUrls })),
      },
    },
    undefined,
  );
}

/** The part of a member's configuration that says which cluster it belongs to. */
type Cluster = Pick<EtcdConfig, "clusterState" | "initialCluster"> &
  Pick<Partial<EtcdConfig>, "existing">;

function createMember(step: HostStep, cluster: Cluster, token: string | undefined): void {
  const config = memberConfig(step, cluster, token);
  if (config === null) return;
  step.host.member = etcd.create(config);
  runMember(step);
}

/**
 * Returns the configuration of this host's member, or null if etcd does not run or rejects its
 * settings.
 */
function memberConfig(
  { host }: HostStep,
  cluster: Cluster,
  token: string | undefined,
): EtcdConfig | null {
  const { config } = host;
  if (host.etcd === null) return null;
  const installed = etcdConfigOf(host);
  const read = memberSettings(host.etcd.environment, installed);
  if (!read.ok) return null;
  return {
    ...cluster,
    ...(token === undefined || token === "" ? {} : { clusterToken: token }),
    name: ownMember(host).name,
    seed: config.seed * 64 + config.index,
    clientUrls: [`http://${config.address}:2379`],
    ...read.settings,
    checkQuorum: config.etcd.checkQuorum,
    version: installed.version,
    ...(installed.changesVersion === true && { publishesVersion: true }),
    ...(installed.stopsWithoutHandover === true && { quirks: { stopsWithoutHandover: true } }),
    bugs: config.etcd.bugs,
    trace: config.etcd.trace ?? false,
  };
}

export function runMember(step: HostStep): void {
  const { etcd } = step.host;
  if (etcd === null) return;
  etcd.serving = true;
  stepMember(step, { kind: "start" });
}

export function runProxy(step: HostStep, peers: readonly InitialMember[]): void {
  const { etcd } = step.host;
  if (etcd === null) return;
  etcd.proxyFor = peers.flatMap((peer) => nodesOfUrls(step.host, peer.peerUrls));
  notifyReady(step, etcd.pid);
}
