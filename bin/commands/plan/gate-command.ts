import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, InvalidArgumentError } from "commander";
import {
  type Kubectl,
  KubectlFailure,
  kubectlFor,
} from "../../../adapters/clients/kubernetes/index.js";
import { listCluster } from "../../../adapters/inventory/index.js";
import { DRAIN_PROPERTIES_HELP } from "../../../check/plan/index.js";
import { DAY, MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import { replaceFile } from "../../../sim/cache/index.js";
import { readDuration } from "../../../sim/scenario/index.js";
import { statusOf } from "../../output/index.js";
import { Interruption } from "../../terminal/interruption.js";
import { refuseIn } from "../../terminal/refuse.js";
import { judgeDrains } from "./drain.js";
import { type DrainFlags, drainOptions } from "./drain-flags.js";
import { type GateAnswer, keepGate } from "./gate-keeper.js";
import { logInAsPod, openInventory, refuseFlag, serviceAccountOption } from "./inventory.js";

interface GateFlags extends DrainFlags {
  readonly openUntil: string;
  readonly maxAge?: Micros;
}

/** With a probe every 2 seconds, the pod is unready within 20 seconds of any failure. */
const MAX_AGE = 15 * SECOND;

function maxAgeOf(text: string): Micros {
  const age = readDuration(text) ?? 0;
  if (age >= 3 * SECOND && age <= DAY) return age;
  throw new InvalidArgumentError("expected a time from 3s to 24h, such as 30s.");
}

/** `orrery plan gate`. */
export function gateCommand(): Command {
  const command = new Command("gate")
    .summary("keep asking whether a controller may take the next node, for a readiness probe")
    .description(
      "repeat plan drain --gate until it is stopped, and keep a file that says until when the last yes counts",
    )
    .requiredOption(
      "--open-until <file>",
      "write to this file when the gate shuts, in seconds since 1970; 0 if it is shut",
    )
    .option(
      "--max-age <time>",
      "how long a yes counts; the gate asks three times as often (default: 15s)",
      maxAgeOf,
    )
    .option("--context <name>", "read the cluster of this context with kubectl")
    .addOption(serviceAccountOption())
    .hook("preAction", logInAsPod);
  return drainOptions(command, { isGate: true })
    .addHelpText(
      "after",
      `${DRAIN_PROPERTIES_HELP}

Examples:
  orrery plan gate --service-account --open-until /dev/shm/open-until
  orrery plan gate --context prod --open-until open-until --require outages=0`,
    )
    .action(runGate);
}

async function runGate(flags: GateFlags): Promise<void> {
  const { context, maxAge = MAX_AGE, openUntil } = flags;
  if (context === undefined || (context === "" && !flags.serviceAccount))
    refuseFlag("no cluster", "--context NAME or --service-account", "Pass one of them.");
  refuseOtherFile(openUntil);
  const publish = (untilMs: number): void => writeOpenUntil(openUntil, untilMs);
  publish(0);
  // An object that cannot be read ends the program.
  process.once("exit", () => publish(0));
  const maxAgeMs = Math.ceil(maxAge / MILLISECOND);
  const kubectl = kubectlFor(context, { timeoutMs: maxAgeMs });
  const { signal } = new Interruption();
  signal.addEventListener("abort", () => publish(0));
  await keepGate(maxAgeMs, signal, {
    ask: () => ask(kubectl, { ...flags, gate: true }),
    publish,
    log: (text) => console.log(`${new Date().toISOString()} ${text}`),
    nowMs: Date.now,
    sleep: (ms) => sleep(ms, undefined, { signal }).catch(() => undefined),
  });
  kubectl.close();
}

async function ask(kubectl: Kubectl, flags: DrainFlags): Promise<GateAnswer> {
  try {
    const inventory = openInventory([], { ...flags, listings: await listCluster(kubectl, true) });
    const { judgement, text } = await judgeDrains(inventory, flags, null);
    return { isOpen: judgement.verdict === "passed", text: text() };
  } catch (error) {
    if (!(error instanceof KubectlFailure)) throw error;
    return { isOpen: false, text: `Could not tell: ${printable(error.message)}` };
  }
}

/** The gate replaces only an empty file or an earlier deadline. */
function refuseOtherFile(path: string): void {
  const status = statusOf(path);
  if (status === null) return;
  if (status.isFile() && status.size < 32 && /^\d*\n?$/.test(readFileSync(path, "utf8"))) return;
  const found = `${path}, which holds something else`;
  refuseIn("--open-until", found, "a new file or that of a gate", "Choose another path.");
}

/** A probe must not read half a number. */
function writeOpenUntil(path: string, untilMs: number): void {
  try {
    replaceFile(path, `${Math.floor(untilMs / 1_000)}\n`);
  } catch (error) {
    const found = `${path}, which cannot be written (${(error as NodeJS.ErrnoException).code})`;
    refuseIn("--open-until", found, "a file in a writable folder", "Choose another path.");
  }
}
