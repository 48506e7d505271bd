/** What the daemons of this folder share: timers, and messages that wait for the disk. */
import type { DaemonEffect, DaemonFact } from "../../check/index.js";

interface Effects<Effect> {
  readonly effects: { push(effect: Effect): unknown };
}

/** The last argument of `step`. */
export interface Out<Message, Stored> extends Effects<DaemonEffect<Message, Stored>> {
  readonly facts: { push(fact: DaemonFact): unknown };
}

type Sends<Message> = Effects<{ kind: "send"; to: string; message: Message }>;

/** A durable value, with the number of the write that has stored it. */
export type Numbered<Value> = Value & { readonly write: number };

export interface Outbox<Message> {
  writes: number;
  synced: number;
  held: { readonly write: number; readonly to: string; readonly message: Message }[];
}

export const emptyOutbox = <Message>(): Outbox<Message> => ({ writes: 0, synced: 0, held: [] });

export function after(out: Effects<DaemonEffect>, ms: number, timer: string): void {
  out.effects.push({ kind: "arm-timer", timer, delay: 1000 * ms });
}

export function store<Message, Value>(
  outbox: Outbox<Message>,
  out: Effects<{ kind: "store"; value: Numbered<NoInfer<Value>> }>,
  value: Value,
): void {
  outbox.writes++;
  out.effects.push({ kind: "store", value: { ...value, write: outbox.writes } });
}

/** Sends a message once all earlier stores are on the disk, so that a crash cannot undo what the message says. */
export function sendSynced<Message>(
  outbox: Outbox<Message>,
  out: Sends<NoInfer<Message>>,
  to: string,
  message: Message,
): void {
  if (outbox.synced === outbox.writes) out.effects.push({ kind: "send", to, message });
  else outbox.held.push({ write: outbox.writes, to, message });
}

/** Sends the messages that have waited for this write. */
export function release<Message>(
  outbox: Outbox<Message>,
  out: Sends<NoInfer<Message>>,
  write: number,
): void {
  outbox.synced = write;
  for (const held of outbox.held) {
    if (held.write <= write) out.effects.push({ kind: "send", to: held.to, message: held.message });
  }
  outbox.held = outbox.held.filter((held) => held.write > write);
}
