import { armTimer, type HostStep, rejectSettings } from "./context.js";
import {
  applySettings,
  askForMembers,
  bootstrapStatic,
  type Environment,
  isJoining,
  JOIN_TIMER,
  runMember,
  runProxy,
} from "./etcd-bootstrap.js";
import { fileOf, readConfigFile } from "./etcd-config-file.js";
import { CONTAINED_PID, notifyReady } from "./etcd-container.js";
import { discover } from "./etcd-discovery.js";
import { listenRefusal, noteNotListening, openListeners } from "./etcd-listeners.js";
import { answerRemote, stepMember } from "./etcd-member.js";
import { ownMember, parseInitialCluster } from "./etcd-peers.js";
import { etcdConfigOf } from "./etcd-setup.js";
import { etcdClosed } from "./etcdlink.js";
import { memberSettings, withFlags } from "./etcdsettings.js";
import { noteEtcd } from "./stand-ins.js";
import type { Daemon, HostState } from "./state.js";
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
  openListeners(host, daemon, argv, ownMember(host).peerUrls);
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

/**
 * Whether the process forwards requests to members. A `readonly` proxy is modelled like any other.
 */
const isProxy = ({ ETCD_PROXY: mode }: Readonly<Record<string, string>>): boolean =>
  mode === "on" || mode === "readonly";
