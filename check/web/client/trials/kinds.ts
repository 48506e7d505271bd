/** The kinds of trials, and the points at which each is tried. */
import type { Learned, Usual } from "./learn.js";
import type { Point } from "./wire.js";

/** What is sent while a message is held back. */
export type Rival = "nothing" | "twin" | "repeat" | "views";

export type Fault = "reset" | "resets" | "silence" | "SIGTERM" | "SIGKILL";

export interface Kind {
  /** A race without a point sends both requests at the same moment. */
  readonly rival?: Rival;
  readonly fault?: Fault;
  /** Whether its points are those of the views. The step is then their rival. */
  readonly holdsView?: true;
  points(usual: Usual, mayKill: (point: Point) => boolean): readonly (Point | null)[];
}

export interface Trial {
  /** From 1, in the order of execution. */
  readonly number: number;
  readonly step: number;
  readonly kind: Kind;
  readonly point: Point | null;
}

/** A loop that sends one statement for each row is tried at its first rounds. */
const VISITS_MAX = 2;
/** All transactions of SQLite may begin with the same statement. */
const TRANSACTIONS_MAX = 8;
const JOURNAL = /-(?:journal|wal)$/;
/** Each costs a start of the application. Most bugs that they could find, a reset has found before. */
const KILLS_MAX = 6;
const VIEW_POINTS_MAX = 6;

/** The calls that end a transaction of SQLite or replace a file say the most, then syncs, and then any write. */
const FILE_CALLS: readonly RegExp[] = [/^(?:unlink|rename|f?truncate)/, /^f(?:data)?sync/, /./];

export const messages = ({ points }: Pick<Usual, "points">): Point[] =>
  points.filter(
    ({ kind, visit }) => (kind === "request" || kind === "reply") && visit <= VISITS_MAX,
  );
export const isWriteRequest = ({ kind, statement }: Point): boolean =>
  kind === "request" && statement.mayWrite;
export const isWriteReply = ({ kind, statement }: Point): boolean =>
  kind === "reply" && statement.mayWrite;

export const isInSqlite = ({ kind }: Point): boolean => kind === "transaction" || kind === "sqlite";

/**
 * SQLite runs transactions one after the other, so a rival can only come between them. No lock is held there, so the rival of a
 * correct server neither waits nor runs into its busy timeout. A held event loop could not serve the rival at all. So after its
 * reads, the threads whose work it may await are held in its place.
 */
export function heldInSqlite({ points }: Pick<Usual, "points">): Point[] {
  const last = points.findLastIndex(({ kind }) => kind === "transaction");
  return points
    .slice(0, last + 1)
    .filter(({ kind, visit, threads, isUncommitted }) =>
      kind === "transaction"
        ? visit <= TRANSACTIONS_MAX
        : threads !== undefined && !isUncommitted && visit === 1,
    );
}

/** Before a write, others still see the old state. Before the last reply, they see the new one, while the caller has yet to act on it. */
const heldInRaces = (usual: Usual): Point[] => [
  ...messages(usual).filter((point, i, all) => isWriteRequest(point) || i === all.length - 1),
  ...heldInSqlite(usual),
];

/** Says why no race was tried, if a server has written to a file of SQLite without a statement that was seen. */
export function unseenSqlite(points: readonly Point[], isOfSqlite: RegExp = JOURNAL): string[] {
  const writes = points.filter(
    ({ kind, statement }) => kind === "file call" && isOfSqlite.test(statement.text),
  );
  const isSeen = ({ caller }: Point): boolean =>
    points.some((each) => isInSqlite(each) && each.caller.host === caller.host);
  const unseen = writes.find((write) => !isSeen(write));
  if (unseen === undefined) return [];
  return [
    `races were not tested, because ${unseen.caller.host} has SQLite without the symbol sqlite3_step; use a build of the C library that is not stripped`,
  ];
}

export function tellingFileCalls(points: readonly Point[]): Point[] {
  const calls = points.filter(({ kind }) => kind === "file call");
  const best = FILE_CALLS.find((pattern) =>
    calls.some(({ statement }) => pattern.test(statement.text)),
  );
  return calls.filter(({ statement }) => best?.test(statement.text));
}

/** At most so many, evenly spread, with the last one. */
const spread = <Each>(all: readonly Each[], most: number): Each[] =>
  all.filter(
    (_, i) => Math.floor(((i + 1) * most) / all.length) > Math.floor((i * most) / all.length),
  );

const commitsOf = (usual: Usual): Point[] =>
  messages(usual).filter((each) => isWriteReply(each) && !each.isUncommitted);
