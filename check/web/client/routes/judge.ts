/** Decides whether a trial has ended as some execution without faults does, and whether a difference matters. */
import type { RouteKind } from "../../../../sim/scenario/index.js";
import type { Reply } from "../../../client/index.js";
import type { Snapshot } from "../stores/index.js";
import { confirms } from "../trials/index.js";
import type { Outcome } from "./strike.js";
import type { Rival, Usual } from "./usual.js";
import type { Views } from "./views.js";

/** Rows that no execution without faults leaves. */
export interface Difference {
  readonly kind: RouteKind;
  /** It follows the name of the route. */
  readonly what: string;
  readonly state: Snapshot;
  readonly allowed: readonly Snapshot[];
  /** The reads that show it, which may be none. Null if it does not matter, and is only a note. */
  readonly shown: readonly string[] | null;
}

export interface Court {
  readonly usual: Usual;
  readonly views: Pick<Views, "difference">;
  /** Sends the request again from these rows, without a fault. */
  retry(state: Snapshot): Promise<{ readonly reply: Reply; readonly state: Snapshot }>;
}

const statusOf = (reply?: Reply): string => String(reply?.status ?? "no reply");

/** A refusal such as 409 or 500 is right. A request that was confirmed must be one in the matching order too. */
export async function judgeRace(
  { usual, views }: Court,
  rival: Rival,
  { reply, other, state }: Outcome,
): Promise<Difference | null> {
  const [isOwnDone, isOtherDone] = [
    confirms(reply, usual.reply),
    other && confirms(other, rival.reply),
  ];
  const fitting = rival.orders.filter(
    (each) => (each.own || !isOwnDone) && (each.other || !isOtherDone),
  );
  const allowed = [
    ...new Set((fitting.length > 0 ? fitting : rival.orders).map((each) => each.state)),
  ];
  if (usual.effects.isAmong(state, allowed)) return null;
  const isAlone = rival.step === usual.step;
  const pair = isAlone ? "and the same request" : `and ${rival.step.route}`;
  const shown = await views.difference(state, allowed);
  const about = { kind: "race", state, allowed } as const;
  if (fitting.length > 0) {
    const what = `${pair} got ${statusOf(reply)} and ${statusOf(other)}, with a result that no order of them gives`;
    return { ...about, what, shown };
  }
  // What is deleted twice is simply gone, even if a history has both.
  const isHarmless = isAlone && usual.step.method === "DELETE";
  const what = `${pair} were both confirmed, although the second is refused if it comes after the first`;
  return { ...about, what, shown: shown ?? (isHarmless ? null : []) };
}

export function judgeFault(court: Court, { reply, state }: Outcome): Promise<Difference | null> {
  return confirms(reply, court.usual.reply)
    ? judgeConfirmed(court, state)
    : judgeFailed(court, state);
}

async function judgeConfirmed(
  { usual, views }: Court,
  state: Snapshot,
): Promise<Difference | null> {
  const { effects, once, twice, step } = usual;
  if (effects.isAmong(state, [once])) return null;
  const removes = (each: Snapshot): boolean =>
    effects.changesOf(each).some(({ removed }) => removed.length > 0);
  const isVainDelete = step.method === "DELETE" && removes(once) && !removes(state);
  const how =
    isVainDelete || effects.isAmong(state, [effects.before])
      ? "has no effect"
      : effects.isAmong(state, [twice])
        ? "took effect twice"
        : "has another result than usual";
  const shown = (await views.difference(state, [once])) ?? (isVainDelete ? [] : null);
  return { kind: "wrong-effect", what: `was confirmed, but ${how}`, state, allowed: [once], shown };
}

/** A request that failed must have had all its effects or none, or else a retry must complete it. */
async function judgeFailed(
  { usual, views, retry }: Court,
  left: Snapshot,
): Promise<Difference | null> {
  const { effects, once, twice } = usual;
  const half = { kind: "half-done", state: left, allowed: [once, effects.before] } as const;
  if (effects.isAmong(left, half.allowed)) return null;
  const broken = await views.difference(left, half.allowed, true);
  if (broken !== null)
    return { ...half, what: "failed, and left rows that break a read", shown: broken };
  const { state } = await retry(left);
  const allowed = [once, twice];
  if (effects.isAmong(state, allowed))
    return { ...half, what: "stays half done unless its client retries", shown: null };
  // The request has only used up something that nobody sees, such as the number of an invoice.
  const isSecond = effects.effectOf(state, left) === effects.effectOf(twice, once);
  const isGap =
    isSecond &&
    effects.effectOf(twice, once) !== "" &&
    (await views.difference(left, [effects.before])) === null;
  const what = "failed and was left half done, and a retry does not give the usual result";
  return {
    ...half,
    what,
    state,
    allowed,
    shown: isGap ? null : await views.difference(state, allowed),
  };
}
