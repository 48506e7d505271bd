import { concat, defer, type Observable, Subject } from "rxjs";

/** A stream whose first values come before anybody can subscribe. It repeats them to each subscriber until `forgetStart`. */
export class Outlet<Value> {
  readonly #subject = new Subject<Value>();
  #start: Value[] | null = [];
  readonly values: Observable<Value> = defer(() => concat(this.#start ?? [], this.#subject));

  next(value: Value): void {
    // A subscriber that is still reading the start gets the value from this list, and all others from the subject.
    this.#start?.push(value);
    this.#subject.next(value);
  }

  forgetStart(): void {
    this.#start = null;
  }

  complete(): void {
    this.#subject.complete();
  }
}
