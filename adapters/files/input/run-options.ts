import type { Parsed } from "../../../core/kernel/index.js";
import { readDuration, SAFEGUARDS, type Safeguards } from "../../../sim/scenario/index.js";
import { badValue } from "./problems.js";

/** The largest seed. Hosts' random streams have seeds derived from it, which must be safe integers too. */
export const SEED_MAX = 2 ** 40;

type Change = Parsed<Partial<Safeguards>>;

/** Reads one `--safeguard`, such as `reboot_health_gate`, `max_reboots=2` or `fleet_profile=fixed`. */
export function readSafeguard(text: string): Change {
  const [name = "", value] = text.split("=", 2);
  const set = (change: Partial<Safeguards>): Change => ({ ok: true, value: change, warnings: [] });
  const bad = (expected: string, names: readonly string[] = [], found = text): Change => ({
    ok: false,
    diagnostics: [badValue("--safeguard", found, expected, names)],
  });
  if (!isSafeguard(name)) return bad("a known name", Object.keys(SAFEGUARDS), name);
  switch (name) {
    case "fleet_profile":
      return value === "faithful" || value === "documented" || value === "fixed"
        ? set({ fleetProfile: value })
        : bad("fleet_profile=NAME", ["faithful", "documented", "fixed"]);
    case "update_profile":
      return value === "faithful" || value === "fixed"
        ? set({ updateProfile: value === "fixed" ? value : undefined })
        : bad("update_profile=NAME", ["faithful", "fixed"]);
    case "max_reboots": {
      const max = Number(value);
      return Number.isInteger(max) && max >= 1 && max <= 1000
        ? set({ maxReboots: max })
        : bad("max_reboots=N with N from 1 to 1000");
    }
    case "agent_ttl": {
      const ttl = readDuration(value ?? "");
      return ttl !== null && ttl > 0 ? set({ agentTtl: ttl }) : bad("agent_ttl=5m");
    }
    default: {
      const isOn = value === undefined || value === "on" || value === "true";
      if (!isOn && value !== "off" && value !== "false") return bad("on or off");
      return set({ [SWITCHES[name]]: isOn });
    }
  }
}

const isSafeguard = (name: string): name is keyof typeof SAFEGUARDS =>
  Object.hasOwn(SAFEGUARDS, name);

const SWITCHES = {
  reboot_health_gate: "rebootHealthGate",
  quorum_gate: "quorumGate",
  mark_good_gate: "markGoodGate",
  remove_before_add: "removeBeforeAdd",
  pre_vote: "preVote",
  check_quorum: "checkQuorum",
} as const satisfies Readonly<Record<string, keyof Safeguards>>;
