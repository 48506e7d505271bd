import {
  type DiscoveredPeer,
  type DiscoveryEffect,
  type DiscoveryReply,
  type DiscoveryRequest,
  type DiscoveryStimulus,
  discoveryClient,
} from "../discovery/index.js";
import {
  type ClientReply,
  DEFAULT_CLUSTER_TOKEN,
  type EtcdConfig,
  type EtcdEffect,
  type EtcdFact,
  type EtcdStimulus,
  etcd,
  type InitialMember,
  type Member,
  memberIdOf,
  membersOf,
  peerUrlsOf,
  raftIdOf,
  reconfigureEtcd,
} from "../etcd/index.js";
import { type Micros, type NodeIndex, SECOND, unreachable, without } from "../kernel/index.js";
import { armTimer, type HostStep, rejectSettings } from "./context.js";
import { fileOf, readConfigFile } from "./etcd-config-file.js";
import { CONTAINED_PID, notifyReady } from "./etcd-container.js";
import { nodeAt } from "./etcd-image.js";
import {
  listenRefusal,
  noteNotListening,
  openListeners,
  peerPacket,
  refusesPeer,
  v2Refusal,
} from "./etcd-listeners.js";
import { etcdConfigOf } from "./etcd-setup.js";
import { withReplyBugs, withRequestBugs } from "./etcdbugs.js";
import { etcdAnswered, etcdClosed } from "./etcdlink.js";
import { memberSettings, withFlags } from "./etcdsettings.js";
import { isEtcdHung } from "./hang.js";
import { MemberOutput } from "./member-output.js";
import { type Packet, packetBytes } from "./packet.js";
import { planted } from "./planted-bugs.js";
import { noteEtcd } from "./stand-ins.js";
import type { Daemon, EtcdProcess, HostState } from "./state.js";
import { failsHandshake } from "./trouble.js";
import { failOnDisk, failOnPort } from "./trouble-etcd.js";

/**
 * Starts the etcd process of a host. It finds its cluster through its data directory or its
 * environment (a discovery token, or a list of new or existing members), then runs a member or a
 * proxy.
 */
export function startEtcd(step: HostStep, daemon: Daemon, argv: readonly string[]): void {
  const { host } = step;
  const { pid } = daemon;
  const environment = acceptSettings(step, daemon, argv);
  if (environment === null) return;
  delete host.rejectedSettings;
  if (failOnPort(step, daemon, environment)) return;
  if (!isProxy(environment) && failOnDisk(step, daemon)) return;
  if (host.member?.disk.damaged) {
    const message = "failed to read WAL, cannot be repaired: wal: crc mismatch";
    step.out.facts.push({ kind: "host.data-damaged", unit: daemon.unit, program: "etcd", message });
    step.inbox.push({ to: "exit", pid, code: 1 });
    return;
  }
  host.etcd = {
    pid,
    environment,
    discovery: null,
    discoveryWatch: null,
    joining: false,
    serving: false,
    proxyFor: null,
    peers: new Map(),
  };
  const initial = parseInitialCluster(environment.ETCD_INITIAL_CLUSTER ?? "");
  openListeners(host, daemon, argv, self(host).peerUrls);
  // A member without peers needs no port for them.
  if (initial.length > 1 && !isProxy(environment)) noteNotListening(step);
  if (host.member !== null) {
    applySettings(step);
    runMember(step);
  } else if ((environment.ETCD_DISCOVERY ?? "") !== "") {
    discover(step, environment.ETCD_DISCOVERY ?? "", isProxy(environment));
  } else if (isProxy(environment)) {
    runProxy(step, initial);
  } else if (isJoining(environment) || (mayHaveBeenMember(host) && initial.length > 1)) {
    askForMembers(step);
  } else {
    bootstrapStatic(step, environment);
  }
}

