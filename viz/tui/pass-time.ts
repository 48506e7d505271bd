import {
  asapScheduler,
  defer,
  exhaustMap,
  filter,
  map,
  type Observable,
  observeOn,
  repeat,
  startWith,
  takeWhile,
  timer,
} from "rxjs";
import type { Player } from "./player.js";

/** Advances a player in real time while it is busy. Otherwise no timer runs. */
export function passTime(player: Player, periodMs: number): Observable<unknown> {
  const whileBusy = (): Observable<unknown> => {
    let last = performance.now();
    const pass = (): void => {
      const before = last;
      last = performance.now();
      player.pass(Math.round((last - before) * 1_000));
    };
    // A frame that takes long is followed by a pause of the same length.
    const pause = (): Observable<unknown> => {
      const worked = performance.now() - last;
      return timer(Math.max(periodMs - worked, worked));
    };
    return defer(pause).pipe(
      map(pass),
      // After the frame was drawn.
      observeOn(asapScheduler),
      repeat(),
      takeWhile(() => player.busy),
    );
  };
  return player.changes.pipe(
    startWith(undefined),
    filter(() => player.busy),
    exhaustMap(whileBusy),
  );
}
