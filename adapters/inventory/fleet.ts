import { type Problems, quoted } from "./problems.js";
import { type Described, describedHosts } from "./records.js";
import type { Rows } from "./rows.js";
import type { ColumnChoice } from "./table/index.js";

const HEADER = /^MACHINE\s+IP\s+METADATA\s*$/;
const MACHINE = /^([0-9a-f]{32}|[0-9a-f]{8}\.\.\.)\s+(\S+)\s+(\S.*?)\s*$/;

/** Whether a text is what `fleetctl list-machines` prints, with its header or without (`--no-legend`). */
export function isMachineList(text: string): boolean {
  const first = /^\s*(\S.*)/.exec(text)?.[1] ?? "";
  return HEADER.test(first) || MACHINE.test(first);
}

/** Reads `fleetctl list-machines --full`. Metadata such as `zone=a,rack=r1` is named like the columns of a table. */
export function readMachineList(text: string, choice: ColumnChoice, problems: Problems): Rows {
  const hosts: Described[] = [];
  text.split(/\r\n|\r|\n/).forEach((line, i) => {
    if (line.trim() === "" || HEADER.test(line)) return;
    const spot = () => ({ line: i + 1, column: 1 });
    const [, name = "", address = "", metadata = ""] = MACHINE.exec(line) ?? [];
    if (name === "") {
      const expected = "a machine ID, its address and its metadata";
      const advice = "Save the output of `fleetctl list-machines --full` again.";
      problems.refuse(spot, "E_INVENTORY_VALUE", quoted(line), expected, advice);
      return;
    }
    hosts.push({
      name,
      address: address === "-" ? name : address,
      values: readMetadata(metadata),
      spot: () => spot,
    });
  });
  return describedHosts(hosts, choice, problems);
}

function readMetadata(text: string): ReadonlyMap<string, string> {
  const pairs = text.split(",").map((pair) => pair.split("="));
  return new Map(pairs.map(([key = "", ...value]) => [key.trim(), value.join("=").trim()]));
}
