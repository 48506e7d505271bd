import { availableParallelism } from "node:os";
import { Command, InvalidArgumentError, Option } from "commander";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import {
  ROLLOUT_PROPERTIES_HELP,
  rolloutProperties,
  startProperties,
} from "../../../check/plan/index.js";
import { type JudgedProperty, judgeProperties } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import type { Disruption } from "../../../core/operate/capacity/index.js";
import type { Limit, RolloutForecast } from "../../../core/operate/plan/index.js";
import { judgementText } from "../../../core/view/index.js";
import {
  FINDABLE,
  type Findable,
  type Found,
  findFastest,
  forecastRollout,
  planRollout,
  type RolloutPlan,
  TIME_MAX,
  usualFutures,
  withValues,
} from "../../../sim/plan/index.js";
import {
  type PolicyTimes,
  readDate,
  readDuration,
  readSpan,
  type Span,
  YEARS,
} from "../../../sim/scenario/index.js";
import { fitted, rolloutPage, rolloutText } from "../../../viz/plan/index.js";
import { readMeasured } from "../../flags/durations.js";
import { wholeNumber } from "../../flags/option-table.js";
import { asTyped } from "../../input/samples.js";
import { declareOutputs, saveOutput } from "../../output/index.js";
import { type DataFlags, formatOption, printData } from "../../terminal/data.js";
import { conclude } from "../../terminal/exit.js";
import { packageVersion } from "../../terminal/package.js";
import { withProgress } from "../../terminal/progress.js";
import { outputWidth } from "../../terminal/width.js";
import { type AcceptFlags, acceptOption, EXIT_CODES_HELP } from "./accept.js";
import { withoutTimesOf } from "./durations.js";
import {
  fetchInventory,
  type InventoryFlags,
  inventoryName,
  inventoryOptions,
  openInventory,
  withoutCredential,
} from "./inventory.js";
import { addLimit, LIMITS_HELP } from "./limits.js";
import { BUILT_IN_POLICIES, type NamedPolicy, openPolicies } from "./policies.js";
import { refuseUnused } from "./unused-options.js";
import { beginProperties } from "./upgrades.js";

interface RolloutFlags extends AcceptFlags, InventoryFlags, DataFlags {
  readonly to?: string;
  readonly policy?: readonly string[];
  readonly require?: readonly Limit[];
  readonly find?: readonly Findable[];
  readonly driver?: true;
  readonly staged?: true;
  readonly start?: number;
  readonly foundAfter: number;
  readonly seeds?: number;
  readonly firstSeed: number;
  readonly workers: number;
  readonly durations?: string;
  readonly download?: Span;
  readonly install?: Span;
  readonly drain?: Span;
  readonly reboot?: Span;
  readonly podStart?: Span;
  readonly podStop?: Span;
  readonly failures?: number;
  readonly repair: number;
  readonly html?: string;
}

/** `orrery plan rollout INVENTORY`. */
export function rolloutCommand(): Command {
  const command = new Command("rollout")
    .summary("say how long a rollout takes, and what can go wrong")
    .description(
      "say whether the rollout of an OS release ends, how long it takes, how many hosts get a bad one, and whether etcd keeps its quorum",
    );
  inventoryOptions(command)
    .option(
      "--to <version>",
      "the release, such as 4152.0.0 or v1.8.0 (default: the one that the cluster's controller waits to install, or none: all hosts only reboot)",
      releaseVersion,
    )
    .option(
      "--policy <file>",
      `policy file, a controller's manifest, or one of ${BUILT_IN_POLICIES.join(", ")}; several are compared (default: the cluster's own controller or platform, or rolling if it has pods)`,
      (name: string, before: readonly string[] = []) => [...before, name],
    )
    .option(
      "--driver",
      "predict what orrery rollout would do, like a policy with the strategy driver",
    )
    .option("--require <limit>", "what must hold, besides the default properties", addLimit)
    .addOption(acceptOption())
    .option(
      "--find <names>",
      `find the fastest ${FINDABLE.join(" or ")} within the limits`,
      findable,
    )
    .option("--staged", "the release is installed already, so only reboots remain")
    .option(
      "--start <date>",
      "when it is published, such as 2027-01-15T09:00Z (default: now)",
      date,
    )
    .addOption(
      timeOption("--found-after <time>", "how long a bad release runs before it is found", "5h"),
    )
    .option(
      "--durations <file>",
      "log of rollout or observe --hosts, whose times replace the defaults (default: the inventory, if it is one)",
    )
    .option("--download <time>", "time to download it, or a range (default: 1m..3m)", span)
    .option("--install <time>", "time to install it (default: 20s..1m)", span)
    .option(
      "--drain <time>",
      "time to move a host's work elsewhere, besides evictions (default: 0)",
      span,
    )
    .option(
      "--reboot <time>",
      "time from the reboot until everything runs again (default: 2m..5m)",
      span,
    )
    .option("--pod-start <time>", "time until a new pod is ready (default: 10s..1m)", span)
    .option(
      "--pod-stop <time>",
      "time until an evicted pod is gone, within its grace period (default: 1s..30s)",
      span,
    )
    .option(
      "--failures <time>",
      "average time between two failures of a host (default: none)",
      time,
    )
    .addOption(timeOption("--repair <time>", "how long a failed host stays down", "1h"))
    .option(
      "-n, --seeds <n>",
      "number of simulated rollouts; more find rarer troubles (default: 200; with pods, until the answer is steady)",
      wholeNumber(1, 1_000_000),
    )
    .option("--first-seed <n>", "first random seed", wholeNumber(0, SEED_MAX), 1)
    .addOption(
      new Option("-w, --workers <n>", "number of threads")
        .argParser(wholeNumber(1, 1_024))
        .default(availableParallelism(), "one per CPU"),
    )
    .option("--json", "print the answer as JSON")
    .addOption(formatOption())
    .option("--html <file>", "also write a page with pictures, which needs no network")
    .addHelpText(
      "after",
      `${LIMITS_HELP}
${ROLLOUT_PROPERTIES_HELP}

${EXIT_CODES_HELP}

Examples:
  kubectl get nodes,pods,pdb -A -o json > cluster.json
  orrery plan rollout cluster.json --to 4152.0.0 --policy careful.yaml --policy fcos
  orrery plan rollout hosts.csv --to 4152.0.0 --policy careful.yaml --require done=7d
  orrery plan rollout hosts.csv --to 4152.0.0 --policy careful.yaml --driver
  orrery plan rollout rollout.orlog --to 4153.0.0 --policy careful.yaml`,
    )
    .action(rollout);
  return declareOutputs(command, { html: "page" });
}

