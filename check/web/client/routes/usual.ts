/** Executes a request without faults, alone and beside its rivals, to learn the states that are right. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Reply } from "../../../client/index.js";
import type { Snapshot } from "../stores/index.js";
import { confirms, type Point } from "../trials/index.js";
import { type Bench, type Execution, Untested, WATCH } from "./bench.js";
import { Effects } from "./effects.js";
import type { Step } from "./record.js";

/** How some of two requests end if they are sent one after the other, and which of them are confirmed then. */
export interface Order {
  readonly state: Snapshot;
  readonly own: boolean;
  readonly other: boolean;
}

export interface Rival {
  readonly step: Step;
  /** Its reply if it is sent alone. */
  readonly reply: Reply;
  readonly orders: readonly Order[];
}

export interface Usual {
  readonly step: Step;
  readonly effects: Effects;
  /** How long its effects take. */
  readonly delay: Micros;
  readonly reply: Reply;
  readonly points: readonly Point[];
  readonly once: Snapshot;
  readonly twice: Snapshot;
  /** The first is the request itself. */
  readonly rivals: readonly Rival[];
  /** For each state, that of an equal execution with other ids. */
  readonly twins: ReadonlyMap<Snapshot, Snapshot>;
}

/** Far enough that no new id equals one of the other execution. */
const SHIFT = 1000n;
/** These change no content, as the heartbeat of gunicorn does not, or only files that an application can do without. */
const HARMLESS_CALL = /^f?(?:(?:data)?sync|utimes|chmod)|[ /.](?:tmp|temp|cache|sessions?)\b/i;
export const OF_SQLITE: RegExp = /db\b|sqlite|-(?:journal|wal|shm)\b/;

/** Moves the counters that these steps have moved. */
function shifted(before: Snapshot, steps: readonly Step[]): Snapshot {
  const counters = [...before.counters].map(([key, value]): [string, string] => {
    const isUsed = steps.some(
      (each) => each.before.counters.get(key) !== each.after.counters.get(key),
    );
    return [key, isUsed ? value.replace(/^-?\d+/, (number) => `${BigInt(number) + SHIFT}`) : value];
  });
  return { ...before, counters: new Map(counters) };
}

/** Why a request leaves something behind that no rewind undoes; undefined if it does not. */
export function whyNotUndone(
  points: readonly Point[],
  { hosts, refusals, hasFiles }: Pick<Bench["stores"], "hosts" | "refusals" | "hasFiles">,
): string | undefined {
  // A server behind a proxy, or another service of the user's, shows where it keeps its data.
  const callers = points.map(({ caller }) => caller.host);
  const sends = (command: string): boolean =>
    points.some(({ statement }) => statement.shape.startsWith(`${command} `));
  // Only the length of a stream is compared, so its groups are put back only with a new entry.
  if (sends("XACK") && !sends("XADD"))
    return "it acknowledges an entry of a stream, which cannot be put back";
  for (const { kind, statement, peer } of points) {
    const { text, mayWrite } = statement;
    if (kind === "file call" && !HARMLESS_CALL.test(text) && !(hasFiles && OF_SQLITE.test(text)))
      return `it changes a file, which cannot be put back (${text})`;
    if (kind !== "request" || !mayWrite || hosts.has(peer) || callers.includes(peer)) continue;
    const refusal = refusals.get(peer);
    return `it writes to ${peer}, which cannot be rewound${refusal ? ` (${refusal})` : ""}`;
  }
  return undefined;
}

class Learner {
  readonly effects: Effects;
  readonly twins = new Map<Snapshot, Snapshot>();
  delay: Micros = 0;

  constructor(
    private readonly bench: Bench,
    private readonly step: Step,
  ) {
    this.effects = new Effects(step.before, bench.restless);
  }

