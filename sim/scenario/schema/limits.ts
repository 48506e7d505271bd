import type { Path, SourceDocument } from "../yaml/document.js";
import type { RawScenario } from "./schema.js";

const MIB = 2 ** 20;

/** Limits of what a short text can ask for. Beyond them a run would end without memory, or never begin. */
const LIMITS = {
  clients: 10_000,
  faults: 10_000,
  commands: 100_000,
  /** Far more than etcd accepts, so that its refusal can be tested. */
  valueMib: 16,
  /** Each client has one value under way. */
  allValuesMib: 256,
} as const;

/** A place in the scenario, and how much it adds to a total. */
type Share = readonly [path: Path, amount: number];

/** Reports every limit that a scenario exceeds, before anything is built from it. Returns whether it is within all. */
export function checkLimits(source: SourceDocument, raw: RawScenario): boolean {
  const within = (most: number, what: string, shares: readonly Share[]): boolean => {
    const total = shares.reduce((sum, [, amount]) => sum + amount, 0);
    if (total <= most) return true;
    const [path] = shares.reduce((largest, share) => (share[1] > largest[1] ? share : largest));
    const found = `${Math.ceil(total)} ${what}`;
    source.report(path, "E_SCENARIO_VALUE", found, `at most ${most}`, "Use a smaller value.");
    return false;
  };
  const groups = raw.clients.map(({ count, value_size }, i) => {
    const clients: Share = [["clients", i, "count"], count?.high ?? 1];
    const value: Share = [["clients", i, "value_size"], (value_size?.high ?? 0) / MIB];
    const values: Share = [value[0], clients[1] * value[1]];
    return { clients, value, values };
  });
  const commands = raw.operators.map(
    ({ count }, i): Share => [["operators", i, "count"], count.high],
  );
  return [
    within(
      LIMITS.clients,
      "clients",
      groups.map(({ clients }) => clients),
    ) &&
      groups.every(({ value }) => within(LIMITS.valueMib, "MiB in one value", [value])) &&
      within(
        LIMITS.allValuesMib,
        "MiB in one value of each client",
        groups.map(({ values }) => values),
      ),
    within(LIMITS.faults, "faults in a run", drawnFaults(raw)),
    within(LIMITS.commands, "random commands in a run", commands),
  ].every(Boolean);
}

function drawnFaults({ faults }: RawScenario): Share[] {
  return Object.entries<unknown>(faults.budget ?? {}).flatMap(([kind, entry]): Share[] => {
    return isAllowance(entry) ? [[["faults", "budget", kind, "count"], entry.count.high]] : [];
  });
}

/** Tells the kinds of faults in a budget from its settings. */
function isAllowance(entry: unknown): entry is { readonly count: { readonly high: number } } {
  return typeof entry === "object" && entry !== null && "count" in entry;
}
