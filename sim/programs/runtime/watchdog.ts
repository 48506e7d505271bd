/** Hides a turn from the caller's watchdog while it loads a package, because that is no endless loop. */
import { SHARED } from "../../simulation/index.js";

let shared: Int32Array;

/** Takes the numbers that the watchdog reads. */
export function installWatchdog(numbers: Int32Array): void {
  shared = numbers;
}

/** Holds until the next call, or the end of the turn. */
export function setWatched(isWatched: boolean): void {
  const number = Math.abs(Atomics.load(shared, SHARED.turn));
  if (isWatched) Atomics.add(shared, SHARED.progress, 1);
  Atomics.store(shared, SHARED.turn, isWatched ? number : -number);
}

/** Calls `load`, whose time does not count. */
export function unwatched(load: () => void): void {
  const number = Atomics.exchange(shared, SHARED.turn, 0);
  try {
    load();
    Atomics.add(shared, SHARED.progress, 1);
  } finally {
    Atomics.store(shared, SHARED.turn, number);
  }
}
