import type { Duplex } from "node:stream";
import { EtcdV2Client } from "../../../adapters/clients/etcd/index.js";
import type { SshTunnel } from "../../../adapters/clients/ssh/index.js";
import {
  etcdTransport,
  type FleetEndpoint,
  type FleetTransport,
  httpTransport,
  readFleetEndpoint,
  Unreachable,
} from "../../../adapters/protocols/fleet/index.js";
import { simulatedTransport } from "../../../adapters/serve/fleetctl/index.js";
import { MILLISECOND } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { readCountFlag, readDurationFlag, readEndpoints, refuse } from "../../flags/live.js";
import { refusePrograms } from "../../flags/program.js";
import { choosePlan, openScenario } from "../../flags/scenario.js";
import { type FleetFlags, given, keyPrefix, readFleetTls, readSeconds } from "./flags.js";
import { openTunnel } from "./ssh.js";

/** fleetctl's default. */
const ENDPOINT = "unix:///var/run/fleet.sock";

/** Connects to the fleet that the flags select. @throws FlagError, Unreachable */
export async function openFleet(
  flags: FleetFlags,
  warn: (line: string) => void,
): Promise<FleetTransport> {
  const transport =
    flags.scenario === undefined
      ? await openReal(flags, warn)
      : await openSimulated(flags.scenario, flags);
  return flags.debug === true ? debugged(transport, warn) : transport;
}

async function openReal(flags: FleetFlags, warn: (line: string) => void): Promise<FleetTransport> {
  for (const name of ["at", "seed", "host"] as const) {
    if (flags[name] === undefined) continue;
    refuse("E_FLAG", `--${name}`, "no --scenario", "--scenario FILE as well", "Add --scenario");
  }
  const driver = (given(flags, "driver") ?? "API").toLowerCase();
  if (driver !== "api" && driver !== "etcd") {
    refuse("E_FLAG", "--driver", JSON.stringify(driver), "API or etcd", "Use one of these");
  }
  const endpoint = given(flags, "endpoint");
  const etcdUrls =
    flags.etcd ?? (driver === "etcd" ? (endpoint ?? "http://127.0.0.1:2379") : undefined);
  const etcdOnly = etcdUrls !== undefined && (driver === "etcd" || endpoint === undefined);
  const [first = ENDPOINT, ...others] = (endpoint ?? ENDPOINT).split(",");
  const place = etcdOnly ? null : readPlace(first);
  if (place !== null && others.length > 0) {
    warn(`only the first of several endpoints (${first}) is used`);
  }
  const tunnel = await openTunnel(flags);
  const etcd = etcdUrls === undefined ? null : openEtcd(etcdUrls, flags, tunnel);
  const api = place === null ? null : openApi(first, place, flags, tunnel);
  const close = (): void => {
    api?.close();
    etcd?.close();
    tunnel?.close();
  };
  const one = api ?? etcd;
  if (one === null) throw new RangeError("neither an API nor etcd");
  return { ...one, etcd: etcd?.etcd ?? null, close };
}

/** @throws FlagError */
function readPlace(text: string): FleetEndpoint {
  const place = readFleetEndpoint(text);
  if (place !== null) return place;
  return refuse(
    "E_FLAG",
    "--endpoint",
    JSON.stringify(text),
    "unix:///PATH, http://HOST:PORT or https://HOST:PORT",
    "Use the address that orrery serve prints after `fleet`, or the socket of a fleetd",
  );
}

function openApi(
  name: string,
  place: FleetEndpoint,
  flags: FleetFlags,
  tunnel: SshTunnel | null,
): FleetTransport {
  const stream = tunnel === null ? {} : { stream: () => streamTo(place, tunnel) };
  const timeoutMs = readSeconds(flags, "requestTimeout", 3);
  return httpTransport(name, place, { timeoutMs, tls: readFleetTls(flags), ...stream });
}

/** Connects to a socket on the tunnel's host: through that host's fleetctl, as fleetctl does, or else through OpenSSH. */
async function streamTo(place: FleetEndpoint, tunnel: SshTunnel): Promise<Duplex> {
  if (place.kind === "tcp") return tunnel.openPort(place.host, place.port);
  return (await tunnel.hasProgram("fleetctl"))
    ? tunnel.openCommand(`fleetctl fd-forward ${quoteWord(place.path)}`)
    : tunnel.openSocket(place.path);
}

function openEtcd(urls: string, flags: FleetFlags, tunnel: SshTunnel | null): FleetTransport {
  const client = new EtcdV2Client({
    endpoints: readEndpoints(urls),
    tls: readFleetTls(flags),
    ...(tunnel === null ? {} : { connect: tunnel.openPort.bind(tunnel) }),
  });
  const timeout = readSeconds(flags, "requestTimeout", 3) * MILLISECOND;
  return etcdTransport(urls, client, keyPrefix(flags), timeout);
}

async function openSimulated(path: string, flags: FleetFlags): Promise<FleetTransport> {
  for (const name of ["endpoint", "driver", "etcd", "tunnel"] as const) {
    if (flags[name] === undefined) continue;
    const advice = `Remove --${name}, because the fleet of a scenario is in memory`;
    refuse("E_FLAG", `--${name}`, "--scenario too", "one of them", advice);
  }
  const scenario = await openScenario(path, {});
  refusePrograms(scenario, path);
  const seed = flags.seed === undefined ? 1 : readCountFlag("--seed", flags.seed, 0, 2 ** 40);
  const at = flags.at === undefined ? scenario.duration : readDurationFlag("--at", flags.at);
  const plan = choosePlan(scenario, seed, {});
  return simulatedTransport({ scenario, seed, plan, at, host: flags.host ?? null });
}

/** Prints every request and its result. */
function debugged(transport: FleetTransport, tell: (line: string) => void): FleetTransport {
  return {
    ...transport,
    exchange: async (request) => {
      const what = `DEBUG: ${request.method} ${request.target}`;
      try {
        const response = await transport.exchange(request);
        tell(`${what}: ${response.kind === "answer" ? response.status : response.kind}`);
        return response;
      } catch (error) {
        if (error instanceof Unreachable) tell(`${what}: ${error.message}`);
        throw error;
      }
    },
  };
}
