import {
  type Blocker,
  type DrainForecast,
  type DrainOptions,
  type DrainVerdict,
  heldText,
  type NodeDrain,
} from "../../core/models/kubernetes/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import type { Inventory } from "../../core/operate/capacity/index.js";
import type { LimitResult } from "../../core/operate/plan/index.js";
import {
  blockerHelp,
  blockerText,
  counted,
  exactDuration,
  homelessText,
  labelled,
  namesText,
  printable,
} from "../../core/view/index.js";
import { AS_SHOWN, leftOutRows } from "./input-text.js";
import { limitText } from "./rollout-text.js";
import { type Verification, type VerifiedDrain, verificationRows } from "./verification-text.js";

type Row = readonly [label: string, text: string];

/** What the answer says about its input. */
export interface InputRemarks extends Required<Pick<Inventory, "changes" | "leftOut">> {
  /** Which nodes, pods or budgets it lacks, in clauses. With any, no drain is sure to end. */
  readonly gaps?: readonly string[];
  /** What else it lacks, in clauses, and the command that collects all. */
  readonly unchecked: readonly string[];
  /** The command that collects all objects. */
  readonly collect: string;
  /** With `--gate`, whose flags the drain has. */
  readonly controller?: string;
  /** With `--verify`, what the API server has answered. */
  readonly verification?: Verification;
  /** With `--require outages=N`. */
  readonly limits?: readonly LimitResult[];
}

/** Worst first. */
export const VERDICTS: Readonly<Record<DrainVerdict, string>> = {
  blocked: "blocked",
  depends: "depends on the scheduler's choice",
  unknown: "unknown",
  "needs-flags": "drains only with more flags",
  drains: "drains",
};

/** The terminal shows so many nodes, lines of one kind for each, and workloads. JSON and the page have all. */
const NODES_SHOWN = 20;
const LINES_SHOWN = 4;
const WORKLOADS_SHOWN = 8;

const notRun = (command = "check --manifests"): Row => [
  "not run",
  `the pods; for their requests, use ${command}`,
];

/** Writes the evidence of `orrery plan drain` for the terminal, below its verdict. @param rehearsal - the command that runs the pods of the same cluster */
export function drainText(given: DrainForecast, input: InputRemarks, rehearsal?: string): string {
  const forecast = withoutGaps(given, input);
  const drains = worstFirst(forecast);
  const notable = merged(drains.filter((drain) => drainRows(drain).length > 0));
  const plain = drains.filter((drain) => drainRows(drain).length === 0).map(nodesOf);
  const others: Row[] = [];
  if (plain.length > 0 && forecast.pods > 0) others.push(["no remarks", namesText(plain, 10)]);
  const hidden = notable.splice(NODES_SHOWN).flatMap(({ nodes }) => nodes).length;
  if (hidden > 0) {
    const more = counted(hidden, "more node");
    others.push(["not shown", `${more} with remarks: use --node, --html or --json`]);
  }
  return [
    ...(input.limits ?? []).map(
      ({ holds, isUnknown, limit }) =>
        `  ${limitText(limit)}: ${holds ? "holds" : isUnknown ? "unknown" : "doesn't hold"}`,
    ),
    ...workloadSummary(forecast).map((line) => `  ${line}`),
    ...labelled(gapRows(input)),
    ...notable.flatMap((drain) => [
      "",
      `${nodesOf(drain)}: ${verdictText(drain)}`,
      ...labelled(drainRows(drain, LINES_SHOWN)),
    ]),
    "",
    ...labelled([
      ...others,
      ...longestRows(drains),
      ...assumptionRows(forecast, input, LINES_SHOWN),
      ...(forecast.pods > 0 ? [notRun(rehearsal)] : []),
    ]),
  ].join("\n");
}

/** How long a drain takes, and where that time comes from. */
export function timeRows({ takes }: NodeDrain): Row[] {
  if (takes === undefined) return [];
  const { least, start, stop } = takes;
  const parts = [`at least ${exactDuration(least)}`];
  if (start !== undefined) {
    const time = exactDuration(start.time);
    const source =
      start.source === "status"
        ? `fastest pod took ${time} to get ready`
        : `probes delay each new pod by ${time}`;
    parts.push(`a budget waits for ${start.workload}, whose ${source}`);
  }
  if (stop !== undefined)
    parts.push(`the preStop hook of ${stop.workload} sleeps ${exactDuration(stop.time)}`);
  return [["takes", printable(parts.join("; "))]];
}

