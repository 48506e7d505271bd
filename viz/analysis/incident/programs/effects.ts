import { SECOND } from "../../../../core/kernel/index.js";
import {
  counted,
  fieldsOf,
  fileLoss,
  formatDuration,
  type LoggedKind,
  listOf,
  numberOf,
  siteOf,
  textOf,
} from "../../../../core/view/index.js";
import { isFact, type LoggedFact } from "../../timeline/index.js";
import { type Disturbance, disturbances } from "../disturbances.js";
import { type Clause, type Deed, keyOf, quoted, type Scene, shortened, whoOf } from "./clause.js";
import { complaintAbout } from "./complaints.js";
import { lastWordsOf } from "./last-words.js";
import { rolloutIn } from "./versions.js";

/** Finds one way in which faults reach a program. Returns no clause if the facts do not show it. */
type Effect = (scene: Scene) => readonly Clause[];

/** The first one that the facts show is told. */
export const EFFECTS: readonly Effect[] = [
  unwrittenFile,
  lostFile,
  lostLease,
  unknownOutcome,
  overtakenWrite,
  staleRead,
  brokenWatch,
  silentWatch,
  failedFile,
  emptiedFile,
  failedVersion,
  crashed,
  repeatedRequest,
];

/** A write that takes longer has been held up. */
const LATE = SECOND / 2;

/** gRPC's status code. */
const DEADLINE_EXCEEDED = 4;

const sentOf = ({ data, at }: LoggedFact): number => numberOf(data, "sent", at);
const opOf = ({ data }: LoggedFact): string => textOf(data, "op").replace("txn", "transaction");
const writeOf = (fact: LoggedFact): string => `${opOf(fact)} of ${quoted(keyOf(fact))}`;

function isChange(fact: LoggedFact): boolean {
  const { kind, data } = fact;
  return kind === "program.wrote" && keyOf(fact) !== "" && data.succeeded !== false;
}

/** The facts of one kind about the suspects since the first fault, the latest first. */
function recent<Kind extends LoggedKind>(
  { facts, from, suspects }: Scene,
  kind: Kind,
): LoggedFact<Kind>[] {
  return facts
    .filter((fact) => isFact(fact, [kind]))
    .filter((fact) => fact.at >= from && suspects.has(whoOf(fact)))
    .reverse();
}

function after({ facts }: Scene, { index }: LoggedFact): LoggedFact[] {
  return facts.filter((fact) => fact.index > index);
}

/** A lease ran out, another copy took its key, and the old owner wrote all the same. */
function lostLease(scene: Scene): Clause[] {
  const { facts, from, suspects } = scene;
  const stories = facts.flatMap((expiry) => {
    if (expiry.kind !== "etcd.lease-expired") return [];
    const { keys } = expiry.fields;
    if (expiry.kind !== "etcd.lease-expired" || expiry.at < from || keys.length === 0) return [];
    const held = facts.findLast(
      (fact) =>
        isChange(fact) && fact.index < expiry.index && fact.data.lease === expiry.data.lease,
    );
    if (held === undefined || !suspects.has(whoOf(held))) return [];
    const who = whoOf(held);
    // The lease of a process that has ended is meant to run out.
    const end = after(scene, held).find(
      (fact) => fact.kind === "program.ended" && whoOf(fact) === who,
    );
    if (end !== undefined && end.index < expiry.index) return [];
    const changes = after(scene, expiry).filter(isChange);
    const taken = changes.find((fact) => keys.includes(keyOf(fact)));
    const isOthers = taken !== undefined && whoOf(taken) !== who;
    const still = changes.find((fact) => whoOf(fact) === who);
    const lost = isOthers
      ? { its: "lease ran out" }
      : { its: `lease of ${quoted(keyOf(held))} ran out` };
    const clauses: Clause[] = [{ who, text: lost, facts: [held, expiry] }];
    if (isOthers)
      clauses.push({ who: whoOf(taken), text: `took ${quoted(keyOf(taken))}`, facts: [taken] });
    if (taken === undefined)
      clauses.push({ who: "", text: "nobody wrote that key again", facts: [expiry] });
    // A write with a lease begins something new.
    if (still !== undefined && textOf(still.data, "lease") === "") {
      const verb = /delete/.test(opOf(still)) ? "deleted" : "wrote";
      const text =
        sentOf(still) < expiry.at
          ? { its: `${writeOf(still)} arrived anyway` }
          : `${verb} ${quoted(keyOf(still))} anyway`;
      clauses.push({ who, text, facts: [still] });
    }
    return [clauses];
  });
  return stories.reduce<Clause[]>((best, one) => (one.length >= best.length ? one : best), []);
}