const viewRepliesOf = ({ viewPoints }: Usual): Point[] =>
  messages({ points: viewPoints }).filter(({ kind }) => kind === "reply");

/** In their order. The ones that restart a process come last, because a check may lack the time for them. */
const KINDS: readonly Kind[] = [
  // Otherwise a rival would be blamed for what a mere delay does.
  { rival: "nothing", points: (usual) => (usual.isLate ? heldInRaces(usual) : []) },
  {
    rival: "twin",
    points: (usual) => (usual.serials.has("B") ? [...heldInRaces(usual), null] : []),
  },
  { rival: "repeat", points: (usual) => [...heldInRaces(usual), null] },
  { rival: "views", points: heldInRaces },
  // On a shared connection, a held write of the view would also hold the step that should overtake it.
  {
    rival: "repeat",
    holdsView: true,
    points: (usual) => spread(viewRepliesOf(usual), VIEW_POINTS_MAX),
  },
  {
    fault: "reset",
    points: (usual) =>
      messages(usual).filter((each) => each.kind === "request" || isWriteReply(each)),
  },
  { fault: "resets", points: (usual) => messages(usual).filter(isWriteRequest).slice(0, 1) },
  {
    fault: "silence",
    points: (usual) => messages(usual).filter((each) => each.isHttp && isWriteReply(each)),
  },
  {
    fault: "SIGTERM",
    points: (usual) =>
      messages(usual)
        .filter(({ kind }) => kind === "reply")
        .filter(
          ({ caller }, i, all) => all.findIndex((each) => each.caller.host === caller.host) === i,
        ),
  },
  {
    fault: "SIGKILL",
    points: (usual, mayKill) => [
      ...spread(commitsOf(usual), KILLS_MAX),
      ...spread(tellingFileCalls(usual.points.filter(mayKill)), KILLS_MAX),
    ],
  },
];

export const restartsProcess = ({ fault }: Kind): boolean =>
  fault === "SIGTERM" || fault === "SIGKILL";

export const strikesConnection = (kind: Kind): boolean =>
  kind.fault !== undefined && !restartsProcess(kind);

/** A server that only answers stands for someone else's service, which keeps its data. */
function killableIn(usuals: readonly Usual[], front: readonly string[]): (point: Point) => boolean {
  const callers = usuals.flatMap(messages).map(({ caller }) => caller.host);
  return ({ caller }) => [...front, ...callers].includes(caller.host);
}

/** A sentence if a loop among these points has rounds that get no trial. */
export const boundOfLoops = (points: readonly Point[]): string[] => [
  ...(points.some(({ kind, visit }) => kind === "request" && visit > VISITS_MAX)
    ? [`a statement that repeats was struck only in its first ${VISITS_MAX} rounds`]
    : []),
  ...(points.some(({ kind, visit }) => kind === "transaction" && visit > TRANSACTIONS_MAX)
    ? [`only the first ${TRANSACTIONS_MAX} transactions of SQLite that begin alike were delayed`]
    : []),
];

/** What the limits of `planTrials` leave out, in sentences. */
export function boundsOf({ usuals }: Learned, front: readonly string[]): string[] {
  const mayKill = killableIn(usuals, front);
  const limits: [most: number, pointsOf: (usual: Usual) => Point[], what: string][] = [
    [KILLS_MAX, commitsOf, "committed writes got a kill"],
    [KILLS_MAX, ({ points }) => tellingFileCalls(points.filter(mayKill)), "file calls got a kill"],
    [VIEW_POINTS_MAX, viewRepliesOf, "statements of the views were overtaken"],
  ];
  return [
    ...boundOfLoops(usuals.flatMap(({ points }) => points)),
    ...limits.flatMap(([most, pointsOf, what]) => {
      const counts = usuals.map((usual) => pointsOf(usual).length);
      const all = counts.reduce((sum, count) => sum + count, 0);
      const tried = counts.reduce((sum, count) => sum + Math.min(count, most), 0);
      return tried < all ? `only ${tried} of ${all} ${what}` : [];
    }),
  ];
}

/** @param front - the hosts to which the client sends */
export function planTrials({ usuals }: Learned, front: readonly string[]): Trial[] {
  const mayKill = killableIn(usuals, front);
  return KINDS.flatMap((kind) =>
    usuals.flatMap((usual, step) =>
      kind.points(usual, mayKill).map((point) => ({ step, kind, point })),
    ),
  ).map((trial, i) => ({ ...trial, number: i + 1 }));
}
