import type { JudgedProperty } from "../../core/kernel/index.js";
import type {
  CapacityForecast,
  DomainLosses,
  Fit,
  HostUse,
  Loss,
  Rolling,
  Unplaced,
} from "../../core/operate/capacity/index.js";
import {
  counted,
  labelled,
  misfitText,
  namesText,
  plural,
  printable,
} from "../../core/view/index.js";
import { amountText, sizeText } from "./amount-text.js";
import { drainRows, nodesOf, VERDICTS } from "./drain-text.js";
import { leftOutRows, qualified } from "./input-text.js";
import {
  isOutage,
  lossTitle,
  lostQuorumText,
  lostVolumesText,
  why,
  workloadLines,
} from "./loss-text.js";
import { remedyRows } from "./remedy-text.js";
import {
  limitRows,
  memoryRows,
  poolRows,
  resizeClause,
  resizeHarms,
  resizeRows,
  roomText,
} from "./sizing-text.js";

/** So many of the worst batches and drains are listed. JSON has all. */
const BATCHES_SHOWN = 3;

type Row = readonly [label: string, text: string];

/** Rows that describe the cluster at rest. An answer about losses leaves them to the page and to JSON. */
const AT_REST: readonly string[] = ["fewest", "stranded", "placement", "requested"];

/** Writes an answer of `orrery plan capacity` for the terminal, below its verdict. @param last - the rows with which it ends */
export function capacityText(
  forecast: CapacityForecast,
  judged: readonly JudgedProperty[] = [],
  last: readonly Row[] = [],
): string {
  const rows = [...capacityRows(forecast, judged), ...poolRows(forecast)].filter(
    ([label]) => forecast.losses.length === 0 || !AT_REST.includes(label),
  );
  const title = isOnlyAboutLosses(forecast) ? [] : [capacityTitle(forecast)];
  return [...title, ...labelled([...rows, ...last])].join("\n");
}

/** Whether the title would only repeat the rows about losses. */
function isOnlyAboutLosses(forecast: CapacityForecast): boolean {
  const { doubts, fit, losses, pods, resize, rolling, waiting } = forecast;
  const isAskedAlone = losses.length > 0 && fit === null && rolling === null && !resize;
  const isPlain = pods > 0 && waiting.pods.length === 0 && doubts === undefined;
  return isAskedAlone && isPlain && losses.every((each) => each.losses.length > 1);
}

/** Returns the lines of the report below its title, each with its label. @param judged - the properties above them */
export function capacityRows(
  forecast: CapacityForecast,
  judged: readonly JudgedProperty[],
): readonly Row[] {
  const { doubts = [], hosts, leftOut, resize, unsized, waiting } = forecast;
  const rows = [
    ...limitRows(forecast),
    ...doubts.map((doubt): Row => ["unknown", printable(doubt)]),
    ...(resize ? resizeRows(resize) : []),
  ];
  if (hosts.length > 0) {
    if (forecast.fit !== null) rows.push(...fitRows(forecast.fit), ...misfitRows(hosts));
    for (const domain of forecast.losses) {
      const room = roomText([domain]);
      if (room !== null) rows.push(["room", room]);
    }
    rows.push(...remedyRows(forecast, judged));
    if (forecast.rolling !== null) rows.push(...rollingRows(forecast.rolling));
    if (forecast.fewest.hosts > 0) rows.push(["fewest", fewestText(forecast)]);
    rows.push(...memoryRows(forecast));
    rows.push(["stranded", strandedText(forecast)]);
    rows.push(...waitingRows(waiting, resize ? "after the change" : "today"));
    rows.push(["placement", forecast.mode]);
  }
  if (unsized.length > 0) rows.push(["left out", `hosts of unknown size: ${names(unsized)}`]);
  rows.push(...(forecast.changes ?? []).map((change): Row => ["changed", printable(change)]));
  rows.push(...leftOutRows(leftOut, NAMES_SHOWN));
  // The lines of the verdict have said these.
  const said = new Set(judged.map(({ detail }) => printable(detail)));
  return rows.filter(([label, text]) => label !== "unknown" || !said.has(text));
}