/** etcd applied a write whose reply did not arrive, and the program wrote again. */
function unknownOutcome(scene: Scene): Clause[] {
  const failures = [
    ...recent(scene, "program.call-failed"),
    ...recent(scene, "program.interrupted").filter(({ fields }) => fields.phase === "reply"),
  ];
  for (const failure of failures) {
    const who = whoOf(failure);
    const own = scene.facts.filter((fact) => isChange(fact) && whoOf(fact) === who);
    const applied = own.findLast((fact) =>
      failure.kind === "program.interrupted"
        ? fact.at === failure.at
        : sentOf(fact) === sentOf(failure),
    );
    if (applied === undefined) continue;
    const again = own.find((fact) => fact.index > applied.index && keyOf(fact) === keyOf(applied));
    if (again === undefined) continue;
    const isTimeout = numberOf(failure.data, "code") === DEADLINE_EXCEEDED;
    const outcome =
      failure.kind === "program.interrupted"
        ? "was applied without a reply in time"
        : `${isTimeout ? "timed out" : "returned an error"} but was applied`;
    return [
      { who, text: { its: `${writeOf(applied)} ${outcome}` }, facts: [failure, applied] },
      { who, text: "wrote that key again", facts: [again] },
    ];
  }
  const requests = recent(scene, "program.request");
  for (const lost of recent(scene, "program.interrupted")) {
    const { method } = lost.fields;
    const again = requests.findLast(({ index, fields }) => {
      return index > lost.index && `${fields.method} ${fields.path}` === method;
    });
    if (lost.fields.phase !== "reply" || again === undefined) continue;
    return [
      { who: "", text: `${shortened(method)} was handled but its reply was lost`, facts: [lost] },
      { who: whoOf(again), text: `sent ${shortened(method)} again`, facts: [again] },
    ];
  }
  return [];
}

/** A client gave up an HTTP request and sent it again, but the server handled the first one too. */
function repeatedRequest({ facts, from, suspects, hasClient }: Scene): Clause[] {
  // Among servers, the next request to a path is the next heartbeat.
  if (hasClient) return [];
  const answers = facts.filter((fact) => isFact(fact, ["program.request"]));
  for (const left of facts.filter((fact) => isFact(fact, ["program.abandoned"])).reverse()) {
    const { method, path, server } = left.fields;
    const who = whoOf(left);
    if (left.at < from || method === "GET" || !(suspects.has(who) || suspects.has(server)))
      continue;
    const same = answers.filter(
      (each) => whoOf(each) === who && each.fields.method === method && each.fields.path === path,
    );
    const first = same.find((each) => sentOf(each) === sentOf(left));
    const again = same.find((each) => sentOf(each) >= left.at);
    if (first === undefined || again === undefined) continue;
    const waited = formatDuration(left.at - sentOf(left));
    const text = `gave up ${shortened(`${method} ${path}`)} after ${waited} and sent another (${server} handled both)`;
    return [{ who, text, facts: [first, again, left] }];
  }
  return [];
}

/** Another copy changed a key while a write of it was on its way. */
function overtakenWrite(scene: Scene): Clause[] {
  for (const late of recent(scene, "program.wrote").filter(isChange)) {
    const took = late.at - sentOf(late);
    const other = scene.facts.findLast(
      (fact) => isChange(fact) && keyOf(fact) === keyOf(late) && fact.index < late.index,
    );
    if (took < LATE || other === undefined || other.at < sentOf(late)) continue;
    if (whoOf(other) === whoOf(late)) continue;
    const text = { its: `${opOf(late)} arrived after that, ${formatDuration(took)} late` };
    return [
      { who: whoOf(other), text: `wrote ${quoted(keyOf(other))}`, facts: [other] },
      { who: whoOf(late), text, facts: [late] },
    ];
  }
  return [];
}

