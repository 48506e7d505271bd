import { defineFault } from "./define.js";
import { HOST } from "./targets.js";

/** The host stops executing, as a paused virtual machine. Its clock continues. */
export const pause = defineFault({
  kind: "pause",
  about: "The host stops executing, as a paused virtual machine",
  aboutBudget: "A host stops executing",
  on: HOST,
  aims: true,
  halts: true,
  mayLast: true,
  silences: true,
  clockError: ({ duration }) => ({ jumps: duration }),
  beginWithoutOs({ host }, world) {
    world.pause(host);
    return () => world.resume(host);
  },
});