/** More names than these are only in JSON. */
const NAMES_SHOWN = 10;

function waitingRows(waiting: Unplaced, when: string): Row[] {
  const { pods } = waiting;
  if (pods.length === 0) return [];
  const shown = ` (${names(pods)})`;
  return [
    ["waiting", `${counted(pods.length, "pod")} without a place ${when}: ${why(waiting)}${shown}`],
  ];
}

/** The line below the verdict. The loss of the only zone or rack gets its own sentence, because it would hide what smaller losses do. */
export function capacityTitle(forecast: CapacityForecast): string {
  const whole = forecast.losses.filter(
    ({ domain, losses, unknown }) => domain !== "host" && losses.length === 1 && unknown === 0,
  );
  const losses = forecast.losses.filter((each) => !whole.includes(each));
  if (whole.length === 0 || losses.every((each) => each.losses.length === 0))
    return titleOf(forecast);
  const domains = whole.map(({ domain }) => domain).join(" and ");
  return `${titleOf({ ...forecast, losses })}. All hosts are in one ${domains}, whose loss stops everything`;
}

/** If a change of hosts does harm by itself, that is the answer. */
function titleOf(forecast: CapacityForecast): string {
  const { fit, losses, resize, rolling } = forecast;
  // Room for more pods is no good news if a loss stops the present ones.
  const isHarmful = losses.some((each) =>
    each.losses.some((loss) => isOutage(loss) || unplacedIn(loss) > 0),
  );
  const title =
    firstAnswer(forecast) +
    (fit !== null && isHarmful ? `. ${firstAnswer({ ...forecast, fit: null })}` : "");
  if (resize === undefined) return title;
  const harms = resizeHarms(resize).join("; ");
  if (harms !== "") return `${resizeClause(resize)}: ${harms}`;
  const isOnlyQuestion =
    fit === null && losses.length === 0 && rolling === null && forecast.pods > 0;
  const answer = `${resizeClause(resize)}: ${lowered(title)}${isOnlyQuestion ? ", and none loses its place" : ""}`;
  const [doubt] = resize.doubts;
  return doubt === undefined ? answer : `Unknown: ${printable(doubt)}. ${answer}`;
}

const lowered = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

/** The answer to the first question that was asked. Bad news about any question comes before doubts, and these before good news. */
function firstAnswer(forecast: CapacityForecast): string {
  const { doubts = [], fit, hosts, losses, pods, rolling } = forecast;
  const answer = answerOf(forecast);
  if (hosts.length === 0) return answer;
  if (rolling?.isAllDown) return "No node is ready, so a rolling update cannot begin";
  const all = losses.flatMap((each) => each.losses);
  if (losses.length > 0 && all.length === 0 && fit === null && rolling === null)
    return `No answer: no host has a ${losses.map(({ domain }) => domain).join(" or ")}`;
  const stop = all.find(({ lostQuorum }) => lostQuorum !== undefined);
  const quorum = stop === undefined ? "" : `etcd loses its quorum without ${printable(stop.name)}`;
  const unknown = (reasons: readonly string[]): string =>
    reasons[0] === undefined ? "" : `Unknown: ${printable(reasons[0])}`;
  if (pods === 0) {
    const rest =
      fit === null
        ? quorum ||
          `nothing is known of what runs on its ${counted(hosts.length, "host")}. Add a table of pods with --workload, or a dump that has the pods`
        : answer;
    return unknown([...doubts, ...ownDoubts(fit)]) || `The inventory has no pods: ${rest}`;
  }
  // The rows below the title name the gaps of the input.
  const shown = doubts.length === 0 ? answer : qualified(lowered(answer));
  if (fit !== null) {
    if (fit.pods === 0) return answer;
    const doubt = unknown(ownDoubts(fit));
    return doubt === "" ? shown : `${doubt}. Apart from that, ${answer}`;
  }
  const hasWorkloads = all.some(({ workloads }) => workloads !== undefined);
  if (hasWorkloads && all.some(isOutage)) return answer;
  if (!hasWorkloads && all.some((loss) => unplacedIn(loss) > 0)) {
    return quorum === "" ? answer : `${answer}; ${quorum}`;
  }
  const drains = rolling?.drains ?? [];
  const having = (...verdicts: string[]): string => {
    const some = drains.filter(({ verdict }) => verdicts.includes(verdict));
    return namesText(some.map(({ nodes }) => nodes.join(" with ")));
  };
  const never =
    having("blocked") || namesText([...new Set(rolling?.blocked.flatMap((each) => each.hosts))]);
  const crowded =
    rolling?.drains === undefined &&
    (rolling?.worst.unplaced.pods.length ?? 0) > 0 &&
    all.length > 0;
  const harmful = rolling?.needed?.hosts[0] ?? rolling?.worst;
  const orphaning = drains
    .filter(({ objections }) => objections.some((each) => !("isRecreated" in each)))
    .map(({ nodes }) => nodes.join(" with "));
  const warning =
    quorum ||
    (never && `A rolling update never ends: ${never} cannot be drained`) ||
    (having("depends") && `A rolling update may hang at ${having("depends")}`) ||
    (harmful?.harm !== undefined &&
      `A rolling update cannot take ${namesText(harmful.hosts)}${harmful.hosts.length > 1 ? " at once" : ""}: ${harmText(harmful)}`) ||
    (crowded &&
      `Some pods have no place while ${counted(rolling?.asked ?? 0, "host")} are updated`) ||
    unknown([
      ...all.flatMap((loss) => loss.doubts ?? []),
      ...drains.flatMap((drain) => drain.doubts),
      ...(rolling?.doubts ?? []),
    ]) ||
    (orphaning.length > 0 &&
      `A rolling update must delete pods without a controller on ${namesText(orphaning)}`);
  if (!warning) return shown;
  return all.some((loss) => loss.workloads?.length || loss.gone?.length)
    ? `${warning}. ${shown}`
    : warning;
}