/** A member answered a serializable read from a store that lacked a write. */
function staleRead(scene: Scene): Clause[] {
  for (const read of recent(scene, "program.read")) {
    const { revision } = read.fields;
    const missed = scene.facts.findLast((fact) => {
      const isNewer = fact.index < read.index && numberOf(fact.data, "revision") > revision;
      return isChange(fact) && isNewer && keyOf(fact).startsWith(keyOf(read));
    });
    if (missed === undefined) continue;
    const member = shortened(read.fields.member);
    return [
      { who: whoOf(missed), text: `wrote ${quoted(keyOf(missed))}`, facts: [missed] },
      { who: whoOf(read), text: `read an older state from ${member}`, facts: [read] },
    ];
  }
  return [];
}

/** The changes of a watch's keys between two facts. */
function changesFor(
  { facts }: Scene,
  watch: LoggedFact<"program.watching">,
  from: number,
  until: number,
): LoggedFact[] {
  return facts.filter((fact) => {
    const isBetween = fact.at >= from && fact.index < until;
    return isChange(fact) && isBetween && keyOf(fact).startsWith(keyOf(watch));
  });
}

/** A watch was created anew, after changes that it may have missed. */
function brokenWatch(scene: Scene): Clause[] {
  const [watch] = recent(scene, "program.watching");
  if (watch === undefined) return [];
  const who = whoOf(watch);
  const missed = changesFor(scene, watch, scene.from, watch.index);
  const last = missed.at(-1);
  if (last === undefined) return [];
  const compaction = scene.facts.findLast(({ index, at, data }) => {
    const isIt = data.op === "compact" || /^compacted/.test(textOf(data, "result"));
    return isIt && at >= scene.from && index < watch.index;
  });
  const { from } = watch.fields;
  const start = from === 0 ? "from the present" : `from revision ${from}`;
  const first = numberOf(missed[0]?.data ?? {}, "revision");
  const since = from === 0 ? "" : ` from revision ${first} on`;
  const changed = `${quoted(keyOf(watch))} got ${counted(missed.length, "change")}${since}`;
  return [
    { who: "", text: changed, facts: [last] },
    ...(compaction === undefined
      ? []
      : [{ who: "", text: "the history was compacted", facts: [compaction] }]),
    { who, text: `watched ${start}`, facts: [watch] },
  ];
}

/** A watch stayed with a member that could no longer serve it. */
function silentWatch(scene: Scene): Clause[] {
  const { facts, timeline, from } = scene;
  const watches = facts.filter((fact) => fact.kind === "program.watching");
  for (const watch of new Map(watches.map((fact) => [whoOf(fact), fact])).values()) {
    const { member } = watch.fields;
    const fault = disturbances(timeline).find(({ kind, hosts, fact }) => {
      const isLater = fact.index > watch.index && fact.at >= from;
      return isLater && /^(?:crash|isolate-member)$/.test(kind) && hosts.includes(member);
    });
    if (fault === undefined) continue;
    const missed = changesFor(scene, watch, fault.from, Number.POSITIVE_INFINITY);
    const [first] = missed;
    if (first === undefined) continue;
    const text = `had its watch there and opened no new one while ${quoted(keyOf(watch))} got ${counted(missed.length, "change")}`;
    return [{ who: whoOf(watch), text, facts: [watch, first] }];
  }
  return [];
}

/** A fault killed a program between a write and whatever it would have done next. */
export function killsAfterWrites(
  faults: readonly Disturbance[],
  facts: readonly LoggedFact[],
): Clause[] {
  return faults.flatMap(({ kind, hosts: [host], fact, to }) => {
    if (kind !== "kill-after-write") return [];
    const own = facts.filter((each) => each.host === host && each.index > fact.index);
    const end = own.findLast((each) => each.kind === "program.ended" && each.at < (to ?? Infinity));
    const write = own.findLast((each) => each.kind === "program.wrote" && each.at === end?.at);
    if (end === undefined || write === undefined) return [];
    const what = keyOf(write) === "" ? opOf(write) : writeOf(write);
    return [{ who: whoOf(end), text: `was killed right after its ${what}`, facts: [write, end] }];
  });
}

/** What the same copy said of a file when it next failed; null if nothing. */
function complaintAfter(scene: Scene, fact: LoggedFact, file: string): string | null {
  const end = failureAfter(scene, fact);
  return end === undefined ? null : complaintAbout(scene.facts, end, file);
}