/** Returns the settings of a process that starts. Null if it rejects them, or if they are unknown. */
function acceptSettings(
  step: HostStep,
  daemon: Daemon,
  argv: readonly string[],
): Environment | null {
  const { host } = step;
  let given: Environment | string = withFlags(daemon.environment, argv);
  const path = given.ETCD_CONFIG_FILE;
  if (path) {
    const text = daemon.pid === CONTAINED_PID ? host.etcdContainer?.configFile : fileOf(host, path);
    // A program that is not modelled may write the file.
    if (text === undefined) return runStandIn(step, daemon);
    given = readConfigFile(path, text);
  }
  if (typeof given === "string") {
    rejectSettings(step, daemon, given);
    return null;
  }
  const environment = { ...given, ...host.etcdSetup?.flags };
  const read = memberSettings(environment, etcdConfigOf(host));
  const refusal = read.ok ? listenRefusal(environment, argv) : read.error;
  if (refusal !== null) {
    rejectSettings(step, daemon, refusal);
    return null;
  }
  // There is no DNS. A member with data doesn't ask it.
  const asksDns = host.member === null && (environment.ETCD_DISCOVERY_SRV ?? "") !== "";
  return asksDns ? runStandIn(step, daemon) : environment;
}

function runStandIn(step: HostStep, { pid, unit }: Daemon): null {
  noteEtcd(step, unit);
  notifyReady(step, pid);
  return null;
}

/** etcd always asks whether it was a member before. In a host's first boot it was not, unless an operator was there. */
const mayHaveBeenMember = ({ boots, etcdSetup }: HostState): boolean =>
  boots > 1 || etcdSetup !== undefined;

const isJoining = (environment: Environment): boolean =>
  environment.ETCD_INITIAL_CLUSTER_STATE === "existing";

type Environment = EtcdProcess["environment"];

/** Gives the settings of this process to a member that an earlier process has created. */
function applySettings(step: HostStep): void {
  const { member } = step.host;
  if (member === null || member.run !== null) return;
  const { clusterState, initialCluster, clusterToken, existing } = member.config;
  const cluster = { clusterState, initialCluster, ...(existing === null ? {} : { existing }) };
  const config = memberConfig(step, cluster, clusterToken);
  if (config === null) return;
  const changed = reconfigureEtcd(member, config);
  if (JSON.stringify(changed.config) !== JSON.stringify(member.config)) step.host.member = changed;
}

/** Ends the process. Data that it has written stays in the host's page cache. */
export function stopEtcd(step: HostStep): void {
  const { host } = step;
  if (host.etcd === null) return;
  if (host.etcd.serving) {
    stepMember(step, { kind: "crash", surviving: Number.MAX_SAFE_INTEGER });
  }
  host.etcd = null;
  for (const client of host.clients.values()) {
    if (client.node === host.config.index) continue;
    answerRemote(step, client.node, client.call, { ok: false, unreachable: "closed" });
  }
  host.clients.clear();
  armTimer(step, "host", { kind: "cancel-timer", timer: JOIN_TIMER });
  etcdClosed(step);
}

export function stepMember(step: HostStep, stimulus: EtcdStimulus): void {
  const { host } = step;
  if (host.member === null || host.etcd === null || !host.etcd.serving) return;
  if (stimulus.kind === "client-request") {
    const refusal = v2Refusal(step, stimulus.request);
    if (refusal !== null) {
      answerClient(step, stimulus.id, refusal, true);
      return;
    }
  }
  const output = new MemberOutput();
  etcd.step(host.member, stimulus, step.now - (host.slept ?? 0), output);
  passOn(step, output);
}

/** Completes a sync of the member's disk. If it has failed, the writes that were not yet synced are lost. */
export function syncMember(step: HostStep, synced: EtcdStimulus & { kind: "disk-synced" }): void {
  const { etcd, daemons, troubles } = step.host;
  const daemon =
    troubles !== undefined && etcd?.serving === true ? daemons.get(etcd.pid) : undefined;
  const hasFailed = daemon !== undefined && failOnDisk(step, daemon);
  stepMember(step, hasFailed ? { kind: "crash", surviving: 0 } : synced);
}

/** Passes the output of the member's step on to the other machines of the host, and to the world. */
export function passOn(step: HostStep, { facts, first, rest }: MemberOutput): void {
  for (let i = 0; i < facts.length; i++) noteFact(step, facts[i] as EtcdFact);
  if (first !== null) performMember(step, first);
  if (rest === null) return;
  for (let i = 0; i < rest.length; i++) performMember(step, rest[i] as EtcdEffect);
}