function harmText({ down = [], harm, unplaced }: Rolling["worst"]): string {
  if (harm === "hangs") return "the drain hangs";
  if (harm === "outage") return `${namesText(down, 2)} would be down meanwhile`;
  return `${counted(unplaced.pods.length, "pod")} without a place: ${why(unplaced)}`;
}

const ownDoubts = (fit: Fit | null): string[] =>
  (fit?.doubts ?? []).map((doubt) => `${fit?.manifest}: ${doubt}`);

/** What a loss does besides moving pods. */
export function remarksOn(loss: Loss, shown = NAMES_SHOWN): string[] {
  const { added = [], doubts = [], gone = [], lostQuorum, lostVolumes, preempted = [] } = loss;
  const some = (pods: readonly string[]): string => namesText(pods, shown);
  return [
    lostQuorum && lostQuorumText(lostQuorum),
    ...workloadLines(loss, shown),
    lostVolumes && lostVolumesText(lostVolumes, shown),
    added.length > 0 &&
      `needs ${counted(added.length, "new node")} from ${some([...new Set(added)])}`,
    gone.length > 0 && `gone for lack of a controller: ${some(gone)}`,
    preempted.length > 0 && `preempted by pods of higher priority: ${some(preempted)}`,
    doubts[0] !== undefined && `unknown for ${printable(doubts[0])}`,
  ].filter((each) => typeof each === "string");
}