/** The power failed during the work on the file of which a server then complains. What other files have lost is beside the point. */
function unwrittenFile(scene: Scene): Clause[] {
  const [strike] = recent(scene, "program.struck");
  const losses = recent(scene, "program.file-lost");
  if (strike === undefined || losses.length === 0) return [];
  if (losses.some((loss) => complaintAfter(scene, loss, loss.fields.file) !== null)) return [];
  const [complaint] = [strike.data, ...listOf(strike.data, "calls").map(fieldsOf)].flatMap(
    (call) => complaintAfter(scene, strike, textOf(call, "call").replace(/.* /, "")) ?? [],
  );
  if (complaint === undefined) return [];
  return [
    { who: whoOf(strike), text: `failed with "${shortened(complaint, 140)}"`, facts: [strike] },
  ];
}

function lostFile(scene: Scene): Clause[] {
  const losses = recent(scene, "program.file-lost");
  const named = losses.find((each) => complaintAfter(scene, each, each.fields.file) !== null);
  // A temporary file that comes back says less than the one that it had replaced.
  const harmed = losses.filter(({ fields }) => fields.how !== "returned");
  const loss = named ?? harmed[0] ?? losses[0];
  if (loss === undefined) return [];
  const isGuess =
    named === undefined &&
    harmed.some(({ host, fields }) => host === loss.host && fields.file !== loss.fields.file);
  const site = siteOf({ frames: listOf(loss.data, "frames").slice(0, 1) });
  const change =
    site && ` after its ${shortened(textOf(loss.data, "call"))}${shortened(site, 100)}`;
  const text = fileLoss(quoted(loss.fields.file) + change, loss.fields.how);
  return withCrash(scene, loss, isGuess ? `${text} (one of several unsynced files)` : text);
}

function failedFile(scene: Scene): Clause[] {
  const first = recent(scene, "program.file-failed").at(-1);
  if (first === undefined) return [];
  const { call, file, code } = first.fields;
  return withCrash(scene, first, {
    its: `${shortened(call)} of ${quoted(file)} failed with ${shortened(code)}`,
  });
}

function emptiedFile(scene: Scene): Clause[] {
  const [left] = recent(scene, "program.file-emptied");
  if (left === undefined) return [];
  return withCrash(scene, left, `had emptied ${quoted(left.fields.file)} and not yet written it`);
}

const failureAfter = (scene: Scene, fact: LoggedFact): LoggedFact<"program.ended"> | undefined =>
  recent(scene, "program.ended").findLast(
    (each) => hasFailed(each) && each.index > fact.index && whoOf(each) === whoOf(fact),
  );

/** What happened to a file, and the first error with which the same copy ended after that. */
function withCrash(scene: Scene, fact: LoggedFact, text: Deed): Clause[] {
  const who = whoOf(fact);
  const end = failureAfter(scene, fact);
  return [{ who, text, facts: [fact] }, ...(end === undefined ? [] : [crashClause(scene, end)])];
}

/** The version that a copy has had since its last upgrade or rollback ended with an error. */
function failedVersion(scene: Scene): Clause[] {
  const errors = recent(scene, "program.ended").filter(({ fields }) => fields.reason === "error");
  const { changes } = rolloutIn(scene.facts);
  const [last] = errors;
  const change = changes.findLast(({ fact }) => fact.host === last?.host);
  if (change === undefined) return [];
  const first = errors.findLast(({ host, index, fields }) => {
    return host === last?.host && index > change.fact.index && fields.error === last.fields.error;
  });
  if (first === undefined) return [];
  const its = `${shortened(change.to)} ended with ${shortened(first.fields.error, 100)}`;
  return [{ who: whoOf(first), text: { its }, facts: [first] }];
}

function crashed(scene: Scene): Clause[] {
  const ends = recent(scene, "program.ended").filter(hasFailed);
  // The first of those that equal the last.
  const end = ends.findLast(
    ({ host, fields }) => host === ends[0]?.host && fields.error === ends[0].fields.error,
  );
  return end === undefined ? [] : [crashClause(scene, end)];
}

const hasFailed = ({ data }: LoggedFact): boolean =>
  data.reason === "error" || numberOf(data, "code") > 0;

function crashClause({ facts }: Scene, end: LoggedFact<"program.ended">): Clause {
  const who = whoOf(end);
  if (end.fields.reason === "error")
    return { who, text: `ended with ${shortened(end.fields.error, 100)}`, facts: [end] };
  const last = lastWordsOf(facts, end);
  const line = last && ` after "${shortened(last, 140)}"`;
  return { who, text: `exited with ${numberOf(end.data, "code")}${line}`, facts: [end] };
}