/** Most healthy drains take some time, so a time gives a node no block of its own. */
function longestRows(drains: readonly NodeDrain[]): Row[] {
  const nodes = new Map<string, string[]>();
  for (const drain of drains.toSorted((a, b) => (b.takes?.least ?? 0) - (a.takes?.least ?? 0))) {
    for (const [, text] of timeRows(drain))
      nodes.set(text, [...(nodes.get(text) ?? []), ...drain.nodes]);
  }
  const lines = [...nodes].map(([text, names]) => `${namesText(names, LINES_SHOWN)}: ${text}`);
  if (lines.splice(LINES_SHOWN).length > 0)
    lines.push("for shorter drains, use --node, --html or --json");
  return lines.map((line) => ["takes", line]);
}

/** The forecast for the objects that the input has. Its gaps concern all nodes alike, so `gapRows` says them once. */
export function withoutGaps(forecast: DrainForecast, { gaps = [] }: InputRemarks): DrainForecast {
  const drains = forecast.drains.map((drain): NodeDrain => {
    const doubts = drain.doubts.filter((doubt) => !gaps.includes(doubt));
    const verdict = doubts.length === 0 ? (drain.apparent ?? drain.verdict) : drain.verdict;
    return { ...drain, doubts, verdict };
  });
  return { ...forecast, drains };
}

export const gapRows = ({ gaps = [] }: InputRemarks): Row[] =>
  gaps.map((gap) => ["unknown", printable(gap)]);

export function verdictText({ apparent, verdict, waits }: NodeDrain): string {
  if (verdict === "drains" && waits !== undefined) return "must wait";
  return VERDICTS[verdict] + (apparent === verdict ? `, ${AS_SHOWN}` : "");
}

/** Nodes with the same answer share a block. */
function merged(drains: readonly NodeDrain[]): NodeDrain[] {
  const blocks = new Map<string, NodeDrain>();
  for (const drain of drains) {
    const key = JSON.stringify([drain.verdict, drainRows(drain)]);
    blocks.set(key, { ...drain, nodes: [...(blocks.get(key)?.nodes ?? []), ...drain.nodes] });
  }
  return [...blocks.values()];
}

/** Everybody expects a single replica to restart, so several of them share a line. */
function workloadSummary(forecast: DrainForecast): string[] {
  const single = forecast.workloads.filter(
    ({ blocks, mayBlock, replicas }) => replicas === 1 && blocks.length + mayBlock.length === 0,
  );
  const folded = new Set(single.length > 1 ? single : []);
  const workloads = forecast.workloads.filter((each) => !folded.has(each));
  const lines = workloadRows({ ...forecast, workloads }, LINES_SHOWN).map((row) => row.join(" "));
  const hidden = lines.splice(WORKLOADS_SHOWN).length;
  if (hidden > 0) lines.push(`and ${counted(hidden, "more workload")}: use --html or --json`);
  if (folded.size > 0) lines.push(`${folded.size} workloads with one replica are interrupted`);
  return lines;
}

export const nodesOf = ({ nodes }: NodeDrain): string => namesText(nodes, 10);

export function worstFirst({ drains }: DrainForecast): NodeDrain[] {
  const order = Object.keys(VERDICTS);
  const rank = (drain: NodeDrain): number =>
    2 * order.indexOf(drain.verdict) + (drain.homeless.length > 0 || drain.waits ? 0 : 1);
  return drains.toSorted((a, b) => rank(a) - rank(b));
}

