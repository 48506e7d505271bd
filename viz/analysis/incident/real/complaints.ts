import { HOUR, MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { errorNamed, groupBy, type KnownError, UNNAMED_HOST } from "../../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Span, type Timeline } from "../../timeline/index.js";
import { type Burst, type Course, courseOf, isAtStart } from "./course.js";
import { logOf, RECENT_MAX, said } from "./host-facts.js";
import { sourceOf } from "./imported.js";
import { isRoutineNoise } from "./lives.js";
import { History } from "./member-history.js";

/** Who complains. `member` is an etcd that has shown itself at work, `cluster` any other program of the cluster, and `events` Kubernetes about a workload. */
export type Writer = "member" | "cluster" | "kernel" | "events" | "other";

/** What the lines of a complaint show, apart from its course. */
export type Mark = keyof ReturnType<typeof marksOf>;

/** Lines of one template in real logs that report trouble, and followed each other closely. */
export interface Complaint {
  /** Its first line. */
  readonly fact: LoggedFact<"log.complaint">;
  readonly host: string;
  /** Its tag, else the program that the other lines or the name of its file show; "" if neither is known. */
  readonly program: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly error: KnownError | null;
  readonly isFatal: boolean;
  readonly writer: Writer;
  readonly course: Course;
  /** It may be the noise of a start, even if the logs end too soon to show that. */
  readonly isStarting: boolean;
  /** It has passed before, its host has a member at work, or a member that was away explains it. */
  readonly isExcused: boolean;
  readonly marks: Readonly<Record<Mark, boolean>>;
  /** The cluster depends on its program, or somebody chose this log. Other programs supply a cause only as they end. */
  readonly isOfCluster: boolean;
}

/** What a node of Kubernetes or fleet consists of. Lasting errors of these are seldom harmless. */
export const OF_NODE =
  /etcd|(?<!mini)kube(?:let|-[a-z-]*[a-z])?|k3s|rke2|k0s|docker|containerd|crio|fleet|flannel|talos/;

/** The programs without which a host does not serve its cluster. */
export const VITAL = new RegExp(`${OF_NODE.source}|patroni`);

/** Those that update and reboot it. */
export const UPDATING =
  /zincati|ostree|bootc|update.(?:engine|agent)|locksmith|kured|rauc|machine-config(?:-daemon)?/;

/** In the names of their pods, that of the node follows. */
const STATIC = "kube-(?:apiserver|controller-manager|scheduler|proxy)";
const IN_PATH = new RegExp(`(?<![a-z])(?:${STATIC}|${VITAL.source}|${UPDATING.source})(?![a-z])`);

/** Where a bundle has the logs of everything on a host or in a cluster. */
export const COLLECTED = /(?:^|\/)(?:var\/log|sos_\w+|namespaces|pods|containers)\//;

/** A complaint is repeated with this many lines in this time. Less is a retry that has worked. */
const REPEATED = { count: 3, time: 15 * SECOND };
const MANY = 10;

/** What begins this early, or in the first quarter of a short log, may have been there before. */
const EARLY_MAX = 10 * SECOND;

/** Whether a fact shows an etcd member at work: it serves, or has a leader. */
const isAtWork = ({ kind, data }: LoggedFact): boolean =>
  kind !== "etcd.role" || data.role === "leader" || Boolean(data.lead);

/** By host, the last time at which its etcd showed that it works. */
export const lastAtWork = cached((timeline: Timeline): ReadonlyMap<string, Micros> => {
  const all = [...facts(timeline, ["etcd.ready", "etcd.role"])];
  return new Map(all.filter(isAtWork).map(({ host, at }) => [host, at]));
});

/** The programs that are etcd, or have it inside. */
export const WITH_ETCD = /etcd|k3s|rke2|k0s/;

type Fact = Complaint["fact"];

const fileOf = (fact: LoggedFact): string => sourceOf(fact)?.file ?? "";

/** The message without the words that vary. */
export const wordsOf = (fact: Fact): string =>
  said(fact, "workload") + fact.fields.message.replace(/\S*\d\S*/g, "");

function programOf(timeline: Timeline, fact: Fact): string {
  const { host, fields } = fact;
  const file = fileOf(fact);
  const { programs } = logOf(timeline, host, file);
  const [first = "", second] = programs.filter((name) => name !== "systemd");
  const inPath = IN_PATH.exec(file.split("/").slice(-2).join("/"))?.[0] ?? "";
  const known = second === undefined ? first : "";
  // A container can have any name, but one file may have all static pods of a node.
  const isAlias =
    fields.isOfContainer && !("pod" in fact.data) && !fields.program.startsWith("kube-");
  return (isAlias ? known : "") || fields.program || known || inPath;
}

function writerOf(timeline: Timeline, fact: Fact, program: string): Writer {
  if ("workload" in fact.data) return "events";
  if (WITH_ETCD.test(program) && lastAtWork(timeline).has(fact.host)) return "member";
  const isChosen = fact.fields.program === "" && !COLLECTED.test(fileOf(fact));
  if (isChosen || VITAL.test(program) || UPDATING.test(program)) return "cluster";
  // Audit records pass through the kernel's log, but are about other programs.
  return program === "kernel" && !/\baudit[:(]/.test(fact.fields.message) ? "kernel" : "other";
}

const isBundle = cached((timeline: Timeline): boolean =>
  [...facts(timeline, ["log.began"])].some(({ fields }) => COLLECTED.test(fields.file)),
);

function marksOf(timeline: Timeline, fact: Fact, cause: string) {
  const { level, count, lasted, earlier, isLast, standing } = fact.fields;
  const log = logOf(timeline, fact.host, fileOf(fact));
  const early = Math.min(Math.max(EARLY_MAX, (log.to - log.from) / 4), RECENT_MAX);
  const to = fact.at + lasted;
  const { duration } = timeline;
  return {
    cause: cause !== "",
    error: level === "error" || level === "",
    warning: level === "warning",
    /** Its logger gave it a level. Otherwise only its words report trouble. */
    level: level !== "",
    several: count >= REPEATED.count,
    repeated: count >= REPEATED.count && lasted >= REPEATED.time,
    many: count >= MANY && lasted >= REPEATED.time,
    /** Its program ran for some time without it. */
    new: earlier === 0 && fact.at - log.from > early,
    /** Its program wrote only complaints afterwards. */
    last: isLast,
    /** No table has a row for it. */
    unlisted: standing === "",
    /** It is more than a retry at level info. */
    loud: level !== "info" || cause !== "",
    recent: (isOfPod(fact) ? duration : logOf(timeline, fact.host).to) - to <= RECENT_MAX,
    /** Some log goes on for a while afterwards. */
    outlasted: duration - to > MINUTE,
    /** The logs are so short that somebody may have cut them out for it. */
    excerpt: duration <= RECENT_MAX,
    /** Somebody chose the files. Among all those of a bundle, some end with a warning by chance. */
    chosen: !isBundle(timeline),
    /** It ends a short log that somebody chose. */
    final: to >= duration && duration <= HOUR && !COLLECTED.test(fileOf(fact)),
  };
}

/** By host, its boots and the starts of its services. "" has those of all hosts. */
const startsOf = cached((timeline: Timeline) => {
  const starts = [...facts(timeline, ["host.up", "systemd.unit"])].flatMap((fact) => {
    const { host, at } = fact;
    // The host was already up when its log began.
    if (fact.data.running === true) return [];
    if (fact.kind === "host.up") return { host, at, unit: "", isOfAll: true };
    const { unit, active } = fact.fields;
    const isStart = unit.endsWith(".service") && active.startsWith("activ");
    return isStart ? { host, at, unit, isOfAll: VITAL.test(unit) } : [];
  });
  return new Map([...groupBy(starts, ({ host }) => host), ["", starts]]);
});

/** Whether a listed pod wrote it, or its "host" is a pod, as in `pods/NAMESPACE_POD_UID` or `kube-system/POD`. */
export function isOfPod(fact: LoggedFact): boolean {
  if ("pod" in fact.data) return true;
  const path = `/${fileOf(fact)}`;
  if (path.includes(`/${fact.host}/`))
    return ["kube-system", "pods"].some((folder) => path.includes(`/${folder}/${fact.host}/`));
  return COLLECTED.test(path) && path.replaceAll("/", "_").includes(`_${fact.host}_`);
}

/** The last start before a complaint: of its host, of a vital service there, or of its own service. */
function startBefore(timeline: Timeline, fact: Fact): Micros | null {
  const { host, at, fields } = fact;
  const own = fields.unit || `${fields.program}.service`;
  const starts = startsOf(timeline).get(isOfPod(fact) ? "" : host) ?? [];
  const start = starts.findLast((one) => one.at <= at && (one.isOfAll || one.unit === own));
  // Without a journal, only its first line shows when a pod started. That of a short log may be where it was cut.
  const { from } = logOf(timeline, host, fileOf(fact));
  return start?.at ?? (isOfPod(fact) && timeline.duration - from > HOUR ? from : null);
}

/** The end of the logs that would show a complaint again. A program that is well may write nothing, so its own file does not tell. */
function endOf(timeline: Timeline, fact: Fact, writer: Writer): Micros {
  const { host, fields } = fact;
  // The host of such a file is often only a label, which has no other logs.
  if (
    isOfPod(fact) ||
    writer === "events" ||
    (writer === "other" && (fields.isOfContainer || fields.program === ""))
  )
    return timeline.duration;
  // Files that name no host need not be of the same one.
  const { to } = logOf(timeline, host, host === UNNAMED_HOST ? fileOf(fact) : "");
  // The sections of a file were collected together. Their zones may differ, so they overrule only a brief complaint.
  const isSection = fields.program === "" || fields.isOfContainer;
  const hasGoneOn = isSection && !fields.isLast && fields.lasted < REPEATED.time;
  return hasGoneOn ? Math.max(to, logOf(timeline, "", fileOf(fact)).to) : to;
}

function burstOf(timeline: Timeline, fact: Fact): Burst & Omit<Complaint, "course" | "isStarting"> {
  const { host, at: from, fields } = fact;
  const program = programOf(timeline, fact);
  const writer = writerOf(timeline, fact, program);
  const isOfCluster = writer === "member" || writer === "cluster";
  const isFatal = fields.level === "fatal";
  const error = errorNamed(fields.error);
  const marks = marksOf(timeline, fact, causeIn({ fact, error, isOfCluster, isFatal }));
  const to = Math.min(from + fields.lasted, timeline.duration);
  const isOfMember = program === "etcd" || (WITH_ETCD.test(program) && fields.standing === "facts");
  const mayBeGone = isOfCluster && marks.last;
  const hasGivenUp = isFatal || (mayBeGone && marks.repeated);
  const hasStopped = isFatal || marks.cause || (marks.last && marks.error);
  return {
    fact,
    host,
    program,
    writer,
    from,
    to,
    error,
    marks,
    isFatal,
    isOfCluster,
    isExcused:
      fields.earlier > 0 ||
      lastAtWork(timeline).has(host) ||
      (!marks.unlisted && History.of(timeline).wasMemberAway(to)),
    count: fields.count,
    end: endOf(timeline, fact, writer),
    start: hasGivenUp ? null : startBefore(timeline, fact),
    mayBeGone,
    isRoutine: !hasStopped && isRoutineNoise(timeline, fact),
    hasRecovered:
      (program === "etcd" && to < (lastAtWork(timeline).get(host) ?? 0)) ||
      (isOfMember && History.of(timeline).wasMemberAway(to)),
  };
}

/** A program that gives up after an error, or keeps naming a cause, has not merely started. etcd's facts tell how its start went. */
function isStarting(burst: ReturnType<typeof burstOf>): boolean {
  const { marks, program } = burst;
  const isStuck = marks.cause ? marks.last || marks.repeated : marks.last && marks.error;
  return isAtStart(burst) && program !== "etcd" && !isStuck;
}

/** All complaints of a log, by their first line. */
export const complaintsOf = cached((timeline: Timeline): readonly Complaint[] => {
  const bursts = [...facts(timeline, ["log.complaint"])].map((fact) => burstOf(timeline, fact));
  // The importer parts the bursts of one file by long pauses. Two files may have the same burst.
  const templates = groupBy(bursts, ({ fact, host, program }) =>
    [host, fileOf(fact), program, wordsOf(fact)].join("\n"),
  );
  return [...templates.values()]
    .flatMap((all) =>
      all.map((one) => ({ ...one, course: courseOf(one, all), isStarting: isStarting(one) })),
    )
    .sort((a, b) => a.fact.index - b.fact.index);
});

const LEVELS: Readonly<Record<string, number>> = { fatal: 6, error: 2, "": 1.5, warning: 1 };

/** 0 below ten, 1 below a hundred, and so on. Smaller differences between complaints are chance. */
export const magnitudeOf = (ratio: number): number => Math.floor(Math.log10(Math.max(1, ratio)));

/** How much a complaint tells: it ended a process, it names a cause, it lasts, it is new. */
export function weightOf(complaint: Complaint): number {
  const { fact, error, course, marks, writer, isOfCluster } = complaint;
  const { level, standing, count } = fact.fields;
  const named = marks.cause ? 4 : error === null ? 0 : 0.5;
  const goesOn = course === "lasting" && (marks.last || marks.repeated);
  const extent = 2 * Number(marks.repeated) + Number(marks.new) + Number(goesOn);
  const isIdle = standing === "routine" && !marks.repeated;
  const flood = magnitudeOf(count / MANY) / 4;
  const isVital = isOfCluster || (writer === "kernel" && marks.many);
  return (LEVELS[level] ?? 0) + named + extent + flood + (isVital ? 3 : 0) - (isIdle ? 4 : 0);
}

export const byWeight = (a: Complaint, b: Complaint): number => weightOf(b) - weightOf(a);

const ranked = cached((timeline: Timeline) => complaintsOf(timeline).toSorted(byWeight));

/** How long before a problem its cause may have been reported for the last time. */
const BEFORE_MAX = 30 * SECOND;

/** The complaints during a time or just before it, the most telling first. */
export function complaintsNear(timeline: Timeline, { from, to }: Span): Complaint[] {
  const end = (to ?? timeline.duration) + SECOND;
  return ranked(timeline).filter((one) => one.to >= from - BEFORE_MAX && one.from <= end);
}

/** The kind of root cause that a complaint may supply; "" if it names none, or its program is a bystander. */
export function causeIn(
  complaint: Pick<Complaint, "fact" | "error" | "isOfCluster" | "isFatal">,
): string {
  const { fact, error, isOfCluster, isFatal } = complaint;
  const { level, count, isLast } = fact.fields;
  // A program that warns once and goes on with its work was not stopped by that.
  const hasGoneOn = /info|warning/.test(level) && count === 1 && !isLast;
  return isFatal || (isOfCluster && !hasGoneOn) ? (error?.cause ?? "") : "";
}
