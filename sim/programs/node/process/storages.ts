import { AsyncLocalStorage } from "node:async_hooks";
import { swap } from "../../runtime/index.js";

const used = new Set<AsyncLocalStorage<unknown>>();

/** Notes each `AsyncLocalStorage` that a process uses. Before version 24, Node visits all of them for every new promise. */
export function installStorages(): void {
  const { prototype } = AsyncLocalStorage;
  const enable = Reflect.get(prototype, "_enable") as () => void;
  swap(prototype, "_enable", function (this: AsyncLocalStorage<unknown>) {
    used.add(this);
    enable.call(this);
  });
}

/** Call it between runs, or each is slower than the last. A storage of a shared package enables itself at its next use. */
export function disableStorages(): void {
  for (const storage of used) storage.disable();
  used.clear();
}
