/** The name server in /etc/resolv.conf. Without it, a name outside the simulation would be a silent time-out. See RFC 1035. */

import { startTimeOf, versionOn } from "../../../scenario/index.js";
import { type Address, ProgramNetwork } from "../../net/index.js";
import type { Process } from "../../runtime/index.js";
import { shorts } from "../abi/index.js";
import type { Kernel } from "../kernel/index.js";
import { asksDocker, NAME_SERVER, NAME_SERVER_OF_DOCKER } from "../vfs/index.js";
import { bytesOfIp } from "./addresses.js";

const DNS_PORT = 53;
const HEADER_BYTES = 12;
const [TYPE_A, TYPE_SRV, CLASS_IN] = [1, 33, 1];
/** A response, with recursion desired and available. */
const RESPONSE = 0x8180;
const NXDOMAIN = 3;
const POINTER_TO_QUESTION = 0xc000 | HEADER_BYTES;

export const isNameServer = ({ owner }: Kernel, { ip, port }: Omit<Address, "node">): boolean =>
  port === DNS_PORT && (ip === NAME_SERVER || (ip === NAME_SERVER_OF_DOCKER && asksDocker(owner)));

/** Docker knows only running containers. Simulated hosts boot at different times, so all names resolve during the first start. */
function hasName(owner: Process, { node }: Pick<Address, "node">): boolean {
  const { at, simulation, processes } = owner.run;
  if (!asksDocker(owner) || at <= startTimeOf(simulation.scenario)) return true;
  const host = simulation.name(node);
  const isContainer = versionOn(simulation, node)?.hosts.includes(host);
  return !isContainer || [...processes].some((each) => each.node === node);
}

/** Null if the bytes are no query. */
export function answerQuery({ owner }: Kernel, query: Buffer): Buffer | null {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let size = query[at]; size; size = query[at]) {
    labels.push(query.toString("latin1", at + 1, at + 1 + size));
    at += size + 1;
  }
  const end = at + 5;
  if (query.length < end) return null;
  const name = labels.join(".");
  const network = ProgramNetwork.of(owner);
  // A pod may ask for a member that is not ready yet, and tries each name in its search domains first.
  const ofCluster = network.cluster?.find(owner, name.toLowerCase());
  const all = ofCluster ?? network.findAll(owner, name);
  const isKnown = ofCluster !== undefined || all.length > 0 || network.wasContainer(owner, name);
  if (!isKnown && !name.endsWith(".arpa")) owner.refuse(`the host name ${name}`);
  const hosts = all.filter((host) => hasName(owner, host));
  if (owner.pod && query.readUInt16BE(at + 1) === TYPE_SRV) owner.refuse("an SRV record");
  const answers = query.readUInt16BE(at + 1) === TYPE_A ? hosts.map(({ ip }) => ip) : [];
  return Buffer.concat([
    shorts(
      query.readUInt16BE(),
      RESPONSE | (hosts.length > 0 ? 0 : NXDOMAIN),
      1,
      answers.length,
      0,
      0,
    ).swap16(),
    query.subarray(HEADER_BYTES, end),
    ...answers.flatMap((ip) => [
      shorts(POINTER_TO_QUESTION, TYPE_A, CLASS_IN, 0, 0, 4).swap16(),
      bytesOfIp(ip),
    ]),
  ]);
}