function answerOf(forecast: CapacityForecast): string {
  const { fewest, fit, hosts, losses, resources, rolling } = forecast;
  if (hosts.length === 0) return "No answer: no host says how much CPU or memory it has";
  if (fit !== null) {
    const size = sizeText(fit.size, resources) || "no requests";
    const what = printable(
      fit.manifest === undefined ? `of ${size}` : `like ${fit.manifest} (${size})`,
    );
    const count = `${fit.isAtLeast ? "At least " : ""}${counted(fit.pods, "more pod")}`;
    const { admission, pods, replicas } = fit;
    const detail =
      admission === undefined ? spreadText(fit) : `because ${refusalText(pods, admission.refusal)}`;
    const room = pods === 0 ? null : roomText(losses);
    const answer = `${count} ${what} ${plural(pods, "fits", "fit")}, ${detail}${room === null ? "" : `; ${room}`}`;
    if (replicas === undefined || (fit.isAtLeast && pods < replicas)) return answer;
    return `${Math.min(pods, replicas)} of ${counted(replicas, "replica")} ${plural(replicas, "fits", "fit")}: ${answer}`;
  }
  const known = losses.filter((each) => each.losses.length > 0);
  if (known[0]?.losses[0]?.workloads !== undefined) return lossTitle(known);
  const waiting = forecast.waiting.pods.length;
  if (known.length > 0 && waiting > 0)
    return `${counted(waiting, "pod")} ${plural(waiting, "has", "have")} no place even without a loss`;
  if (known.length > 0) {
    const bad = known.filter((each) => each.losses.some((loss) => unplacedIn(loss) > 0));
    const safe = known.filter((each) => !bad.includes(each));
    const any = (each: readonly DomainLosses[]): string =>
      each.map(({ domain }) => `any one ${domain}`).join(" or ");
    if (bad.length === 0) return `All pods have a place after the loss of ${any(safe)}`;
    return `Some pods have no place after the loss of ${bad.map(({ domain }) => `one ${domain}`).join(" or ")}`;
  }
  if (rolling !== null) {
    const { members, most } = rolling;
    const answer = `A rolling update may take ${counted(most, "host")} at once`;
    if (members === null || members.most >= most) return answer;
    if (members.most === 0) return `${answer}, but etcd has no quorum while a member is away`;
    return `${answer}, but only ${counted(members.most, "member")} of etcd`;
  }
  const but = waiting === 0 ? "" : `, except for ${waiting} without a place today`;
  return `${fewest.hosts} of ${counted(hosts.length, "host")} ${plural(fewest.hosts, "is", "are")} enough for the pods${but}`;
}

const refusalText = (pods: number, refusal: string): string =>
  `${pods === 0 ? "the pod" : "one more"} ${printable(refusal)}`;

function spreadText({ closed, spread }: Fit): string {
  const [most] = spread;
  const least = spread.at(-1);
  if (most === undefined || least === undefined) return "on no host";
  if (most === least) return `${most.pods} on each of ${counted(most.hosts, "host")}`;
  const taking = spread.filter(({ pods }) => pods > 0);
  const hosts = taking.reduce((sum, each) => sum + each.hosts, 0);
  const range = `${taking.at(-1)?.pods} to ${most.pods}`;
  const each = taking.length === 1 ? `${most.pods} on each of` : `${range} on each of`;
  const others = closed > 0 ? `; ${counted(closed, "host")} cordoned or tainted` : "";
  return `${each} ${counted(hosts, "host")}${others}`;
}

function fitRows({ admission, doubts = [], limits, pods, preempts = [] }: Fit): Row[] {
  const rows = doubts.map((doubt): Row => ["unknown", printable(doubt)]);
  if (preempts.length > 0) rows.push(["preempts", `the first would delete ${names(preempts)}`]);
  if (admission !== undefined)
    rows.push(["limit", `admission; the hosts have room for ${admission.otherwise}`]);
  const limit = limits.slice(0, 1).map(({ hosts, otherwise, resource }): Row => {
    const more =
      otherwise === null ? "nothing else does" : `with enough of it ${otherwise} would fit`;
    const text = `${printable(resource)} on ${counted(hosts, "host")}`;
    return ["limit", otherwise === pods ? text : `${text}; ${more}`];
  });
  return [...rows, ...limit];
}

/** Why the hosts take no more pods, each with the number that it does take. The most common reason comes first. */
export function misfitRows(hosts: readonly HostUse[], shown = NAMES_SHOWN): Row[] {
  const groups = new Map<string, string[]>();
  for (const { fit, misfit, name } of hosts) {
    if (misfit === undefined) continue;
    const group = groups.getOrInsert(misfitText(misfit), []);
    group.push(fit === 0 ? name : `${name} (after ${fit})`);
  }
  return [...groups]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([reason, group]) => ["no more", `${reason}: ${namesText(group, shown)}`]);
}

const unplacedIn = (loss: Loss | undefined): number => loss?.unplaced.pods.length ?? 0;

