import type { Ready } from "./batch.js";
import type { ConfChange } from "./conf-change.js";
import type { StepError } from "./errors.js";
import type { Message } from "./message.js";
import type { RawNode } from "./node.js";

/**
 * Sees every call of a member's functions, after it has returned. It must change nothing. Requests of the application
 * arrive as the local messages that they are, such as `MsgProp`.
 */
export interface NodeObserver<D, S> {
  ticked(): void;
  stepped(message: Message<D, S>, error: StepError | null): void;
  readied(ready: Ready<D, S>): void;
  /** The messages in the queue were taken without a Ready. */
  tookMessages(): void;
  advanced(): void;
  changedConfig(change: ConfChange<D>): void;
}

/**
 * Observers are no part of a state: a member behaves the same with one and without, and a copy of it has none.
 */
const observers = new WeakMap<object, NodeObserver<never, never>>();

/** Whether there may be an observer. Most processes have none, and a look at this is faster than at the map. */
let isObserving = false;

/** Lets an observer see the calls of a member, or none. It replaces the one before. */
export function observeNode<D, S>(node: RawNode<D, S>, observer: NodeObserver<D, S> | null): void {
  if (observer === null) observers.delete(node);
  else {
    isObserving = true;
    observers.set(node, observer as unknown as NodeObserver<never, never>);
  }
}

/**
 * Runs `work` and returns its result. Observers that it sets may get no calls afterwards, so that later steps need not
 * look for them. `work` must be synchronous.
 */
export function observingWithin<T>(work: () => T): T {
  const before = isObserving;
  try {
    return work();
  } finally {
    isObserving = before;
  }
}

/** The observer of a member, if it has one. */
export function observerOf<D, S>(node: RawNode<D, S>): NodeObserver<D, S> | undefined {
  if (!isObserving) return undefined;
  // Set for a member with the same types.
  return observers.get(node) as unknown as NodeObserver<D, S> | undefined;
}
