/** Code takes no simulated time, so the event loop of a process is idle. Servers that shed load would otherwise measure the simulator. */
import hooks, { type ELDHistogram, type EventLoopUtilization } from "node:perf_hooks";
import { replace, type SimulatedProcess } from "../../runtime/index.js";

const NANOS_PER_MS = 1e6;

/** Node records the time between two ticks of a timer, so the delay of an idle loop is the resolution, and not 0. */
function idleDelays({ resolution = 10 }: { resolution?: number } = {}): ELDHistogram {
  const histogram = hooks.createHistogram();
  const clear = histogram.reset.bind(histogram);
  let isEnabled = false;
  const tick = (): void => {
    if (isEnabled) histogram.record(resolution * NANOS_PER_MS);
  };
  const turnTo = (wanted: boolean): boolean => {
    if (isEnabled === wanted) return false;
    isEnabled = wanted;
    tick();
    return true;
  };
  return Object.assign(histogram, {
    enable: () => turnTo(true),
    disable: () => turnTo(false),
    [Symbol.dispose]: () => void turnTo(false),
    reset(): void {
      clear();
      tick();
    },
  });
}

function idleUtilization(
  { uptime }: SimulatedProcess,
  first?: EventLoopUtilization,
  second?: EventLoopUtilization,
): EventLoopUtilization {
  const idle = first && second ? first.idle - second.idle : uptime / 1000 - (first?.idle ?? 0);
  return { idle, active: 0, utilization: 0 };
}

export function installEventLoop(): void {
  replace(hooks, "monitorEventLoopDelay", (_, options?: { resolution?: number }) =>
    idleDelays(options),
  );
  for (const owner of [hooks, performance]) replace(owner, "eventLoopUtilization", idleUtilization);
}