/** Delivers a message from another member. */
export function receivePeer(
  step: HostStep,
  from: NodeIndex,
  packet: Packet & { kind: "peer" },
): void {
  if (refusesPeer(step.host, packet)) return;
  noteRemovedPeer(step.host, from, packet.from);
  stepMember(step, { kind: "peer-message", from: packet.from, message: packet.message });
}

/** Delivers a request from another host or an operator to the local member. */
export function receiveClient(
  step: HostStep,
  from: NodeIndex,
  packet: Packet & { kind: "etcd-request" | "etcd-cancel" | "etcd-message" | "etcd-flow" },
): void {
  const { host } = step;
  if (packet.kind !== "etcd-request") {
    for (const [id, client] of host.clients) {
      if (client.node !== from || client.call !== packet.call) continue;
      if (packet.kind === "etcd-message") {
        stepMember(step, { kind: "client-message", id, message: packet.message });
        return;
      }
      if (packet.kind === "etcd-flow") {
        stepMember(step, { kind: "client-flow", id, blocked: packet.blocked });
        return;
      }
      host.clients.delete(id);
      stepMember(step, { kind: "client-cancel", id });
      return;
    }
    return;
  }
  if (isEtcdHung(host)) return;
  if (host.etcd === null || !host.etcd.serving || failsHandshake(step, "server")) {
    answerRemote(step, from, packet.call, { ok: false, unreachable: "refused" });
    return;
  }
  const id = host.nextCall++;
  host.clients.set(id, { node: from, call: packet.call });
  const request = withRequestBugs(host.config.etcd.bugs, packet.request);
  const { token, requireLeader } = packet;
  stepMember(step, { kind: "client-request", id, from: "", request, token, requireLeader });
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

export function stepDiscovery(step: HostStep, stimulus: DiscoveryStimulus): void {
  const discovery = step.host.etcd?.discovery ?? null;
  if (discovery === null) return;
  const effects: DiscoveryEffect[] = [];
  discoveryClient.step(discovery, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) performDiscovery(step, effect);
}

export function discoveryAnswered(step: HostStep, id: number, reply: DiscoveryReply): void {
  armTimer(step, "host", { kind: "cancel-timer", timer: `discovery:${id}` });
  const { etcd } = step.host;
  if (etcd?.discoveryWatch?.id === id) etcd.discoveryWatch = null;
  stepDiscovery(step, { kind: "discovery-reply", id, reply });
}

/**
 * Handles a discovery request without a reply. A call with a timeout fails. A watch is sent again,
 * as TCP would retransmit it.
 */
export function discoverySilent(step: HostStep, id: number): void {
  const watch = step.host.etcd?.discoveryWatch ?? null;
  if (watch?.id === id) sendDiscovery(step, id, watch.request, DISCOVERY_RESEND);
  else discoveryAnswered(step, id, { ok: false, unreachable: "timeout" });
}

/** Name of the timer after which the cluster is asked again. */
export const JOIN_TIMER = "join";

/** Also etcd's bootstrap timeout. */
const JOIN_RETRY = SECOND;

/** Packets model what TCP carries, so a lost watch request is sent again after this time. */
const DISCOVERY_RESEND = 15 * SECOND;

/** Starts discovery. A proxy only reads the member list; a new member registers itself. */
function discover(step: HostStep, url: string, observer: boolean): void {
  const { host } = step;
  if (host.etcd === null) return;
  const me = self(step.host);
  host.etcd.discovery = discoveryClient.create({
    url,
    memberId: memberIdOf(me.peerUrls, url, null),
    name: me.name,
    peerUrls: me.peerUrls,
    observer,
    ...planted(host.config),
  });
  stepDiscovery(step, { kind: "start" });
}

function performDiscovery(step: HostStep, effect: DiscoveryEffect): void {
  const { host } = step;
  switch (effect.kind) {
    case "discovery-call": {
      if (host.config.discoveryNode === null) {
        const reply = { ok: false, unreachable: "refused" } as const;
        step.inbox.push({
          to: "discovery",
          stimulus: { kind: "discovery-reply", id: effect.id, reply },
        });
        return;
      }
      const { id, request, timeout } = effect;
      if (timeout === null && host.etcd !== null) host.etcd.discoveryWatch = { id, request };
      sendDiscovery(step, id, request, timeout ?? DISCOVERY_RESEND);
      return;
    }
    case "joined":
      discovered(step, groupPeers(effect.initialCluster));
      return;
    case "failed":
      discoveryFailed(step, effect.error);
      return;
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "discovery", effect);
      return;
    default:
      unreachable(effect);
  }
}

