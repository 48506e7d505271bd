import type { SlotRules } from "../models/update/index.js";
import type { UpdateSystem } from "../operate/status/index.js";
import type { AgentlessFamily, HostConfig, OsFamily } from "./state.js";

/** Every family of operating systems that is modelled. */
export type Family = "coreos" | "flatcar" | OsFamily | AgentlessFamily;

/** What the hosts of a family have in common. */
interface FamilyRow extends SlotRules {
  readonly system: UpdateSystem;
  /** `ID` of os-release. */
  readonly id: string;
  /** What commands call its slots; absent if they are named after their content. */
  readonly labels?: readonly [string, string];
}

const GPT = {
  attempts: 1,
  countsEveryBoot: false,
  whileWritten: "kept",
  system: "flatcar",
  labels: ["USR-A", "USR-B"],
} as const;

const OSTREE = { attempts: 0, countsEveryBoot: false, whileWritten: "untouched" } as const;

/** RAUC's attempts are those of its example for U-Boot, sysupdate's those of its manual. */
export const FAMILIES: Readonly<Record<Family, FamilyRow>> = {
  coreos: { ...GPT, id: "coreos" },
  flatcar: { ...GPT, id: "flatcar" },
  "fedora-coreos": { ...OSTREE, system: "rpm-ostree", id: "fedora" },
  bottlerocket: { ...GPT, whileWritten: "bad", system: "unknown", id: "bottlerocket" },
  rauc: {
    attempts: 3,
    countsEveryBoot: true,
    whileWritten: "bad",
    system: "rauc",
    id: "linux",
    labels: ["rootfs.0", "rootfs.1"],
  },
  sysupdate: { ...OSTREE, attempts: 3, system: "sysupdate", id: "linux" },
  bootc: { ...OSTREE, system: "bootc", id: "linux" },
  packages: { ...OSTREE, system: "packages", id: "debian" },
};

/** Whether hosts of a family have no program that updates them. */
export function isAgentless(family: Family | undefined): family is AgentlessFamily {
  return family === "rauc" || family === "sysupdate" || family === "bootc" || family === "packages";
}

/** Returns the family of a host. */
export function familyOf({ agent, agentless, flatcar }: HostConfig): Family {
  return agent?.family ?? agentless?.family ?? (flatcar ? "flatcar" : "coreos");
}

/** Returns how a host treats its slots. */
export function slotRulesOf(config: HostConfig): SlotRules {
  const row = FAMILIES[familyOf(config)];
  return { ...row, attempts: config.agentless?.attempts ?? row.attempts };
}
