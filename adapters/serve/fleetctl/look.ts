import {
  BROKEN,
  explainUnit,
  type FleetPicture,
  readPicture,
  type UnitExplanation,
  unitText,
} from "../../../core/models/fleet/index.js";
import { type FleetTransport, Unreachable } from "../../protocols/fleet/index.js";
import { printableLines } from "../../terminal/index.js";
import { causesOf } from "./causes.js";
import type { FleetContext } from "./context.js";
import { explanationText, pictureThroughApi } from "./explain.js";
import { unitName } from "./names.js";

/** `fleetctl cat`: prints the unit file. A file or a pipe gets it unchanged, a terminal without control characters. */
export async function cat(
  { client, voice, options, terminal: { stdout } }: FleetContext,
  units: readonly string[],
): Promise<number> {
  const [argument] = units;
  if (argument === undefined || units.length > 1) {
    voice.err("One unit file must be provided");
    return 1;
  }
  const name = unitName(argument);
  const unit = await client.unit(name);
  if (unit === null) {
    voice.err(`Unit ${name} not found`);
    return 1;
  }
  const { file } = unit;
  if (options.json) {
    voice.out(JSON.stringify({ unit: name, hash: file.hash, text: unitText(file) }, null, 2));
  } else {
    const bytes = Buffer.from(file.serialized, "latin1");
    stdout.write(stdout.isTTY ? printableLines(bytes.toString("utf8")) : bytes);
  }
  return 0;
}

/** `orrery fleet explain`. */
export async function explain(
  { client, voice, options }: FleetContext,
  units: readonly string[],
): Promise<number> {
  const names = units.map(unitName);
  const { transport } = client;
  const registry = await registryPicture(transport, options.keyPrefix);
  const isSimulated = await client.isSimulated();
  const explanations: UnitExplanation[] = [];
  for (const name of names) {
    const found = explainUnit(registry ?? (await pictureThroughApi(client, name)), name);
    const causes = isSimulated ? await causesOf(client, found) : [];
    explanations.push({ ...found, reasons: [...found.reasons, ...causes] });
  }
  if (options.json) voice.out(JSON.stringify(explanations, null, 2));
  else voice.out(explanations.map(explanationText).join("\n").trimEnd());
  const unknown = explanations.some(({ reasons }) => reasons[0]?.code === "unknown");
  return unknown ? 1 : 0;
}

/** Reads the registry from etcd. Null if the connection only reaches fleet's API. */
async function registryPicture(
  { etcd, name }: FleetTransport,
  prefix: string,
): Promise<FleetPicture | null> {
  if (etcd === null) return null;
  const session = readPicture(prefix);
  let step = session.next();
  while (step.done !== true) step = session.next(await etcd(step.value));
  if (step.value === BROKEN) throw new Unreachable(`${name}: etcd did not reply to all requests`);
  return step.value;
}
