/** What the body of a test waits for, and how a wait can end badly. */
import type { Micros } from "../../../core/kernel/index.js";

/** How a call of an export has ended. `lost`: its process ended first. `missing`: the program has no such export. */
export type CallOutcome = "returned" | "threw" | "lost" | "missing";

/** A wait has outlasted its limit. */
export class WaitTimeout extends Error {
  override readonly name = "WaitTimeout";
}

/** The process ended during a call, which may or may not have had its effect. */
export class CallLost extends Error {
  override readonly name = "CallLost";
}

/** A promise that knows whether anybody has waited for it. `await` calls `then`, because this is a subclass. */
export class WatchedPromise<Value> extends Promise<Value> {
  static override readonly [Symbol.species]: PromiseConstructor = Promise;
  isAwaited = false;

  /** Keeps a rejection from ending the process of the test runner. */
  silence(): void {
    super.then(undefined, () => {});
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<Result = Value, Other = never>(
    onValue?: ((value: Value) => Result | PromiseLike<Result>) | null,
    onError?: ((error: unknown) => Other | PromiseLike<Other>) | null,
  ): Promise<Result | Other> {
    this.isAwaited = true;
    return super.then(onValue, onError);
  }
}

export interface Wait<Value = unknown> {
  /** The call in the test, for messages. */
  readonly text: string;
  readonly deadline: Micros;
  /** Whether any fact can end it. Otherwise only its deadline does. */
  readonly isWatching: boolean;
  /** Returns null while it goes on. What it throws rejects the wait. It must not return null at the deadline. */
  poll(isOverdue: boolean): { readonly value: Value } | null;
}