/** Which drains end, in clauses for the first line. */
export function drainAnswer(forecast: DrainForecast, input: InputRemarks): string {
  const { budgets, drains, options, pods } = withoutGaps(forecast, input);
  const { gaps = [] } = input;
  if (pods === 0) return "the inventory has no pods, and only pods can block a drain";
  const having = (verdict: DrainVerdict): NodeDrain[] =>
    drains.filter((drain) => drain.verdict === verdict);
  const [only] = drains;
  const subject = (some: readonly NodeDrain[]): string => {
    if (drains.length === 1 && only !== undefined) return nodesOf(only);
    return some.length === drains.length
      ? `all ${drains.length} nodes`
      : `${some.length} of ${drains.length} nodes`;
  };
  if (drains.length > 1 && having("blocked").length === drains.length) {
    return `none of the ${drains.length} nodes can be drained`;
  }
  const homeless = having("drains").filter((drain) => drain.homeless.length > 0);
  const overflowing = having("drains").filter(({ overflows }) => overflows !== undefined);
  const waiting = having("drains").filter(({ waits }) => waits !== undefined);
  const free = having("drains").filter(({ waits }) => waits === undefined);
  const doubt = printable(having("unknown")[0]?.doubts[0] ?? "");
  const parts: readonly (readonly [readonly NodeDrain[], before: string, after: string])[] = [
    [having("blocked"), "", " cannot be drained"],
    [having("unknown"), "unknown for ", ` (${doubt})`],
    [having("depends"), "for ", " it depends on the scheduler's choice"],
    [having("needs-flags"), "", " can be drained only with more flags"],
    [waiting, "", ` must wait (${printable(waiting[0]?.waits?.[0] ?? "")})`],
    [free, "", " can be drained"],
    [homeless, "for ", ", some pods then have no place"],
    [overflowing, "for ", ", another node may then run out of memory"],
  ];
  const told = parts.filter(([some]) => some.length > 0);
  const clauses = told.map(([some, before, after]) => before + subject(some) + after);
  const anyEnds = having("drains").length + having("needs-flags").length > 0;
  // Even an empty list in pdb.json may come from a kubectl that was refused.
  if (budgets === 0 && anyEnds && !options.disableEviction)
    clauses.push("no disruption budget was read");
  const text = clauses.join("; ");
  return anyEnds && gaps.length > 0 ? `${AS_SHOWN}, ${text}` : text;
}

/** Each workload that blocks a drain or suffers from one, with the rest of its sentence. */
export function workloadRows(
  { workloads }: DrainForecast,
  shown = Number.POSITIVE_INFINITY,
): Row[] {
  return workloads.map(({ blocks, interruptedBy, mayBlock, name }) => {
    const parts = [
      ["blocks", blocks],
      ["may block", mayBlock],
      ["loses its last ready pod in the drain of", interruptedBy],
    ] as const;
    const clauses = parts.flatMap(([words, nodes]) =>
      nodes.length === 0 ? [] : `${words} ${namesText(nodes, shown)}`,
    );
    return [printable(name), clauses.join(", and ")];
  });
}

/** What there is to say about one drain, with at most `shown` lines of each kind. */
export function drainRows(drain: VerifiedDrain, shown = Number.POSITIVE_INFINITY): Row[] {
  const rows = (label: string, lines: readonly string[]): Row[] => {
    const more = lines.length > shown ? [`and ${lines.length - shown} more`] : [];
    return [...lines.slice(0, shown), ...more].map((line) => [label, line]);
  };
  const names = (all: readonly string[], why = ""): string[] =>
    all.length === 0 ? [] : [namesText(all, shown) + why];
  const named = new Set(
    drain.blockers.map((each) => ("homeless" in each ? each.homeless.pod : "")),
  );
  const { held = [], lost = [], refusedEvictions = [], returning = [] } = drain;
  const isUnknown = drain.verdict === "unknown";
  const blockers = [...(isUnknown && isAssumed(drain) ? [] : drain.blockers), ...drain.objections];
  const help = [...new Set(blockers.map(blockerHelp))];
  if (isUnknown && blockers.some((each) => "doubt" in each && /operator/.test(each.doubt ?? "")))
    help.push("if an operator lifts the budget, pass --released");
  const refused = refusedEvictions.map(({ message, pod }) =>
    printable(`${pod}: its eviction is refused in a dry run: ${message}`),
  );
  if (refused.length > 0) help.push("change the rule that refuses the eviction");
  return [
    ...rows("not ready", names(drain.notReady ?? [])),
    ...rows("unknown", (isUnknown ? drain.doubts : held.map(heldText)).map(printable)),
    ...rows("stays", [...refused, ...grouped(blockers, shown)]),
    ...rows("waits", (drain.waits ?? []).map(printable)),
    ...rows("would help", help),
    ...remedyRows(drain, shown),
    ...rows("no place", drain.homeless.filter(({ pod }) => !named.has(pod)).map(homelessText)),
    ...rows(
      "assumes",
      drain.hangsIfPacked
        ? ["the default scheduler; with one that packs nodes (MostAllocated) the drain can hang"]
        : [],
    ),
    ...rows("overflows", (drain.overflows ?? []).map(printable)),
    ...rows("adds", addedText(drain.added ?? [])),
    ...rows("preempts", names(drain.preempted)),
    ...rows("interrupts", names(drain.interrupted)),
    ...rows("lost", names(lost, ": deleted, and no controller replaces it")),
    ...rows(
      "may return",
      names(returning, ": it tolerates the cordon, so its replacement can start here again"),
    ),
    ...rows(
      "unsure",
      isUnknown
        ? []
        : drain.unsure.map(({ doubt, pod }) => printable(`${pod} may have no place: ${doubt}`)),
    ),
  ];
}

