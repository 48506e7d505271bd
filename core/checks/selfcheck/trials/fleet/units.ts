import { type Generator, nextBelow, pick } from "../../../../kernel/index.js";

/** The IDs of the machines. */
export const IDS = ["a", "b", "c", "d"].map((letter) => `${letter}0`.repeat(16));

/** Units that have requirements of one kind, and the lists from which they get them. */
const KINDS: readonly { readonly names: readonly string[]; readonly needs: readonly string[] }[] = [
  {
    names: ["app.service", "db.service"],
    needs: [
      "",
      "",
      "MachineMetadata=disk=ssd",
      'MachineMetadata="disk=ssd" "zone=a"',
      "MachineMetadata=disk=ssd\nMachineMetadata=disk=hdd\nMachineMetadata=zone=b",
      `MachineID=${IDS[0]}`,
      `MachineID=${IDS[1]?.slice(0, 8)}`,
    ],
  },
  {
    names: ["web@1.service", "web@2.service", "web@3.service"],
    needs: ["Conflicts=web@*.service", "Conflicts=%p@*.service", "Conflicts=web@?.service", ""],
  },
  {
    names: ["log@1.service", "log@2.service"],
    needs: ["MachineOf=web@%i.service", "MachineOf=web@%i.service\nMachineMetadata=disk=ssd"],
  },
  {
    names: ["monitor.service"],
    needs: ["Global=true", "Global=true\nMachineMetadata=zone=a", "Global=yes"],
  },
  { names: [1, 2, 3, 4, 5].map((nth) => `job@${nth}.service`), needs: [""] },
];

/** The names of all units that operators use. */
export const NAMES = KINDS.flatMap(({ names }) => names);

/** Draws a file for a unit. */
export function drawFile(g: Generator, name: string): string {
  const needs = KINDS.find(({ names }) => names.includes(name))?.needs ?? [""];
  const section = pick(g, needs);
  const install = nextBelow(g, 4) === 0 ? "[Install]\nWantedBy=multi-user.target\n" : "";
  const service = `[Service]\nExecStart=/opt/program-${nextBelow(g, 1000)}\n`;
  return `${service}${install}${section === "" ? "" : `[X-Fleet]\n${section}\n`}`;
}
