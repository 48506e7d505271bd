import { channel } from "node:diagnostics_channel";

/** Lets the built package keep the code that this thread has compiled. A thread that is terminated has no later chance. */
export function keepCompiledCode(): void {
  channel("orrery:warm").publish(null);
}
