import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";

/**
 * Returns the clock of a service: µs since `epoch`, and at least `from`. It follows the system's clock forwards, because office
 * hours need UTC. If that is set back, it runs on.
 *
 * @param speed - above 1 for trials with simulated hosts
 */
export function serviceClock(epoch: Micros, from: Micros, speed: number): () => Micros {
  const elapsed = (): Micros => Math.floor(performance.now() * MILLISECOND * speed);
  let offset = from - elapsed();
  return () => {
    const wall = Date.now() * MILLISECOND - epoch;
    const own = elapsed();
    offset = Math.max(offset, wall - own);
    return own + offset;
  };
}