function rollingRows(rolling: Rolling): Row[] {
  const { asked, blocked, doubts = [], drains, members, most, needed, worst } = rolling;
  if (rolling.isAllDown) return [["update", "no node is ready"]];
  const enough =
    most === 0
      ? "no host can be away: its pods would have no place"
      : `${drains?.length ? "at most " : ""}${counted(most, "host")} at once`;
  const rows: Row[] = needed === undefined ? [["update", enough]] : neededRows(needed);
  if (worst.harm !== undefined) {
    if (asked > 1)
      rows.push(["update", `${asked} at once: ${names(worst.hosts)}: ${harmText(worst)}`]);
  } else if (drains === undefined && worst.unplaced.pods.length > 0) {
    const pods = `${counted(worst.unplaced.pods.length, "pod")} without a place: ${why(worst.unplaced)}`;
    rows.push(["update", `${asked} at once: ${names(worst.hosts)} would leave ${pods}`]);
  } else if (asked > most) rows.push(["update", `${asked} at once are too many`]);
  if (members !== null) {
    const one = `${plural(members.count, "is", "are")} ${counted(members.count, "member")}`;
    rows.push(["update", `there ${one} of etcd: at most ${members.most} at once keep the quorum`]);
  }
  if (doubts.length > 0) rows.push(["update", `unknown for ${namesText(doubts, 1)}`]);
  if (drains !== undefined) return [...rows, ...stuckRows(drains)];
  for (const { budget, hosts } of blocked) {
    rows.push(["never", `${names(hosts)}: budget ${printable(budget)} allows no disruption`]);
  }
  return rows;
}

function neededRows({ hosts, mostOfOthers }: NonNullable<Rolling["needed"]>): Row[] {
  const lines = hosts
    .slice(0, BATCHES_SHOWN)
    .map((batch) => `${names(batch.hosts)} cannot be taken down: ${harmText(batch)}`);
  const more = hosts.slice(BATCHES_SHOWN).flatMap((batch) => batch.hosts);
  if (more.length > 0) lines.push(`${namesText(more)} cannot be taken down either`);
  if (mostOfOthers > 0) lines.push(`${mostOfOthers} of the other hosts can be down at once`);
  return lines.map((line) => ["update", line]);
}

function stuckRows(drains: NonNullable<Rolling["drains"]>): Row[] {
  const rows = drains.slice(0, BATCHES_SHOWN).map((drain): Row => {
    const [, reason = ""] = drainRows(drain, BATCHES_SHOWN)[0] ?? [];
    const label = drain.verdict === "blocked" ? "never" : "drain";
    const verdict = drain.verdict === "blocked" ? "" : `${VERDICTS[drain.verdict]}: `;
    return [label, `${nodesOf(drain)}: ${verdict}${reason}`];
  });
  const more = drains.length - rows.length;
  if (more > 0) rows.push(["drain", `${more} more may not finish: see orrery plan drain`]);
  return rows;
}

function fewestText({ fewest, hosts, resources }: CapacityForecast): string {
  const { bound, resource } = fewest;
  const text = `${fewest.hosts} of ${counted(hosts.length, "host")} ${plural(fewest.hosts, "is", "are")} enough for the pods`;
  // The rows below show what limits the pods' requests, but nothing else.
  const isEvident = bound === fewest.hosts && resources.some(({ name }) => name === resource);
  if (resource === null || isEvident || bound < 2) return text;
  return `${text}; at least ${bound} are needed for ${printable(resource)}`;
}

function strandedText({ resources, stranded }: CapacityForecast): string {
  const parts = stranded.flatMap(({ free, resource, stranded: amount }, i) => {
    const unit = resources[i]?.unit ?? "pieces";
    if (resource === "pods" || free === 0) return [];
    return [
      `${printable(resource)} ${amountText(free, unit)} free (${amount === 0 ? "none" : amountText(amount, unit)} stranded)`,
    ];
  });
  return parts.length === 0 ? "nothing is free" : parts.join(", ");
}

const names = (list: readonly string[]): string => namesText(list, NAMES_SHOWN);