function discovered(step: HostStep, members: readonly InitialMember[]): void {
  const { etcd } = step.host;
  if (etcd === null) return;
  const observer = etcd.discovery?.observer === true;
  etcd.discovery = null;
  if (!observer && members.length > 1) noteNotListening(step);
  if (observer) runProxy(step, members);
  else bootstrap(step, members, etcd.environment.ETCD_DISCOVERY);
}

function sendDiscovery(step: HostStep, id: number, request: DiscoveryRequest, delay: Micros): void {
  const node = step.host.config.discoveryNode;
  if (node === null) return;
  const packet = { kind: "discovery-request", id, request } as const;
  step.out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
  armTimer(step, "host", { kind: "arm-timer", timer: `discovery:${id}`, delay });
}

/**
 * Handles a failed discovery. If the cluster is full, the latecomer becomes a proxy, as with
 * `discovery-fallback=proxy`, and reads the member list once more. Any other error ends etcd.
 */
function discoveryFailed(step: HostStep, error: string): void {
  const { host } = step;
  const { etcd } = host;
  if (etcd === null) return;
  etcd.discovery = null;
  if (error === "full-cluster" && etcd.environment.ETCD_DISCOVERY_FALLBACK !== "exit") {
    discover(step, etcd.environment.ETCD_DISCOVERY ?? "", true);
    return;
  }
  step.inbox.push({ to: "exit", pid: etcd.pid, code: 1 });
}

function bootstrap(
  step: HostStep,
  initial: readonly InitialMember[],
  token: string | undefined,
): void {
  createMember(step, { clusterState: "new", initialCluster: initial }, token);
}

/** Starts as one of the members of `--initial-cluster`. */
function bootstrapStatic(step: HostStep, environment: Environment): void {
  if (step.host.etcd !== null) step.host.etcd.joining = false;
  const initial = parseInitialCluster(environment.ETCD_INITIAL_CLUSTER ?? "");
  const members = initial.length > 0 ? initial : [self(step.host)];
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
  const id = memberIdOf(self(step.host).peerUrls, token, null);
  if (!members.some((member) => member.id === id && member.clientUrls.length > 0)) {
    bootstrapStatic(step, environment);
    return;
  }
  const reason = `member ${id} has already been bootstrapped`;
  step.out.facts.push({ kind: "etcd.stopped", reason });
  step.inbox.push({ to: "exit", pid, code: 1 });
}

/** Asks the hosts of the initial cluster for their members. */
function askForMembers(step: HostStep): void {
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
  const me = self(step.host);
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
    name: self(host).name,
    seed: config.seed * 64 + config.index,
    clientUrls: [`http://${config.address}:2379`],
    ...read.settings,
    checkQuorum: config.etcd.checkQuorum,
    version: installed.version,
    ...(installed.changesVersion === true && { publishesVersion: true }),
    ...(installed.stopsWithoutHandover === true && { quirks: { stopsWithoutHandover: true } }),
    bugs: config.etcd.bugs,
    trace: config.etcd.trace ?? false,
    ...planted(config),
  };
}

/**
 * Whether the process forwards requests to members. A `readonly` proxy is modelled like any other.
 */
const isProxy = ({ ETCD_PROXY: mode }: Readonly<Record<string, string>>): boolean =>
  mode === "on" || mode === "readonly";

function runMember(step: HostStep): void {
  const { etcd } = step.host;
  if (etcd === null) return;
  etcd.serving = true;
  stepMember(step, { kind: "start" });
}

function runProxy(step: HostStep, peers: readonly InitialMember[]): void {
  const { etcd } = step.host;
  if (etcd === null) return;
  etcd.proxyFor = peers.flatMap((peer) => nodesOfUrls(step.host, peer.peerUrls));
  notifyReady(step, etcd.pid);
}

function noteFact(step: HostStep, fact: EtcdFact): void {
  const { host } = step;
  step.out.facts.push(fact);
  switch (fact.kind) {
    case "etcd.ready":
      if (host.etcd !== null) notifyReady(step, host.etcd.pid);
      return;
    case "etcd.role":
      if (fact.lead !== "" && host.locksmith !== null) {
        step.inbox.push({ to: "locksmith", stimulus: { kind: "healthy" } });
      }
      return;
    default:
      return;
  }
}