function timeOption(flags: string, description: string, usual: string): Option {
  return new Option(flags, description).argParser(time).default(time(usual), usual);
}

async function rollout(paths: string[], flags: RolloutFlags, command: Command): Promise<void> {
  const inventory = openInventory(paths, {
    ...flags,
    ...(await fetchInventory(paths, flags)),
    unneeded: ["cpu", "memory", "gpu", "model"],
  });
  const { failures, foundAfter, require: limits = [], repair, firstSeed: seed, start } = flags;
  const { download, drain, install, reboot } = flags;
  const times: PolicyTimes = {
    download,
    drain,
    install,
    reboot,
    pod_start: flags.podStart,
    pod_stop: flags.podStop,
  };
  const named =
    flags.durations === undefined
      ? undefined
      : readMeasured(flags.durations, "orrery plan", "--install and --reboot");
  const questions = {
    foundAfter,
    failures: failures === undefined ? null : { every: failures, repair },
  };
  const from = start ?? Math.floor(Date.now() / 60_000) * 60_000_000;
  const asked = {
    start: from,
    isStaged: flags.staged ?? flags.to === undefined,
    isDriven: flags.driver ?? false,
    to: flags.to,
  };
  const opened = openPolicies(flags.policy, inventory, asked);
  const plans = (flags.find?.includes("max_reboots") ? opened.map(withLock) : opened).map(
    ({ isStaged, name, ...rules }) => ({
      name,
      prechecks: beginProperties(inventory, { ...rules, version: rules.version ?? flags.to ?? "" }),
      planned: planRollout({
        inventory,
        ...rules,
        policy: named === undefined ? rules.policy : withoutTimesOf(named, rules.policy),
        measured: named ?? inventory.recorded?.times,
        doubts: [...(rules.doubts ?? []), ...(inventory.recorded?.doubts ?? [])],
        version: rules.version ?? flags.to ?? "",
        start: from,
        staged: flags.staged ?? isStaged ?? false,
        times,
      }),
    }),
  );
  refuseUnusedTimes(
    command,
    flags,
    plans.map(({ planned }) => planned.plan),
  );
  const forecasts: RolloutForecast[] = [];
  const properties: JudgedProperty[] = [];
  for (const { name, planned, prechecks } of plans) {
    const futures = flags.seeds ?? usualFutures(planned.plan);
    const found = await search(
      planned.plan,
      { ...flags, seeds: futures },
      { ...questions, seed, limits },
    );
    const answer = await withProgress(`planning with ${name}`, (progress) =>
      forecastRollout(
        found === null ? planned : { ...planned, plan: withValues(planned.plan, found) },
        {
          ...questions,
          policy: nameWith(name, found),
          futures,
          endsWhenSteady: flags.seeds === undefined,
          seed,
          limits,
        },
        flags.workers,
        progress,
      ),
    );
    forecasts.push(answer);
    const disruptions = answer.done < answer.hosts ? disruptionsOf(planned.plan) : [];
    for (const judged of [
      ...prechecks,
      ...rolloutProperties(answer, planned.doubts ?? []),
      ...startProperties(inventory, disruptions),
    ]) {
      const needsName = plans.length > 1 && judged.state !== "held";
      properties.push(needsName ? { ...judged, detail: `with ${name}, ${judged.detail}` } : judged);
    }
  }
  const judgement = judgeProperties(properties, flags.accept);
  if (flags.html !== undefined) {
    const origin = {
      inventory: inventoryName(paths.map(asTyped), flags),
      command: commandText(command.parent?.args ?? []),
      version: packageVersion(),
    };
    saveOutput({
      path: flags.html,
      kind: "page",
      content: rolloutPage(forecasts, judgement, origin),
    });
  }
  const json = {
    /** The version of this format. */
    format: 1,
    ...judgement,
    /** One forecast for each policy. */
    rollouts: forecasts,
  };
  if (flags.json === true) printData(json, flags);
  else {
    const text = `${judgementText(judgement)}\n${forecasts.map(rolloutText).join("\n\n")}`;
    console.log(fitted(text, outputWidth()));
  }
  conclude(judgement.verdict);
}