  /** Sees that the request does what it did in the recording, and whether a worker goes on after its reply. */
  async probe(): Promise<void> {
    const { bench, step, effects } = this;
    await bench.rewind(step.before);
    const { reply, state } = await bench.execute(step, 0);
    if (!confirms(reply, step.reply ?? undefined))
      throw new Untested(
        `it got ${bench.quote(reply)} after its rows were put back, so it needs something else too`,
      );
    await bench.settle(WATCH);
    const later = await bench.stores.read();
    if (effects.changesOf(later, state).length > 0) this.delay = WATCH;
    for (const each of [state, later]) effects.learn(step.after, each);
    if (!effects.isAmong(step.after, [state, later]))
      throw new Untested(
        "it changes other rows than in the recording after its rows were put back",
      );
  }

  /** Executes two requests twice, with other ids and at other times. Null if that gives different states. */
  async serial(first: Step, second: Step): Promise<[Execution, Execution] | null> {
    const { bench, effects, step } = this;
    const round = async (start: Snapshot): Promise<[Execution, Execution]> => {
      await bench.client.sleep(SECOND);
      await bench.rewind(start);
      return [await bench.execute(first, this.delay), await bench.execute(second, this.delay)];
    };
    const twins = await round(shifted(step.before, [first, second]));
    const own = await round(step.before);
    for (const i of [0, 1] as const) {
      effects.learn(own[i].state, twins[i].state);
      if (!effects.isAmong(own[i].state, [twins[i].state])) return null;
      this.twins.set(own[i].state, twins[i].state);
    }
    // The others were chance, such as the first statements of a new connection.
    const points = own[0].points.filter(({ name }) =>
      twins[0].points.some((each) => each.name === name),
    );
    return [{ ...own[0], points }, own[1]];
  }

  /** Null unless the other request stores something by itself, and all of it can be undone. */
  async rival(other: Step, once: Execution): Promise<Rival | null> {
    const { bench, effects, step } = this;
    const [alone, afterOther] = (await this.serial(other, step)) ?? [];
    if (!alone || !afterOther || !confirms(alone.reply, undefined)) return null;
    if (effects.effectOf(alone.state) === "" || whyNotUndone(alone.points, bench.stores))
      return null;
    const [, afterOwn] = (await this.serial(step, other)) ?? [];
    if (afterOwn === undefined) return null;
    const orders = [
      { state: afterOwn.state, own: true, other: confirms(afterOwn.reply, alone.reply) },
      { state: afterOther.state, own: confirms(afterOther.reply, once.reply), other: true },
      { state: once.state, own: true, other: false },
      { state: alone.state, own: false, other: true },
      { state: step.before, own: false, other: false },
    ];
    return { step: other, reply: alone.reply, orders };
  }
}

/** @throws Untested unless the request can be repeated */
export async function learn(bench: Bench, step: Step, next: Step | undefined): Promise<Usual> {
  if (step.isOutdated) throw new Untested("the schema has changed since it was sent");
  const learner = new Learner(bench, step);
  const { effects, twins } = learner;
  await learner.probe();
  const [once, twice] = (await learner.serial(step, step)) ?? [];
  if (
    !once ||
    !twice ||
    !confirms(once.reply, step.reply ?? undefined) ||
    effects.effectOf(once.state) === ""
  )
    throw new Untested("it has different effects on the same rows, so it needs something else too");
  const obstacle = whyNotUndone(once.points, bench.stores);
  if (obstacle !== undefined) throw new Untested(obstacle);
  const orders = [
    { state: twice.state, own: true, other: confirms(twice.reply, once.reply) },
    { state: once.state, own: true, other: false },
    { state: once.state, own: false, other: true },
    { state: step.before, own: false, other: false },
  ];
  const other = next && (await learner.rival(next, once));
  const rivals = [{ step, reply: once.reply, orders }, ...(other ? [other] : [])];
  const { reply, points } = once;
  return {
    step,
    effects,
    delay: learner.delay,
    reply,
    points,
    once: once.state,
    twice: twice.state,
    rivals,
    twins,
  };
}
