/** I/O that the simulation does not have. It would reach the real machine, or end at a time that does not repeat. */
import { guard, swap, turn } from "../../runtime/index.js";
import { answerAtLoad } from "./at-load.js";

/** A later Node may define a function that cannot be replaced. That must not keep all programs from running. */
function isFixed(owner: object, name: string): boolean {
  return Object.getOwnPropertyDescriptor(owner, name)?.configurable === false;
}

/** Makes a call of `owner[name]` fail the run, or warn if a package is loading. */
export function refuseIf(
  owner: object,
  name: string,
  what: string,
  isRefused: (...given: unknown[]) => boolean = () => true,
): void {
  if (isFixed(owner, name)) return;
  const real = Reflect.get(owner, name);
  swap(
    owner,
    name,
    function (this: unknown, process, ...given: unknown[]) {
      if (!isRefused(...given)) return real.apply(this, given);
      const error = process.refuse(what);
      if (!process.isLoadingPackage()) throw error;
      return answerAtLoad(process, what, given, error);
    },
    isRefused,
  );
}

/** The same for `new`. */
export function refuseClass(
  owner: object,
  name: string,
  what: string,
  isRefused: (...given: unknown[]) => boolean = () => true,
): void {
  const guarded = new Proxy(Reflect.get(owner, name), {
    construct(real, given, target) {
      if (turn.process === null) guard(what, true);
      else if (isRefused(...given)) throw turn.process.refuse(what);
      return Reflect.construct(real, given, target);
    },
  });
  Reflect.defineProperty(owner, name, { value: guarded, writable: true });
}