/** What a rollout does to the pods of its hosts. */
function disruptionsOf({ drains }: RolloutPlan): Disruption[] {
  if (drains === undefined) return ["reboot"];
  const { replaces, restarts, settings } = drains;
  const options = settings.pools.flatMap(
    ({ procedure }) => ({ ...settings, ...procedure }).drain ?? [],
  );
  const happens: Record<Disruption, boolean> = {
    move: replaces || options.length > 0,
    reboot: restarts === undefined,
    "new-node": replaces,
    later: options.some(({ disableEviction }) => !disableEviction),
  };
  return (Object.keys(happens) as Disruption[]).filter((each) => happens[each]);
}

/** Hosts without a lock obey no `max_reboots`. That key implies the lock in a policy's file, and so it does in a search. */
function withLock(named: NamedPolicy): NamedPolicy {
  const { policy } = named;
  if (policy.reboot.strategy !== "reboot") return named;
  return { ...named, policy: { ...policy, reboot: { ...policy.reboot, strategy: "etcd-lock" } } };
}

/** Of several policies, one that uses a time is enough. */
function refuseUnusedTimes(
  command: Command,
  flags: RolloutFlags,
  plans: readonly RolloutPlan[],
): void {
  refuseUnused(command, [
    {
      flags: ["--pod-start", "--pod-stop"],
      isUnused: !plans.some(({ drains }) => drains?.snapshot),
      because: "the plan drains no pods of Kubernetes",
    },
    {
      flags: ["--download", "--install"],
      isUnused: plans.every(({ staged }) => staged),
      because: "the plan has only reboots",
    },
    {
      flags: ["--repair"],
      isUnused: flags.failures === undefined,
      because: "no host fails without --failures",
    },
  ]);
}

/** Without `--html`, so that the page doesn't depend on its own name. */
function commandText(words: readonly string[]): string {
  const kept = words.filter((word, i) => !/^--html(=|$)/.test(word) && words[i - 1] !== "--html");
  return ["orrery", "plan", ...kept.map(asTyped).map(withoutCredential).map(quoteWord)].join(" ");
}

/** Returns the fastest values within the limits; null if nobody asked, or there are none. */
async function search(
  plan: Parameters<typeof findFastest>[0],
  { accept = [], find, workers }: RolloutFlags,
  questions: Parameters<typeof findFastest>[2],
): Promise<Found | null> {
  if (find === undefined) return null;
  // The fastest values would otherwise be those that reboot all members at once.
  const quorum: Limit[] = accept.includes("quorum") ? [] : [{ kind: "quorum" }];
  const limits = [...questions.limits, ...quorum];
  const found = await withProgress("searching", (progress) =>
    findFastest(plan, find, { ...questions, limits }, workers, progress),
  );
  if (found === null) console.error(`No values of ${find.join(" and ")} are within the limits.`);
  return found;
}

function nameWith(name: NamedPolicy["name"], found: Found | null): string {
  const values = Object.entries(found ?? {}).map(([key, value]) => `${key} ${value}`);
  return values.length === 0 ? name : `${name} with ${values.join(" and ")}`;
}

function releaseVersion(text: string): string {
  if (text.trim() !== "") return text.trim();
  throw new InvalidArgumentError("expected a version such as 4152.0.0.");
}

function findable(text: string): readonly Findable[] {
  return text.split(",").map((name) => {
    const found = FINDABLE.find((known) => known === name.trim());
    if (found === undefined) throw new InvalidArgumentError(`expected ${FINDABLE.join(" or ")}.`);
    return found;
  });
}

function date(text: string): number {
  const at = readDate(text);
  if (at !== null) return at;
  throw new InvalidArgumentError(
    `expected a date of the calendar from ${YEARS.first} to ${YEARS.last}, such as 2027-01-15 or 2027-01-15T09:00Z.`,
  );
}

function time(text: string): number {
  const value = readDuration(text);
  if (value !== null && value > 0) return value;
  throw new InvalidArgumentError("expected a time such as 5h or 30m.");
}

function span(text: string): Span {
  const value = readSpan(text, readDuration);
  if (value !== null && value.low >= 0 && value.high <= TIME_MAX) return value;
  throw new InvalidArgumentError("expected a time or a range of at most a day, such as 2m..5m.");
}