/** All commands are shown, because only together do they help. */
function remedyRows({ remedy }: NodeDrain, shown: number): Row[] {
  if (remedy === undefined) return [];
  const { commands, homeless, interrupted } = remedy;
  const costs = [
    ...(homeless.length > 0 ? [`leaves ${counted(homeless.length, "pod")} without a place`] : []),
    ...(interrupted.length > 0 ? [`interrupts ${namesText(interrupted, shown)}`] : []),
  ];
  return [
    ...commands.map(
      (words): Row => ["try", printable(["kubectl", ...words.map(quoteWord)].join(" "))],
    ),
    ["then", `the simulated drain ends${costs.length > 0 ? `, but ${costs.join(" and ")}` : ""}`],
  ];
}

function addedText(pools: readonly string[]): string[] {
  return [...new Set(pools)].map((pool) => {
    const count = pools.filter((each) => each === pool).length;
    return printable(`${counted(count, "node")} in ${pool}`);
  });
}

/** Whether the blockers are those of a drain in which the doubts came true. */
const isAssumed = ({ blockers }: NodeDrain): boolean =>
  blockers.length === 0 || blockers.some((each) => !("doubt" in each) || each.doubt === null);

/** Pods that stay for the same reason share a line. */
function grouped(blockers: readonly Blocker[], shown: number): string[] {
  const pods = new Map<string, string[]>();
  for (const blocker of blockers) {
    const text = blockerText(blocker);
    pods.set(text, [...(pods.get(text) ?? []), blocker.pod]);
  }
  return [...pods].map(([text, names]) => `${namesText(names, shown)}: ${text}`);
}

const FLAGS: readonly (readonly [option: keyof DrainOptions, flag: string])[] = [
  ["force", "--force"],
  ["deleteEmptyDirData", "--delete-emptydir-data"],
  ["disableEviction", "--disable-eviction"],
  ["skipsStuckPods", "--skip-wait-for-delete-timeout"],
  ["removesAtOnce", "--grace-period=0"],
];

export function assumptionRows(
  forecast: DrainForecast,
  { changes, collect, controller, leftOut, unchecked, verification }: InputRemarks,
  shown = Number.POSITIVE_INFINITY,
): Row[] {
  const { budgets, drains, idleBudgets, options, pods } = forecast;
  const flags = FLAGS.flatMap(([option, flag]) => (options[option] === true ? [flag] : []));
  if (options.podSelector.length > 0) flags.push("--pod-selector=…");
  if (options.daemonSets !== "refused") flags.unshift("--ignore-daemonsets");
  const together = options.isSequential
    ? "all nodes cordoned, then drained in turn until one fails"
    : "all nodes at once";
  const command = ["kubectl drain", ...flags].join(" ");
  const gaps = unchecked.length === 0 ? [] : [...unchecked, `to collect all: ${collect}`];
  const idle = idleBudgets.length === 0 || pods === 0 ? [] : [namesText(idleBudgets, 10)];
  const isTogether = drains.some(({ nodes }) => nodes.length > 1);
  return [
    [
      "simulated",
      `${command}, ${isTogether ? together : "each node by itself"}, and the default scheduler`,
    ],
    ...(controller === undefined
      ? []
      : [["gate", `with the flags of ${printable(controller)}`] as const]),
    ["read", `${counted(pods, "pod")}, ${counted(budgets, "budget")}`],
    ...idle.map((names): Row => ["warning", `budgets that select no pod: ${names}`]),
    ...changes.map((what): Row => ["changed", printable(what)]),
    ...(verification === undefined ? [] : verificationRows(verification, shown)),
    ...gaps.map((what): Row => ["not checked", printable(what)]),
    ...leftOutRows(leftOut, shown),
  ];
}