function performMember(step: HostStep, effect: EtcdEffect): void {
  const { host, out } = step;
  switch (effect.kind) {
    case "send": {
      if (host.member === null) return;
      const node = nodeOfPeer(host, effect.to);
      if (node === null) return;
      const packet = peerPacket(host, host.member.run?.id ?? lastRaftId(host), effect.message);
      out.effects.push({ kind: "send", to: node, packet, bytes: effect.sizeBytes });
      return;
    }
    case "fsync":
      out.effects.push(effect);
      return;
    case "disk-write":
      return;
    case "client-reply":
      answerClient(step, effect.id, effect.reply, effect.last);
      return;
    case "exit": {
      if (host.etcd === null) return;
      const { code, signal } = effect;
      step.inbox.push({ to: "exit", pid: host.etcd.pid, code, ...(signal && { signal }) });
      return;
    }
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "etcd", effect);
      return;
    default:
      unreachable(effect);
  }
}

function answerClient(step: HostStep, id: number, answer: ClientReply, last: boolean): void {
  const { host } = step;
  const client = host.clients.get(id);
  if (client === undefined) return;
  if (last) host.clients = without(host.clients, id);
  const reply = withReplyBugs(host.config.etcd.bugs, id, answer);
  if (reply === null) return;
  if (client.node === host.config.index) etcdAnswered(step, client.call, reply);
  else answerRemote(step, client.node, client.call, reply);
}

function answerRemote(step: HostStep, node: NodeIndex, call: number, reply: ClientReply): void {
  const packet = { kind: "etcd-response", call, reply } as const;
  step.out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
}

/** Remembers where a removed member has called from. It is not in the member list, but must be told of its removal. */
export function noteRemovedPeer({ member, etcd }: HostState, node: NodeIndex, id: number): void {
  const removed = member?.run?.removed;
  if (removed !== undefined && removed.size > 0 && removed.has(id)) etcd?.peers.set(id, node);
}

/** The raft id of a host's member, also after its process has ended; 0 if it never ran. */
export function lastRaftId({ member }: HostState): number {
  const id = member?.disk.durable.identity?.memberId;
  return id === undefined ? 0 : raftIdOf(id);
}

/** Returns the node of a peer by its raft id, or null if this host has no address of it. */
export function nodeOfPeer(host: HostState, id: number): NodeIndex | null {
  const known = host.etcd?.peers.get(id);
  if (known !== undefined) return known;
  if (host.member === null) return null;
  const node = nodesOfUrls(host, peerUrlsOf(host.member).get(id) ?? [])[0] ?? null;
  if (node !== null) host.etcd?.peers.set(id, node);
  return node;
}

function nodesOfUrls(host: HostState, urls: readonly string[]): NodeIndex[] {
  return urls.flatMap((url) => {
    const address = /^https?:\/\/([^:/]+)/.exec(url)?.[1] ?? "";
    const node = nodeAt(host.config, address);
    return node === undefined ? [] : [node];
  });
}

/** Returns this member's name and peer URLs from its environment. */
function self(host: HostState): InitialMember {
  const environment = host.etcd?.environment ?? {};
  const urls = environment.ETCD_INITIAL_ADVERTISE_PEER_URLS ?? "";
  return {
    name: environment.ETCD_NAME ?? host.config.name,
    peerUrls: urls === "" ? [`http://${host.config.address}:2380`] : urls.split(","),
  };
}

/** Parses `name=url,name=url`. Several URLs with one name belong to one member. */
function parseInitialCluster(text: string): InitialMember[] {
  const peers = text.split(",").flatMap((pair) => {
    const at = pair.indexOf("=");
    return at <= 0 ? [] : [{ name: pair.slice(0, at).trim(), peerUrl: pair.slice(at + 1).trim() }];
  });
  return groupPeers(peers);
}

function groupPeers(peers: readonly DiscoveredPeer[]): InitialMember[] {
  const urls = new Map<string, string[]>();
  for (const { name, peerUrl } of peers) urls.set(name, [...(urls.get(name) ?? []), peerUrl]);
  return [...urls].map(([name, peerUrls]) => ({ name, peerUrls }));
}
